# SPDX-License-Identifier: GPL-3.0-or-later
"""An IPv6 VIP on a second interface, behind firewalld's reverse-path check, in a real kernel."""

import json
import sys

from tests.integration.agent.network import mac, network

VIP = "2001:db8:b::50"
# n4 is the gateway of the second interface, with a client behind it. n2 is a container.
SETUP = {
    "n1": f"""
        ip link add second type veth peer name uplink netns n4; ip link set second up
        ip link add docker0 type veth peer name box netns n2; ip link set docker0 up
        ip address add 10.1.0.5/28 dev second; ip address add 2001:db8:b::5/64 dev second nodad
        ip address add {VIP}/128 dev second nodad noprefixroute; ip address add 2001:db8:d::1/64 dev docker0 nodad
        ip -6 route replace default via fe80::1 dev eth0
        nft 'add table ip6 t; add chain ip6 t c {{ type filter hook prerouting priority 10; }}'
        nft 'add rule ip6 t c meta l4proto tcp fib saddr . mark . iif oif missing drop'
    """,
    "n4": """
        ip link set uplink up; ip address add 2001:db8:b::1/64 dev uplink nodad
        ip address add 2001:db8:c::9/128 dev uplink nodad
    """,
    "n2": f"ip link set box up; ip address add 2001:db8:d::2/64 dev box nodad; ip route add {VIP} via 2001:db8:d::1",
}
KNOCK = "import socket, sys; socket.create_connection((sys.argv[1], 9), 20, (sys.argv[2], 0))"


def test_an_ipv6_vip_answers_a_client_in_another_network_and_a_container(tmp_path):
    first = {"mac": mac("n1"), "address": "10.0.0.1", "prefix": 24, "gateway": "10.0.0.9", "table": 7000, "vips": []}
    second = {"mac": mac("n9"), "address": "10.1.0.5", "prefix": 28, "gateway": "10.1.0.1", "table": 7001}
    second |= {"vips": [VIP], "ipv6_subnet": "2001:db8:b::/64", "ipv6_gateway": "2001:db8:b::1"}
    config = {"version": 1, "cloud": "none", "groups": {}, "shared_interfaces": [first, second]}
    with network(tmp_path) as machines:
        for machine, commands in SETUP.items():
            assert machines.run(machine, "sh", "-ec", commands).stderr == ""
        (tmp_path / "n1/config.json").write_text(json.dumps(config))

        assert machines.cloudvip("n1", "interfaces", "apply").stderr == ""

        for client, source in (("n4", "2001:db8:c::9"), ("n2", "2001:db8:d::2")):
            assert "ConnectionRefusedError" in machines.run(client, sys.executable, "-c", KNOCK, VIP, source).stderr
