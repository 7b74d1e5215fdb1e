# SPDX-License-Identifier: GPL-3.0-or-later
"""The pair gets IPv6 VIPs, and is removed."""

import pytest

from tests.lab.lifecycle.story import SERVERS, VERBOSE, assert_is_as_before
from tests.lab.support.lab import wait_until
from tests.lab.support.ports import NAMED, assert_only_the_named_port_is_served, start_servers
from tests.lab.support.recipe import on, soak
from tests.lab.support.traffic import Traffic

IPV6 = ["2001:db8:0:a01::50", "2001:db8:0:a02::50"]


def assert_ipv6_routing_is_repaired_long_before_the_timer_runs(cluster, node):
    shown = "ip -6 rule | sort; ip -6 route show table 7000"
    before = cluster.sh(node, shown)
    for damage in ("ip -6 rule delete priority 7000", "ip -6 route flush table 7000"):
        cluster.sh(node, damage)
        wait_until(f"the repair of {damage}", lambda: cluster.sh(node, shown) == before, 5)


@on(SERVERS)
@pytest.mark.parametrize("engine", ["pacemaker", soak("keepalived")])
def test_ipv6_vips_on_both_interfaces_answer_before_and_after_a_power_cut(cluster, lab, engine):
    old, new = cluster.holder, cluster.standby
    for vip in cluster.vips:
        vip["state"] = "absent"
    cluster.vips.extend({"name": f"six{number}", "address": f"{each}/64"} for number, each in enumerate(IPV6))
    cluster.vips[-1]["ports"] = [{"port": NAMED, "from": "2001:db8:0:a03::/64"}]
    cluster.settings["cloudvip_engine"] = engine
    start_servers(cluster)
    cluster.run("site.yml")
    assert lab.holders() == dict.fromkeys(IPV6, old)
    assert_only_the_named_port_is_served("client", IPV6[-1], old)
    for node in cluster.nodes:
        assert_ipv6_routing_is_repaired_long_before_the_timer_runs(cluster, node)

    with Traffic(cluster) as traffic:
        traffic.wait_for(old)
        cluster.hit("kill", old)
        traffic.wait_for(new)
        assert_only_the_named_port_is_served("client", IPV6[-1], new)
        cluster.heal()
        wait_until("the old holder's return", lambda: cluster.status(old).get("would_take_over"), 120)
    assert cluster.carriers(*IPV6) == [new]


@on(SERVERS)
def test_a_teardown_leaves_the_hosts_as_they_were(cluster, lab):
    removal = cluster.tear_down(*VERBOSE)

    assert lab.holders() == {}
    for node in cluster.nodes:
        assert_is_as_before(cluster, node, removal)
