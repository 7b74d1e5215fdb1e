# SPDX-License-Identifier: GPL-3.0-or-later
"""How the routers' health services react when the cloud's source/destination check is switched on and off."""

import math
from functools import partial
from types import SimpleNamespace

import pytest
from cloudvip.base.clock import Deadline
from cloudvip.base.findings import failure, ok, warning
from cloudvip.engines.steering import MoveError
from cloudvip.policy import examiner, fitness, source_check_watch
from cloudvip.report.doctor import source_check
from cloudvip.report.doctor.node import ExaminedNode
from cloudvip.report.verdict import NodeVerdict

from tests.unit.roles.vip_agent.simulation import Cluster, Node

FINDINGS = {
    "on": failure("source/destination check", "is on", "switch it off"),
    "off": ok("source/destination check", "is off"),
    "unknown": warning("source/destination check", "cannot be read", "look"),
}


def examined(mover):
    return ExaminedNode(mover, mover.node.config, Deadline(mover.clock, math.inf))


def probe(node):
    view = examined(node.mover)
    return fitness.Probe(NodeVerdict(list(source_check.examine(view))).objections(), view.unserved)


def doctor(mover):
    view = examined(mover)
    return [*source_check.read(view), *source_check.examine(view)]


def read(node, view):
    node.reads += 1
    return [(view.routed_vips, FINDINGS[node.check])]


@pytest.fixture(params=["pacemaker", "keepalived"])
def routers(request, tmp_path, monkeypatch):
    cluster = Cluster(tmp_path, monkeypatch, 3)
    cluster.chooses_target, cluster.kernel_reports_changes = request.param == "pacemaker", False
    monkeypatch.setattr(Node, "probe", probe)
    monkeypatch.setattr(examiner, "doctor", doctor)
    at_once = SimpleNamespace(start_thread=lambda work: work() or SimpleNamespace(is_alive=bool))
    monkeypatch.setattr(source_check_watch, "crash", at_once)
    for node in cluster.nodes:
        node.check, node.reads, node.config = "off", 0, node.config._replace(exclusive=True)
        node.mover.cloud = lambda _, node=node: SimpleNamespace(examine_source_checks=partial(read, node))
        node.restart()
    cluster.run(12)
    return cluster


def switch(nodes, check):
    for node in nodes:
        node.check = check


@pytest.mark.parametrize("phase", range(0, 30, 8))
def test_an_active_router_with_the_source_dest_check_on_hands_over_within_a_minute_to_one_without_it(routers, phase):
    routers.run(phase)
    switch(routers.nodes[:2], "on")

    assert (routers.run(60), len(routers.moves["main"]), routers.moves["other"]) == ("n3", 1, [])


def test_a_move_to_a_standby_with_the_source_dest_check_on_is_refused_at_once(routers):
    routers.n2.check = "on"

    with pytest.raises(MoveError, match="n2 would not take over: source/destination check: is on"):
        routers.n1.targets().steering("main", "n2")


def test_a_standby_with_the_source_dest_check_on_gets_the_lowest_priority_but_takes_over_if_alone(routers):
    routers.n2.check = "on"
    routers.run(66)
    assert set(routers.n2.last_choice) == {"main"}

    routers.n1.is_alive = routers.n3.is_alive = False

    assert routers.run(4) == "n2"


@pytest.mark.parametrize("phase", range(0, 60, 14))
def test_a_source_dest_check_switched_on_and_off_on_all_nodes_moves_nothing(routers, phase):
    routers.run(phase)
    switch(routers.nodes, "on")
    routers.run(120 + phase)
    # The standbys are repaired first, and notice it at once.
    switch(routers.nodes[1:], "off")
    doctor(routers.n2.mover)
    routers.run(4)
    routers.n1.check = "off"

    assert (routers.run(120), routers.moves["main"]) == ("n1", [])


def test_no_vip_moves_if_the_cloud_does_not_report_the_state_of_the_source_dest_check(routers):
    routers.n1.check = "unknown"
    assert routers.run(120) == "n1"

    switch(routers.nodes, "on")
    routers.run(120)
    switch(routers.nodes[1:], "unknown")

    assert (routers.run(180), routers.moves["main"]) == ("n1", [])


@pytest.mark.parametrize("check", ["off", "on", "unknown"])
def test_the_holder_reads_the_source_dest_check_twice_a_minute_and_a_standby_once(routers, check):
    switch(routers.nodes, check)
    routers.run(240)
    for node in routers.nodes:
        node.reads = 0

    routers.run(240)

    assert [node.reads for node in routers.nodes] == [8, 4, 4]
