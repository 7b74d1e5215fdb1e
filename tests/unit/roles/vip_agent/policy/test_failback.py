# SPDX-License-Identifier: GPL-3.0-or-later
"""Failback, with the real health services of three nodes. n1 is preferred, and n2 holds the group."""

from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from cloudvip import cli
from cloudvip.base.findings import failure
from cloudvip.base.state import FAILING_BACK, MOVING
from cloudvip.cli import move as move_command
from cloudvip.core.budget import MoveBudget
from cloudvip.core.events import QUEUE
from cloudvip.core.maintenance import MaintenancePeriod
from cloudvip.core.pins import load_pins, pin_group
from cloudvip.engines.steering import MoveError
from cloudvip.policy.examiner import write_verdict
from cloudvip.report.doctor import doctor
from cloudvip.report.status import status, status_and_verdict
from cloudvip.report.status_text import table

from tests.unit.roles.vip_agent.core.test_disks import shell_in
from tests.unit.roles.vip_agent.simulation import HOUR

pytestmark = pytest.mark.usefixtures("root")
DELAY = 100
# The delay, and the time that the nodes need to notice and to confirm.
ENOUGH = DELAY + 40
SITE = {"failback_delay": DELAY}


@pytest.fixture
def cluster(trio):
    trio.configure(site=SITE, preferred_nodes={"main": "n1"})
    trio.run(2)
    trio.elect("main", [trio.n2])
    return trio


def test_the_vip_group_fails_back_after_the_delay_and_the_wait_costs_no_cloud_call(cluster):
    assert cluster.run(DELAY - 18) == "n2"
    assert cluster.n2.failback() == {"node": "n1", "seconds_left": 20, "text": "main fails back to n1 in 20 s"}
    assert (cluster.n1.examinations, cluster.cloud.called) == (0, False)

    assert cluster.run(40) == "n1"
    assert cluster.reasons == ({"reason": "failback: n1 has been healthy for 100 s"},) * 2
    assert len(MoveBudget(cluster.n1.mover).moves()) == 1
    assert cluster.n1.mover.state.read(FAILING_BACK + "main") is None


@pytest.mark.parametrize("names", [("n1", "n2", "n3"), ("n1",), ("n2",)])
def test_nothing_fails_back_unless_both_nodes_have_the_preferred_node_configured(cluster, names):
    for name in names:
        getattr(cluster, name).configure(site={}, preferred_nodes={})

    assert cluster.run(2 * ENOUGH) == "n2"


OBSTACLES = {
    "down": (lambda c: setattr(c.n1, "is_alive", False), "n1 does not report"),
    "sick": (lambda c: c.n1.defects.add("any"), "n1 is not ready: a defect"),
    "unknown": (lambda c: setattr(c.n1, "is_unknown", True), "n1 is not ready: a timeout"),
    "failing check": (lambda c: c.n1.findings.append(failure("check", "fails", "")), "n1 is not ready: check"),
    "no conntrackd": (lambda c: setattr(c.n1, "sync", {"problem": "down", "running": False}), "the connections"),
    "other version": (lambda c: c.n1.configure(site={**SITE, "program": "new"}), "run site.yml"),
    "maintenance": (lambda c: c.n1.mover.maintenance.enter(MaintenancePeriod("", 0)), "is in maintenance since"),
}


@pytest.mark.parametrize(("cause", "text"), OBSTACLES.values(), ids=OBSTACLES)
def test_a_problem_that_blocks_the_failback_is_shown_and_restarts_the_failback_delay(cluster, cause, text):
    cluster.run(DELAY - 20)
    cause(cluster)
    assert cluster.run(ENOUGH) == "n2"
    assert text in cluster.n2.failback()["text"]

    vars(cluster.n1).update(is_alive=True, defects=set(), is_unknown=False, findings=[], sync=None)
    cluster.n1.mover.maintenance.leave()
    cluster.n1.configure(site=SITE)
    assert cluster.run(DELAY - 8) == "n2"
    assert cluster.run(40) == "n1"


def test_a_failback_waits_for_a_node_that_is_catching_up_on_connections(cluster):
    cluster.n1.seconds = 10
    cluster.run(DELAY + 8)
    cluster.n1.sync = {"problem": "behind", "running": True}
    assert cluster.run(30) == "n2"

    cluster.n1.sync = None
    assert (cluster.run(12), cluster.n2.events("stayed")) == ("n1", [])


def test_a_holder_that_enters_maintenance_moves_the_vip_group_itself(cluster):
    cluster.n2.mover.maintenance.enter(MaintenancePeriod("", 0))

    assert cluster.run(ENOUGH) == "n2"
    assert "n2 is in maintenance" in cluster.n2.failback()["text"]


def test_a_playbook_run_postpones_the_failback_only_until_shortly_after_its_end(cluster):
    cluster.in_run = True
    assert (cluster.run(2 * ENOUGH), cluster.n1.examinations) == ("n2", 0)

    cluster.in_run = False
    assert (cluster.run(48), cluster.run(32)) == ("n2", "n1")


@pytest.mark.parametrize("event", ["run", "sick"])
def test_a_problem_that_arises_while_the_preferred_node_is_being_checked_cancels_the_failback(cluster, event):
    cluster.n1.seconds = 30
    cluster.run(DELAY + 16)
    assert cluster.n1.examinations == 1

    cluster.in_run, cluster.n1.defects = event == "run", {event} - {"run"}

    assert cluster.run(ENOUGH) == "n2"
    assert [move for move in MoveBudget(cluster.n2.mover).moves() if move.group == "main"] == []


