# SPDX-License-Identifier: GPL-3.0-or-later
"""Every failure of a check or a service fails over. Only a group that is flapping on all nodes is paced."""

from unittest.mock import Mock

import pytest
from cloudvip.base.fitness import Fitness
from cloudvip.base.state import HINTS
from cloudvip.core.budget import HOUR
from cloudvip.core.events import QUEUE
from cloudvip.core.failures import CHECK, CLAIM, SERVICE
from cloudvip.engines.keepalived.worker import VrrpWorker
from cloudvip.engines.services import ServiceRunner
from cloudvip.policy.fitness import Probe, fitness_of
from cloudvip.policy.last_choice import Election, is_last_choice
from cloudvip.report.doctor import doctor
from cloudvip.report.metrics import metrics

from tests.unit.agent.engines import test_ocf, test_unit
from tests.unit.agent.engines.test_service_runner import configure, systemd
from tests.unit.agent.faults.cases import DEAD
from tests.unit.agent.health_checks import process, write
from tests.unit.agent.tapped import Fault

pytestmark = pytest.mark.usefixtures("root")
__all__ = ["systemd"]


class Node:
    """A node whose health check fails on demand. Its engine reacts to the check in fail()."""

    def __init__(self, bench, monkeypatch):
        self.bench, self.reasons = bench, {}
        bench.share()
        bench.mover.checks_file = str(bench.checks_file)
        write(bench.checks_file, {"name": "web", "type": "process", "process": "web", "timeout": 1, "fall": 1})
        for name in ("core.checks.run_checks", "core.checks.run_checks_as_user"):
            monkeypatch.setattr("cloudvip." + name, lambda *_: self.reasons)
        bench.state.write(HINTS, {"main": {"flaps_on_peer": True}})

    def flap(self, count, after=5):
        """Let the check fail `after` seconds after each claim. Return the seconds for which each claim has waited."""
        waits, clock = [], self.bench.clock
        for _ in range(count):
            self.reasons, began = {}, clock.monotonic()
            self.take()
            while not self.bench.state.has_claim("main"):
                clock.sleep(1)
                self.take()
            waits.append(clock.monotonic() - began)
            clock.sleep(after)
            self.reasons = {"web": "it is overloaded"}
            self.fail()
            assert not self.bench.state.has_claim("main")
        return waits


class WithPacemaker(Node):
    def take(self):
        test_ocf.run("start", self.bench.mover)

    def fail(self):
        # Pacemaker may be too busy to stop the group before the next monitor, and learns only of a changed result.
        assert [test_ocf.run("monitor", self.bench.mover, **test_ocf.RECURRING)[0] for _ in range(2)] == [1, 7]
        test_ocf.run("stop", self.bench.mover)


class WithKeepalived(Node):
    def take(self):
        self.worker = VrrpWorker(self.bench.mover, "main")
        self.worker.promote()
        self.worker.step()

    def fail(self):
        self.worker.demote()


@pytest.fixture(params=[WithPacemaker, WithKeepalived])
def flapping(request, bench, monkeypatch):
    return request.param(bench, monkeypatch)


def test_rolling_restarts_are_never_delayed(flapping):
    assert flapping.flap(10, after=21) == [0] * 10


def test_if_a_health_check_fails_after_each_claim_on_all_nodes_only_automatic_claims_are_delayed(flapping, bench):
    assert flapping.flap(5) == [0, 0, 0, 45, 45]
    assert bench.cloudvip("claim", "main")[0] == 0


def test_with_keepalived_the_check_of_another_group_does_not_make_a_fault_count_as_flapping(bench, monkeypatch):
    node = WithKeepalived(bench, monkeypatch)
    write(bench.checks_file, process("web", "web", group="other"))

    assert node.flap(5) == [0] * 5


def test_failover_is_not_delayed_if_the_failure_counter_cannot_be_written(flapping, bench):
    (bench.run / "record-main.json").mkdir(parents=True)

    assert flapping.flap(5) == [0] * 5


@pytest.mark.parametrize("end", [lambda bench: bench.cloudvip("reset-damping"), lambda bench: bench.clock.sleep(300)])
def test_doctor_the_metrics_and_one_event_report_flapping_until_it_ends(flapping, bench, end):
    def reports():
        return "is flapping: a health check" in str(
            doctor(bench.mover)
        ), 'flapping{vip_cluster="",group="main"} 1' in metrics(bench.mover)

    flapping.flap(5)
    assert reports() == (True, True)
    assert sum("flapping" in name for name in bench.state.subdirectory(QUEUE).names()) == 1

    end(bench)
    assert reports() == (False, False)


