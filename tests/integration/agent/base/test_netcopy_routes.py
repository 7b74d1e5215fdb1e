# SPDX-License-Identifier: GPL-3.0-or-later
"""The copy of a node's network routes as the node does, and costs the same however many routes the node has."""

import socket
import subprocess
import time
from random import Random

import pytest
from cloudvip.base.netcopy import snapshot
from cloudvip.base.netcopy.fates import Connection
from cloudvip.base.netcopy.packets import packed

from lab.fabric import ns
from tests.integration.roles.firewall.copies import assert_agrees, fate_of, in_copy, treat_all_as_large
from tests.integration.roles.firewall.hosts import ADDRESSES, FAR, FORBIDDEN, MAC, NODE, PEER, STRANGER, VIP, Host
from tests.integration.roles.firewall.test_ban_examples import NFTABLES, SERVER, clients

pytestmark = pytest.mark.root
# CI runs the first seeds, `make test-all` some more, and the soak all.
SEEDS = [
    *range(6),
    *(pytest.param(seed, marks=pytest.mark.slow) for seed in range(6, 60)),
    *(pytest.param(seed, marks=pytest.mark.soak) for seed in range(60, 600)),
]
CLIENT, SERVED, BEYOND = (ADDRESSES[who][0] for who in (STRANGER, VIP, FAR))
# By IP version: the hosts and networks to which routes lead, each with the way on which it is really reached.
WAYS = {
    4: {
        "192.0.2.99": "dev near",
        "192.0.2.0/25": "dev near",
        "192.0.2.96/28": "via 192.0.2.12 dev near",
        "198.51.100.2": "dev far",
        "198.51.100.66": "nexthop via 198.51.100.2 dev far nexthop via 198.51.100.66 dev far",
        "198.51.100.0/25": "via 198.51.100.2 dev far",
    },
    6: {
        "2001:db8:0:1::99": "dev near",
        "2001:db8:0:1::/96": "via 2001:db8:0:1::12 dev near",
        "2001:db8:0:2::2": "dev far",
        "2001:db8:0:2::/96": "via 2001:db8:0:2::2 dev far",
    },
}
SELECTORS = ["", "fwmark 7", "not fwmark 7", "iif near", "iif far", "iif lo", "from {}", "to {}", "from {} fwmark 7"]
FIREWALL = """table inet own {
    chain marking {
        type filter hook prerouting priority -150;
        tcp dport 443 meta mark set 7
        tcp sport 443 meta mark set 7
    }
    chain checking { type filter hook prerouting priority 10; }
    chain arriving { type nat hook prerouting priority -100; }
    chain sending { type nat hook output priority -100; }
}
"""
RULES = [
    "checking udp dport 53 fib saddr . iif oif missing drop",
    "arriving iifname near ip daddr 192.0.2.50 tcp dport 445 dnat ip to 198.51.100.2",
    "arriving iifname near ip6 daddr 2001:db8:0:1::50 udp dport 53 dnat ip6 to 2001:db8:0:2::2",
    "sending ip daddr 198.51.100.2 udp dport 5406 dnat ip to 198.51.100.66",
]


@pytest.fixture
def node(tmp_path):
    with Host(tmp_path, "none").make() as host:
        yield host


def know_neighbours(host):
    """Spare the hosts ARP, which the drawn routes may stop, and which the copy does not try."""
    towards_node = {"near": ("192.0.2.11", SERVED), FAR: ("198.51.100.1",)}
    for number, (side, addresses) in enumerate(towards_node.items()):
        lines = [f"neighbour add {each} lladdr {MAC}{2 * number + 1} dev node" for each in addresses]
        subprocess.run(
            ["ip", "-n", f"{host.name}-{side}", "-batch", "-"], input="\n".join(lines), text=True, check=True
        )
    sides = {STRANGER: (2, "near"), PEER: (2, "near"), FAR: (4, FAR), FORBIDDEN: (4, FAR)}
    lines = [f"neighbour add {ADDRESSES[who][0]} lladdr {MAC}{end} dev {link}" for who, (end, link) in sides.items()]
    host.run("ip", "-batch", "-", stdin="\n".join(lines))


