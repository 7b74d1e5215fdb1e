# SPDX-License-Identifier: GPL-3.0-or-later
"""Failback, with the real health services and attempts of three nodes. n1 is preferred, and n2 holds the group."""

import contextlib
import json
from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from cloudvip import cli
from cloudvip.base.model import Claim
from cloudvip.base.state import State
from cloudvip.cli import failback as attempts
from cloudvip.cli import move as move_command
from cloudvip.core.budget import MoveBudget
from cloudvip.core.damping import CHECK, GroupDamping, reset_failures
from cloudvip.core.events import QUEUE
from cloudvip.core.failback import pending_failback
from cloudvip.core.maintenance import Maintenance, MaintenancePeriod
from cloudvip.core.mover import FAILING_BACK, GIVING_WAY, MOVING, Mover
from cloudvip.core.pins import load_pins, pin_group
from cloudvip.engines.exchange import HealthExchange, HealthMessage, decode
from cloudvip.engines.reply import VerdictReason
from cloudvip.engines.steering import MoveError
from cloudvip.report import failback, give_way, health, readiness
from cloudvip.report.doctor import doctor
from cloudvip.report.status import status, status_and_verdict
from cloudvip.report.status_text import table

from tests.unit.roles.vip_agent.fakes import FakeClock, FakeLog
from tests.unit.roles.vip_agent.simulation import Files

DELAY, HOUR = 100, 3600
# The delay, and the time that the nodes need to notice and to confirm.
ENOUGH = DELAY + 40
WELL = HealthMessage("r1", {}, "", "")
SICK = WELL._replace(unserved={"main": ["10.0.0.4"]}, why="it drops them")
FAILING_CHECK = [VerdictReason("check web fails")]


class Memory(Files):
    """Also keeps the locks and the events."""

    def __init__(self):
        super().__init__()
        self.locks, self.events = set(), []

    def names(self):
        return list(self._files)

    def spool(self, _folder, _name, data):
        self.events.append(data)

    @contextlib.contextmanager
    def lock(self, name, **_):
        self.locks.add(name)
        yield
        self.locks.remove(name)

    def is_locked(self, name):
        return name in self.locks


class Node(HealthExchange):
    """reasons: the result of its local verdict. said: its last health message, or None while it is silent."""

    def __init__(self, cluster, name, directory):
        self.cluster, self.name, self.file = cluster, name, directory / f"{name}.json"
        self.mover = Mover(str(self.file), Memory(), log=FakeLog(), clock=cluster.clock)
        self.mover.durable, self.events = Memory(), self.mover.state.events
        self.mover.maintenance = Maintenance(self.mover.state, State(str(directory / name)))
        self.health, self.reasons, self.said, self.is_up = WELL, [], None, True
        self.configure(DELAY)

    def configure(self, delay):
        config = {"version": 1, "cloud": "none", "node": self.name, "groups": {"main": {"revision": "r1", "vips": []}}}
        wanted = {"site": {"failback_delay": delay}, "preferred_nodes": {"main": "n1"}} if delay else {}
        self.file.write_text(json.dumps({**config, **wanted}))
        self.loop = health.HealthLoop(self.mover, self.mover.config(), self.cluster, self)

    def reboot(self):
        for name in self.mover.state.names():
            self.mover.state.remove(name)
        self.configure(DELAY)

    def publish(self, health, _last_choice, _seconds):
        self.said = decode(health.encode())

    def query(self):
        return {n.name: n.said for n in self.cluster.nodes.values() if n is not self and n.is_up and n.said}

    def pending(self):
        return pending_failback(self.mover, self.mover.config(), "main").summary()


