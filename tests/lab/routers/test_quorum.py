# SPDX-License-Identifier: GPL-3.0-or-later
"""With Pacemaker, a holder without quorum keeps its VIPs, and takes nothing from a majority."""

import time

import pytest

from tests.lab.lifecycle.story import lacks_quorum
from tests.lab.routers.faults import assert_served
from tests.lab.routers.story import UNFENCED
from tests.lab.support.engines import AUDIT, claims_of
from tests.lab.support.inventories import extra
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on
from tests.lab.support.traffic import Traffic

pytestmark = on(UNFENCED)
# Seconds: longer than released VIPs linger, and than a node takes to notice that it has no quorum.
BEYOND_LINGERING, NOTICED = 40, 6
BEFORE_THE_NEXT_AUDIT = 25


def cut_off(cluster, node):
    cluster.hit("partition", node)
    wait_until(f"{node} to lose its quorum", lambda: cluster.succeeds(node, "crm_mon -1 | grep 'WITHOUT quorum'"), 60)


def test_the_holder_loses_no_packet_while_both_standbys_are_down_and_when_they_return(cluster, traffic):
    holder = cluster.holder
    for node in cluster.standbys:
        cluster.hit("kill", node)
    wait_until("the loss of quorum", lambda: lacks_quorum(cluster, holder), 60)

    assert cluster.stays(BEYOND_LINGERING)
    assert traffic.lost() == {}
    verdict = cluster.verdict()
    assert ("cannot fail over" in verdict, "no quorum" in verdict, "known to serve" in verdict) == (True, True, False)
    absent = sorted(set(cluster.nodes) - {holder})
    assert f"bring {', '.join(absent)} back" in verdict

    cluster.vips.append({"name": "new", "address": "172.20.136.141/28"})
    refused = cluster.play("playbooks/vips.yml", *extra(cloudvip_absent_nodes=",".join(absent)))
    cluster.vips.pop()
    assert ("The cluster has no quorum" in refused.failure, any(refused.changed.values())) == (True, False)

    cluster.heal()
    cluster.wait_until_well(120)
    assert (traffic.lost(), cluster.moves()) == ({}, [])


@pytest.mark.parametrize("has_api", [True, False], ids=["with the API", "without the API"])
@pytest.mark.parametrize("node", ["vr1", "vr2", "vr3"])
def test_the_majority_keeps_the_vips_of_a_holder_that_is_cut_off_also_when_it_returns(cluster, node, has_api):
    # Pacemaker might choose the majority's other node in the end, if that was still the last choice at the split.
    wait_until("no last choice", lambda: "unhealthy" not in cluster.sh(node, "crm_mon -1 --show-node-attributes"), 60)
    if cluster.holder != node:
        cluster.sh(cluster.holder, f"cloudvip move --to {node} --temporary")
        cluster.wait_until_well()
    if not has_api:
        cluster.fault("hang", service="api", node=node)
    cut_off(cluster, node)
    new = cluster.wait_for_move(node)

    with Traffic(cluster) as traffic:
        wait_until("answers", traffic.answers)
        cluster.since = traffic.since = time.monotonic_ns()
        assert cluster.stays(NOTICED)
        cluster.heal()
        cluster.wait_until_well()

        assert (cluster.holder, cluster.carriers(*cluster.vip_ids)) == (new, [new])
        assert (traffic.lost(), cluster.moves(), claims_of(cluster, node, cluster.since)) == ({}, [], [])


@pytest.mark.causes_failures
def test_the_vips_of_a_majoritys_dead_holder_are_claimed_as_soon_as_the_split_ends(cluster):
    old = cluster.holder
    # The next audit would find the dead node too, so the split begins right after one.
    last_audit = cluster.sh(old, f"cat {AUDIT}", check=False)
    wait_until("an audit", lambda: cluster.sh(old, f"cat {AUDIT}", check=False) != last_audit, 70)
    cut_off(cluster, old)
    new = cluster.wait_for_move(old)
    cluster.hit("kill", new)

    cluster.control.nemesis("heal", old)

    assert_served(cluster.vip_ids, set(cluster.nodes) - {new}, BEFORE_THE_NEXT_AUDIT)


@pytest.mark.parametrize("has_api", [True, False], ids=["with the API", "without the API"])
def test_cutting_off_a_standby_costs_no_packet(cluster, traffic, has_api):
    for node in cluster.standbys:
        if not has_api:
            cluster.fault("hang", service="api")
        cut_off(cluster, node)
        cluster.heal()
        cluster.wait_until_well()

    assert (traffic.lost(), cluster.moves()) == ({}, [])


@pytest.mark.causes_failures
def test_a_holder_that_is_cut_off_serves_until_the_majority_has_the_api_and_then_lets_go(cluster, traffic):
    old = cluster.holder
    cluster.fault("status", service="api", status=503)
    cut_off(cluster, old)
    assert cluster.stays(BEYOND_LINGERING)
    assert traffic.lost() == {}

    cluster.control.clear_faults()

    new = cluster.wait_for_move(old, 90)
    wait_until("answers", traffic.answers)
    cluster.since = traffic.since = time.monotonic_ns()
    wait_until(f"{old} to let go", lambda: cluster.carriers(*cluster.vip_ids) == [new], 90)
    cluster.heal()
    cluster.wait_until_well()
    assert (traffic.lost(), cluster.moves()) == ({}, [])
