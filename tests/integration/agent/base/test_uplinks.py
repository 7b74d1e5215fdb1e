# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent detects a bridge's lost uplink, although a guest's port keeps the bridge's carrier up."""

import pytest
from cloudvip.base.uplinks import without_uplink

from tests.integration.agent.clouds.test_l2 import RUNNING
from tests.integration.agent.network import network
from tests.unit.agent.fakes import until

BRIDGE = """
ip link add br0 up type bridge; ip address flush dev eth0
ip link add veth0 up master br0 type veth peer name guest; ip link set guest up
"""
PORT = "ip link set eth0 master br0"
# The commands that connect the bridge, and the VIPs' interface.
STACKS = {
    "bridge": (PORT, "br0"),
    "macvlan on a bridge": (f"{PORT}; ip link add top up link br0 type macvlan", "top"),
    "bridge on a macvlan": ("ip link add eth0.3 up link eth0 master br0 type macvlan mode passthru", "br0"),
    "two bridges": (f"{PORT}; ip link add top up type bridge; ip link set guest master top", "top"),
    "two uplinks": (f"{PORT}; ip link set eth1 master br0 up; ip link set switch up", "br0"),
    "no uplink": ("ip link add tap0 up master br0 type veth peer name vm; ip link set vm up", "br0"),
}


@pytest.mark.parametrize(("master", "expected"), [("br1", {"br0", "patch"}), ("ovs-system", set())])
def test_a_physical_bridge_port_with_any_name_counts_as_an_uplink_and_open_vswitch_is_skipped(
    monkeypatch, master, expected
):
    monkeypatch.setattr("os.path.exists", lambda path: path == "/sys/class/net/wan/device")
    links = {"wan": {"master": master}, master: {}, "peer": {"master": master, "link": "patch"}}
    links |= {"patch": {"master": "br0", "link": "peer", "flags": ["LOWER_UP"]}, "br0": {"flags": ["LOWER_UP"]}}

    assert without_uplink(links, None) == expected


@pytest.mark.parametrize(
    ("stack", "fault", "fails"),
    [
        *((stack, "eth0 down", "uplink" not in stack) for stack in STACKS),
        ("macvlan on a bridge", "eth0 nomaster", True),
        ("bridge", "veth0 down", False),
        ("no uplink", "veth0 nomaster", False),
    ],
)
def test_a_vip_is_pending_and_doctor_fails_only_when_the_last_uplink_is_lost(tmp_path, stack, fault, fails):
    commands, top = STACKS[stack]
    script = f"{BRIDGE}ip link add eth1 type veth peer name switch; {commands}; ip address add 10.0.0.1/24 dev {top}"
    with network(tmp_path) as net:
        net.run("n1", "sh", "-ec", script).check_returncode()
        until(lambda: "LOWER_UP" in net.run("n1", "ip", "link", "show", top).stdout)
        assert net.agent("n1", "start") == RUNNING
        net.silence()

        net.run("n1", "ip", "link", "set", *fault.split()).check_returncode()

        net.agent("n1", "monitor")
        assert ("are pending: interface" in net.log("n1")) == fails
        assert (f"failure {top}: no uplink" in net.cloudvip("n1", "doctor").stdout) == fails
