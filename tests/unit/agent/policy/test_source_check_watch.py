# SPDX-License-Identifier: GPL-3.0-or-later
"""How the routers' health services react when the cloud's source/destination check is switched on and off."""

from collections import Counter

import pytest
from cloudvip.base.findings import failure, ok, warning
from cloudvip.engines.steering import MoveError
from cloudvip.policy import fitness
from cloudvip.report.doctor import doctor, source_check

from tests.unit.agent.faults.cases import CHECK, DEAD
from tests.unit.agent.faults.keepalived import Keepalived
from tests.unit.agent.faults.pacemaker import Pacemaker

FINDINGS = {
    "on": failure("source/destination check", "is on", "switch it off"),
    "off": ok("source/destination check", "is off"),
    "unknown": warning("source/destination check", "cannot be read", "look"),
}


@pytest.fixture(params=[Pacemaker, Keepalived], ids=lambda engine: engine.name)
def routers(request, start_cluster):
    def read(_driver, view):
        cluster.reads[cluster.own().name] += 1
        return [(view.routed_vips[:1], FINDINGS[cluster.own().check])]

    cluster = start_cluster(3, request.param)
    cluster.reads = Counter()
    cluster.patch("clouds.driver.Driver.examine_source_checks", read)
    cluster.patch("policy.fitness.SERVING", (*fitness.SERVING, source_check.examine))
    switch(cluster.controls, "off")
    return cluster


def switch(nodes, check):
    for node in nodes:
        node.check = check


@pytest.mark.parametrize("phase", [0, 19])
def test_an_active_router_with_the_source_dest_check_on_hands_over_within_a_minute_to_one_without_it(routers, phase):
    routers.run(phase)
    switch(routers.controls[:2], "on")

    assert (routers.run(60), len(routers.moves["main"]), routers.moves["other"]) == ("n3", 1, [])


def test_a_move_to_a_standby_with_the_source_dest_check_on_is_refused_at_once(routers):
    switch(routers.controls[1:], "on")

    with pytest.raises(MoveError, match="n2 would not take over: source/destination check: is on"):
        routers.n1.targets()("main")


def test_a_standby_with_the_source_dest_check_on_gets_the_lowest_priority_but_takes_over_if_alone(routers):
    routers.n2.check = "on"
    routers.run(66)
    assert set(routers.n2.last_choice) == {"main"}

    routers.n3.suffer(CHECK)
    routers.n1.suffer(DEAD)

    assert routers.run(10) == "n2"


@pytest.mark.parametrize("phase", [0, 14, 42])
def test_a_source_dest_check_switched_on_and_off_on_all_nodes_moves_nothing(routers, phase):
    switch(routers.controls, "on")
    routers.run(60 + phase)
    # The standbys are repaired first, and notice it at once.
    switch(routers.controls[1:], "off")
    routers.n2.call(doctor)
    routers.run(4)
    routers.n1.check = "off"

    assert (routers.run(50), routers.moves["main"]) == ("n1", [])


def test_no_vip_moves_if_the_cloud_does_not_report_the_state_of_the_source_dest_check(routers):
    routers.n1.check = "unknown"
    assert routers.run(60) == "n1"

    switch(routers.controls, "on")
    routers.run(60)
    switch(routers.controls[1:], "unknown")

    assert (routers.run(90), routers.moves["main"]) == ("n1", [])


@pytest.mark.parametrize("check", ["off", "on", "unknown"])
def test_the_holder_reads_the_source_dest_check_twice_a_minute_and_a_standby_once(routers, check):
    switch(routers.controls, check)
    routers.run(60)
    routers.reads.clear()
    routers.run(124)

    assert routers.reads == {"n1": 4, "n2": 2, "n3": 2}
