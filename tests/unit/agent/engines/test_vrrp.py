# SPDX-License-Identifier: GPL-3.0-or-later
"""The consumer of keepalived's notify FIFO, with a real FIFO and a fake node."""

from __future__ import annotations

import os
import threading
from collections.abc import Iterator
from pathlib import Path

import pytest
from cloudvip.base.generation import Generation
from cloudvip.base.model import Outcome, Presence, Result
from cloudvip.clouds.driver import Location
from cloudvip.core.adopt import adopt
from cloudvip.core.locations import ClaimLocations
from cloudvip.core.peer_generations import remember_generations
from cloudvip.engines.keepalived import fault, ping
from cloudvip.engines.keepalived.adverts import Adverts
from cloudvip.engines.keepalived.config import name_interfaces
from cloudvip.engines.keepalived.consumer import Consumer, VrrpEvent, latest_events
from cloudvip.engines.keepalived.fault import MOVE, WORKER, set_fault
from cloudvip.engines.keepalived.states import last_state
from cloudvip.engines.keepalived.worker import VrrpWorker, handover
from cloudvip.engines.schedule import GroupTask

from tests.unit.agent.conftest import Bench
from tests.unit.agent.fakes import ADDED, POD1, REGROUPED, TRANSIT, VNICS, until
from tests.unit.agent.tapped import Fault

ROUTER = 77
MARKER = f"192.0.2.{ROUTER}"
MASTER, BACKUP, CONTESTED = (
    f'INSTANCE "main" {word} 240\n'.encode() for word in ("MASTER", "BACKUP", "MASTER_RX_LOWER_PRI")
)


def test_only_the_last_event_of_each_instance_in_a_batch_counts() -> None:
    lines = (MASTER + BACKUP + b'INSTANCE "pods" MASTER 160\n' + MASTER + CONTESTED).split(b"\n")

    assert latest_events(lines) == [VrrpEvent("main", "MASTER", True), VrrpEvent("pods", "MASTER", False)]
    assert latest_events((CONTESTED + MASTER + BACKUP).split(b"\n")) == [VrrpEvent("main", "BACKUP", False)]


def test_lines_that_are_not_instance_state_changes_are_ignored() -> None:
    assert (
        latest_events([b'GROUP "main" MASTER 0', b'INSTANCE "main" MASTER_PRIORITY 100', b"", b'INSTANCE "x" MAST'])
        == []
    )


def work(bench: Bench, worker: VrrpWorker, seconds: float) -> None:
    """Run the worker's tasks as they become due during the next `seconds`."""
    end = bench.clock.monotonic() + seconds
    while True:
        due = worker.schedule.next()
        if due is None or due[0] > end:
            bench.clock.sleep(end - bench.clock.monotonic())
            return
        bench.clock.sleep(max(0.0, due[0] - bench.clock.monotonic()))
        worker.step()


class Keepalived:
    """A fake keepalived that writes to the FIFO and puts its marker address on the loopback interface."""

    def __init__(self, bench: Bench, fifo: Path) -> None:
        self._bench = bench
        self._fifo = fifo
        self._descriptor: int | None = None

    def start(self) -> None:
        self._descriptor = os.open(self._fifo, os.O_RDWR | os.O_NONBLOCK)

    def die(self) -> None:
        assert self._descriptor is not None
        os.close(self._descriptor)
        self._descriptor = None

    def say(self, *words: bytes) -> None:
        assert self._descriptor is not None
        os.write(self._descriptor, b"".join(words))

    def mark(self) -> None:
        self._bench.ip.addresses["lo"][MARKER] = 32


