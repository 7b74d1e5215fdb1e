# SPDX-License-Identifier: GPL-3.0-or-later
"""Failback, with the real health services of two nodes. n2 is preferred, and n1 holds the group."""

import json
from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from cloudvip import cli
from cloudvip.base.findings import failure
from cloudvip.base.state import HINTS, MOVING
from cloudvip.cli import move as move_command
from cloudvip.core.budget import MoveBudget
from cloudvip.core.events import QUEUE
from cloudvip.core.maintenance import MaintenancePeriod
from cloudvip.core.pins import load_pins, pin_group
from cloudvip.engines.move import delivered_to
from cloudvip.policy.examiner import write_verdict
from cloudvip.report.doctor import doctor, staying
from cloudvip.report.status import status_and_verdict
from cloudvip.report.status_text import table

from tests.unit.agent.core.test_disks import shell_in
from tests.unit.agent.fakes import status
from tests.unit.agent.faults.cases import API_DOWN, CHECK, DEAD
from tests.unit.agent.faults.steps import A

pytestmark = pytest.mark.usefixtures("root")
DELAY = 40
# The delay, and the time that the nodes need to notice and to confirm.
ENOUGH = DELAY + 30
SITE = {"failback_delay": DELAY}


@pytest.fixture
def cluster(pair):
    pair.configure(site=SITE, preferred_nodes={"main": "n2"})
    return pair


def failback(cluster):
    return cluster.n1.call(lambda mover: staying.failback(mover, mover.config(), "main"))


def spent(node):
    return len(node.call(lambda mover: MoveBudget(mover).moves()))


def enter_maintenance(node):
    node.call(lambda mover: mover.maintenance.enter(MaintenancePeriod("", 0)))
    return lambda: node.call(lambda mover: mover.maintenance.leave())


def test_the_vip_group_fails_back_after_the_delay_and_the_wait_costs_no_cloud_call(cluster):
    cluster.patch("policy.attempt.delivered_to", cloud := Mock(wraps=delivered_to))
    assert cluster.run(DELAY - 10) == "n1"
    left = failback(cluster)["seconds_left"]
    assert 10 <= left <= 20
    assert failback(cluster) == {"node": "n2", "seconds_left": left, "text": f"main fails back to n2 in {left} s"}
    assert (cluster.n2.examinations, cloud.called) == (0, False)

    assert cluster.run(40) == "n2"
    assert cluster.n1.events("released") == cluster.n2.events("moved") == ["failback: n2 has been healthy for 40 s"]
    assert spent(cluster.n2) == 1
    assert cluster.n2.call(lambda mover: mover.state.hints("main").get("failback")) is None


@pytest.mark.parametrize("names", [("n1", "n2"), ("n1",), ("n2",)])
def test_nothing_fails_back_unless_both_nodes_have_the_preferred_node_configured(cluster, names):
    for name in names:
        getattr(cluster, name).configure(site={}, preferred_nodes={})

    assert cluster.run(ENOUGH) == "n1"


# A cause may return the function that ends it.
OBSTACLES = {
    "down": (lambda node: node.suffer(DEAD), "n2 does not report"),
    "sick": (lambda node: node.set(unserved={A}), "n2 is not ready: forwarding"),
    "unknown": (lambda node: node.set(is_unknown=True), "n2 is not ready: interfaces: a timeout"),
    "failing check": (lambda node: node.suffer(CHECK), "check fails"),
    "no conntrackd": (lambda node: node.set(sync={"problem": "down", "running": False}), "the connections"),
    "other version": (lambda node: node.configure(site={**SITE, "program": "new"}), "run site.yml"),
    "maintenance": (enter_maintenance, "is in maintenance since"),
}


@pytest.mark.parametrize(("cause", "text"), OBSTACLES.values(), ids=OBSTACLES)
def test_a_problem_that_blocks_the_failback_is_shown_and_restarts_the_failback_delay(cluster, cause, text):
    cluster.run(DELAY - 25)
    end = cause(cluster.n2) or bool
    assert cluster.run(DELAY + 10) == "n1"
    assert text in failback(cluster)["text"]

    end()
    cluster.n2.set(unserved=(), is_unknown=False, sync=None)
    cluster.n2.configure(site=SITE)
    assert (cluster.run(DELAY - 2), cluster.run(40)) == ("n1", "n2")


def test_a_failback_waits_for_a_node_that_is_catching_up_on_connections(cluster):
    cluster.n2.sync = {"problem": "behind", "running": True}
    assert cluster.run(ENOUGH) == "n1"

    cluster.n2.sync = None
    assert (cluster.run(16), cluster.n1.events("stayed")) == ("n2", [])


def test_a_holder_that_enters_maintenance_moves_the_vip_group_itself(cluster):
    enter_maintenance(cluster.n1)

    assert cluster.run(ENOUGH) == "n1"
    assert "n1 is in maintenance" in failback(cluster)["text"]


def test_a_playbook_run_postpones_the_failback_only_until_shortly_after_its_end(cluster):
    cluster.in_run = True
    assert (cluster.run(ENOUGH), cluster.n2.examinations) == ("n1", 0)

    cluster.in_run = False
    assert (cluster.run(DELAY - 4), cluster.run(34)) == ("n1", "n2")


