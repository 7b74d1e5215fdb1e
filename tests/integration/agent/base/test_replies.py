# SPDX-License-Identifier: GPL-3.0-or-later
"""The clients that get replies from a router's VIP, tested with real packets.

n1 is the router. n3 is the gateway of its transit subnet, and n4 that of its POD. A client is an address on one of
them, and gets only the replies that reach that gateway.
"""

import json
import subprocess
import sys
from contextlib import contextmanager

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._agent.bindings import configured_interfaces

from tests.integration.agent.network import mac, network

VIP, POD_MAC = "10.1.0.4", "02:00:00:00:01:01"
CLIENTS = {
    "neighbour": ("n4", "10.1.0.1"),
    "listed customer": ("n4", "172.16.1.10"),
    "unlisted customer": ("n4", "172.16.0.10"),
    "client of the public IP": ("n4", "198.51.100.7"),
    "vendor": ("n3", "172.20.0.20"),
    # The cloud delivers the requests of these two to the POD, whose route table leads the replies back to the VIP.
    "host in the transit subnet": ("n3", "10.0.0.3"),
    "vendor with a direct route": ("n3", "172.20.0.21"),
}
BEHIND_THE_POD = {name for name, (gateway, _address) in CLIENTS.items() if gateway == "n4"}
# The keys of an interface in config.json that each version lacks, and the clients that the version answers.
VERSIONS = {
    "0.5.0": (("via_main_table", "known_networks"), BEHIND_THE_POD),
    "0.6.0": (("known_networks",), set(CLIENTS) - {"unlisted customer"}),
    "current": ((), set(CLIENTS)),
}
SETUP = {
    "n1": f"""
        ip link add pod address {POD_MAC} type veth peer name uplink netns n4
        ip link set pod up; ip address add 10.1.0.5/28 dev pod; ip address add {VIP}/32 dev pod
        ip route add default via 10.0.0.3
        sysctl -w net.ipv4.ip_forward=1 net.ipv4.conf.all.rp_filter=2
    """,
    "n4": f"""
        ip link set uplink up; ip address add 10.1.0.1/28 dev uplink
        for client in 172.16.1.10 172.16.0.10 198.51.100.7; do ip address add $client dev lo; done
        for network in 172.20.0.0/24 10.0.0.3; do ip route add $network via {VIP}; done
        sysctl -w net.ipv4.ip_forward=1
        for name in all eth0 uplink; do
            sysctl -w net.ipv4.conf.$name.rp_filter=0 net.ipv4.conf.$name.send_redirects=0
        done
        ip neighbour add 10.0.0.3 lladdr {mac("n3")} dev eth0
    """,
    "n3": f"""
        for client in 172.20.0.20 172.20.0.21; do ip address add $client dev lo; done
        ip route add {VIP} via 10.0.0.4; ip neighbour add 10.0.0.4 lladdr {mac("n4")} dev eth0
        ip route add {VIP} via 10.0.0.1 table 1; ip rule add from 172.20.0.20 lookup 1
    """,
}
# Echoes TCP and UDP on port 7. For each line of its input, it sends "!" on every open connection.
SERVER = f"""
import select, socket, sys
listener, datagrams, connections = socket.create_server(("", 7)), socket.socket(type=socket.SOCK_DGRAM), []
datagrams.bind(({VIP!r}, 7))
print("ready", flush=True)
while True:
    for each in select.select([sys.stdin, listener, datagrams, *connections], [], [])[0]:
        if each is sys.stdin:
            sys.stdin.readline()
            for connection in connections:
                connection.send(b"!")
        elif each is listener:
            connections.append(listener.accept()[0])
        elif each is datagrams:
            datagrams.sendto(*datagrams.recvfrom(9))
        elif not each.send(each.recv(9)):
            connections.remove(each)
"""
# Prints which probes were answered for each source address. The timeout is too short for a retransmitted SYN.
PROBE = f"""
import concurrent.futures, json, socket, sys
PROBES = {{
    "tcp": (socket.SOCK_STREAM, 0, 7, b"."),
    "udp": (socket.SOCK_DGRAM, 0, 7, b"."),
    "closed port": (socket.SOCK_DGRAM, 0, 9, b"."),
    "ping": (socket.SOCK_RAW, socket.IPPROTO_ICMP, 0, bytes.fromhex("0800f7fd00010001")),
}}

def is_answered(source, name):
    kind, protocol, port, data = PROBES[name]
    with socket.socket(socket.AF_INET, kind, protocol) as probe:
        probe.settimeout(0.9)
        probe.bind((source, 0))
        try:
            probe.connect(({VIP!r}, port))
            probe.send(data)
            # Until it is bound, a raw socket also queues the echo replies to the other source addresses.
            while name == "ping" and probe.recv(99)[16:21] != socket.inet_aton(source) + bytes(1):
                pass
            return name == "ping" or probe.recv(9) == data
        except OSError as error:
            return isinstance(error, ConnectionRefusedError) and name == "closed port"

with concurrent.futures.ThreadPoolExecutor(99) as pool:
    asked = {{source: [pool.submit(is_answered, source, name) for name in PROBES] for source in sys.argv[1:]}}
print(json.dumps({{source: dict(zip(PROBES, (each.result() for each in asked[source]))) for source in asked}}))
"""
# Opens a connection, and prints the first thing that the server sends by itself.
LISTENER = f"""
import socket, sys
connection = socket.create_connection(({VIP!r}, 7), 10, (sys.argv[1], 0))
connection.send(b".")
print(connection.recv(9).decode(), flush=True)
print(connection.recv(9).decode(), flush=True)
"""