class Rig:
    """A test node with a real consumer and a fake keepalived."""

    def __init__(self, bench: Bench, fifo: Path) -> None:
        self.bench = bench
        self.fifo = fifo
        self.keepalived = Keepalived(bench, fifo)
        bench.ip.addresses["lo"] = {"127.0.0.1": 8}
        self.route(main=ROUTER)

        class StoppableWorker(VrrpWorker):
            """A worker that blocks forever once the test is over."""

            def step(self) -> None:
                if bench.clock.over.is_set():
                    threading.Event().wait()
                super().step()

        self.consumer = Consumer(bench.mover, str(fifo), StoppableWorker)
        # Whether the consumer's process is meant to end.
        self.broken = False

    def route(self, **routers: int) -> None:
        """Configure which virtual router each group has."""
        self.bench.amend(vrrp=routers)

    def open(self) -> None:
        self.keepalived.start()
        self.consumer.open()

    def reload(self) -> None:
        """Have keepalived close the FIFO and open it again, and wait until its markers can be trusted."""
        self.keepalived.die()
        self.consumer.step()
        self.keepalived.start()
        self.consumer.step()
        self.bench.clock.sleep(3)
        self.consumer.step()

    def hear(self, *words: bytes) -> None:
        self.keepalived.say(*words)
        self.consumer.step()

    def held(self) -> bool:
        claim = self.bench.state.claim("main")
        return claim is not None and claim.complete and self.bench.has(POD1["address"])

    def here(self) -> bool:
        return bool(self.bench.cloud.vnic_of(POD1) == VNICS["ens5"])

    def settle(self) -> None:
        """Become master, claim the group, and advance the clock until only the periodic tasks remain."""
        self.open()
        self.hear(MASTER)
        until(lambda: self.held() and self.next() is GroupTask.CHECK)
        self.bench.clock.sleep(20)
        until(lambda: self.next() is GroupTask.MONITOR)
        self.bench.clock.sleep(2)

    def next(self) -> GroupTask | None:
        due = self.consumer.worker("main").schedule.next()
        return due and due[1] if due and due[0] > self.bench.clock.monotonic() else None


@pytest.fixture
def left(monkeypatch: pytest.MonkeyPatch) -> threading.Event:
    """An event that is set when a worker would have ended the process."""
    event = threading.Event()
    monkeypatch.setattr("cloudvip.engines.worker.leave", lambda _: event.set())
    return event


@pytest.fixture
def rig(bench: Bench, tmp_path: Path, left: threading.Event) -> Iterator[Rig]:
    os.mkfifo(tmp_path / "fifo")
    rig = Rig(bench, tmp_path / "fifo")
    yield rig
    rig.bench.clock.over.set()
    assert left.is_set() == rig.broken, rig.bench.log.lines


def test_a_master_event_claims_and_a_backup_event_releases_synchronously(rig: Rig) -> None:
    rig.open()
    rig.hear(BACKUP)
    assert not rig.held()

    rig.hear(MASTER)
    until(rig.held)
    assert rig.here()

    rig.hear(BACKUP)
    assert not rig.bench.has(POD1["address"])
    assert not rig.bench.state.has_claim("main")


@pytest.mark.parametrize("word", ["FAULT", "STOP"])
def test_a_master_that_fails_or_stops_releases(rig: Rig, word: str) -> None:
    rig.open()
    rig.hear(MASTER)
    until(rig.held)

    rig.hear(f'INSTANCE "main" {word} 240\n'.encode())

    assert not rig.bench.has(POD1["address"])


def test_an_event_split_across_two_reads_is_parsed(rig: Rig) -> None:
    rig.open()
    rig.hear(MASTER[:9])
    rig.hear(MASTER[9:])

    until(rig.held)


def test_a_claim_in_progress_is_abandoned_on_a_backup_event(rig: Rig) -> None:
    rig.open()
    rig.bench.ip.meanwhile = lambda: rig.hear(BACKUP)
    rig.hear(MASTER)

    until(lambda: any("operation=claim" in line and "outcome=not_running" in line for line in rig.bench.log.lines))
    assert not rig.bench.has(POD1["address"])
    assert not rig.bench.state.has_claim("main")


def test_a_claim_that_begins_after_the_node_has_become_backup_again_moves_no_vip(
    rig: Rig, monkeypatch: pytest.MonkeyPatch
) -> None:
    """BACKUP arrives after the decision to claim, but before the claim first checks the release marker."""
    rig.open()
    claim = rig.bench.mover.claim

    def late(name: str, seconds: float, **options) -> Result:
        rig.hear(BACKUP)
        return claim(name, seconds, **options)

    monkeypatch.setattr(rig.bench.mover, "claim", late)
    rig.hear(MASTER)

    until(lambda: any("the election has changed" in line for line in rig.bench.log.lines))
    assert not rig.here()
    until(lambda: not rig.bench.state.has_claim("main"))