def test_a_vip_group_that_was_moved_by_hand_stays_through_reboots_until_it_fails_over(cluster):
    pin_group(cluster.n1.mover, "main", "n2")
    cluster.n1.boot()
    assert cluster.run(2 * ENOUGH) == "n2"
    assert "an administrator has moved it to n2" in cluster.n2.failback()["text"]

    cluster.n1.is_alive = False
    for node in (cluster.n3, cluster.n2):
        cluster.elect("main", [node])
        cluster.run(8)
    cluster.n1.boot()
    assert cluster.run(ENOUGH) == "n1"


def test_the_failback_delay_does_not_run_during_a_manual_move(cluster):
    with cluster.n1.mover.state.lock(MOVING + "main"):
        assert cluster.run(2 * ENOUGH) == "n2"


def test_a_preferred_node_that_breaks_after_each_failback_stops_getting_the_vips_back_for_a_while(cluster):
    for _ in range(4):
        cluster.n1.defects = {"any"} if cluster.run(ENOUGH) == "n1" else set()

    assert (len(cluster.moves["main"]), cluster.run(2), len(cluster.n2.events("stayed"))) == (2, "n2", 1)
    assert "too often" in cluster.n2.failback()["text"]
    assert cluster.run(HOUR) == "n1"


def test_a_preferred_node_that_keeps_crashing_gets_the_vip_group_back_only_twice(cluster):
    for _ in range(4):
        cluster.run(ENOUGH)
        cluster.n1.boot()
        cluster.elect("main", [cluster.n2])

    assert len(cluster.moves["main"]) == 2


@pytest.mark.parametrize("cause", ["verdict", "cloud"])
def test_a_refused_failback_is_reported_once_and_does_not_count_against_the_move_rate_limit(cluster, cause):
    if cause == "verdict":
        cluster.n1.cloud_findings = [failure("cloud", "403", "")]
    else:
        cluster.cloud.side_effect = MoveError("403")

    cluster.run(3 * DELAY)

    assert (cluster.n1.examinations, MoveBudget(cluster.n2.mover).moves()) == (2, ())
    (event,) = cluster.n2.events("stayed")
    assert all("403" in text for text in (cluster.n2.failback()["text"], event))


def test_a_failed_failback_counts_against_the_rate_limit_on_automatic_moves(cluster):
    cluster.failing_moves = 1
    cluster.run(HOUR)

    first, second = cluster.moves["main"]
    assert second - first >= DELAY


def test_a_failback_waits_until_the_preferred_node_has_confirmed_the_planned_move(cluster):
    cluster.n1.query = dict

    assert cluster.run(ENOUGH + 20) == "n2"
    assert "n1 has not confirmed" in cluster.n2.failback()["text"]


def test_a_preferred_node_waiting_for_failback_runs_its_health_checks_without_calling_the_cloud(bench, monkeypatch):
    call = Mock(side_effect=AssertionError)
    monkeypatch.setattr("cloudvip.base.transport.Endpoint.call", call)
    ready = []
    for failing in ({}, {"web": "refused"}):
        monkeypatch.setattr("cloudvip.core.checks.run_checks_as_user", Mock(return_value=failing))
        write_verdict(bench.mover, "run", is_local=True)
        ready.append(not bench.state.read("verdict")["run"])

    assert (ready, call.called) == ([True, False], False)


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
    bench.state.write("decision-main", {"kind": "failback", "reason": "too often", "is_stuck": True})

    data, verdict = status_and_verdict(bench.mover)
    assert table(data, verdict).count("too often") == 1
    assert all(data[key] == before[key] for key in ("reasons", "defects", "warnings"))
    assert any("too often" in finding.text for finding in doctor(bench.mover))


@pytest.mark.parametrize(
    ("options", "new_holder", "pinned"),
    [([], "vr2", ["vr2"]), ([], "", []), (["--temporary"], "vr2", []), (["--at-shutdown"], "vr2", [])],
)
def test_only_a_successful_manual_move_pins_the_vip_group_to_its_new_node(
    bench, monkeypatch, options, new_holder, pinned
):
    ended = SimpleNamespace(group="main", new_holder=new_holder, failure="", result="done")
    monkeypatch.setattr(move_command, "is_shutting_down", lambda: True)
    monkeypatch.setattr(move_command, "_plan", lambda *_: {"main": Mock()})
    monkeypatch.setattr(move_command, "_examine", Mock())
    monkeypatch.setattr(move_command, "move", lambda *arguments: arguments[3](ended))

    assert cli.main(["cloudvip", "move", "main", *options], Mock(), Mock(), lambda: bench.mover) == 0
    assert [pin.node for pin in load_pins(bench.mover).values()] == pinned


def add_disk(cluster, directory):
    disk = {"device": "/dev/null", "directory": str(directory)}
    cluster.configure(ocf_services={"main": [{"name": "data", "essential": True, "agent": "a:b:c", "disk": disk}]})


def test_a_login_shell_on_the_shared_disk_postpones_the_failback_without_counting_as_a_move(cluster, tmp_path):
    add_disk(cluster, tmp_path)

    with shell_in(tmp_path, has_terminal=True) as shell:
        assert cluster.run(ENOUGH) == "n2"
        assert f"{tmp_path} is in use by sh (PID {shell.pid})" in cluster.n2.failback()["text"]
        assert not MoveBudget(cluster.n2.mover).moves()

    assert cluster.run(40) == "n1"


@pytest.mark.parametrize(("has_terminal", "defects"), [(False, ()), (True, ("any",))])
def test_a_background_job_on_the_shared_disk_delays_no_failback_and_a_shell_no_move_off_a_faulty_node(
    cluster, tmp_path, has_terminal, defects
):
    add_disk(cluster, tmp_path)
    cluster.n2.defects.update(defects)

    with shell_in(tmp_path, has_terminal):
        assert cluster.run(ENOUGH) != "n2"
