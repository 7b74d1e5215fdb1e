# SPDX-License-Identifier: GPL-3.0-or-later
"""A firewall moves a group only if it closes a VIP to everybody or forwards nothing, and then also a large router's."""

import time

from tests.lab.routers.story import ADDRESSES, ALLOWED_PATHS, DROP, KEEPALIVED, TRANSIT, UNDROP, reachable
from tests.lab.support.lab import wait_until
from tests.lab.support.ports import NAMED, UNNAMED, fetch, start_servers
from tests.lab.support.recipe import builds, on

VENDOR = ADDRESSES["vendor"]
# Seconds: longer than a planned move after its grace period.
BEYOND_A_MOVE = 30
CUSTOMERS = 1000
FORGET_THE_RULE = "nft delete table ip owner"


def rule(hook, text):
    chain = f"add chain ip owner {hook} {{ type filter hook {hook} priority -10; }}"
    return f"nft 'add table ip owner; {chain}; add rule ip owner {hook} {text}'"


def add_ports_behind_the_zone_internal(cluster):
    """That zone has services with connection tracking helpers."""
    cluster.everywhere("firewall-cmd --set-default-zone=internal")
    cluster.vips[0]["ports"] = [{"port": NAMED, "from": "172.20.136.0/24"}, {"port": UNNAMED, "from": VENDOR}]


def network_of(number):
    return f"10.{100 + number // 256}.{number % 256}.0/24"


def add_filtered_customers(cluster):
    cluster.vips[1]["networks"] += [
        {
            "name": f"c{number}",
            "destination": network_of(number),
            "inbound": [{"port": 443}, {"port": 5666, "from": "172.20.136.16/28"}],
            "outbound": [{"port": 514, "protocol": "udp", "to": VENDOR}],
        }
        for number in range(CUSTOMERS)
    ]


WITH_PORTS = KEEPALIVED.then("routers-ports", add_ports_behind_the_zone_internal)
LARGE = KEEPALIVED.then("routers-large", add_filtered_customers)


@builds(WITH_PORTS)
def test_a_run_opens_ports_on_nodes_with_firewallds_stock_zone_internal(cluster):
    output = cluster.converge().output

    start_servers(cluster)
    assert fetch("vendor", TRANSIT) == cluster.holder
    assert "All is well" in output


@on(WITH_PORTS)
def test_a_ban_of_a_ports_only_client_raises_the_alarm_and_only_closing_all_ports_moves_the_group(cluster):
    cluster.spoil()
    start_servers(cluster)
    holder = cluster.holder

    cluster.sh(holder, rule("input", f"ip saddr {VENDOR} tcp dport {UNNAMED} drop"))
    assert cluster.stays(BEYOND_A_MOVE)
    assert (fetch("vendor", TRANSIT), fetch("vendor", TRANSIT, UNNAMED)) == (holder, None)
    assert f"{holder}: ports: the only client of port {UNNAMED}/tcp" in cluster.verdict()

    cluster.sh(holder, rule("input", f"ip daddr {TRANSIT} tcp dport {NAMED} drop"))
    new = cluster.wait_for_move(holder)
    wait_until("the page of the new holder", lambda: fetch("vendor", TRANSIT) == new)


@on(LARGE)
def test_a_large_router_that_forwards_nothing_loses_the_group_within_a_minute(cluster, show):
    holder = cluster.holder
    began = time.monotonic()

    with cluster.damaged(holder, DROP, UNDROP):
        cluster.wait_for_move(holder, 60)
        show(f"With {CUSTOMERS} customers, the group has moved after {time.monotonic() - began:.0f} s.")
        wait_until("answers", lambda: reachable() == ALLOWED_PATHS)


@on(LARGE)
def test_no_planned_move_goes_to_a_large_router_that_forwards_nothing_or_closes_a_customers_port(cluster):
    holder, (dropping, closing) = cluster.holder, cluster.standbys
    closed_port = rule("forward", f"ip daddr {network_of(CUSTOMERS - 1)} tcp dport 5666 drop")

    with cluster.damaged(dropping, DROP, UNDROP), cluster.damaged(closing, closed_port, FORGET_THE_RULE):
        status, output = cluster.command(holder, "cloudvip maintenance on")
        assert (status, cluster.holder, cluster.moves()) == (4, holder, []), output
        assert "all traffic routed through" in output
        assert f"5666/tcp of `inbound` of c{CUSTOMERS - 1}" in output

        with cluster.damaged(holder, closed_port, FORGET_THE_RULE):
            cluster.sh(holder, "cloudvip move main")
            assert cluster.holder == closing
