# SPDX-License-Identifier: GPL-3.0-or-later
"""A holder that has lost one link keeps its other VIPs while the standbys would serve less of them, and then leaves."""

import time

import pytest

from lab import app
from tests.lab.routers.faults import MARGIN, TURN, assert_served, cut_link, with_defect
from tests.lab.routers.story import ADDRESSES, KEEPALIVED, OF_POD2, TRANSIT, UNFENCED
from tests.lab.support.inventories import extra
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on
from tests.lab.support.traffic import Traffic

# Seconds: longer than the holder's first try, and than a planned move after its grace period.
BEYOND_A_MOVE = 25
NEW_VIP = "172.20.136.141"
CLOSED_PORT = (
    (
        "nft 'add table ip owner; add chain ip owner input { type filter hook input priority 0; }; "
        f"add rule ip owner input ip daddr {TRANSIT} udp dport 7 drop'"
    ),
    "nft delete table ip owner",
)


def add_a_service_and_a_port(cluster):
    cluster.everywhere(app.INSTALL)
    cluster.vips[0]["ports"] = [{"port": 7, "protocol": "udp", "from": ADDRESSES["vendor"]}]


# The VIPs of a group with a service do not linger, so each move costs packets.
SERVERS = [
    each.then(f"{each.name}-app", add_a_service_and_a_port, cloudvip_services=[{"name": "app", "unit": "app"}])
    for each in (KEEPALIVED, UNFENCED)
]


def assert_stays_after_a_lost_link(cluster):
    since = time.monotonic_ns()
    with Traffic(cluster, without=OF_POD2) as traffic:
        cut_link(cluster, cluster.holder)

        time.sleep(BEYOND_A_MOVE)
        assert (traffic.lost(), cluster.moves(since)) == ({}, [])


def wait_until_the_port_is_noticed(cluster, since):
    """A standby that is still examining its firewall reacts too late to the holder's request, and gets one try."""
    logged = f"journalctl -t cloudvip --since @{since} | grep 'health: cannot serve all VIPs: the firewall closes'"
    wait_until("the standbys to notice", lambda: all(cluster.succeeds(node, logged) for node in cluster.standbys), 60)


@on(KEEPALIVED, UNFENCED)
def test_the_group_does_not_go_to_a_standby_that_has_missed_a_new_vip(cluster):
    holder, (outdated, resting) = cluster.holder, cluster.standbys
    cluster.control.nemesis("kill", outdated)
    cluster.vips.append({"name": "new", "address": f"{NEW_VIP}/28"})
    cluster.play("site.yml", *extra(cloudvip_absent_nodes=outdated))
    assert_served([NEW_VIP], [holder], MARGIN)
    cluster.control.nemesis("start", outdated)
    wait_until("the node's return", lambda: "out of date" in cluster.command(outdated, "cloudvip status")[1], 120)
    wait_until("its engine", lambda: len(cluster.status(outdated)["reasons"]) == 1, 120)
    cluster.sh(resting, "cloudvip maintenance on")

    assert_stays_after_a_lost_link(cluster)
    assert f"{outdated} is out of date" in cluster.command(holder, "cloudvip status")[1]


@on(*SERVERS)
def test_the_group_goes_only_to_a_standby_that_admits_the_port_of_a_served_vip(cluster):
    first, second = cluster.standbys
    since = int(time.time())
    with with_defect(cluster, [first], CLOSED_PORT):
        with with_defect(cluster, [second], CLOSED_PORT):
            wait_until_the_port_is_noticed(cluster, since)
            assert_stays_after_a_lost_link(cluster)

        assert_served(cluster.vip_ids, [second], TURN)


@on(*SERVERS)
@pytest.mark.parametrize("lacking", ["all nodes", "the standbys"])
def test_the_group_stays_until_a_standby_reaches_the_api(cluster, lacking):
    holder, (first, second) = cluster.holder, cluster.standbys
    for node in cluster.nodes if lacking == "all nodes" else (first, second):
        cluster.fault("status", status=503, service="api", node=node)
    assert_stays_after_a_lost_link(cluster)

    cluster.control.clear_faults()
    for node in (holder, first):
        cluster.fault("status", status=503, service="api", node=node)

    assert_served(cluster.vip_ids, [second], TURN)
