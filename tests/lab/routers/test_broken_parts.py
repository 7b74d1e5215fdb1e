# SPDX-License-Identifier: GPL-3.0-or-later
"""A broken POD, VIP or API costs only the VIPs that it concerns. Clients probe the VIPs, and the flows through them."""

import time

import pytest

from tests.lab.routers.faults import MARGIN, assert_served, cut_link
from tests.lab.routers.story import KEEPALIVED, OF_POD2, POD2, TRANSIT, UNFENCED, UNWELL
from tests.lab.support.inventories import extra
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on
from tests.lab.support.traffic import Traffic, held_connections
from tests.lab.support.vnics import detach_pod, pending


def holder_of(cluster):
    return cluster.lab.holders()[TRANSIT]


def rests(cluster, traffic, seconds):
    """Return whether the healthy VIPs stay on their node for this long, and lose no packet."""
    holder, traffic.since = holder_of(cluster), time.monotonic_ns()
    end = time.monotonic() + seconds
    wait_until("a move or the deadline", lambda: holder_of(cluster) != holder or time.monotonic() > end, seconds + 60)
    assert traffic.lost() == {}
    return holder_of(cluster) == holder


@on(KEEPALIVED, UNFENCED)
def test_without_a_pods_vnics_the_other_customers_are_served_also_after_a_power_cut(cluster):
    with Traffic(cluster, without=OF_POD2) as traffic:
        detach_pod(cluster, "pod2")
        assert rests(cluster, traffic, 20)
        old = holder_of(cluster)
        assert "no interface has the MAC address" in pending(cluster, old)[POD2]

        cluster.control.nemesis("kill", old)
        wait_until("a takeover", lambda: holder_of(cluster) != old and traffic.answers())
        assert rests(cluster, traffic, 20)


@on(KEEPALIVED, UNFENCED)
def test_a_pods_link_that_goes_and_returns_on_all_nodes_costs_the_other_vips_no_packet(cluster):
    # The holder has released the group once since its boot.
    former_holders = set()
    while (holder := cluster.holder) not in former_holders:
        former_holders.add(holder)
        cluster.sh(holder, "cloudvip move --temporary")
        cluster.wait_until_well()
    with Traffic(cluster, without=OF_POD2) as traffic:
        for node in (*cluster.standbys, holder):
            cut_link(cluster, node)
        wait_until("the holder to notice", lambda: pending(cluster, holder))
        cluster.heal()

        wait_until("the confirmation", lambda: not pending(cluster, holder))
        assert rests(cluster, traffic, 20)
        assert_served(cluster.vip_ids, [holder], MARGIN)
        assert traffic.lost() == {}


@on(KEEPALIVED, UNFENCED)
def test_without_a_pods_vnics_moves_maintenance_and_updates_work_and_a_run_removes_the_pod(cluster):
    def play(playbook, **variables):
        # The work is done, and the verdict then fails for the POD alone.
        output = cluster.play(f"playbooks/{playbook}.yml", *extra(**variables)).output
        assert f"has no node that is known to serve {POD2}." in output, output[-3000:]
        return holder_of(cluster)

    first, second = cluster.holder, cluster.standbys[-1]
    detach_pod(cluster, "pod2")
    with Traffic(cluster, without=OF_POD2) as traffic, held_connections(cluster, 50) as connections:
        wait_until("the holder to notice", lambda: pending(cluster, first))
        assert play("move", move_to=second) == second
        assert play("maintenance", maintenance_node=second, maintenance_state="on") != second
        third = play("maintenance", maintenance_node=second, maintenance_state="off")
        assert not cluster.status(second)["maintenance"]
        cluster.sh(third, "touch /run/reboot-required")
        assert play("update") != third
        assert cluster.succeeds(third, "test ! -e /run/reboot-required")

        cluster.vips[-1]["state"] = "absent"
        assert "All is well" in cluster.run("site.yml").output
        assert max(traffic.outages().values()) < 100
        assert connections.survival().survived == 50


@on(KEEPALIVED, UNFENCED)
@pytest.mark.causes_failures
def test_a_vip_that_the_cloud_refuses_stays_pending_on_one_node_and_follows_when_it_can(cluster):
    cluster.spoil()
    old, survivors = cluster.holder, cluster.standbys
    with Traffic(cluster, without=OF_POD2) as traffic:
        cluster.fault("status", status=404, method="PUT", path=cluster.vip_ids[POD2])
        cluster.control.nemesis("kill", old)
        tried = "journalctl --quiet --identifier cloudvip --grep '10.0.0.36 is pending'"
        wait_until("each node's turn", lambda: all(cluster.sh(node, tried, check=False) for node in survivors), 60)
        wait_until("answers", traffic.answers)
        assert rests(cluster, traffic, 45)
        assert "404" in pending(cluster, holder_of(cluster))[POD2]

        cluster.control.clear_faults()
        wait_until("pod2 to follow", lambda: cluster.holder in survivors and not pending(cluster, cluster.holder), 90)
        assert traffic.lost() == {}


@on(KEEPALIVED, UNFENCED)
@pytest.mark.causes_failures
def test_after_a_short_failure_of_a_check_in_an_outage_of_the_api_the_old_holder_serves_again(cluster, traffic, show):
    cluster.spoil()
    holder = cluster.holder
    cluster.fault("status", status=503, service="api")
    with cluster.damaged(holder, f"touch {UNWELL}", f"rm {UNWELL}"):
        wait_until("the release", lambda: holder not in cluster.carriers(TRANSIT))
        time.sleep(20)
    repaired = time.monotonic_ns()

    wait_until("answers", traffic.answers, 60)
    show(f"{cluster.engine}: served {traffic.back_after(repaired):.0f} s after the check has passed")
    assert rests(cluster, traffic, 75)
    assert pending(cluster, holder).keys() == cluster.vip_ids.keys()

    cluster.control.clear_faults()
    wait_until("the confirmation", lambda: cluster.status(holder)["would_take_over"] and not pending(cluster, holder))
    assert (traffic.lost(), cluster.holder) == ({}, holder)
