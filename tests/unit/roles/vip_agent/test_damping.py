# SPDX-License-Identifier: GPL-3.0-or-later
"""A check, a service or a claim that keeps failing moves a group three times, and then once an hour."""

import io
from unittest.mock import Mock
from xml.etree import ElementTree

import pytest
from cloudvip import cli
from cloudvip.base import process
from cloudvip.base.findings import DEFECT, Level
from cloudvip.core.damping import CHECK, GroupDamping
from cloudvip.engines.exchange import HealthMessage, decode
from cloudvip.engines.keepalived.engine import KeepalivedEngine
from cloudvip.engines.keepalived.worker import VrrpWorker
from cloudvip.engines.pacemaker.engine import PacemakerEngine
from cloudvip.engines.services import ServiceRunner
from cloudvip.report import health
from cloudvip.report.doctor import doctor

from tests.unit.roles.vip_agent import test_cli, test_ocf
from tests.unit.roles.vip_agent.checking import write
from tests.unit.roles.vip_agent.tapped import Fault
from tests.unit.roles.vip_agent.test_following import configure, systemd

__all__ = ["systemd"]

HOUR = 3600
WELL = HealthMessage("r", {}, "", "")


def reported(bench):
    return [finding for finding in doctor(bench.mover) if finding.subject == "group main"]


class Node:
    """A node whose health check fails on demand. Its engine reacts to the check once in each round()."""

    def __init__(self, bench, monkeypatch, tmp_path):
        self.bench, self.reasons = bench, {}
        bench.share()
        bench.mover.checks_file = str(bench.checks_file)
        write(bench.checks_file, {"name": "web", "type": "process", "process": "web", "timeout": 1, "fall": 1})
        for name in ("core.checks.run_checks", "core.checks.run_checks_as_user", "cli.check.run_checks_as_user"):
            monkeypatch.setattr("cloudvip." + name, lambda *_: self.reasons)
        for module in ("cli.check", "engines.keepalived.damping"):
            monkeypatch.setattr(f"cloudvip.{module}.CHECKS_MUTED", str(tmp_path / "muted"))

    @property
    def holds(self):
        return self.bench.state.has_claim("main")

    def flap(self, minutes):
        """Let the check fail whenever the node holds the group. Return the minutes in which the node gave it up."""
        moves = []
        for minute in range(minutes):
            if not self.holds:
                self.reasons = {}
                self.take()
            self.reasons = {"web": "it is overloaded"}
            self.round()
            moves += [] if self.holds else [minute]
            self.bench.clock.sleep(60)
        return moves


class WithPacemaker(Node):
    def take(self):
        assert test_ocf.run("start", self.bench.mover)[0] == 0

    def round(self):
        # Pacemaker may be too busy to stop the group before the next monitor.
        (code,) = {test_ocf.run("monitor", self.bench.mover, **test_ocf.RECURRING)[0] for _ in range(2)}
        if code:
            test_ocf.run("stop", self.bench.mover)


class WithKeepalived(Node):
    def take(self):
        self.worker = VrrpWorker(self.bench.mover, "main")
        self.worker.promote()
        self.worker.step()

    def script(self, *options):
        KeepalivedEngine().apply_damping(self.bench.mover, self.bench.mover.config())
        argv = ["cloudvip", "check", *options, "--file", str(self.bench.checks_file), "web"]
        return cli.main(argv, io.StringIO(), io.StringIO())

    def round(self):
        if self.script("--optional"):
            self.worker.demote()


@pytest.fixture(params=[WithPacemaker, WithKeepalived])
def flapping(request, bench, monkeypatch, tmp_path):
    return request.param(bench, monkeypatch, tmp_path)


def test_a_check_that_follows_the_vips_moves_them_three_times_and_then_once_an_hour(flapping):
    assert flapping.flap(150) == [0, 1, 2, 62, 122]