def test_a_master_whose_claim_is_refused_lowers_its_weight_so_that_another_node_is_elected(
    rig: Rig, monkeypatch: pytest.MonkeyPatch
) -> None:
    weight = rig.bench.run / "weight-main.json"
    weights: list[tuple[float, str]] = []
    sleep = rig.bench.clock.sleep

    def watched(seconds: float) -> None:
        weights.append((seconds, weight.read_text().strip()))
        sleep(seconds)

    monkeypatch.setattr(rig.bench.clock, "sleep", watched)
    rig.open()
    assert weight.read_text() == "0\n"
    rig.bench.meet_a_better_peer()
    rig.bench.cloud.faults.append(Fault("PUT", "", 400, None, count=2))

    rig.hear(MASTER)

    until(lambda: (2.0, "-254") in weights and weight.read_text() == "0\n")


def test_a_holder_keeps_its_vip_group_if_a_repeated_claim_fails(rig: Rig) -> None:
    rig.settle()
    rig.bench.lose(TRANSIT, POD1)
    rig.bench.cloud.faults.append(Fault("PUT", "", 400, None, count=2))

    rig.hear(CONTESTED)

    until(lambda: any("400" in line for line in rig.bench.log.lines))
    assert rig.held()
    assert (rig.bench.run / "weight-main.json").read_text() == "0\n"


@pytest.mark.parametrize("resumed", [False, True])
def test_a_pending_vip_does_not_cause_repeated_claims_of_the_others(bench: Bench, resumed: bool) -> None:
    bench.mover.claim("main", 50)
    bench.configure(TRANSIT, POD1, ADDED)
    bench.mover.apply("main", 20)
    bench.cloud.calls.clear()
    worker = VrrpWorker(bench.mover, "main")
    worker.promote(resumed)

    work(bench, worker, 600)
    assert worker.schedule.next()

    assert len(bench.cloud.of("PUT", POD1["private_ip_id"])) == (0 if resumed else 1)


def test_the_survivor_of_a_split_announces_its_vips_at_once(bench: Bench) -> None:
    driver = bench.share()
    worker = VrrpWorker(bench.mover, "main")
    worker.promote()
    work(bench, worker, 100)
    driver.told.clear()

    worker.contest()
    work(bench, worker, 0)

    assert driver.told == [0.0]


@pytest.mark.parametrize("has_seen_rival", [True, False])
def test_a_master_claims_again_while_the_api_shows_nothing_only_after_a_second_master(bench, has_seen_rival):
    worker = VrrpWorker(bench.mover, "main")
    worker.promote()
    work(bench, worker, 100)
    bench.cloud.faults.append(Fault("GET", "", 500, count=1000))
    bench.cloud.calls.clear()

    worker.contest(has_seen_rival)
    work(bench, worker, 20)

    assert any(call.method == "PUT" for call in bench.cloud.calls) is has_seen_rival


def test_a_master_that_released_its_vips_to_a_second_master_claims_them_again_only_after_that_one_dies(
    bench: Bench,
) -> None:
    """Neither master receives the other's adverts, and both would answer for the VIPs."""
    driver = bench.share()
    worker = VrrpWorker(bench.mover, "main")
    worker.promote()
    work(bench, worker, 20)
    driver.elsewhere = {TRANSIT["address"], POD1["address"]}
    work(bench, worker, 20)
    assert not bench.has(POD1["address"])
    lines = len(bench.log.lines)

    work(bench, worker, 300)
    assert not bench.has(POD1["address"])
    assert len(bench.log.lines) == lines

    driver.elsewhere.clear()
    work(bench, worker, 5)
    assert bench.has(POD1["address"])


