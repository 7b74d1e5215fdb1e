# SPDX-License-Identifier: GPL-3.0-or-later
"""Which changes in a real kernel wake the agent's services: those that concern the VIPs, and no others."""

import json
import sys

import pytest

from tests.integration.agent.network import VIP, VIP6, mac, network

# Runs a command, and prints whether the services react at once, in their next round, or not at all.
PROGRAM = """
import subprocess, sys
from cloudvip.base.netlink import WITH_IPV6, NetlinkWatcher
from cloudvip.core.event_filter import filter_events
from cloudvip.core.mover import Mover

watcher = NetlinkWatcher(WITH_IPV6)
filter_events(watcher, Mover(sys.argv[1]).config())
subprocess.check_call(["sh", "-ec", sys.argv[2]])
while watcher.wait(0.1):
    pass
subprocess.check_call(["sh", "-ec", sys.argv[3]])
print("at once" if watcher.wait_for_interfaces(0) else "next round" if watcher.wait(0) else "never")
"""
# Without addresses of their own, links cause no late events of IPv6.
QUIET = "sysctl -qw net.ipv6.conf.default.addr_gen_mode=1; ip -6 address flush dev eth0 scope link; "
BRIDGE = "ip link add docker0 up type bridge; ip address add 172.17.0.1/16 dev docker0"
PAIR = "ip link add veth1 up type veth peer name veth2; ip link set veth2 up"
CONTAINER = f"{PAIR}; ip link set veth1 master docker0; ip address add 172.18.0.1/24 dev veth2; ip link delete veth1"
ROUTE = "ip route add 192.0.2.0/24 via 10.0.0.3"
SHARED = {"mac": mac("n1"), "address": "10.0.0.1", "prefix": 24, "gateway": None, "table": 7000, "vips": [VIP]}
COPIES = {"shared_interfaces": [{**SHARED, "copies_routes": True}]}
IPV6 = {"shared_interfaces": [{**SHARED, "vips": [VIP6]}]}


@pytest.mark.parametrize(
    ("settings", "before", "change", "reaction"),
    [
        ({}, BRIDGE, CONTAINER, "never"),
        (IPV6, BRIDGE, "sysctl -qw net.ipv6.conf.default.addr_gen_mode=0; " + CONTAINER, "never"),
        ({"router": True}, "", f"{PAIR}; ip link delete veth1", "never"),
        ({"router": True}, "", BRIDGE, "next round"),
        ({}, "", ROUTE, "never"),
        (COPIES, "", ROUTE + " protocol bgp", "never"),
        (COPIES, "", ROUTE + " table 9", "never"),
        (COPIES, "", ROUTE, "next round"),
        (IPV6, PAIR, "ip route add 2001:db8:9::/64 dev veth1", "next round"),
        ({}, "", ROUTE + " table 7000 protocol bgp", "next round"),
        ({}, ROUTE + " protocol static metric 4261419864", "ip route delete 192.0.2.0/24", "next round"),
        ({}, "", "ip route add default via 10.0.0.3 protocol bgp", "next round"),
        ({}, "", "ip route delete 10.0.0.0/24", "next round"),
        ({}, "", "ip rule add lookup 9", "next round"),
        ({}, "", "sysctl -qw net.ipv4.conf.eth0.rp_filter=1 net.ipv4.conf.eth0.rp_filter=2", "next round"),
        ({}, "", "nft add table inet t", "next round"),
        ({}, "", f"ip address add {VIP}/32 dev eth0", "next round"),
        ({}, f"ip address add {VIP}/32 dev eth0", f"ip address delete {VIP}/32 dev eth0", "at once"),
        ({}, "", "ip link set eth0 down", "at once"),
        ({}, "", "ip link delete eth0", "at once"),
        ({}, "", "ip address delete 10.0.0.1/24 dev eth0", "at once"),
        ({}, "ip link set eth0 down name lan", "ip link set lan up", "at once"),
        ({}, BRIDGE, "ip link add eth1 master docker0 type veth peer name switch", "at once"),
        ({}, BRIDGE, "ip address add 10.0.0.1/24 dev docker0", "at once"),
    ],
)
def test_only_changes_that_concern_the_vips_wake_a_service(tmp_path, settings, before, change, reaction):
    with network(tmp_path) as net:
        file = tmp_path / "n1/config.json"
        file.write_text(json.dumps({**json.loads(file.read_text()), **settings}))

        done = net.run("n1", sys.executable, "-c", PROGRAM, str(file), QUIET + before, change)

        assert done.stdout.strip() == reaction, done.stderr


def test_the_loss_of_a_link_is_noticed_although_its_event_is_lost_in_a_flood(tmp_path):
    (tmp_path / "routes").write_text("".join(f"route add blackhole 100.64.{n >> 8}.{n & 255}\n" for n in range(30000)))
    with network(tmp_path) as net:
        change = f"ip -batch {tmp_path}/routes; ip link set eth0 down"

        done = net.run("n1", sys.executable, "-c", PROGRAM, str(tmp_path / "n1/config.json"), QUIET, change)

        assert done.stdout.strip() == "at once", done.stderr