class Cluster:
    """Also the engine. verdict: the full one of n1, which costs cloud calls. moves: when each failback began."""

    chooses_target = True

    def __init__(self, directory, monkeypatch):
        self.clock, self.moves, self.move_fails, self.in_run, self._started = FakeClock(), [], False, False, []
        self.verdict, self.cloud = Mock(return_value={"n1": []}), Mock()
        self._pass_time, self.clock.sleep = self.clock.sleep, self.run
        for module, name, fake in (
            (health, "health_of", lambda _mover, config: self.nodes[config.node].health),
            (health, "is_playbook_running", lambda _clock: self.in_run),
            (readiness, "start_transient", lambda *_: readiness.write_readiness(self._stepping.mover)),
            (readiness, "local_verdict", lambda *_: SimpleNamespace(objections=lambda: self._stepping.reasons)),
            (failback, "start_transient", lambda _name, argv: self._started.append((self._stepping, argv[3:]))),
            (give_way, "delivered_to", Mock()),
            (give_way, "ready_first", lambda *arguments: list(arguments[-1])),
            (give_way, "move", lambda _mover, _config, steerings, _ended: self.give(steerings["main"].target)),
            (attempts, "signal", Mock()),
            (attempts, "active_engine", lambda _config: self),
            (attempts, "MoveTargets", lambda *_: SimpleNamespace(objections=self.verdict)),
            (attempts, "delivered_to", self.cloud),
            (attempts, "move", self._move),
        ):
            monkeypatch.setattr(module, name, fake)
        self.nodes = {name: Node(self, name, directory) for name in ("n1", "n2", "n3")}
        self.n1, self.n2, self.n3 = self.nodes.values()
        self.give("n2")

    def exchange(self, _mover, config):
        return self.nodes[config.node]

    def apply_damping(self, _mover, _config):
        """No service fails here."""

    def steering(self, _mover, _config, _group, target):
        return SimpleNamespace(source=self.holder, target=target)

    def _move(self, mover, _config, steerings, ended):
        for group, steering in steerings.items():
            self.moves.append(self.clock.monotonic())
            self.reasons = mover.state.read(GIVING_WAY + group), self.n1.mover.state.read(FAILING_BACK + group)
            new = "" if self.move_fails else steering.target
            self.give(new or self.holder)
            ended(SimpleNamespace(group=group, new_holder=new, failure="" if new else "503", result=""))

    def give(self, name):
        for node in self.nodes.values():
            node.mover.state.remove_claim("main")
        self.nodes[name].mover.state.write_claim(Claim("main", "r1", True, (), {}, {}))
        self.holder = name

    def move_by_hand(self, name):
        source = self.nodes[self.holder]
        self.give(name)
        pin_group(source.mover, "main", name)

    def run(self, seconds):
        """Return the holder after so many seconds. Rounds are further apart in long waits, to save time."""
        end = self.clock.monotonic() + seconds
        while self.clock.monotonic() < end:
            for node in (node for node in self.nodes.values() if node.is_up):
                self._stepping = node
                node.loop.step(has_changed=True)
            self._pass_time(120 if seconds >= HOUR else 4)
            if self._started:
                node, groups = self._started.pop()
                attempts.run(node.mover, groups)
        return self.holder


@pytest.fixture
def cluster(tmp_path, monkeypatch):
    return Cluster(tmp_path, monkeypatch)


def test_the_group_fails_back_after_the_delay_and_the_wait_costs_no_cloud_call(cluster):
    assert cluster.run(DELAY - 20) == "n2"
    assert cluster.n2.pending() == {"node": "n1", "seconds_left": 20, "text": "main fails back to n1 in 20 s"}
    assert (cluster.verdict.called, cluster.cloud.called) == (False, False)

    assert cluster.run(40) == "n1"
    assert cluster.reasons == ({"reason": "failback: n1 has been healthy for 100 s"},) * 2
    assert len(MoveBudget(cluster.n1.mover).moves()) == 1
    cluster.run(8)
    assert cluster.n1.mover.state.read(FAILING_BACK + "main") is None


@pytest.mark.parametrize("names", [("n1", "n2", "n3"), ("n1",), ("n2",)])
def test_nothing_fails_back_unless_both_nodes_have_the_setting(cluster, names):
    for name in names:
        cluster.nodes[name].configure(0)

    assert cluster.run(2 * ENOUGH) == "n2"


def flap(node):
    for _ in range(3):
        GroupDamping(node.mover, "main", CHECK).record()


