# SPDX-License-Identifier: GPL-3.0-or-later
"""The owner also has the VIPs on `lo` or a dummy interface, for direct routing or kube-proxy. With a real kernel."""

import json
import re
from operator import methodcaller

import pytest

from tests.integration.agent.clouds.test_l2 import RUNNING, STOPPED
from tests.integration.agent.core.test_linger import STRICT_ARP, configure
from tests.integration.agent.network import IN_VLAN, NODES, VIP, VIP6, network
from tests.unit.agent.fakes import until

# Not every kernel has the type dummy, so this is a bridge with the same flags.
DUMMY = "ip link add kube-ipvs0 type bridge; ip link set kube-ipvs0 arp off"


def copy(net, node, device="lo", options=""):
    script = f"ip address add {VIP}/32 dev {device} {options}; ip address add {VIP6}/128 dev {device} nodad"
    assert net.run(node, "sh", "-ec", f"{DUMMY}; {script}").returncode == 0


def listed(net, node):
    """Return the lines of `ip address` with a VIP, which include its flags and its lifetime."""
    lines = net.run(node, "ip", "-oneline", "address").stdout.splitlines()
    return {line for line in lines if re.search(f" ({VIP}|{VIP6})/", line)}


def complaints(net, node):
    return [each for each in json.loads(net.cloudvip(node, "doctor", "--json").stdout) if each["level"] != "ok"]


@pytest.fixture
def net(tmp_path):
    with network(tmp_path) as machines:
        for node in NODES:
            assert machines.run(node, "sh", "-ec", STRICT_ARP).returncode == 0
        yield machines
        machines.silence()


@pytest.mark.parametrize(("device", "options"), [("lo", ""), ("lo", "scope host"), ("kube-ipvs0", "")])
def test_moves_and_releases_leave_the_owners_copies_as_they_are(net, device, options):
    for node in NODES:
        configure(net, node, methodcaller("update", lingering=["main"], node=node))
        copy(net, node, device, options)
    copies = {node: listed(net, node) for node in NODES}

    assert net.agent("n1", "monitor") == STOPPED
    assert net.agent("n1", "start") == RUNNING
    net.talk()
    assert (net.agent("n1", "stop"), net.agent("n2", "start")) == (RUNNING, RUNNING)
    until(lambda: net.neighbour() == "n2")
    assert all(copies[node] <= listed(net, node) for node in NODES)
    assert net.cloudvip("n1", "status").stdout.count("held by n2") == 2

    for node in NODES:
        assert net.cloudvip(node, "release", "main").returncode == 0
    assert {node: listed(net, node) for node in NODES} == copies
    assert "held by nobody" in net.cloudvip("n1", "status").stdout


@pytest.mark.parametrize("has_copy", [NODES, ["n2"]])
def test_doctor_blames_neither_the_copies_nor_the_network(net, has_copy):
    for neighbour in ("10.0.0.2", "10.0.0.3"):
        net.talk(neighbour, "n1")
    assert net.agent("n1", "start") == RUNNING
    before = [complaints(net, node) for node in NODES]

    for node in has_copy:
        copy(net, node)

    assert [complaints(net, node) for node in NODES] == before


def test_doctor_names_a_copy_that_answers_arp_and_its_remedy_ends_that(net):
    net.run("n2", "sysctl", "net.ipv4.conf.eth0.arp_ignore=0", "net.ipv4.conf.eth0.arp_announce=0")
    before = complaints(net, "n2")
    copy(net, "n2", "kube-ipvs0")

    (finding,) = [each for each in complaints(net, "n2") if "kube-ipvs0" in each["text"]]
    assert net.run("n2", "sh", "-ec", finding["remedy"]).returncode == 0

    assert complaints(net, "n2") == before


def test_a_group_moves_although_the_copies_answer_arp(net):
    for node in NODES:
        net.run(node, "sysctl", "net.ipv4.conf.eth0.arp_ignore=0")
        copy(net, node, "kube-ipvs0")

    assert [net.agent(*step) for step in (("n1", "start"), ("n1", "stop"), ("n2", "start"))] == [RUNNING] * 3
    assert net.audit("n2") == RUNNING


def test_a_pending_vip_leaves_the_loopback_interface_also_if_it_has_lingered_there(net):
    configure(net, "n1", methodcaller("update", lingering=["main"], node="n1"))
    net.add_vlan()
    net.run("n1", "sh", "-ec", STRICT_ARP.replace("eth0", "vlan3"))
    assert [net.agent("n1", action) for action in ("start", "stop")] == [RUNNING] * 2
    net.run("n1", "ip", "link", "delete", "vlan3")
    net.agent("n1", "start")
    assert net.has("n1", IN_VLAN)

    net.cloudvip("n1", "release", "main")

    assert not net.has("n1", IN_VLAN)