def drawn_routing(random, version):
    """Yield the lines for `ip -batch` that add routes to three tables, and routing rules."""
    ways = WAYS[version]
    for table in ("main", "100", "7000"):
        for target in random.sample(sorted(ways), random.randint(0, 3)):
            kind = random.choice(["unicast"] * 3 + ["blackhole", "unreachable", "prohibit", "throw"])
            yield f"route add {kind} {target} table {table} {ways[target] if kind == 'unicast' else ''}"
    for priority in random.sample([10, 20, 30, 40000], random.randint(0, 3)):
        selector = random.choice(SELECTORS).format(random.choice(sorted(ways)))
        action = random.choice([*["lookup 100", "lookup 7000"] * 3, "lookup main suppress_prefixlength 25", "prohibit"])
        yield f"rule add priority {priority} {selector} {action}"


@pytest.mark.parametrize("seed", SEEDS)
def test_with_drawn_routes_and_routing_rules_the_copy_agrees_with_real_connections(node, monkeypatch, seed):
    random = Random(seed)
    know_neighbours(node)
    for version in (4, 6):
        # The kernel refuses a gateway to which an earlier line has taken the way.
        node.run(
            "ip", f"-{version}", "-force", "-batch", "-", stdin="\n".join(drawn_routing(random, version)), check=False
        )
    rules = "".join(f"add rule inet own {each}\n" for each in random.sample(RULES, 2))
    node.run("nft", "-f", "-", stdin=FIREWALL + rules)
    node.run("sysctl", f"net.ipv4.conf.all.rp_filter={random.choice([0, 1, 2])}")

    assert_agrees(node)
    monkeypatch.setattr("cloudvip.base.netcopy.routes._SMALL", random.choice([0, 0, 2]))
    assert_agrees(node)


def add_routes(host, count, table="main"):
    """Route each second /28 from 10.0.0.0 on through `far`."""
    networks = (socket.inet_ntoa(((10 << 24) + 32 * number).to_bytes(4, "big")) for number in range(count))
    host.run("ip", "-batch", "-", stdin="".join(f"route add {e}/28 via {BEYOND} table {table}\n" for e in networks))


def cost_and_ways(host, destinations):
    """Return the least CPU seconds of a fingerprint and a trial, and where the connections leave."""
    connections = [Connection(CLIENT, each, "tcp", 443, "near") for each in destinations]
    seconds = []
    for _attempt in range(3):
        start = time.process_time()
        with ns.enter(f"{host.name}-{NODE}"):
            snapshot.read([socket.AF_INET]).fingerprint([packed(each) for each in (CLIENT, *destinations)])
        fates = in_copy(host, lambda trial: trial.fates(connections))
        seconds.append(time.process_time() - start)
    return min(seconds), [fate.request.arrival.place if fate.passes else None for fate in fates.values()]


@pytest.mark.parametrize(
    ("count", "selector"),
    [
        (100001, None),
        pytest.param(500000, None, marks=pytest.mark.slow),
        *(pytest.param(100001, each, marks=pytest.mark.slow) for each in ("fwmark 7", "iif near", "from 192.0.2.0/24")),
    ],
)
def test_a_node_with_very_many_routes_gets_the_same_copy_for_the_same_cost(node, record_property, count, selector):
    table = "100" if selector else "main"
    node.run(
        "nft", "-f", "-", stdin=FIREWALL + "add rule inet own arriving ip daddr 203.0.113.1 dnat ip to 10.0.0.65\n"
    )
    node.run("sysctl", "net.ipv4.conf.all.rp_filter=2", "net.ipv4.conf.all.src_valid_mark=1")
    node.run("sh", "-ec", f"ip rule add {selector or 'iif none'} lookup 100")
    node.run("ip", "route", "add", "blackhole", "10.0.0.34", "table", table)
    # Routed, without a route, and routed after NAT.
    expected = {"10.0.0.33": "far", "10.0.0.17": None, "203.0.113.1": "far"}
    # In a table that only some sources use, finding a route that refuses takes a listing.
    if selector in (None, "fwmark 7"):
        expected["10.0.0.34"] = None
    destinations = list(expected)
    add_routes(node, 3, table)
    with_few, ways_with_few = cost_and_ways(node, destinations)
    node.run("ip", "route", "flush", "table", table, "via", BEYOND)
    add_routes(node, count, table)

    with_many, ways = cost_and_ways(node, destinations)

    record_property("seconds", f"{with_few:.3f} with few, {with_many:.3f} with many")
    assert ways == ways_with_few == list(expected.values())
    # Reading 100,001 routes would take 0.7 s.
    assert with_many < 2 * with_few + 0.1


