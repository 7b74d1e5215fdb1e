# SPDX-License-Identifier: GPL-3.0-or-later
"""The routers keep customers apart when their rules are damaged, and during a teardown."""

import contextlib

import pytest

from tests.lab.routers.story import ALLOWED_PATHS, BOTH, KEEPALIVED, PACEMAKER, leftovers, reachable
from tests.lab.support.lab import wait_until
from tests.lab.support.leaks import Leaks, counting_leaks
from tests.lab.support.recipe import on, soak
from tests.lab.support.stopping import holder_stops_first
from tests.lab.support.traffic import ask, held_connections

INSTALL = "DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends"
LOAD_SAVED = "(echo flush ruleset; nft list ruleset) > /tmp/saved.nft; nft flush ruleset; nft --file /tmp/saved.nft"
# No process can load the router's table, whereas the agent still configures the interfaces.
BREAK_THE_AGENT = """sed -i '/^import sys$/a sys.modules["cloudvip.core.router.kernel"] = None' /usr/sbin/cloudvip"""
MEND_THE_AGENT = "sed -i '/^sys.modules/d' /usr/sbin/cloudvip"
# How each firewall is set up so that it forwards nothing. The saved cluster has firewalld.
SETUP = {
    "nftables": "sed -i '/hook forward/s/;$/; policy drop;/' /etc/nftables.conf; systemctl enable --now nftables",
    "iptables": f"{INSTALL} iptables-persistent; iptables -P FORWARD DROP; netfilter-persistent save; "
    "systemctl restart netfilter-persistent",
    "ufw": f"{INSTALL} ufw; ufw allow 22/tcp",
}
RESTARTS = {
    "firewalld": [LOAD_SAVED, "nft flush ruleset", "systemctl restart firewalld", "firewall-cmd --reload"],
    "nftables": ["nft flush ruleset", "systemctl restart nftables"],
    "iptables": ["netfilter-persistent flush", "systemctl restart netfilter-persistent"],
    "ufw": ["ufw reload"],
}


@on(*BOTH)
def test_a_deleted_rule_route_or_table_comes_back_long_before_a_timer_runs(cluster):
    shown = "ip rule | sort; ip -4 route show table all | sort; nft list tables | sort"
    damages = ("ip rule delete priority 7000", "ip route flush table 7000", "ip route delete 172.16.3.0/24")
    for node in (cluster.standby, cluster.holder):
        before = cluster.sh(node, shown)
        for damage in (*damages, "nft delete table inet cloudvip"):
            cluster.sh(node, damage)
            wait_until(f"the repair of {damage}", lambda: cluster.sh(node, shown) == before, 5)  # noqa: B023


@on(KEEPALIVED)
def test_the_holder_restores_deleted_nftables_rules_and_forwards_nothing_if_its_repair_daemons_are_stopped(cluster):
    holder, services = cluster.holder, "cloudvip-health cloudvip-router cloudvip-sync"
    damage = "nft delete table inet cloudvip; ip route delete 172.16.3.0/24"

    cluster.sh(holder, f"{damage}; sysctl -w net.ipv4.ip_forward=0; firewall-cmd --reload")
    wait_until("the repair", lambda: reachable() == ALLOWED_PATHS)
    cluster.sh(holder, "sysctl -w net.ipv4.conf.ens6.forwarding=0")
    wait_until("forwarding on the one interface", lambda: reachable() == ALLOWED_PATHS, 8)
    with cluster.damaged(holder, f"systemctl stop {services}; {damage}", f"systemctl start {services}"):
        output = cluster.command(holder, "cloudvip doctor")[1]
        assert reachable() == set()

    assert "the table inet cloudvip of nftables" in output
    assert "customer3 has no route 172.16.3.0/24" in output
    assert reachable() == ALLOWED_PATHS


@on(KEEPALIVED)
def test_a_router_that_boots_without_its_table_forwards_nothing_and_opens_once_the_agent_works(cluster):
    def received():
        return int(cluster.sh(holder, "cat /sys/class/net/ens5/statistics/rx_packets"))

    holder = cluster.holder
    cluster.spoil()
    # Nobody takes over, so the cloud goes on delivering to this node.
    for node in cluster.standbys:
        cluster.sh(node, "systemctl stop keepalived")
    with cluster.damaged(holder, BREAK_THE_AGENT, MEND_THE_AGENT):
        cluster.reboot(holder)
        # A routing daemon would add such a route without the agent.
        wait_until("pod1", lambda: cluster.succeeds(holder, "ip route add 172.16.2.0/24 via 10.0.0.1"))
        with counting_leaks() as leaks:
            before = received()
            wait_until("customer1's packets at the router", lambda: received() > before + 500)
        assert leaks == Leaks()

    wait_until("the repair", lambda: reachable() == ALLOWED_PATHS)
    for node in cluster.nodes:
        cluster.sh(node, "systemctl start keepalived")


@on(KEEPALIVED)
def test_a_customer_does_not_reach_conntrackd_on_any_node(cluster):
    def dropped():
        rules = cluster.sh(cluster.holder, "nft list table inet cloudvip | grep 'dport 3780.*drop'")
        return [int(rule.split("packets ")[1].split()[0]) for rule in rules.splitlines()]

    before = dropped()
    for node in (cluster.holder, cluster.standby):
        ask("customer1", f"172.20.136.13{node[-1]}", port=3782)

    assert [now - then for now, then in zip(dropped(), before, strict=True)] == [1, 1]


@on(KEEPALIVED)
@pytest.mark.parametrize("firewall", ["firewalld", *map(soak, SETUP)])
def test_restarts_of_the_firewall_cause_no_leak_no_lost_connection_and_no_election(cluster, firewall):
    cluster.spoil()
    if firewall in SETUP:
        cluster.everywhere(f"set -e; systemctl disable --now firewalld; {SETUP[firewall]}")
        cluster.settings["firewall_provider"] = firewall
        cluster.run("site.yml")
    if firewall == "ufw":
        cluster.everywhere("ufw --force enable")
    wait_until("answers", lambda: reachable() == ALLOWED_PATHS)
    holder, standby = cluster.holder, cluster.standby
    elections = "journalctl --boot --identifier=cloudvip | grep -c outcome=master"
    before = cluster.sh(standby, elections, check=False)

    with held_connections(cluster, 50) as connections, counting_leaks() as leaks:
        for command in RESTARTS[firewall] * 3:
            cluster.sh(holder, command)
            assert connections.survival().survived == 50, command
        if firewall == "ufw":
            # A reload that stalls between the policy and the rules, as on a busy node.
            cluster.sh(standby, "ufw disable; iptables -P INPUT DROP; sleep 4; ufw --force enable")

    assert (leaks.between_customers, leaks.untranslated) == (0, 0)
    assert leaks.translated > 500
    assert (cluster.holder, cluster.sh(standby, elections, check=False)) == (holder, before)


@on(soak(KEEPALIVED), PACEMAKER)
def test_a_teardown_leaks_no_packet_fences_nobody_and_leaves_nothing(cluster, lab):
    order = holder_stops_first(cluster) if cluster.engine == "pacemaker" else contextlib.nullcontext()
    with order, counting_leaks() as leaks:
        cluster.tear_down()

    assert (leaks.between_customers, leaks.untranslated) == (0, 0)
    assert leftovers(cluster) == ""
    assert set(cluster.everywhere("sysctl -n net.ipv4.conf.ens5.forwarding")) == {"0\n"}
    assert lab.holders() == {}