def port(name, hardware, address, subnet, gateway):
    is_first = name == "eth0"
    return {
        "vnic_id": name, "interface": name, "mac": hardware, "private_ip": address, "subnet_cidr": subnet, "mtu": 1500,
        "virtual_router_ip": gateway, "addressed": True, "owned": not is_first, "way_out": is_first, "table": None,
    }  # fmt: skip


PORTS = [
    port("eth0", mac("n1"), "10.0.0.1", "10.0.0.0/24", "10.0.0.3"),
    port("pod", POD_MAC, "10.1.0.5", "10.1.0.0/28", "10.1.0.1"),
]


class Router:
    def __init__(self, machines):
        self.machines = machines
        for machine, commands in SETUP.items():
            self.sh(commands, machine)
        self.sh("ip route add 172.16.1.0/24 via 10.1.0.1")

    def sh(self, commands, machine="n1"):
        done = self.machines.run(machine, "sh", "-ec", commands)
        assert done.returncode == 0, done.stderr
        return done.stdout

    @contextmanager
    def program(self, machine, source, *arguments):
        argv = self.machines.argv(machine, sys.executable, "-c", source, *arguments)
        with subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
            try:
                assert process.stdout.readline()
                yield process
            finally:
                process.kill()

    def configure(self, version="current", interfaces=("eth0", "pod")):
        """Write and apply the config.json of a version, with a VIP on each of the interfaces."""
        addresses = {"eth0": "10.0.0.50", "pod": VIP}
        vips = [
            {
                "address": addresses[name],
                "bindings": {"n1": {"vnic_id": name, "interface": name}},
                "routes": [{"destination": "172.16.0.0/12"}],
            }
            for name in interfaces
        ]
        routing = {"subnets": [{"vip": "", "networks": '[{"destination": "172.16.1.0/24"}]'}]}
        model = {"cloud": "oci", "router": True, "groups": [{"vips": vips}], "routing": routing}
        config = {"version": 1, "cloud": "none", "groups": {}, **configured_interfaces(model, "n1", PORTS)}
        for interface in config["interfaces"]:
            for key in VERSIONS[version][0]:
                interface.pop(key, None)
        (self.machines.directory / "n1/config.json").write_text(json.dumps(config))
        return self.apply()

    def apply(self):
        done = self.machines.cloudvip("n1", "interfaces", "apply")
        assert done.returncode == 0, done.stderr
        return done.stdout.splitlines()

    def answered(self):
        """Return the clients that get an answer. Asserts that each one gets it for all kinds of probes or for none."""
        results = {}
        for gateway in ("n3", "n4"):
            sources = [address for machine, address in CLIENTS.values() if machine == gateway]
            results.update(json.loads(self.machines.run(gateway, sys.executable, "-c", PROBE, *sources).stdout))
        assert {source: each for source, each in results.items() if len(set(each.values())) > 1} == {}
        return {name for name, (_gateway, address) in CLIENTS.items() if results[address]["tcp"]}


