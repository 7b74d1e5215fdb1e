# SPDX-License-Identifier: GPL-3.0-or-later
"""Clusters of the previous release with a firewall of their owner's."""

import subprocess

from lab import paths
from tests.lab.pair.test_ports import RULES
from tests.lab.support.lab import ROOT
from tests.lab.support.ports import NAMED, assert_only_the_named_port_is_served, start_servers
from tests.lab.support.recipe import on_bare, soak, topology
from tests.lab.support.traffic import ask
from tests.lab.upgrades.story import build_with_the_release, release, upgrade
from tests.lab.upgrades.test_proxies import INNER, INNER_HOST, OUTER, OUTER_HOST

INSTALL = "DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends"
ONE_WAY = f"""set -e
apt-get update; {INSTALL} nftables
cat >/etc/nftables.conf <<'END'
flush ruleset
table inet filter {{
    chain input {{
        type filter hook input priority 0; policy drop;
        iif lo accept; ct state established,related accept; tcp dport 22 accept; udp dport 7 accept
        reject
    }}
    chain forward {{
        type filter hook forward priority 0; policy drop;
        ct state established,related accept
        ip saddr 10.20.1.0/24 accept
    }}
}}
END
systemctl enable nftables; systemctl restart nftables
"""
# Each replaces the firewall before it.
IPTABLES = f"""set -e
systemctl disable nftables; nft delete table inet filter; {INSTALL} iptables-persistent
cat >/etc/iptables/rules.v4 <<'END'
{RULES}END
sed -i '/^-A INPUT -i lo/i -A INPUT -p udp --dport 7 -j ACCEPT' /etc/iptables/rules.v4
systemctl restart netfilter-persistent
"""
UFW = f"""set -e
systemctl disable --now netfilter-persistent; iptables --flush; {INSTALL} ufw
ufw allow 22/tcp; ufw allow 7/udp; ufw --force enable
"""
GATEWAY = release(
    "978522ec",
    "keepalived",
    "lab-l2",
    f"--cloud none {topology('two_networks')}",
    firewall_provider="auto",
    cloudvip_vips=[
        {"name": "inner", "address": f"{INNER}/24", "ports": [{"port": NAMED, "from": "0.0.0.0/0"}]},
        {"name": "outer", "address": f"{OUTER}/24", "snat": True},
    ],
)


@on_bare(soak(GATEWAY))
def test_a_gateway_is_upgraded_with_each_firewall_and_forwards_only_outwards_again(cluster, subtests):
    former = cluster.checkout
    cluster.everywhere(ONE_WAY)
    build_with_the_release(cluster)
    start_servers(cluster)
    for client, far, vip in (("dmzhost", INNER_HOST, OUTER), ("neighbour", OUTER_HOST, INNER)):
        subprocess.run(["ip", "-n", paths.client_netns(client), "route", "add", far, "via", vip], check=True)

    with subtests.test("nftables"):
        assert ask("dmzhost", INNER_HOST, 2) == "neighbour"
        assert "write `cloudvip_forwarding: own`" in " ".join(cluster.play("site.yml").failure.split())
        cluster.settings["cloudvip_forwarding"] = "own"
        upgrade(cluster)
        assert (ask("dmzhost", INNER_HOST, 2), ask("neighbour", OUTER_HOST, 2)) == (None, "dmzhost")

    cluster.settings["cloudvip_forwarding"] = "routed"
    for name, script in (("iptables", IPTABLES), ("ufw", UFW)):
        with subtests.test(name):
            cluster.checkout = ROOT
            cluster.tear_down()
            cluster.everywhere(script)
            cluster.checkout = former
            build_with_the_release(cluster)
            upgrade(cluster)
            assert_only_the_named_port_is_served("neighbour", INNER, cluster.holder)
