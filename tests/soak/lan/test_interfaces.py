# SPDX-License-Identifier: GPL-3.0-or-later
"""Interfaces that share a MAC address, as a VLAN and its parent do, and a bridge whose uplink fails."""

from tests.lab.support.cluster import other
from tests.lab.support.inventories import extra
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import Recipe, on_bare, topology
from tests.lab.support.traffic import ask

INSIDE, DMZ = "10.20.1.50", "10.20.3.50"
VIPS = [{"name": "inside", "address": f"{INSIDE}/24"}, {"name": "dmz", "address": f"{DMZ}/24"}]
# This deadline is shorter than the expiry of a client's ARP entry, so only an announcement meets it.
SECONDS = 15
# A stub of Patroni: it answers every request with the HTTP status in its argument.
ELECTOR = """
import http.server, sys

class Question(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(int(sys.argv[1]))
        self.end_headers()

http.server.HTTPServer(("127.0.0.1", 8008), Question).serve_forever()
"""
BRIDGE = """
set -e
systemctl mask --now systemd-networkd.socket systemd-networkd systemd-networkd-wait-online
ip link add br0 up address 02:00:00:00:08:0{number} type bridge
ip netns add guest; ip link add veth0 up master br0 type veth peer name eth0 netns guest; ip -n guest link set eth0 up
ip address flush dev eth1; ip link set eth1 master br0; ip address add 10.20.3.1{number}/24 dev br0
"""
_UP = f"--cloud none --preinstalled {topology('two_networks')}"
# tests/integration shows that Pacemaker's monitor fails in these cases. keepalived tracks the interfaces itself.
_SETTINGS = {
    "cloudvip_engine": "keepalived",
    "cloudvip_vips": VIPS,
    "cloudvip_forwarding": "routed",
    "firewall_provider": "none",
}
TWO_NETWORKS = Recipe("two-networks", "lab-l2", _UP, _SETTINGS)


def serving():
    """Return the node that answers the clients in both networks, or None."""
    answers = {ask("neighbour", INSIDE), ask("dmzhost", DMZ)}
    return answers.pop() if len(answers) == 1 else None


@on_bare(TWO_NETWORKS)
def test_a_cluster_switches_from_the_engine_external_and_then_fails_over_when_a_vips_interface_disappears(cluster, lab):
    external = extra(cloudvip_engine="external")
    for node in cluster.nodes:
        cluster.sh(node, "ip link set eth1 address $(cat /sys/class/net/eth0/address)")

    refused = cluster.play("site.yml", *external, "-e", "cloudvip_elector=http://10.20.1.11:8008/primary")
    assert refused.returncode != 0
    assert "this node does not have 10.20.1.11" in refused.output
    assert [cluster.sh(node, "ls /etc/cloudvip", check=False) for node in cluster.nodes] == ["", ""]

    cluster.run("site.yml", *external)
    for node, status in (("n1", 200), ("n2", 503)):
        cluster.sh(node, f"systemd-run --unit=elector python3 -c '{ELECTOR}' {status}")
    wait_until("the leader to serve", lambda: serving() == "n1")

    # This run removes the unit of the elector's guard while the guard is running.
    cluster.run("site.yml")
    old = wait_until("a holder", serving)

    cluster.sh(old, "ip netns add away; ip link set eth1 netns away")

    wait_until("the other node to serve", lambda: serving() == other(old), SECONDS)
    assert DMZ not in lab.addresses(old)


@on_bare(TWO_NETWORKS)
def test_the_vip_group_moves_when_the_uplink_fails_or_leaves_the_bridge(cluster):
    for node in cluster.nodes:
        cluster.sh(node, BRIDGE.format(number=node[-1]))
    del cluster.vips[0]
    cluster.converge()

    def fail_over(fault):
        old = wait_until("a holder", lambda: ask("dmzhost", DMZ))
        cluster.sh(old, f"ip link set eth1 {fault}")
        wait_until("the other node to serve", lambda: ask("dmzhost", DMZ) == other(old))
        assert "failure br0: no uplink" in cluster.sh(old, "! cloudvip doctor")
        cluster.sh(old, "ip link set eth1 master br0 up")
        wait_until("a standby", lambda: cluster.sh(old, "cloudvip doctor >/dev/null && echo well", check=False), 120)

    fail_over("down")
    fail_over("nomaster")