def test_the_journal_and_the_verdict_say_why_a_failing_holder_stays(flapping, bench):
    flapping.flap(10)

    reason = "a health check has failed 3 times on this node within a day"
    assert 1 <= len([line for line in bench.log.lines if line.startswith("warning") and reason in line]) <= 2
    (finding,) = reported(bench)
    assert (finding.kind, finding.text.partition(";")[0]) == (DEFECT, reason)

    flapping.reasons = {}
    assert [(finding.level, finding.kind) for finding in reported(bench)] == [(Level.WARNING, "")]


def test_a_holder_that_is_about_to_give_up_reports_no_suppressed_failover(bench, monkeypatch, tmp_path):
    node = WithPacemaker(bench, monkeypatch, tmp_path)
    node.flap(2)
    node.reasons = {}
    node.take()
    node.reasons = {"web": "it is overloaded"}

    assert test_ocf.run("monitor", bench.mover, **test_ocf.RECURRING)[0] == 1

    assert [finding.kind for finding in reported(bench)] == [""]


def test_after_a_quiet_day_failures_move_the_group_at_once_again(flapping, bench):
    flapping.flap(5)
    bench.clock.sleep(24 * HOUR)

    assert flapping.flap(5) == [0, 1, 2]


def test_a_failure_that_cannot_be_counted_still_moves_the_group(flapping, bench):
    (bench.run / "damping-check-main.json").mkdir(parents=True)

    assert flapping.flap(5) == [0, 1, 2, 3, 4]


def test_keepalived_s_checks_are_muted_neither_on_a_standby_nor_for_a_person(bench, monkeypatch, tmp_path):
    node = WithKeepalived(bench, monkeypatch, tmp_path)
    node.flap(5)
    assert (node.script("--optional"), node.script()) == (0, 1)

    node.worker.demote(planned=True)

    assert node.script("--optional") == 1


@pytest.mark.parametrize("cause", ["a planned move", "a lost carrier"])
def test_only_failed_checks_are_counted(bench, monkeypatch, tmp_path, cause):
    node = WithKeepalived(bench, monkeypatch, tmp_path)
    node.take()
    if cause == "a lost carrier":
        bench.ip.no_carrier.add("ens5")

    node.worker.demote(planned=cause == "a planned move")

    assert GroupDamping(bench.mover, "main", CHECK).times() == []


def test_with_keepalived_a_broken_service_backs_off_and_is_restarted_in_place(bench, systemd):
    configure(bench, "web")
    systemd.broken.add("web")
    runner, moves = ServiceRunner(bench.mover, "main", systemd), []

    for minute in range(150):
        runner.converge(True)
        moves += [minute] if runner.failed() else []
        bench.clock.sleep(60)

    assert moves == [0, 10, 20, 80, 140]
    assert systemd.done.count("start web") == 150


def health_round(bench, monkeypatch, **peers):
    """Run the health service once. Return the health that its peers get, and the groups of which it is last choice."""
    monkeypatch.setattr(health, "health_of", lambda *_: WELL)
    monkeypatch.setattr(health, "Responder", Mock())
    exchange = Mock(**{"cached.return_value": peers})
    health.HealthLoop(bench.mover, bench.mover.config(), Mock(), exchange).step(has_changed=True)
    told, last = exchange.publish.call_args.args[:2]
    return decode(told.encode()), set(last)


def last_choice(bench, monkeypatch):
    return health_round(bench, monkeypatch)[1]


@pytest.mark.parametrize("standby", ["stable", "flapping", "ineligible"])
def test_a_holder_at_its_limit_gives_up_within_minutes_for_a_stable_standby(flapping, bench, monkeypatch, standby):
    flapping.flap(4)
    told = health_round(bench, monkeypatch)[0]
    peers = {"stable": WELL, "flapping": told, "ineligible": WELL._replace(ineligible=["main"])}

    health_round(bench, monkeypatch, vr2=peers[standby])

    assert flapping.flap(10) == ([3, 8] if standby == "stable" else [])


def test_a_person_can_reset_the_damping(flapping, bench):
    flapping.flap(5)

    assert test_cli.run(bench, "reset-damping")[0] == 0

    assert reported(bench) == []
    assert flapping.flap(5) == [0, 1, 2]


