# SPDX-License-Identifier: GPL-3.0-or-later
"""Two nodes with keepalived: its processes die or are slow, and the VIP is removed or moved by hand."""

import functools
import time

import oci
import pytest
from pyroute2 import NFCTSocket

from lab.fabric import ns
from tests.lab.pair.story import KEEPALIVED, VIP
from tests.lab.support import engines
from tests.lab.support.drills import KEEPALIVED_TAKEOVER_MS
from tests.lab.support.engines import MONITOR_SECONDS
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on
from tests.lab.support.traffic import ask
from tests.lab.support.vrrp import VrrpGroups

CONSUMER = "cloudvip-vrrp.service"
AUDIT_SECONDS = 30
# This directory comes before /usr/bin in keepalived's PATH.
WRAPPER, CALLS = "/usr/local/bin/systemctl", "/run/slow-calls"
SLOW = f'#!/bin/sh\ncase "$*" in is-active*vrrp*) echo >>{CALLS}; sleep 3;; esac\nexec /bin/systemctl "$@"'


def consumer(cluster, node):
    """Return the PID of cloudvip-vrrp, which consumes keepalived's state changes, or "" unless it is active."""
    shown = cluster.sh(node, f"systemctl show --property=MainPID --property=ActiveState {CONSUMER}")
    state = dict(line.split("=", 1) for line in shown.splitlines())
    return state["MainPID"] if state["ActiveState"] == "active" else ""


def replaced(cluster, node, old):
    return consumer(cluster, node) not in ("", old)


@on(KEEPALIVED)
def test_a_killed_keepalived_is_replaced_by_the_other_node_and_restarts(cluster, traffic):
    old, killed = cluster.holder, time.monotonic_ns()

    cluster.sh(old, "pkill -KILL -x keepalived")

    cluster.wait_for_move(old, 10)
    cluster.wait_until_well(30)
    assert traffic.back_after(killed) < KEEPALIVED_TAKEOVER_MS / 1000
    assert VrrpGroups(cluster).holders()["main"].agreed


@on(KEEPALIVED)
def test_killing_or_reloading_cloudvip_vrrp_loses_no_packet_and_the_next_takeover_works(cluster, traffic):
    for node in cluster.nodes:
        old = consumer(cluster, node)
        assert old
        cluster.sh(node, f"systemctl kill --signal=KILL {CONSUMER}")
        wait_until(f"a new consumer on {node}", functools.partial(replaced, cluster, node, old), 10)
    assert cluster.stays(3)

    before = {node: consumer(cluster, node) for node in cluster.nodes}
    for node in cluster.nodes:
        cluster.sh(node, f"systemctl reload {CONSUMER}")
    assert cluster.stays(3)
    assert {node: consumer(cluster, node) for node in cluster.nodes} == before
    assert traffic.lost() == {}

    holder = cluster.holder
    engines.move(cluster)
    cluster.wait_for_move(holder, 10)


@on(KEEPALIVED)
def test_an_address_that_is_removed_by_hand_is_put_back_without_a_move(cluster, lab):
    holder = cluster.holder

    cluster.sh(holder, f"ip address del {VIP}/32 dev ens3")

    wait_until(f"{VIP} on {holder} again", lambda: VIP in lab.addresses(holder), MONITOR_SECONDS + 2)
    assert cluster.moves() == []


@on(KEEPALIVED)
def test_an_address_that_is_moved_away_in_the_cloud_comes_back_to_the_master(cluster, lab):
    holder, thief = cluster.holder, cluster.standby
    (vnic,) = cluster.control.status().node(thief).vnics

    lab.network().update_private_ip(cluster.vip_ids[VIP], oci.core.models.UpdatePrivateIpDetails(vnic_id=vnic.vnic_id))

    # Wait for two audits: one that starts a moment early reuses the cached result of the previous one.
    wait_until(f"{VIP} back on {holder}", lambda: cluster.holder == holder, 2 * AUDIT_SECONDS + 10)
    assert cluster.moves() == [f"cv-{thief}-ens3", f"cv-{holder}-ens3"]


@on(KEEPALIVED)
def test_the_firewalls_admit_adverts_by_a_rule_and_not_by_connection_tracking(cluster, lab):
    master = VrrpGroups(cluster).holders()["main"].masters
    namespaces = [lab.netns(node) for node in cluster.nodes]
    for _ in range(10):
        for netns in namespaces:
            with ns.enter(netns), NFCTSocket() as connections:
                connections.flush()
        assert cluster.stays(0.2)
    # A dropped advert would make a second master.
    assert cluster.stays(2)
    holders = VrrpGroups(cluster).holders()["main"]
    assert holders.agreed, holders
    assert holders.masters == master


@on(KEEPALIVED)
def test_slow_systemctl_calls_in_keepaliveds_check_cause_no_failover(cluster):
    holder = cluster.holder
    cluster.sh(holder, f": >{CALLS}; echo '{SLOW}' >{WRAPPER}; chmod +x {WRAPPER}")
    try:
        wait_until("more slow checks than `fall`", lambda: len(cluster.sh(holder, f"cat {CALLS}")) > 6, 60)
    finally:
        cluster.sh(holder, f"rm {WRAPPER}")
    assert (cluster.moves(), engines.vrrp_state(holder)) == ([], "MASTER")


@on(KEEPALIVED)
def test_a_standby_takes_over_after_its_move_with_stand_aside_was_killed(cluster):
    cluster.spoil()
    holder, standby = cluster.holder, cluster.standby
    cluster.sh(standby, "systemd-run --unit aside --service-type forking cloudvip move main --stand-aside")
    cluster.sh(standby, "systemctl kill --signal=KILL aside")

    cluster.control.nemesis("kill", holder)

    assert cluster.wait_for_move(holder, 30) == standby


@on(KEEPALIVED)
@pytest.mark.causes_failures
def test_after_a_split_the_master_claims_again_although_the_api_confirms_nothing(cluster):
    # The node with the higher priority is the master after a split.
    priorities = {
        node: cluster.sh(node, "grep '^ *priority' /etc/keepalived/keepalived.conf") for node in cluster.nodes
    }
    master, second = sorted(cluster.nodes, key=lambda node: -int(priorities[node].split()[1]))
    if cluster.holder != master:
        cluster.sh(second, "cloudvip move --temporary")
        cluster.wait_until_well()
    cluster.fault("status", status=500, service="api", method="GET")
    cluster.fault("apply_then_fail", status=500, service="api", method="PUT")
    cluster.hit("partition", second)
    assert cluster.wait_for_move(master) == second

    cluster.control.nemesis("heal", second)

    wait_until("the second master to step down", lambda: engines.vrrp_state(second) == "BACKUP")
    wait_until("the master's answers", lambda: ask("client", VIP) == master, 20)
