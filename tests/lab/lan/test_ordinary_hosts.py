# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts with ufw, a second subnet, a routed address, a changing MAC address and a unit that systemd cannot watch."""

import subprocess

import pytest

from lab import paths
from tests.lab.lan.story import ORDINARY_HOSTS, ROUTED, SECOND, UFW, WEB
from tests.lab.support.cluster import other
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import builds, on
from tests.lab.support.traffic import ask

CHECK = {"type": "script", "command": "/usr/bin/test -e /run/stack"}
# The bridge is set up with `ip`: the lab has no udev, so systemd-networkd configures no new interface.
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
# Changes of the holder's interface that have caused outages with other programs.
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


@pytest.fixture(autouse=True)
def _neighbour(cluster):
    """Give the neighbour routes to the unusual VIPs. A restore replaces the clients."""
    lines = f"address replace 10.20.9.100/24 dev eth0\nroute replace {ROUTED} dev eth0\n"
    subprocess.run(["ip", "-n", paths.client_netns("neighbour"), "-batch", "-"], input=lines, text=True, check=True)
    assert cluster.holder


def serving(cluster):
    """Return the node that answers for all VIPs and runs the service, if one does."""
    answers = {ask("neighbour", address) for address in (WEB, SECOND, ROUTED)}
    running = {node for node in cluster.nodes if cluster.succeeds(node, "test -e /run/stack")}
    return answers.pop() if len(answers) == 1 and answers == running else None


def wait_for_one_holder(cluster):
    wait_until("two fit nodes", lambda: all(cluster.succeeds(node, "cloudvip doctor") for node in cluster.nodes), 90)
    wait_until("one holder", lambda: cluster.carriers(WEB) == [serving(cluster)])


@builds(*ORDINARY_HOSTS)
def test_the_first_run_serves_all_vips_and_warns_of_a_service_that_systemd_cannot_monitor(cluster):
    first = cluster.converge()

    holder = wait_until("a holder", lambda: serving(cluster))
    assert "systemd cannot watch stack" in " ".join(first.output.split())
    assert "All is well" in first.output
    assert cluster.sh(holder, "sysctl --values net.ipv4.ip_forward") == "0\n"
    # The neighbour is on the link, and the gateway does not know its subnet.
    assert "via" not in cluster.sh(holder, f"ip route get 10.20.9.100 from {SECOND}")
    assert "untested service stack: stack has never started" in cluster.sh(other(holder), "cloudvip doctor")


@on(*ORDINARY_HOSTS)
@pytest.mark.parametrize("incident", [*INCIDENTS, "cable pulled"])
def test_exactly_one_node_serves_after_each_kind_of_disruption_of_the_holders_network_interface(cluster, lab, incident):
    holder = wait_until("a holder", lambda: serving(cluster))

    if incident in INCIDENTS:
        cluster.sh(holder, INCIDENTS[incident].format(own=f"10.20.1.1{holder[-1]}"))
    else:
        cluster.control.nemesis("partition", holder)
        try:
            # This also proves that the holder of the previous incident can take over.
            wait_until("a second holder", lambda: WEB in lab.addresses(other(holder)))
        finally:
            cluster.control.nemesis("heal", holder)

    wait_until("a holder", lambda: serving(cluster), 20)
    wait_for_one_holder(cluster)


@on(*ORDINARY_HOSTS)
def test_changing_the_nodes_mac_addresses_moves_no_vip_and_failover_still_works(cluster):
    holder = wait_until("a holder", lambda: serving(cluster))
    history = cluster.history(other(holder))
    for number, node in enumerate(cluster.nodes):
        cluster.sh(node, f"ip link set eth0 address 02:00:00:00:09:0{number}; ping -c 1 10.20.1.1")
    # The deadline is shorter than the expiry of the client's ARP entry, so only an announcement meets it.
    wait_until("the client to learn of it", lambda: serving(cluster), 12)
    assert "a takeover would work" in cluster.sh(holder, "cloudvip doctor")
    cluster.settings["cloudvip_services"][0]["check"] = CHECK

    run = cluster.run("site.yml")

    assert "systemd cannot watch" not in " ".join(run.output.split())
    assert serving(cluster) == holder
    assert cluster.history(other(holder)) == history
    # Failures of a check do not count during its start period, which ends when it first passes.
    passed = "grep '\"passed\": true' /run/cloudvip/health-stack.service.json"
    wait_until("the check to pass", lambda: cluster.sh(holder, passed, check=False))
    cluster.sh(holder, "rm /run/stack")
    wait_until("the service to be back", lambda: serving(cluster), 60)
    # If the service had run for less than 50 s, its failure counts as a failed start, and stands until it is cleared.
    cluster.sh(holder, "cloudvip reset-damping")

    # The node boots with its old MAC address.
    wait_for_one_holder(cluster)
    old = serving(cluster)
    cluster.hit("kill", old)
    wait_until("the other node to serve", lambda: serving(cluster) == other(old), 15)
    cluster.heal()
    wait_for_one_holder(cluster)
    assert serving(cluster) == other(old)


@on(*ORDINARY_HOSTS)
def test_the_vips_follow_the_nodes_own_address_to_a_new_bridge(cluster):
    """Setting up Proxmox or libvirt moves a node's address to a bridge."""
    for node in (other(serving(cluster)), serving(cluster)):
        cluster.sh(node, BRIDGE.format(number=node[-1]))
        wait_for_one_holder(cluster)
    cluster.vips[2]["interface"] = "br0"
    holder = serving(cluster)

    cluster.run("site.yml")

    assert serving(cluster) == holder


@on(*ORDINARY_HOSTS)
def test_teardown_leaves_ufw_as_it_was(cluster):
    before = cluster.everywhere("cat /var/tmp/ufw-before")
    assert cluster.everywhere(UFW) != before

    cluster.tear_down()

    assert cluster.everywhere(UFW) == before
