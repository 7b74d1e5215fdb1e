# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts with ufw, a second subnet, a routed address, a changing MAC address and a unit that systemd cannot watch.

Each test builds on the ones before it.
"""

import json
import subprocess
from pathlib import Path

import pytest

from lab import paths
from tests.lab.conftest import ENGINES, other, wait_until
from tests.lab.inventories import extra
from tests.lab.sites import NODES, ask
from tests.lab.turns import turn

pytestmark = [pytest.mark.thorough, turn("ordinary hosts"), pytest.mark.rotate("engine")]
# The second one is the beginning of each node's own address in that subnet.
WEB, SECOND, ROUTED = "10.20.1.50", "10.20.9.1", "10.20.8.50"
VIPS = [
    {"name": "web", "address": f"{WEB}/24"},
    {"name": "second", "address": f"{SECOND}/24"},
    {"name": "routed", "address": f"{ROUTED}/32", "interface": "eth0"},
]
# The usual unit of a compose project.
STACK = "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=touch /run/stack\nExecStop=rm -f /run/stack\n"
CHECK = {"type": "script", "command": "/usr/bin/test -e /run/stack"}
FURNISH = """
set -e
printf '{stack}' >/etc/systemd/system/stack.service
echo Address=10.20.9.1{number}/24 >>/etc/systemd/network/eth0.network
ip address add 10.20.9.1{number}/24 dev eth0
apt-get install --yes --no-install-recommends ufw
ufw allow 22/tcp; ufw allow 7/udp; ufw --force enable
"""
# By hand, because without udev, as in the lab, systemd-networkd configures no new interface.
BRIDGE = """
set -e
systemctl stop systemd-networkd.socket systemd-networkd
ip link add br0 up address 02:00:00:00:08:0{number} type bridge
ip address flush dev eth0
ip link set eth0 master br0
ip address add 10.20.1.1{number}/24 dev br0
ip address add 10.20.9.1{number}/24 dev br0
ip route add default via 10.20.1.1
"""


class Cluster:
    def __init__(self, lab, engine):
        self.lab = lab
        self.variables = {"cloudvip_engine": engine, "cloudvip_vips": VIPS, "firewall_provider": "auto"}
        self.variables["cloudvip_services"] = [{"name": "shop", "unit": "stack"}]
        self.rules = self.ufw()

    def run(self, *arguments, playbook="site.yml"):
        return self.lab.converge("inventory/lab-l2", *extra(**self.variables), *arguments, playbook=playbook)

    def serving(self):
        """The node that answers for all VIPs and runs the service, if one does."""
        answers = {ask("neighbour", address) for address in (WEB, SECOND, ROUTED)}
        running = {node for node in NODES if self.lab.sh(node, "ls /run/stack", check=False)}
        return answers.pop() if len(answers) == 1 and answers == running else None

    def wait_until_well(self):
        def is_well():
            said = [self.lab.sh(node, "cloudvip doctor >/dev/null && echo well", check=False) for node in NODES]
            has = [node for node in NODES if WEB in self.lab.addresses(node)]
            return all(said) and has == [self.serving()]

        try:
            wait_until("one holder and a standby", is_well, 90)
        except pytest.fail.Exception:
            story = "cloudvip doctor; journalctl --lines=25 --identifier=cloudvip --identifier=Keepalived_vrrp"
            pytest.fail("\n".join(self.lab.sh(node, story, check=False) for node in NODES))

    def ufw(self):
        return [self.lab.sh(node, "cat /etc/ufw/*.rules; iptables --list-rules") for node in NODES]


@pytest.fixture(scope="module", params=ENGINES)
def engine(request):
    return request.param


@pytest.fixture(scope="module")
def cluster(lab, engine):
    lab.down()
    lab.run("up", "--preinstalled", "--cloud", "none", "--topology", str(Path(__file__).with_name("two_networks.yml")))
    for node in NODES:
        lab.sh(node, FURNISH.format(stack=STACK, number=node[-1]))
    lines = f"address add 10.20.9.100/24 dev eth0\nroute add {ROUTED} dev eth0\n"
    subprocess.run(["ip", "-n", paths.client_netns("neighbour"), "-batch", "-"], input=lines, text=True, check=True)
    return Cluster(lab, engine)


def test_all_vips_are_served_and_the_run_says_that_nobody_watches_the_service(cluster):
    first = cluster.run()

    holder = wait_until("a holder", cluster.serving)
    assert "systemd cannot watch stack" in " ".join(first.output.split())
    assert "All is well" in first.output
    assert cluster.lab.sh(holder, "sysctl --values net.ipv4.ip_forward") == "0\n"
    # The neighbour is on the link, and the gateway does not know its subnet.
    assert "via" not in cluster.lab.sh(holder, f"ip route get 10.20.9.100 from {SECOND}")


def test_new_mac_addresses_move_nothing_with_or_without_a_run_and_a_check_watches_the_service(cluster):
    lab, holder = cluster.lab, wait_until("a holder", cluster.serving)
    for number, node in enumerate(NODES):
        lab.sh(node, f"ip link set eth0 address 02:00:00:00:09:0{number}; ping -c 1 10.20.1.1")
    # Less than a client needs to find out by itself.
    wait_until("the client to learn of it", cluster.serving, 12)
    assert "a takeover would work" in lab.sh(holder, "cloudvip doctor")
    assert "untested service stack: stack has never started" in lab.sh(other(holder), "cloudvip doctor")
    cluster.variables["cloudvip_services"][0]["check"] = CHECK

    run = cluster.run()

    assert "systemd cannot watch" not in " ".join(run.output.split())
    assert cluster.serving() == holder
    assert json.loads(lab.sh(other(holder), "cloudvip history --json")) == []
    # Until it has passed once, a check has its start period.
    passed = "grep '\"passed\": true' /run/cloudvip/health-stack.service.json"
    wait_until("the check to pass", lambda: lab.sh(holder, passed, check=False))
    lab.sh(holder, "rm /run/stack")
    wait_until("the service to be back", cluster.serving, 60)


def test_everything_follows_a_power_cut_and_the_node_comes_back_with_its_old_mac_address(cluster):
    lab, old = cluster.lab, wait_until("a holder", cluster.serving)
    cluster.wait_until_well()

    lab.control.nemesis("kill", old)

    wait_until("the other node to serve", lambda: cluster.serving() == other(old), 15)
    lab.control.nemesis("start", old)
    cluster.wait_until_well()
    assert cluster.serving() == other(old)


# What people do to the interface of a host that serves, and what then went wrong for users of other programs.
# Each sleep is the length of the outage.
INCIDENTS = {
    "networkd restarts": "systemctl restart systemd-networkd",
    "down and up": "ip link set eth0 down; sleep 1; ip link set eth0 up",
    "addresses flushed": "ip address flush dev eth0; networkctl reconfigure eth0",
    "another netmask": (
        "ip address add {own}/23 dev eth0; ip address delete {own}/24 dev eth0; networkctl reconfigure eth0"
    ),
    "made anew": (
        "ip netns add away; ip link set eth0 netns away; sleep 1; ip -n away link set eth0 netns 1; "
        "ip netns delete away; ip link set eth0 up; networkctl reconfigure eth0"
    ),
}


@pytest.mark.parametrize("incident", [*INCIDENTS, "cable pulled"])
def test_one_node_serves_and_the_other_would_take_over_after(cluster, incident):
    lab, holder = cluster.lab, wait_until("a holder", cluster.serving)

    if incident in INCIDENTS:
        lab.sh(holder, INCIDENTS[incident].format(own=f"10.20.1.1{holder[-1]}"))
    else:
        lab.control.nemesis("partition", holder)
        try:
            # This also shows that the node of the incident before really takes over.
            wait_until("a second holder", lambda: WEB in lab.addresses(other(holder)))
        finally:
            lab.control.nemesis("heal", holder)

    wait_until("a holder", cluster.serving, 20)
    cluster.wait_until_well()


def test_the_vips_follow_the_node_s_address_to_a_bridge(cluster):
    """As when Proxmox or libvirt is set up."""
    lab = cluster.lab
    for node in (other(cluster.serving()), cluster.serving()):
        lab.sh(node, BRIDGE.format(number=node[-1]))
        cluster.wait_until_well()
    cluster.variables["cloudvip_vips"] = [*VIPS[:2], {**VIPS[2], "interface": "br0"}]
    holder = cluster.serving()

    cluster.run()

    assert cluster.serving() == holder


def test_teardown_leaves_ufw_as_it_was(cluster):
    assert cluster.ufw() != cluster.rules

    cluster.run("-e", "cloudvip_teardown=lan", playbook="playbooks/teardown.yml")

    assert cluster.ufw() == cluster.rules
