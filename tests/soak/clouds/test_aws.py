# SPDX-License-Identifier: GPL-3.0-or-later
"""A pair in one zone of AWS: VIPs, fencing, and long failures of EC2's API."""

import pytest

from lab.probe import Probe, plan_targets
from tests.lab.clouds.story import (
    AWS,
    ELASTIC_IP,
    NAT,
    assert_assumptions_hold,
    assert_teardown_leaves_nothing,
    aws_objects,
)
from tests.lab.support.cluster import other
from tests.lab.support.drills import move_without_a_gap
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on
from tests.lab.support.traffic import ask


@on(AWS)
def test_adding_and_removing_an_elastic_ip_and_a_routed_vip_does_not_disturb_the_first_vip(cluster):
    # Make n2 the holder: the playbook creates addresses on n1, so the holder then has to claim them.
    for _ in range({"n1": 1, "n2": 2}[cluster.holder]):
        move_without_a_gap(cluster)
    before, new = aws_objects(cluster), [{"name": "shop", "address": "10.10.1.51/24", "public_ip": True}]
    new.append({"name": "far", "address": "198.18.7.7/32"})

    with Probe(plan_targets(cluster.control.status())) as probe:
        cluster.vips.extend(new)
        assert cluster.run("site.yml", "--check", "--diff").changed["n1"] > 0
        assert aws_objects(cluster) == before
        assert ELASTIC_IP in cluster.run("playbooks/vips.yml").output
        answers = [ask("client", each) for each in ("10.10.1.51", "198.18.7.7")]
        for vip in new:
            vip["state"] = "absent"
        cluster.run("playbooks/vips.yml")

    assert answers == ["n2", "n2"]
    assert probe.measure(probe.targets[0]).lost == 0
    assert aws_objects(cluster) == before


@on(AWS)
@pytest.mark.usefixtures("cluster")
@pytest.mark.parametrize("fault", ["partition", "hang"])
def test_one_node_of_a_split_pair_stops_the_other(lab, fault):
    report = lab.drill(fault)

    assert report["ok"], report["problems"]
    assert report["fenced"]


@on(AWS)
def test_the_assumptions_about_ec2s_behaviour_hold_and_a_teardown_leaves_nothing(cluster, tmp_path):
    assert_assumptions_hold(cluster, "10.10.1.99", tmp_path)
    assert_teardown_leaves_nothing(cluster)


@on(NAT, AWS)
@pytest.mark.parametrize(
    "fault",
    [
        {"effect": "drop", "service": "api"},
        {"effect": "status", "service": "api", "status": 503, "code": "RequestLimitExceeded"},
        {"effect": "stale_reads", "delay_s": 300},
    ],
    ids=["down", "throttled", "stale"],
)
def test_nothing_moves_and_nothing_is_released_while_the_api_has_trouble(cluster, request, fault):
    old = cluster.holder
    # After this move, a stale read names the old holder.
    cluster.sh(old, "cloudvip move")
    wait_until("the move", lambda: cluster.holder == other(old))
    cluster.control.add_fault(fault)
    with Probe(plan_targets(cluster.control.status()), interval_ms=100) as probe:
        assert cluster.stays(request.config.getoption("--outage"))

    measured = [probe.measure(target) for target in probe.targets]
    assert [each.lost - each.late for each in measured] == [0] * len(measured)
    assert measured[0].hosts == (other(old),)