@pytest.mark.parametrize(
    "rule",
    [
        "nft add rule inet own arriving ip daddr 203.0.113.1 dnat ip to numgen inc mod 1 map { 0 : 10.0.0.65 }",
        "nft add rule inet own marking ip daddr 203.0.113.0/24 ip daddr set ip daddr '&' 0.0.0.1 '|' 10.0.0.64",
        "iptables-legacy -t nat -A PREROUTING -d 203.0.113.0/30 -j NETMAP --to 10.0.0.64/30",
    ],
)
def test_an_address_that_only_nat_names_gets_its_route_and_its_place_in_a_large_set(node, monkeypatch, rule):
    treat_all_as_large(monkeypatch)
    servers = "set servers { type ipv4_addr; flags interval; elements = { 10.0.0.64/28 }; }"
    # The limit admits one packet, which must not be spent on the way that the packet would take without its route.
    admitting = "ip daddr @servers limit rate 1/hour burst 1 packets accept"
    forward = f"chain forward {{ type filter hook forward priority 0; policy drop; {admitting}; }}"
    node.run("nft", "-f", "-", stdin=f"{FIREWALL}table inet own {{\n{servers}\n{forward}\n}}\n")
    node.run("sh", "-ec", f"{rule}; ip route add default via {CLIENT}")
    add_routes(node, 3)

    arrival = fate_of(node, Connection("198.18.0.1", "203.0.113.1", "udp", 53, "near", 0, False)).request.arrival

    assert (arrival.place, arrival.packet.destination) == ("far", "10.0.0.65")


def test_the_nodes_own_packet_gets_the_route_of_its_address_after_nat(node, monkeypatch):
    treat_all_as_large(monkeypatch)
    node.run("nft", "-f", "-", stdin=f"{FIREWALL}add rule inet own sending udp dport 53 dnat ip to {BEYOND}\n")
    node.run("ip", "route", "add", "default", "via", CLIENT)

    arrival = fate_of(node, Connection(SERVED, "203.0.113.1", "udp", 53, is_answered=False)).request.arrival

    assert (arrival.place, arrival.packet.destination) == ("far", BEYOND)


def test_of_a_large_table_only_the_routes_of_the_probes_change_the_fingerprint(node):
    def fingerprint_after(route):
        node.run("ip", "route", "add", *route.split())
        with ns.enter(f"{node.name}-{NODE}"):
            return snapshot.read([socket.AF_INET]).fingerprint([packed("10.0.0.1")])

    add_routes(node, 2000)

    first = fingerprint_after("blackhole 10.0.0.2")
    assert first == fingerprint_after("blackhole 10.0.0.3") != fingerprint_after("blackhole 10.0.0.1")


@pytest.mark.slow
def test_a_run_keeps_a_large_ban_beside_very_many_routes(tmp_path):
    banned = ", ".join([CLIENT, *(f"172.16.{number // 100}.{2 * (number % 100)}" for number in range(3000))])
    rules = "ip saddr != @banned tcp dport 443 accept"
    with Host(tmp_path, "nftables").make() as host:
        (host.etc / "nftables.conf").write_text(
            NFTABLES.format(banned=banned, more=rules).replace("ip saddr @banned drop", "")
        )
        host.boot()
        add_routes(host, 100001)

        answer = host.open(SERVER)

        assert (answer.get("msg"), answer.get("notices") or []) == (None, [])
        assert clients(host) == {PEER}


def test_a_packet_for_an_interface_that_is_not_copied_takes_no_other_way(node):
    bridge = "link add bridge up type bridge\nlink add port up master bridge type veth peer name end\nlink set end up"
    node.run("ip", "-batch", "-", stdin=f"{bridge}\nroute add 10.0.0.0/8 dev port\nroute add default via {BEYOND}\n")

    fate = fate_of(node, Connection(CLIENT, "10.0.0.1", "udp", 53, "near", 0, False))

    assert (fate.passes, fate.last.dropped_by) == (False, None)