OBSTACLES = {
    "down": (lambda c: setattr(c.n1, "is_up", False), "n1 does not report"),
    "sick": (lambda c: setattr(c.n1, "health", SICK), "n1 is not ready"),
    "unknown": (lambda c: setattr(c.n1, "health", WELL._replace(unknown=True)), "n1 is not ready"),
    "in FAULT": (lambda c: setattr(c.n1, "health", WELL._replace(ineligible=["main"])), "n1 is not ready"),
    "failing check": (lambda c: setattr(c.n1, "reasons", FAILING_CHECK), "n1 is not ready"),
    "other version": (lambda c: setattr(c.n1, "health", WELL._replace(revision="r0")), "run site.yml"),
    "flapping": (lambda c: flap(c.n1), "reset-damping"),
    "maintenance": (lambda c: c.n1.mover.maintenance.enter(MaintenancePeriod("", 0)), "n1 is not ready"),
    "holder's maintenance": (lambda c: c.n2.mover.maintenance.enter(MaintenancePeriod("", 0)), "n2 is in maintenance"),
}


@pytest.mark.parametrize(("cause", "text"), OBSTACLES.values(), ids=OBSTACLES)
def test_an_obstacle_is_shown_and_restarts_the_delay(cluster, cause, text):
    cluster.run(DELAY - 20)
    cause(cluster)
    assert cluster.run(ENOUGH) == "n2"
    assert text in cluster.n2.pending()["text"]

    for node in (cluster.n1, cluster.n2):
        node.health, node.reasons, node.is_up = WELL, [], True
        node.mover.maintenance.leave()
        reset_failures(node.mover.state)
    assert cluster.run(DELAY - 8) == "n2"
    assert cluster.run(40) == "n1"


def test_an_interruption_that_the_holder_has_missed_restarts_the_delay(cluster):
    cluster.run(DELAY - 20)
    cluster.n1.reboot()

    assert cluster.run(DELAY - 8) == "n2"


def test_a_playbook_postpones_the_failback_beyond_its_end_but_scheduled_runs_cannot_prevent_it(cluster):
    cluster.in_run = True
    assert cluster.run(2 * ENOUGH) == "n2"
    assert not cluster.verdict.called

    cluster.in_run = False
    assert cluster.run(48) == "n2"
    assert cluster.run(32) == "n1"


@pytest.mark.parametrize("event", ["run", "sick"])
def test_an_obstacle_that_arises_during_the_verdict_cancels_the_attempt(cluster, event):
    def verdict(*_):
        cluster.in_run, cluster.n1.health = (True, WELL) if event == "run" else (False, SICK)
        cluster.run(4)
        return {"n1": []}

    cluster.verdict.side_effect = verdict

    assert cluster.run(ENOUGH) == "n2"
    assert MoveBudget(cluster.n2.mover).moves() == ()


def test_a_group_that_was_moved_by_hand_stays_through_reboots_until_it_fails_over(cluster):
    cluster.give("n1")
    cluster.move_by_hand("n2")
    cluster.n1.reboot()
    assert cluster.run(2 * ENOUGH) == "n2"
    assert "an administrator has moved it to n2" in cluster.n2.pending()["text"]

    cluster.n1.is_up = False
    for name in ("n3", "n2"):
        cluster.give(name)
        cluster.run(8)
    cluster.n1.is_up = True
    assert cluster.run(ENOUGH) == "n1"


def test_the_delay_does_not_run_while_an_administrators_move_is_still_starting_services(cluster):
    with cluster.n1.mover.state.lock(MOVING + "main"):
        assert cluster.run(2 * ENOUGH) == "n2"


def test_a_defect_that_follows_the_failback_leaves_the_group_on_a_healthy_node(cluster):
    for _ in range(4):
        cluster.n1.health = SICK if cluster.holder == "n1" else WELL
        cluster.run(ENOUGH)

    assert len(cluster.moves) == 1
    assert cluster.holder == "n2"
    assert [event["event"] for event in cluster.n2.events] == ["stayed"]
    assert "too often" in cluster.n2.pending()["text"]
    assert cluster.run(2 * HOUR) == "n1"