@pytest.fixture
def router(tmp_path):
    with network(tmp_path) as machines:
        found = Router(machines)
        found.sh("sysctl -w net.ipv4.icmp_ratemask=0")
        with found.program("n1", SERVER) as found.server:
            yield found


@pytest.mark.parametrize("version", VERSIONS)
def test_a_vip_answers_the_expected_clients_with_the_configuration_of_each_release(router, version):
    router.configure(version)

    assert router.answered() == VERSIONS[version][1]
    assert router.apply() == []


def test_clients_in_a_pods_subnet_get_replies_although_the_primary_interface_drops_foreign_source_addresses(router):
    router.machines.permit("n1", "10.0.0.1")

    router.configure(interfaces=["pod"])

    assert router.answered() == BEHIND_THE_POD


@pytest.mark.parametrize(
    ("version", "client"),
    [("0.5.0", "unlisted customer"), ("0.6.0", "vendor"), ("0.6.0", "vendor with a direct route")],
)
def test_an_idle_client_keeps_its_connection_through_an_upgrade(router, version, client):
    router.configure(version)
    gateway, address = CLIENTS[client]

    with router.program(gateway, LISTENER, address) as listener:
        router.configure()
        print(file=router.server.stdin, flush=True)

        assert listener.stdout.readline() == "!\n"


@pytest.mark.parametrize("damage", ["flush ruleset", "flush chain ip cloudvip_replies output"])
def test_damaged_nftables_rules_for_routing_a_vips_replies_are_reported_and_repaired(router, damage):
    router.configure()

    router.sh("nft " + damage)

    assert router.answered() == VERSIONS["0.6.0"][1]
    drift = router.machines.cloudvip("n1", "interfaces")
    assert (drift.returncode, "cloudvip_replies is missing" in drift.stdout) == (1, True)
    assert router.apply() == ["nft replace table ip cloudvip_replies"]
    assert router.answered() == set(CLIENTS)
    assert router.machines.cloudvip("n1", "interfaces").returncode == 0


def test_a_saved_nftables_ruleset_that_includes_cloudvips_reply_table_can_be_loaded_again(router):
    router.configure()

    router.sh('saved=$(nft list ruleset); echo "flush ruleset; $saved" | nft --file -')

    assert router.apply() == []
    assert router.answered() == set(CLIENTS)


def test_a_vip_kept_on_loopback_after_a_move_answers_all_clients_despite_a_stateful_firewall(router):
    router.configure()
    router.sh("""nft 'table inet user { chain input { type filter hook input priority 0; ct state invalid drop; }
                                        chain forward { type filter hook forward priority 0; policy drop; }
                      }'""")

    router.sh(f"ip address add {VIP}/32 dev lo scope host; ip address delete {VIP}/32 dev pod")

    assert router.answered() == set(CLIENTS)


def test_another_programs_conntrack_mark_is_not_overwritten(router):
    router.configure()
    router.sh("""nft 'table ip user { chain marking { type filter hook prerouting priority -150; ct mark set 5; }
                                      chain input { type filter hook input priority 0; ct mark != 5 drop; }
                                      chain leaving { type filter hook postrouting priority 0; mark != 0 drop; }
                      }'""")

    assert router.answered() == VERSIONS["0.6.0"][1]


def test_replies_from_a_vip_follow_a_static_route_through_another_router_in_the_pods_subnet(router):
    router.configure()

    router.sh("ip route add 172.16.0.0/24 via 10.1.0.9")

    assert "unlisted customer" not in router.answered()
    router.sh("ip address add 10.1.0.9/28 dev uplink", "n4")
    assert router.answered() == set(CLIENTS)


def test_a_teardown_removes_the_nftables_table_and_the_ip_rules_that_route_replies(router):
    before = router.sh("nft list ruleset; ip rule")
    router.configure()
    router.sh(f"ip address delete {VIP}/32 dev pod")

    router.configure(interfaces=[])

    assert router.sh("nft list ruleset; ip rule") == before