@pytest.mark.parametrize("event", ["run", "sick"])
def test_a_problem_that_arises_while_the_preferred_node_is_being_checked_cancels_the_failback(cluster, event):
    cluster.n2.seconds = 30
    cluster.run(DELAY + 16)
    assert cluster.n2.examinations == 1

    cluster.in_run, cluster.n2.unserved = event == "run", {A} if event == "sick" else ()

    assert (cluster.run(ENOUGH), spent(cluster.n1)) == ("n1", 0)


def test_a_vip_group_that_was_moved_by_hand_stays_through_reboots_until_it_fails_over(trio):
    trio.configure(site=SITE, preferred_nodes={"main": "n2"})
    trio.n2.call(pin_group, "main", "n1")
    trio.n2.reboot()
    assert trio.run(ENOUGH + 20) == "n1"
    assert "an administrator has moved it to n1" in failback(trio)["text"]

    power_on = trio.n2.suffer(DEAD)
    for name in ("n3", "n1"):
        trio.run(12)
        trio.force_move(name)
    power_on()
    assert trio.run(ENOUGH + 20) == "n2"


def test_the_failback_delay_does_not_run_during_a_manual_move(cluster):
    with cluster.n2.call(lambda mover: mover.state.lock(MOVING + "main")):
        assert cluster.run(ENOUGH) == "n1"


def test_a_preferred_node_that_breaks_after_each_failback_stops_getting_the_vips_back_for_a_while(cluster):
    cluster.shorten_the_budget(300)
    for _ in range(4):
        cluster.n2.unserved = {A} if cluster.run(ENOUGH) == "n2" else ()

    assert (len(cluster.moves["main"]), cluster.holder(), len(cluster.n1.events("stayed"))) == (2, "n1", 1)
    assert "too often" in failback(cluster)["text"]
    assert cluster.run(120) == "n2"


def test_a_preferred_node_that_keeps_crashing_gets_the_vip_group_back_only_twice(cluster):
    for _ in range(4):
        cluster.run(ENOUGH + 20)
        cluster.n2.reboot()

    assert len(cluster.moves["main"]) == 2


@pytest.mark.parametrize("cause", ["verdict", "cloud"])
def test_a_refused_failback_is_reported_once_and_does_not_count_against_the_move_rate_limit(cluster, cause):
    if cause == "verdict":
        cluster.n2.cloud_findings = [failure("cloud", "503", "")]
    else:
        cluster.n1.suffer(API_DOWN)

    cluster.run(200 if cause == "verdict" else 120)

    assert (cluster.n2.examinations, spent(cluster.n1)) == (2, 0)
    (event,) = cluster.n1.events("stayed")
    assert all("503" in text for text in (failback(cluster)["text"], event))


def test_a_failed_failback_counts_against_the_rate_limit_on_automatic_moves(cluster):
    cluster.failing_moves = 1
    cluster.run(4 * ENOUGH)

    first, second = cluster.moves["main"]
    assert second - first >= DELAY


def test_a_failback_waits_until_the_preferred_node_has_confirmed_the_planned_move(cluster):
    cluster.n2.loss = 1

    assert cluster.run(ENOUGH + 30) == "n1"
    assert "n2 has not confirmed" in failback(cluster)["text"]


def test_a_preferred_node_waiting_for_failback_runs_its_health_checks_without_calling_the_cloud(bench, monkeypatch):
    call = Mock(side_effect=AssertionError)
    monkeypatch.setattr("cloudvip.base.transport.Endpoint.call", call)
    check = {"name": "web", "type": "script", "command": "/bin/true", "interval": 2, "timeout": 1, "fall": 1, "rise": 1}
    bench.checks_file.write_text(json.dumps({"user": "root", "checks": [check]}))
    ready = []
    for failing in ({}, {"web": "refused"}):
        monkeypatch.setattr("cloudvip.core.checks.run_checks_as_user", Mock(return_value=failing))
        write_verdict(bench.mover, "run", is_local=True)
        ready.append(not bench.state.read("verdict")["run"])

    assert (ready, call.called) == ([True, False], False)


def test_the_claim_of_a_failback_records_its_reason(bench):
    bench.state.write(HINTS, {"main": {"failback": "failback"}})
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
        assert cluster.run(ENOUGH) == "n1"
        assert f"{tmp_path} is in use by sh (PID {shell.pid})" in failback(cluster)["text"]
        assert not spent(cluster.n1)

    assert cluster.run(40) == "n2"


@pytest.mark.parametrize(("has_terminal", "unserved"), [(False, ()), (True, {A})])
def test_a_background_job_on_the_shared_disk_delays_no_failback_and_a_shell_no_move_off_a_faulty_node(
    cluster, tmp_path, has_terminal, unserved
):
    add_disk(cluster, tmp_path)
    cluster.n1.unserved = unserved

    with shell_in(tmp_path, has_terminal):
        assert cluster.run(ENOUGH) == "n2"