def test_a_preferred_node_that_keeps_crashing_gets_the_group_twice(cluster):
    for _ in range(4):
        cluster.run(ENOUGH)
        cluster.n1.reboot()
        cluster.give("n2")

    assert len(cluster.moves) == 2


@pytest.mark.parametrize("cause", ["verdict", "cloud"])
def test_a_refusal_spends_no_move_is_reported_and_backs_off(cluster, cause):
    if cause == "verdict":
        cluster.verdict.return_value = {"n1": [VerdictReason("403")]}
    else:
        cluster.cloud.side_effect = MoveError("403")

    cluster.run(DELAY + 600)

    assert (cluster.verdict.call_count, cluster.moves, MoveBudget(cluster.n2.mover).moves()) == (3, [], ())
    assert all("403" in text for text in (cluster.n2.pending()["text"], cluster.n2.events[0]["reason"]))


def test_a_failed_move_counts_and_backs_off(cluster):
    cluster.move_fails = True
    cluster.run(600)
    cluster.run(HOUR)

    first, second = cluster.moves
    assert second - first >= 60


def test_nothing_moves_before_the_preferred_node_has_stored_the_move(cluster):
    cluster.n1.query = dict

    assert cluster.run(ENOUGH) == "n2"
    assert "n1 has not confirmed" in cluster.n2.pending()["text"]


def test_the_examination_of_a_waiting_node_runs_the_checks_but_does_not_call_the_cloud(bench, monkeypatch):
    call = Mock(side_effect=AssertionError)
    monkeypatch.setattr("cloudvip.base.transport.Endpoint.call", call)
    ready = []
    for failing in ({}, {"web": "refused"}):
        monkeypatch.setattr("cloudvip.core.checks.run_checks_as_user", Mock(return_value=failing))
        readiness.write_readiness(bench.mover)
        ready.append(bench.state.read("readiness")["groups"])

    assert (ready, call.called) == ([["main"], []], False)


def test_the_claim_of_a_failback_records_its_reason(bench):
    bench.state.write(FAILING_BACK + "main", {"reason": "failback"})
    bench.mover.claim("main", 50)

    queue = bench.state.subdirectory(QUEUE)
    assert [queue.read(name)["reason"] for name in queue.names()] == ["failback"]


def test_status_and_doctor_show_a_failback_at_its_limit_without_failing(bench):
    bench.mover.claim("main", 50)
    bench.amend(node="vr2")
    before = status(bench.mover)
    assert before["groups"]["main"]["failback"] is None

    bench.amend(preferred_nodes={"main": "vr1"})
    pending_failback(bench.mover, bench.mover.config(), "main").decide(failback.AT_LIMIT, 0)

    data, verdict = status_and_verdict(bench.mover)
    assert table(data, verdict).count("too often") == 1
    assert all(data[key] == before[key] for key in ("reasons", "defects", "warnings"))
    assert any("too often" in finding.text for finding in doctor(bench.mover))


@pytest.mark.parametrize(
    ("options", "new_holder", "pinned"),
    [([], "vr2", ["vr2"]), ([], "", []), (["--temporary"], "vr2", []), (["--at-shutdown"], "vr2", [])],
)
def test_only_an_administrators_successful_move_pins_the_group(bench, monkeypatch, options, new_holder, pinned):
    ended = SimpleNamespace(group="main", new_holder=new_holder, failure="", result="done")
    monkeypatch.setattr(move_command, "is_shutting_down", lambda: True)
    monkeypatch.setattr(move_command, "_plan", lambda *_: {"main": Mock()})
    monkeypatch.setattr(move_command, "_examine", Mock())
    monkeypatch.setattr(move_command, "move", lambda *arguments: arguments[3](ended))

    assert cli.main(["cloudvip", "move", "main", *options], Mock(), Mock(), lambda: bench.mover) == 0
    assert [pin.node for pin in load_pins(bench.mover).values()] == pinned