@pytest.mark.parametrize(("line", "expected"), [("preempt_delay 300", {"main"}), ("nopreempt", set())])
def test_a_preferred_node_that_cannot_claim_stops_preempting(bench, monkeypatch, tmp_path, line, expected):
    (tmp_path / "keepalived.conf").write_text(line)
    monkeypatch.setattr("cloudvip.engines.keepalived.config.KEEPALIVED", str(tmp_path / "keepalived.conf"))
    bench.cloud.faults.append(Fault("PUT", "", 400, None, count=100))
    worker = VrrpWorker(bench.mover, "main")

    for _ in range(3):
        assert last_choice(bench, monkeypatch) == set()
        worker.promote()
        worker.step()

    assert last_choice(bench, monkeypatch) == expected
    bench.clock.sleep(HOUR)
    assert last_choice(bench, monkeypatch) == set()


class Cib:
    """Pacemaker's tools on n1. last_failure: when the service failed there; empty once the failure has expired."""

    def __init__(self, bench):
        self.bench, self.last_failure, self.bans, self.queries = bench, "", {}, 0
        bench.amend(node="n1", engine_objects=["cloudvip-main", "cloudvip.services.main"])

    def __call__(self, argv, **_):
        if argv[0] == "crm_mon":
            self.queries += 1
            failure = f'fail-count="1000000" last-failure="{self.last_failure}"' if self.last_failure else ""
            bans = "".join(f'<ban id="{ban[0].get("id")}"/>' for ban in self.bans.values())
            return f"""<result>
              <resources><group id="cloudvip.services.main"><resource id="cloudvip.service.web"/></group></resources>
              <node_history><node name="n1">
                <resource_history id="cloudvip.service.web" migration-threshold="2" {failure}/>
              </node></node_history>
              <bans>{bans}</bans>
            </result>""".encode()
        constraint = ElementTree.fromstring(argv[argv.index("--xml-text") + 1])
        if argv[1] == "--delete":
            self.bans.pop(constraint.get("id"), None)
        else:
            self.bans[constraint.get("id")] = constraint
        return b""

    def run(self, seconds, step=10):
        for _ in range(seconds // step):
            PacemakerEngine().apply_damping(self.bench.mover, self.bench.mover.config())
            self.bench.clock.sleep(step)

    def fail(self, times):
        for _ in range(times):
            self.last_failure = str(self.bench.clock.now())
            self.run(600)
            self.last_failure = ""


@pytest.fixture
def cib(bench, monkeypatch):
    tools = Cib(bench)
    monkeypatch.setattr(process, "run", tools)
    return tools


def test_with_pacemaker_a_standby_bans_a_service_for_an_hour_after_its_third_failure(cib):
    cib.fail(2)
    assert not cib.bans

    cib.fail(1)
    (ban,) = cib.bans.values()
    assert (ban.get("rsc"), ban[0].get("score"), ban[0][0].get("value")) == (
        "cloudvip.services.main",
        "-INFINITY",
        "n1",
    )
    cib.run(HOUR - 660)
    assert cib.bans
    cib.run(120)
    assert not cib.bans


@pytest.mark.parametrize("has_rebooted", [False, True])
def test_a_node_that_has_to_take_over_lifts_its_ban_at_once(cib, bench, has_rebooted):
    cib.fail(3)
    for name in bench.state.names() if has_rebooted else ():
        bench.state.remove(name)
    bench.share()
    bench.mover.claim("main", 50)

    cib.run(2, step=2)

    assert not cib.bans


def test_a_reset_lifts_the_ban(cib, bench):
    cib.fail(3)

    test_cli.run(bench, "reset-damping")
    cib.run(40)

    assert not cib.bans


def test_a_ban_that_a_person_has_deleted_stays_deleted(cib):
    cib.fail(3)
    cib.bans.clear()

    cib.run(600)

    assert not cib.bans


def test_a_cluster_without_essential_services_is_not_queried(cib, bench):
    bench.amend(engine_objects=["cloudvip-main", "cloudvip.service.reports"])

    cib.run(60)

    assert cib.queries == 0
