# SPDX-License-Identifier: GPL-3.0-or-later
"""A proxy with an outer and an inner VIP, of which a release has made a router without being asked."""

import subprocess

from lab import paths
from tests.lab.support.recipe import on_bare, soak, topology
from tests.lab.support.traffic import ask
from tests.lab.upgrades.story import build_with_the_release, release, upgrade

INNER, OUTER, INNER_HOST, OUTER_HOST = "10.20.1.50", "10.20.3.50", "10.20.1.100", "10.20.3.100"
UFW = """
apt-get install --yes --no-install-recommends ufw
ufw allow 22/tcp; ufw allow 7/udp; ufw default deny routed; ufw --force enable
"""
PROXY = release(
    "3bb9b85a",
    "keepalived",
    "lab-l2",
    f"--cloud none {topology('two_networks')}",
    firewall_provider="auto",
    cloudvip_vips=[{"name": "inner", "address": f"{INNER}/24"}, {"name": "outer", "address": f"{OUTER}/24"}],
)


@on_bare(soak(PROXY))
def test_a_proxy_is_refused_until_it_declines_forwarding_and_then_keeps_its_networks_apart(cluster):
    cluster.everywhere(UFW)
    build_with_the_release(cluster)
    for client, far, vip in (("dmzhost", INNER_HOST, OUTER), ("neighbour", OUTER_HOST, INNER)):
        subprocess.run(["ip", "-n", paths.client_netns(client), "route", "add", far, "via", vip], check=True)
    assert ask("dmzhost", INNER_HOST, 2) == "neighbour"

    assert "write `cloudvip_forwarding: none`" in cluster.play("site.yml").failure
    cluster.settings["cloudvip_forwarding"] = "none"
    upgrade(cluster)

    assert ask("dmzhost", INNER_HOST, 2) is None
    assert ask("dmzhost", OUTER) == ask("neighbour", INNER) == cluster.holder
    for node in cluster.nodes:
        assert cluster.sh(node, "sysctl --values net.ipv4.ip_forward") == "0\n"
        assert "cloudvip" not in cluster.sh(node, "iptables-save | grep -i forward; grep -h forward /etc/ufw/*.rules")
