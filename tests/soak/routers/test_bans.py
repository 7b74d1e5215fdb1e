# SPDX-License-Identifier: GPL-3.0-or-later
"""A router with ports and isolation keeps the ban of a customer, with firewalld and then with nftables."""

from tests.lab.routers.story import ALLOWED_PATHS, KEEPALIVED, leftovers, reachable
from tests.lab.support.lab import wait_until
from tests.lab.support.ports import NAMED, fetch, start_servers
from tests.lab.support.recipe import on

POD1, BANNED = "10.0.0.4", "172.16.2.0/24"
CHAIN = "chain {0} {{\n type filter hook {0} priority 0\n ct state established,related accept\n {1}\n reject\n}}\n"
OPEN = "iif lo accept; meta l4proto { icmp, icmpv6 } accept; tcp dport 22 accept; udp dport 7 accept"
BAN = f"ip saddr {BANNED} drop"
NFTABLES = (
    f"flush ruleset\ntable inet own {{\n{CHAIN.format('input', f'{BAN}; {OPEN}')}{CHAIN.format('forward', BAN)}}}\n"
)


def assert_only_the_ban_is_closed(cluster):
    wait_until("the page", lambda: fetch("customer1", POD1) == cluster.holder)
    assert fetch("customer2", POD1) is None
    assert reachable() | {("vendor", "customer2")} == ALLOWED_PATHS - {("customer2", "vendor")}


@on(KEEPALIVED)
def test_a_banned_customer_reaches_neither_a_port_nor_the_vendor_and_a_teardown_restores_the_rules(cluster):
    cluster.spoil()
    start_servers(cluster)
    cluster.everywhere(f"for how in '' --permanent; do firewall-cmd $how --zone=drop --add-source={BANNED}; done")
    next(vip for vip in cluster.vips if vip["name"] == "pod1")["ports"] = [{"port": NAMED, "from": "172.16.0.0/22"}]
    cluster.run("site.yml")
    assert_only_the_ban_is_closed(cluster)
    cluster.everywhere("firewall-cmd --reload")
    assert_only_the_ban_is_closed(cluster)

    cluster.settings["firewall_provider"] = "auto"
    # The cluster's traffic has to pass until the run has opened the new firewall.
    rules = NFTABLES.replace(OPEN, f"{OPEN}; ip saddr 172.20.136.128/28 accept")
    closing = rules.replace(OPEN, f"{OPEN}; tcp dport {NAMED} drop")
    switch = "systemctl disable --now firewalld; systemctl enable --now nftables"
    cluster.everywhere(f"set -e; printf %s '{closing}' >/etc/nftables.conf; {switch}")
    assert f"/etc/nftables.conf:6: tcp dport {NAMED} drop" in cluster.play("site.yml").failure

    cluster.everywhere(f"set -e; printf %s '{rules}' >/etc/nftables.conf; systemctl reload nftables")
    cluster.run("site.yml")
    assert_only_the_ban_is_closed(cluster)
    cluster.everywhere("systemctl restart nftables")
    wait_until("the router's table", lambda: ("customer1", "vendor") in reachable())
    assert_only_the_ban_is_closed(cluster)

    cluster.tear_down()
    assert leftovers(cluster) == ""
    assert set(cluster.everywhere("cat /etc/nftables.conf")) == {rules}
