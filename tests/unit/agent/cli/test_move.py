# SPDX-License-Identifier: GPL-3.0-or-later
"""A planned move with a fake engine: when it ends, how the VIPs linger on the old holder, and the cleanup."""

import io
import os
import signal
from types import SimpleNamespace

import pytest
from cloudvip import cli
from cloudvip.base.model import Outcome
from cloudvip.base.netdev import Netdev
from cloudvip.cli import background
from cloudvip.core.events import QUEUE
from cloudvip.core.mover import Mover
from cloudvip.engines.move import delivered_to, move
from cloudvip.engines.steering import MoveError, MoveProgress, Steering
from cloudvip.report.doctor import doctor

from tests.unit.agent.fakes import OTHER_VNIC, POD1, TRANSIT
from tests.unit.agent.tapped import Fault


@pytest.fixture
def holder(bench):
    bench.amend(node="vr1", nodes={OTHER_VNIC: "vr2"}, lingering=["main"])
    bench.ip.addresses["lo"] = {}
    assert bench.mover.claim("main", 50).outcome is Outcome.SUCCESS
    return bench


class FakeSteering(Steering):
    """A fake engine that releases the group, and then reports `script(seconds since the release)` as its progress."""

    source, target = "vr1", "vr2"

    def __init__(self, bench, script):
        self.bench, self.script, self.is_told, self.began = bench, script, False, 0.0

    def begin(self):
        self.is_told, self.began = True, self.bench.clock.monotonic()
        self.bench.mover.release("main", planned=True)

    def progress(self):
        self.bench.clock.sleep(2)
        return self.script(self.bench.clock.monotonic() - self.began)

    def end(self):
        self.is_told = False


def moved(bench, script):
    steering, ended = FakeSteering(bench, script), []
    move(bench.mover, bench.mover.config(), {"main": steering}, ended.append)
    assert not steering.is_told
    return ended[0]


def test_a_move_ends_only_when_the_cloud_delivers_every_vip_to_the_target(holder):
    def script(seconds):
        holder.lose(TRANSIT, *[POD1] * (seconds > 8))
        return MoveProgress("vr2")

    ended = moved(holder, script)

    assert (ended.failure, ended.result) == ("", "main has moved from vr1 to vr2 in 8.8 s")


def test_if_the_target_s_claim_fails_the_source_node_which_kept_the_vips_on_loopback_serves_them_again(holder):
    def script(seconds):
        assert holder.mover.lingering.get("main")
        if seconds < 100:
            return MoveProgress(busy=True)
        holder.mover.claim("main", 50)
        return MoveProgress("vr1", "503")

    assert moved(holder, script).result == "the move of main has failed, and vr1 serves it: 503"


def test_a_move_that_makes_no_progress_times_out(holder):
    ended = moved(holder, lambda _: MoveProgress())

    assert "no node is known to serve it: it has not arrived within 62 s" in ended.result


def test_a_move_is_refused_if_the_cloud_does_not_answer(holder):
    holder.cloud.down = True

    with pytest.raises(MoveError, match="the cloud does not say where group main is"):
        delivered_to(holder.mover, holder.mover.config(), "main")


def test_after_a_cancelled_claim_released_vips_go_back_on_loopback_for_the_rest_of_their_grace_period(holder):
    holder.mover.release("main", planned=True)
    holder.clock.sleep(10)

    assert holder.mover.claim("main", 50, superseded=lambda: "a peer is elected").outcome is Outcome.FAILED
    holder.mover.release("main", planned=True)

    assert set(holder.ip.addresses["lo"]) == {TRANSIT["address"], POD1["address"]}
    assert holder.mover.lingering.get("main").seconds == pytest.approx(20)
    assert all("valid_lft 2" in line for line in holder.ip.batches[-1])


def test_a_release_succeeds_even_if_the_vips_cannot_be_kept_on_loopback_for_a_grace_period(holder):
    def without_lo(argv, data):
        return holder.ip(argv, b"\n".join(line for line in data.splitlines() if b" dev lo " not in line))

    mover = Mover(str(holder.config_file), holder.state, Netdev(without_lo), holder.log, holder.clock)

    assert mover.release("main", planned=True).outcome is Outcome.SUCCESS
    assert not holder.has(POD1["address"])


def in_background(work, seconds=None):
    output, errors = io.StringIO(), io.StringIO()
    return background.run(work, seconds, output, errors), output.getvalue(), errors.getvalue()


def test_the_command_relays_the_output_and_status_of_its_background_process():
    def work(person):
        person.print_line("one has moved", False)
        person.print_line("one has not", True)
        return 1

    assert in_background(work) == (1, "one has moved\n", "cloudvip: one has not\n")


def test_the_command_detects_that_its_background_process_was_killed():
    assert in_background(lambda _: os.kill(os.getpid(), signal.SIGKILL))[0] is None


def test_the_background_process_continues_after_the_command_stops_waiting():
    (go, let_go), (done, say_done) = os.pipe(), os.pipe()

    status, _, errors = in_background(lambda _: os.write(say_done, os.read(go, 1)), 0)
    os.write(let_go, b"x")

    assert (status, os.read(done, 1)) == (3, b"x")
    assert "goes on in the background" in errors


def test_doctor_warns_the_holder_of_a_reboot_that_oracle_has_scheduled(holder):
    def warnings():
        return [finding.text for finding in doctor(holder.mover) if finding.subject == "maintenance"]

    assert warnings() == []
    holder.cloud.faults.append(Fault("GET", "instances/", 200, {"timeMaintenanceRebootDue": "2030-01-02T03:00:00Z"}))

    assert warnings() == ["Oracle reboots this instance at 2030-01-02T03:00:00Z, and it holds VIPs"]


def test_doctor_does_not_call_a_released_vip_stale_while_it_is_about_to_expire_from_loopback(holder):
    holder.mover.release("main", planned=True)
    holder.clock.sleep(31)

    assert [finding for finding in doctor(holder.mover) if finding.subject.startswith("stale")] == []


def test_the_command_starts_no_thread_before_it_forks(holder, monkeypatch):
    forks = []
    monkeypatch.setattr("os.geteuid", lambda: 0)
    monkeypatch.setattr("threading.Thread.start", lambda _: pytest.fail("a thread"))
    monkeypatch.setattr(
        "cloudvip.cli.move.active_engine", lambda _: SimpleNamespace(steering=lambda *_: FakeSteering(holder, None))
    )
    monkeypatch.setattr(background, "run", lambda *_: forks.append(1) or 0)

    assert cli.main(["cloudvip", "move"], io.StringIO(), io.StringIO(), lambda: holder.mover) == 0
    assert forks == [1]


@pytest.mark.parametrize(("option", "reason"), [("--force", "a planned move"), ("--at-shutdown", "is shutting down")])
def test_the_history_says_why_the_command_has_moved_a_group(holder, monkeypatch, option, reason):
    monkeypatch.setattr("os.geteuid", lambda: 0)
    monkeypatch.setattr("cloudvip.cli.move.is_shutting_down", lambda: True)
    monkeypatch.setattr("cloudvip.cli.move._plan", lambda *_: {})
    monkeypatch.setattr("cloudvip.cli.move._move", lambda *_: holder.mover.release("main", planned=True) and 0)

    cli.main(["cloudvip", "move", option], io.StringIO(), io.StringIO(), lambda: holder.mover)

    queue = holder.state.subdirectory(QUEUE)
    assert reason in next(queue.read(name)["reason"] for name in queue.names() if "released" in name)