@pytest.mark.parametrize(("unstable", "expected"), [({"main": False}, [0, 5, 55, 105]), ({}, list(range(0, 110, 5)))])
def test_with_keepalived_failover_of_a_broken_service_is_delayed_only_if_all_peers_are_flapping_too(
    bench, systemd, unstable, expected
):
    configure(bench, "web")
    bench.share()
    systemd.broken.add("web")
    bench.state.write(HINTS, {group: {"flaps_on_peer": flaps} for group, flaps in unstable.items()})
    runner, moves, has_moved = ServiceRunner(bench.mover, "main", systemd), [], True

    for second in range(0, 110, 5):
        if has_moved:
            bench.mover.claim("main", 30)
        runner.converge(True)
        has_moved = runner.failed()
        moves += [second] if has_moved else []
        bench.clock.sleep(5)

    assert moves == expected
    assert systemd.done.count("start web") == 22


def count_failure(mover, cause):
    mover.failures("main").count(cause)


def test_a_claim_waits_only_while_the_vip_group_is_flapping_on_every_living_node(trio):
    def flap(*nodes):
        for node in nodes * 3:
            trio.force_move(node.name)
            node.call(count_failure, CHECK)

    def is_paced():
        trio.run(12)
        return trio.n1.call(lambda mover: mover.failures("main").is_paced(CHECK))

    flap(trio.n2, trio.n1)
    assert not is_paced()
    flap(trio.n3, trio.n1)
    assert is_paced()

    trio.n2.suffer(DEAD)
    trio.n3.suffer(DEAD)
    assert not is_paced()


def is_elected_last(bench, preempts=False):
    fitness = fitness_of(bench.mover, bench.mover.config(), Mock(preempts=lambda: preempts), Probe())
    return is_last_choice(Election("vr1", {"a VIP"}, Fitness(), {"vr1": fitness["main"]}))


@pytest.mark.parametrize(("preempts", "count", "seconds"), [(True, 1, 45), (False, 3, 45), (True, 3, HOUR)])
def test_a_node_whose_claims_failed_gets_the_lowest_election_priority_for_a_limited_time(
    bench, preempts, count, seconds
):
    for _ in range(count):
        count_failure(bench.mover, CLAIM)

    bench.clock.sleep(seconds - 4)
    assert is_elected_last(bench, preempts)
    bench.clock.sleep(8)
    assert not is_elected_last(bench, preempts)


def test_a_failed_claim_counts_towards_flap_detection(bench):
    bench.cloud.faults.append(Fault("PUT", "", 400, None, count=100))
    bench.meet_a_better_peer()

    bench.mover.claim("main", 30)

    assert bench.mover.failures("main").within(1) == [CLAIM]


@pytest.mark.usefixtures("systemd")
def test_with_pacemaker_a_failed_start_of_an_essential_service_counts_towards_flap_detection(bench, monkeypatch):
    configure(bench, "web")
    bench.mover.claim("main", 30)
    monkeypatch.setattr("cloudvip.core.mover.Mover", lambda: bench.mover)

    assert test_unit.run("start", test_unit.Systemd("failed", broken=True))[0] == 1

    assert bench.mover.failures("main").within(1) == [SERVICE]


def test_a_node_whose_service_failed_keeps_a_low_election_priority_for_minutes_after_the_failover(bench):
    bench.amend(node="n1", site={"addresses": {f"n{number}": f"192.0.2.{number}" for number in (1, 2, 3)}})
    count_failure(bench.mover, SERVICE)
    bench.clock.sleep(180)

    assert is_elected_last(bench)


def test_a_node_whose_claim_failed_keeps_a_low_election_priority_until_the_other_nodes_have_failed_too(trio):
    def fail(mover):
        mover.record("main").store_claim("refused", is_transient=False)

    trio.n3.call(fail)
    trio.run(620)
    assert trio.last_choices() == ["n3"]

    for node in (trio.n1, trio.n2):
        node.call(fail)
        node.call(count_failure, CLAIM)
    trio.run(60)
    assert trio.last_choices() == ["n2"]
