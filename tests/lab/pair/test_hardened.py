# SPDX-License-Identifier: GPL-3.0-or-later
"""A pair whose firewall drops everything by default, in all three directions."""

from tests.lab.pair.story import VIP
from tests.lab.support.ports import NAMED, assert_only_the_named_port_is_served, start_servers
from tests.lab.support.recipe import Recipe, on_bare, soak

# The lab's probe needs UDP port 7.
DEFAULT_DENY = """set -e
cat >/etc/nftables.conf <<'END'
flush ruleset
table inet filter {
    chain input {
        type filter hook input priority 0; policy drop;
        iif lo accept
        ct state established,related accept
        tcp dport 22 accept
        udp dport 7 accept
    }
    chain forward { type filter hook forward priority 0; policy drop; }
    chain output {
        type filter hook output priority 0; policy drop;
        oif lo accept
        ct state established,related accept
        ip daddr 169.254.169.254 accept
        ip daddr 198.18.0.0/15 accept
    }
}
END
systemctl enable nftables; systemctl restart nftables
"""
_SETTINGS = {
    "cloudvip_profile": "balanced",
    "firewall_provider": "auto",
    "cloudvip_vips": [{"name": "app", "address": f"{VIP}/24", "ports": [{"port": NAMED, "from": "0.0.0.0/0"}]}],
}
HARDENED = [
    Recipe(f"hardened-{engine}", "lab-pair", "--topology pair --preinstalled", _SETTINGS | {"cloudvip_engine": engine})
    for engine in ("keepalived", "pacemaker")
]


@on_bare(*map(soak, HARDENED))
def test_a_pair_that_drops_everything_by_default_is_built_and_fails_over(cluster):
    cluster.everywhere("apt-get update && apt-get install --yes --no-install-recommends nftables")
    cluster.everywhere(DEFAULT_DENY.replace("ip daddr 169.254.169.254 accept", ""))
    assert "the node's firewall" in " ".join(cluster.play("site.yml").failure.split())
    cluster.everywhere(DEFAULT_DENY)
    start_servers(cluster)

    assert "All is well" in cluster.run("site.yml").output

    cluster.begin()
    holder = cluster.holder
    standby = cluster.standby
    assert_only_the_named_port_is_served("client", VIP, holder)
    cluster.hit("kill", holder)
    assert_only_the_named_port_is_served("client", VIP, standby)
    cluster.heal()
    cluster.wait_until_well()
    assert set(cluster.run("site.yml").changed.values()) == {0}