def test_a_master_without_adverts_from_peers_does_not_claim_while_another_node_serves(
    bench: Bench, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The node was removed from the cluster while it was down. The empty answers are a handover between the others."""
    bench.share()
    answers = iter([*["n2"] * 6, "", "", "n3", "", "", ""])
    weight = bench.run / "weight-main.json"
    weights = []

    def taken_by(_: str) -> str:
        weights.append(weight.read_text().strip() if weight.exists() else "")
        return next(answers, "")

    monkeypatch.setattr(bench.mover, "taken_by", taken_by)
    worker = VrrpWorker(bench.mover, "main")
    worker.promote(alone=True)

    worker.step()

    assert not bench.has(POD1["address"])
    assert weights[:12] == ["", "", *["-254"] * 10]
    assert weight.read_text() == "0\n"
    assert "n2 has the group and sends no adverts to this node" in bench.log.lines[-1]
    work(bench, worker, 5)
    assert bench.has(POD1["address"])


def test_a_node_in_fault_state_because_a_peer_serves_the_vips_recovers_on_receiving_that_peer_s_adverts(
    bench: Bench, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The node's firewall has been opened for VRRP. The holder keeps serving."""
    bench.share()
    site = {"addresses": {"n2": "10.0.0.2"}}
    bench.amend(vrrp={"main": 51}, site=site)
    answers, heard = iter(["n2"] * 20), iter([{}, {51: "10.0.0.99"}, {51: "10.0.0.2"}])
    monkeypatch.setattr(bench.mover, "taken_by", lambda _: next(answers))
    monkeypatch.setattr("cloudvip.engines.keepalived.adverts.listen", lambda *_: Adverts({}, next(heard)))
    worker = VrrpWorker(bench.mover, "main")
    worker.promote(alone=True)

    worker.step()

    assert next(heard, None) is None
    assert (bench.run / "weight-main.json").read_text() == "0\n"
    assert not bench.has(POD1["address"])


def test_a_master_without_adverts_from_peers_claims_as_soon_as_the_holder_has_released(
    bench: Bench, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The node's keepalived has just started, while the holder is stopping and is slow to remove its addresses."""
    bench.share()
    answers = iter(["n2", "n2"])
    monkeypatch.setattr(bench.mover, "taken_by", lambda _: next(answers, ""))
    worker = VrrpWorker(bench.mover, "main")
    worker.promote(alone=True)
    lines = len(bench.log.lines)

    worker.step()

    assert (bench.run / "weight-main.json").read_text() == "0\n"
    assert (bench.clock.sleeps, bench.log.lines[lines:]) == ([], [])
    work(bench, worker, 5)
    assert bench.has(POD1["address"])


@pytest.mark.parametrize(("holders", "outdated"), [(["n2"], False), (["n2"] * 20, True)], ids=["a move", "out of date"])
def test_a_newly_started_master_claims_the_vips_from_a_peer_that_is_leaving_or_has_an_old_configuration(
    bench, monkeypatch, holders, outdated
):
    bench.share()
    answers = iter(holders)
    monkeypatch.setattr(bench.mover, "taken_by", lambda _: next(answers, ""))
    bench.amend(generation={"number": 2, "digest": "new"})
    remember_generations(bench.mover, {"n2": Generation(1, "old") if outdated else Generation(2, "new")})
    worker = VrrpWorker(bench.mover, "main")
    worker.promote(alone=True)
    worker.step()

    assert bench.has(POD1["address"])
    assert not (bench.run / "weight-main.json").exists()


def test_the_first_master_of_a_new_cluster_claims_at_once(bench: Bench) -> None:
    bench.share()
    worker = VrrpWorker(bench.mover, "main")
    worker.promote(alone=True)
    worker.step()

    assert bench.has(POD1["address"])


@pytest.mark.parametrize(
    ("owners", "state", "defers"),
    [("aa", "", True), ("xy", "", True), ("ax", "", False), ("aa", "heard-peer", False), ("aa", "handover", False)],
)
def test_in_a_cloud_a_node_without_peers_does_not_claim_while_another_machine_serves_all_vips(
    bench, monkeypatch, owners, state, defers
):
    bench.amend(nodes={"a": "vr2"})
    bench.state.write(state, {"until": bench.clock.uptime() + 60})
    places = {str(number): Location(Presence.ELSEWHERE, owner=owner) for number, owner in enumerate(owners)}
    dies = bench.clock.monotonic() + 100
    monkeypatch.setattr(ping, "answers_elsewhere", lambda _: bench.clock.monotonic() < dies)
    monkeypatch.setattr(VrrpWorker, "_locate", lambda _: ClaimLocations(None, places))
    worker = VrrpWorker(bench.mover, "main")
    worker.promote()

    worker.step()

    assert (bench.has(POD1["address"]), dies < bench.clock.monotonic() < dies + 20) == (not defers, defers)
    assert not fault.has_stepped_down(bench.mover, "main")


def test_a_forced_fault_state_lasts_until_each_requester_has_withdrawn_it_or_it_has_expired(bench):
    for owner, seconds in ((fault.MOVE, 10), (fault.WORKER, 99), (fault.WORKER, 0)):
        fault.set_fault(bench.mover, "main", owner, seconds)
    assert fault.has_stepped_down(bench.mover, "main")

    bench.clock.sleep(10)
    fault.set_fault(bench.mover, "main")
    assert not fault.has_stepped_down(bench.mover, "main")


@pytest.mark.parametrize(("seconds", "alone"), [(2.6, True), (4.0, False)])
def test_a_master_elected_right_after_keepalived_s_startup_delay_is_taken_to_have_heard_no_peer(
    rig: Rig, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, seconds: float, alone: bool
) -> None:
    conf = tmp_path / "keepalived.conf"
    conf.write_text("vrrp_startup_delay 2\nvrrp_instance main {\n    advert_int 0.1\n    down_timer_adverts 5\n}\n")
    told: list[bool] = []
    monkeypatch.setattr(VrrpWorker, "promote", lambda _self, alone: told.append(alone))
    rig.consumer = Consumer(rig.bench.mover, str(rig.fifo), keepalived=str(conf))
    rig.consumer.open()
    rig.keepalived.start()
    rig.hear(BACKUP)

    rig.bench.clock.sleep(seconds)
    rig.hear(MASTER)

    assert told == [alone]


def test_a_master_whose_vip_interface_is_missing_steps_down(rig: Rig) -> None:
    rig.settle()
    rig.bench.ip.missing.add("ens5")

    rig.bench.clock.sleep(5)
    rig.hear(CONTESTED)

    until(lambda: 2.0 in rig.bench.clock.sleeps)


def test_a_node_without_a_peer_to_take_over_keeps_its_vips_although_a_service_is_broken(
    rig: Rig, monkeypatch: pytest.MonkeyPatch
) -> None:
    rig.settle()
    monkeypatch.setattr(rig.consumer.worker("main").services, "failed", lambda: "web")
    rig.bench.clock.sleep(5)
    rig.hear(CONTESTED)
    until((rig.bench.run / "handover.json").exists)

    rig.hear(BACKUP)

    assert rig.held()


def test_a_failed_removal_of_addresses_is_retried(rig: Rig) -> None:
    rig.settle()
    rig.bench.ip.stuck.add(POD1["address"])
    rig.hear(BACKUP)
    assert rig.bench.has(POD1["address"])
    rig.bench.ip.stuck.clear()

    rig.bench.clock.sleep(1)
    rig.hear(CONTESTED)

    until(lambda: not rig.bench.has(POD1["address"]))


def test_vips_taken_by_another_master_are_reclaimed_when_it_gives_way(rig: Rig) -> None:
    rig.settle()
    rig.bench.lose(TRANSIT, POD1)

    rig.hear(CONTESTED)

    until(rig.here)


def test_a_fifo_consumer_that_starts_while_keepalived_is_master_claims_without_a_new_event(rig: Rig) -> None:
    rig.keepalived.start()
    rig.keepalived.mark()
    rig.keepalived.say(MASTER)

    rig.consumer.open()

    until(rig.held)


def test_a_fifo_consumer_restarted_on_a_master_releases_nothing_and_reclaims_lost_vips(rig: Rig) -> None:
    rig.bench.mover.claim("main", 50)
    rig.keepalived.start()
    rig.keepalived.mark()
    rig.bench.lose(TRANSIT, POD1)

    rig.consumer.open()

    assert rig.held()
    until(rig.here)


def test_a_fifo_consumer_that_starts_on_a_backup_releases_the_claim_of_its_predecessor(rig: Rig) -> None:
    rig.bench.mover.claim("main", 50)
    rig.keepalived.start()
    rig.keepalived.say(MASTER, BACKUP)

    rig.consumer.open()

    assert not rig.bench.has(POD1["address"])


def test_vips_are_released_if_keepalived_is_not_running_even_though_its_dummy_address_remains(rig: Rig) -> None:
    rig.bench.mover.claim("main", 50)
    rig.keepalived.mark()

    rig.consumer.open()

    assert not rig.bench.has(POD1["address"])


def test_a_keepalived_that_was_killed_is_noticed_and_everything_released(rig: Rig) -> None:
    rig.open()
    rig.hear(MASTER)
    until(rig.held)
    rig.keepalived.mark()

    rig.keepalived.die()
    for _ in range(10):
        rig.consumer.step()

    assert not rig.bench.has(POD1["address"])
    assert rig.bench.clock.monotonic() < 0.5


def test_a_reload_of_keepalived_releases_nothing(rig: Rig) -> None:
    """This holds even without the marker address: keepalived stays master, so no other node would take over."""
    rig.settle()

    rig.reload()

    assert rig.held()


def test_a_slow_keepalived_reload_releases_the_vips_only_after_a_timeout(rig: Rig) -> None:
    rig.settle()
    rig.bench.mover.stall_limit = 19
    rig.keepalived.die()

    for seconds, is_held in ((0, True), (5, True), (13, False)):
        rig.bench.clock.sleep(seconds)
        rig.consumer.step()
        assert rig.held() == is_held


def test_a_dummy_address_left_by_a_killed_keepalived_counts_as_master_state_only_after_a_delay(rig: Rig) -> None:
    rig.consumer.open()
    rig.keepalived.mark()
    rig.keepalived.start()
    rig.consumer.step()
    rig.bench.clock.sleep(1)
    rig.consumer.step()
    assert not rig.consumer.worker("main").schedule.master

    rig.bench.clock.sleep(3)
    rig.consumer.step()

    assert rig.consumer.worker("main").schedule.master


def test_claimed_vips_are_released_at_startup_if_keepalived_lacks_the_dummy_address_that_shows_it_is_master(
    rig: Rig,
) -> None:
    rig.bench.mover.claim("main", 50)
    rig.keepalived.start()

    rig.consumer.open()

    assert not rig.bench.has(POD1["address"])


def test_a_claimed_vip_group_is_released_if_keepalived_no_longer_has_its_instance(rig: Rig) -> None:
    rig.bench.mover.claim("main", 50)
    rig.bench.configure(TRANSIT, POD1, edge=[ADDED])
    # The marker is that of another group, which has got the router ID.
    rig.route(edge=ROUTER)
    rig.keepalived.mark()
    assert rig.held()

    rig.open()

    assert not rig.bench.has(POD1["address"])


def test_a_fifo_consumer_that_starts_while_keepalived_has_the_old_router_id_releases_nothing(rig: Rig) -> None:
    rig.bench.mover.claim("main", 50)
    rig.keepalived.start()
    rig.keepalived.mark()
    rig.route(main=ROUTER + 1)

    rig.consumer.open()

    assert rig.held()


def test_a_vip_group_with_another_name_under_the_same_router_id_is_found_after_the_reload(rig: Rig) -> None:
    rig.settle()
    rig.keepalived.mark()
    rig.bench.configure(edge=[TRANSIT, POD1])
    rig.route(edge=ROUTER)

    rig.reload()

    until(lambda: rig.bench.state.claim("edge") is not None)
    log = "\n".join(rig.bench.log.lines)
    assert log.index("operation=release group=main") < log.index("operation=vrrp group=edge outcome=master")


@pytest.mark.parametrize("word", ["MASTER", "BACKUP"])
def test_a_renamed_instance_keeps_its_state_even_if_the_reload_goes_unnoticed(rig: Rig, word: str) -> None:
    rig.open()
    rig.hear(f'INSTANCE "main" {word} 240\n'.encode())
    if word == "MASTER":
        rig.keepalived.mark()
        until(rig.held)
    rig.bench.regroup(REGROUPED["renamed"], vrrp={"edge": ROUTER})

    handover(rig.bench.mover, 10)
    rig.consumer.step()

    assert [last_state(rig.bench.state, name) for name in ("main", "edge")] == ["DELETED", word]
    assert [rig.consumer.worker(name).schedule.master for name in ("main", "edge")] == [False, word == "MASTER"]


@pytest.mark.parametrize("change", REGROUPED)
def test_a_fifo_consumer_that_starts_before_keepalived_knows_a_new_vip_group_keeps_its_vips(
    rig: Rig, tmp_path: Path, change: str
) -> None:
    conf = tmp_path / "keepalived.conf"
    conf.write_text(f"vrrp_instance main {{\n    virtual_router_id {ROUTER}\n}}\n")
    rig.bench.mover.claim("main", 50)
    rig.keepalived.start()
    rig.keepalived.mark()
    rig.bench.regroup(REGROUPED[change], vrrp={name: ROUTER + (name != "main") for name in REGROUPED[change]})
    adopt(rig.bench.mover, "edge", 20)
    consumer = Consumer(rig.bench.mover, str(rig.fifo), type(rig.consumer.worker("main")), str(conf))

    consumer.open()

    assert (rig.bench.state.claimed_groups(), rig.held()) == (["edge", "main"], True)
    assert consumer.worker("main").schedule.master


def test_fifo_events_of_a_vrrp_instance_with_the_suffix_former_are_ignored() -> None:
    assert latest_events([b'INSTANCE "main.former" FAULT 240']) == []


def test_no_vip_is_released_during_a_switch_between_keepalived_and_pacemaker(rig: Rig) -> None:
    rig.open()
    rig.hear(MASTER)
    until(rig.held)

    handover(rig.bench.mover, 60)
    rig.hear(b'INSTANCE "main" STOP 240\n')
    rig.keepalived.die()
    for _ in range(10):
        rig.consumer.step()

    assert rig.held()


@pytest.mark.parametrize(("owner", "is_kept"), [(MOVE, False), (WORKER, True)])
def test_a_planned_move_releases_at_once_although_a_run_has_just_reloaded_keepalived(
    rig: Rig, owner: str, is_kept: bool
) -> None:
    rig.settle()
    handover(rig.bench.mover, 60)

    set_fault(rig.bench.mover, "main", owner, 10)
    rig.hear(b'INSTANCE "main" FAULT 240\n')

    assert rig.held() is is_kept


@pytest.mark.usefixtures("root")
def test_a_failover_releases_at_once_after_the_run_has_ended_its_handover(rig: Rig) -> None:
    rig.settle()
    assert rig.bench.cloudvip("handover", "60")[0] == rig.bench.cloudvip("handover", "0")[0] == 0

    rig.hear(b'INSTANCE "main" FAULT 240\n')

    assert not rig.held()


def test_an_unexpected_exception_in_a_worker_ends_the_process(
    rig: Rig, left: threading.Event, monkeypatch: pytest.MonkeyPatch
) -> None:
    rig.broken = True
    monkeypatch.setattr(rig.bench.mover, "claim", lambda *_, **__: 1 / 0)
    rig.open()

    rig.hear(MASTER)

    assert left.wait(10)


def test_a_manually_released_vip_group_is_claimed_again_at_the_next_check(rig: Rig) -> None:
    rig.settle()
    assert rig.bench.mover.release("main").outcome is Outcome.SUCCESS

    rig.hear(CONTESTED)

    until(rig.held)


def test_interfaces_conf_gives_keepalived_the_current_names_of_renamed_interfaces(bench: Bench, tmp_path: Path) -> None:
    mac = str(POD1["mac"]).replace(":", "")
    conf, target = tmp_path / "keepalived.conf", tmp_path / "interfaces.conf"
    conf.write_text(f"$address_172_20_136_131=ens3\n$mac_{mac}=enp0s5\n$mac_ffffffffffff=ens9\nglobal_defs {{\n}}\n")

    name_interfaces(bench.mover, str(conf), str(target))

    assert target.read_text() == f"$mac_{mac}=ens5\n"

    conf.write_text(f"$mac_{mac}=ens5\n")
    name_interfaces(bench.mover, str(conf), str(target))
    assert target.read_text().startswith("#")


@pytest.mark.parametrize(
    ("words", "weight", "lingers"),
    [(["STOP"], 0, True), (["FAULT"], -254, True), (["FAULT"], 0, False), (["BACKUP", "FAULT"], 0, False)],
    ids=["a stop", "a planned move", "a failed check", "a check that fails later"],
)
def test_released_vips_stay_briefly_on_loopback_after_a_stop_or_planned_move_but_not_after_a_failed_check(
    rig, words, weight, lingers
):
    rig.bench.amend(lingering=["main"])
    rig.settle()
    rig.bench.state.write("weight-main", weight)

    for word in words:
        rig.hear(f'INSTANCE "main" {word} 240\n'.encode())

    assert not rig.held()
    assert (POD1["address"] in rig.bench.ip.addresses["lo"]) is lingers


@pytest.mark.parametrize(("timers", "limit"), [("0.1\ndown_timer_adverts 5", 0.45), ("1\ndown_timer_adverts 20", 19)])
def test_the_longest_tolerated_freeze_of_the_node_follows_the_vrrp_timers(
    rig: Rig, tmp_path: Path, timers: str, limit: float
) -> None:
    conf = tmp_path / "keepalived.conf"
    conf.write_text(f"advert_int {timers}\n")

    Consumer(rig.bench.mover, str(rig.fifo), keepalived=str(conf)).open()

    assert rig.bench.mover.stall_limit == limit
