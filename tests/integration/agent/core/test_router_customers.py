# SPDX-License-Identifier: GPL-3.0-or-later
"""Mapped and filtered networks, and their counters, with real packets through the real table."""

import contextlib
import io
import json
import random
import select
import socket
import sys
from concurrent.futures import ThreadPoolExecutor
from ipaddress import IPv4Address, IPv4Network
from itertools import count
from typing import NamedTuple

import pytest
from cloudvip import cli
from cloudvip.base.clock import Clock
from cloudvip.base.state import State
from cloudvip.core.mover import Mover

from bench.namespaces import VENDOR, site
from lab.fabric import ns

pytestmark = pytest.mark.root
KINDS = {"tcp": (socket.SOCK_STREAM, 0), "udp": (socket.SOCK_DGRAM, 0), "icmp": (socket.SOCK_DGRAM, 1)}
PING = b"\x08" + bytes(7)
# From the kernel's in.h.
IP_MTU_DISCOVER, DONT_FRAGMENT = 10, 2
ANYWHERE = "0.0.0.0/0"
# Each connection has a source port of its own, or the router would take it for an earlier one.
SOURCE_PORTS = count(20000)


class Host(NamedTuple):
    """side: see `bench.namespaces`. known: the address by which the others know it. network: its configuration."""

    side: int
    address: str
    known: str
    network: dict


def host(side, network, number):
    own, known = (IPv4Network(network.get(key, network["destination"])) for key in ("destination", "mapped_to"))
    return Host(side, str(own[number]), str(known[number]), network)


def vendor(number=20):
    return host(0, {"destination": VENDOR}, number)


def permit(protocol, ports="", peer=ANYWHERE):
    return {"protocol": protocol, "ports": ports, "peer": peer}


def customer(number, **keys):
    return {"name": f"c{number}", "destination": "172.16.1.0/24", "mapped_to": f"100.64.{number}.0/24", **keys}


class Traffic:
    def __init__(self, machines, stack):
        self.site, self.stack = machines, stack

    def configure(self, networks, snat=False, isolated=False):
        for side, each in networks.items():
            self.site.settle(side, [network["destination"] for network in each])
        return self.site.configure(networks, snat, isolated)

    def socket(self, machine, protocol, address="", port=0):
        made = self.stack.enter_context(ns.socket_in(self.site.path(machine), socket.AF_INET, *KINDS[protocol]))
        made.settimeout(20)
        made.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        made.bind((address, port))
        return made

    def arrives(self, receiver, is_expected):
        """Return whether something arrives. An unexpected packet has had its time after three later pings."""
        for side in () if is_expected else (0, 1, 2):
            with self.socket(f"gateway{side}", "icmp") as later:
                later.sendto(PING, (f"10.0.{side}.5", 0))
                later.recv(99)
        return bool(select.select([receiver], [], [], 20 * is_expected)[0])

    def open(self, protocol, client, server, port, is_expected=True, source_port=0):
        """Return both ends of a new connection, or None if it is not answered. A ping has no server's end."""
        near = self.socket(f"hosts{client.side}", protocol, client.address, source_port or next(SOURCE_PORTS))
        if protocol == "icmp":
            near.sendto(PING, (server.known, 0))
            return (near, None) if self.arrives(near, is_expected) else None
        far = self.socket(f"hosts{server.side}", protocol, server.address, port)
        if protocol == "udp":
            near.connect((server.known, port))
            near.send(b".")
            if self.arrives(far, is_expected):
                far.connect(far.recvfrom(9)[1])
                return near, far
        else:
            far.listen()
            near.setblocking(False)
            near.connect_ex((server.known, port))
            if self.arrives(far, is_expected):
                with far:
                    return near, self.stack.enter_context(far.accept()[0])
        near.close()
        far.close()
        return None

    def carries(self, sender, receiver, is_expected=True, data=b"data"):
        sender.send(data)
        return self.arrives(receiver, is_expected) and receiver.recv(9999) == data

    def counters(self):
        return {each.pop("name"): each for each in json.loads(self.site.cloudvip("status", "--json"))["networks"]}


@pytest.fixture
def traffic(tmp_path):
    with site(tmp_path) as machines, contextlib.ExitStack() as stack:
        yield Traffic(machines, stack)


def draw_networks(rng):
    """Return customers by POD. The first ones have the same addresses, and each key is absent from some."""

    def permits():
        protocols = rng.choices(list(KINDS), k=rng.choice((0, 1, 2, 4)))
        peers = (ANYWHERE, ANYWHERE, "192.168.0.16/28", "192.168.0.20/32", "100.64.0.0/10")
        ports = ("443", "8000-8010", "8005-8020", "")
        return [permit(each, rng.choice(ports) * (each != "icmp"), rng.choice(peers)) for each in protocols]

    sizes, known = [rng.randint(16, 32) for _ in range(3)], iter(rng.sample(range(64, 128), 6))
    places = [IPv4Network((0xAC100000 + (n << 16) + rng.getrandbits(16), size), False) for n, size in enumerate(sizes)]
    networks = {1: [], 2: []}
    for side, place in ((side, place) for side in networks for place in places):
        network = {"name": f"{place} behind {side}", "destination": str(place)}
        if side == 2 or place is places[0] or rng.random() < 0.5:
            first = (100 << 24) + (next(known) << 16) + rng.getrandbits(16)
            network["mapped_to"] = str(IPv4Network((first, place.prefixlen), False))
        networks[side].append(network | {key: permits() for key in ("inbound", "outbound") if rng.random() < 0.75})
    return networks


def is_declared(permits, protocol, port, peer):
    def has_port(ports):
        return not ports or int(ports.split("-")[0]) <= port <= int(ports.split("-")[-1])

    return permits is None or any(
        each["protocol"] == protocol and has_port(each["ports"]) and IPv4Address(peer) in IPv4Network(each["peer"])
        for each in permits
    )


@pytest.mark.parametrize(
    "seed", [seed if seed < 4 else pytest.param(seed, marks=pytest.mark.slow) for seed in range(40)]
)
def test_exactly_the_declared_connections_pass_each_to_the_right_customer(traffic, seed):
    rng, snat, isolated = random.Random(seed), bool(seed & 1), bool(seed & 2)
    networks = draw_networks(rng)
    # The table is reached by an update, as it is in use.
    traffic.site.configure(draw_networks(rng), snat, isolated)
    traffic.configure(networks, snat, isolated)
    hosts = [host(side, network, rng.choice((0, -1)) if network["destination"][-3:] in ("/31", "/32") else 1)
             for side, each in networks.items() for network in each]  # fmt: skip
    outcomes = set()

    for _ in range(300):
        one = rng.choice(hosts)
        # A customer cannot reach the addresses of another that it has itself.
        others = [h for h in hosts if h.side != one.side and all("mapped_to" in each.network for each in (h, one))]
        other = rng.choice([vendor(15), vendor(20), vendor(31), *others[:1]])
        client, server = rng.sample((one, other), 2)
        protocol, port = rng.choice(list(KINDS)), rng.choice((443, 443, 444, 7999, 8000, 8010, 8011, 8020))
        is_expected = (
            is_declared(client.network.get("outbound"), protocol, port, server.known)
            and is_declared(server.network.get("inbound"), protocol, port, client.known)
            and not (isolated and other.side)
        )
        case = f"{protocol} {port} from {client} to {server}"

        ends = traffic.open(protocol, client, server, port, is_expected)

        assert bool(ends) is is_expected, case
        outcomes.add(is_expected)
        if ends and protocol != "icmp":
            near, far = ends
            assert far.getpeername()[0] == (f"10.0.{server.side}.4" if snat and server.side else client.known), case
            # The datagrams are fragmented.
            data = rng.randbytes(4000 if protocol == "udp" else 99)
            assert (traffic.carries(far, near, data=data), traffic.carries(near, far, data=data)) == (True, True), case
            near.close()
            far.close()
    assert outcomes == {True, False}


@pytest.mark.parametrize("snat", [False, True])
def test_two_customers_with_the_same_address_and_source_port_are_kept_apart(traffic, snat):
    networks = {side: [customer(side, outbound=[permit("tcp", "443")])] for side in (1, 2)}
    traffic.configure(networks, snat, isolated=True)

    both = [traffic.open("tcp", host(n, networks[n][0], 10), vendor(), 443, source_port=4000) for n in (1, 2)]

    assert [far.getpeername() for _near, far in both] == [("100.64.1.10", 4000), ("100.64.2.10", 4000)]
    for number, (near, far) in enumerate(both):
        assert traffic.carries(far, near, data=bytes([number]))
    # So conntrackd has nothing to copy but the connections.
    assert "172.16." not in traffic.site.sh("router", "cat /proc/net/nf_conntrack")


@pytest.mark.parametrize("snat", [False, True])
@pytest.mark.parametrize("narrow", ["gateway", "router"])
def test_both_ends_of_a_connection_learn_a_smaller_mtu(traffic, snat, narrow):
    network = customer(1, inbound=[permit("udp", "53")], outbound=[permit("udp", "53")])
    traffic.configure({1: [network], 2: [customer(2)]}, snat, isolated=True)
    inbound = traffic.open("udp", vendor(20), host(1, network, 10), 53)
    outbound = traffic.open("udp", host(1, network, 11), vendor(21), 53)
    for side, destination in ((0, VENDOR), (1, network["destination"])):
        if narrow == "gateway":
            traffic.site.settle(side, [destination], "mtu 1200")
        else:
            routed = network["mapped_to"] if side else destination
            traffic.site.sh("router", f"ip route add {routed} via 10.0.{side}.1 mtu 1200")

    for end in (*inbound, *outbound):
        end.setsockopt(socket.IPPROTO_IP, IP_MTU_DISCOVER, DONT_FRAGMENT)
        end.send(bytes(1400))

        assert traffic.arrives(end, is_expected=True)
        with pytest.raises(OSError, match="Message too long"):
            end.recv(9)


def test_a_customer_may_have_the_addresses_by_which_its_neighbour_is_known(traffic):
    first = customer(1, destination="172.16.0.0/16", mapped_to="100.64.0.0/16")
    second = customer(2, destination="100.64.0.0/24", mapped_to="172.16.0.0/24")
    traffic.configure({1: [first, second]})

    for each in (host(1, first, 10), host(1, second, 10)):
        near, far = traffic.open("udp", each, vendor(), next(SOURCE_PORTS))

        assert (far.getpeername()[0], traffic.carries(far, near)) == (each.known, True)


def test_removing_a_permit_ends_its_connections_in_both_directions_and_no_others(traffic):
    kept = [permit("udp", "53")]
    network = customer(1, inbound=[*kept, permit("udp", "54")], outbound=[*kept, permit("udp", "54")])
    traffic.configure({1: [network]}, snat=True)
    pairs = ((vendor(), host(1, network, 10)), (host(1, network, 10), vendor()))
    connections = [(port, traffic.open("udp", *pair, port)) for pair in pairs for port in (53, 54)]

    traffic.configure({1: [customer(1, inbound=kept, outbound=kept)]}, snat=True)

    for port, ends in connections:
        assert [traffic.carries(*way, port == 53) for way in (ends, ends[::-1])] == [port == 53] * 2


@pytest.mark.parametrize("keys", [{"mapped_to": "100.64.1.0/24"}, {"inbound": [permit("udp", "53")]}], ids=list)
def test_a_router_that_only_maps_or_only_filters_forwards_nothing_without_its_table(traffic, keys):
    network = {"name": "c1", "destination": "172.16.1.0/24", **keys}
    before = traffic.site.sh("router", "ip xfrm policy; ip route; nft list ruleset")
    traffic.configure({1: [network]})
    ends = traffic.open("udp", vendor(), host(1, network, 10), 53)

    traffic.site.sh("router", "nft flush ruleset")
    assert not traffic.open("udp", host(1, network, 10), vendor(), 54, is_expected=False)

    traffic.site.cloudvip("router", "apply")
    assert traffic.carries(*ends)
    traffic.site.cloudvip("router", "remove")
    assert traffic.site.sh("router", "ip xfrm policy; ip route; nft list ruleset") == before


@pytest.mark.parametrize("keys", [{"mapped_to": "100.64.1.0/24"}, {"outbound": []}], ids=list)
def test_a_customer_cannot_evade_its_mapping_or_filter_by_sending_from_other_addresses(traffic, keys):
    plain, unlisted = {"name": "c2", "destination": "172.16.2.0/24"}, {"destination": "172.16.9.0/24"}
    traffic.configure({1: [{"name": "c1", "destination": "172.16.1.0/24", **keys}, plain]})
    traffic.site.settle(1, [unlisted["destination"]])

    assert traffic.open("udp", host(1, plain, 10), vendor(), 53)
    assert not traffic.open("udp", host(1, unlisted, 10), vendor(), 54, is_expected=False)


def test_a_removed_customer_loses_its_route_before_its_filter_and_leaves_nothing_in_the_table(traffic):
    traffic.configure({1: [customer(1, inbound=[])]})
    before = sorted(traffic.site.sh("router", "nft list ruleset").splitlines())
    traffic.configure({1: [customer(1, inbound=[])], 2: [customer(2, inbound=[permit("icmp")])]})

    changes = traffic.configure({1: [customer(1, inbound=[])]}).splitlines()

    assert changes[:2] == ["ip route delete 100.64.2.0/24 via 10.0.2.1 dev side2", "nft replace table inet cloudvip"]
    assert sorted(traffic.site.sh("router", "nft list ruleset").splitlines()) == before


def successor(**keys):
    return customer(1, inbound=[]) | {"name": "successor"} | keys


@pytest.mark.parametrize(
    "steps",
    [
        [{2: [successor()]}],
        [{1: [successor(destination="172.16.2.0/24")]}],
        [{2: [successor(destination="172.16.2.0/23", mapped_to="100.64.0.0/23")]}],
        [{1: []}, {1: [successor()]}],
    ],
    ids=["behind another POD", "with other addresses", "as a part of its range", "after a removal"],
)
def test_a_customers_connections_do_not_reach_the_next_owner_of_its_range(traffic, steps):
    first = customer(1, inbound=[])
    traffic.configure({1: [first]})
    near, far = traffic.open("udp", host(1, first, 10), vendor(), 53)
    port = near.getsockname()[1]
    near.close()

    for networks in steps:
        traffic.configure(networks)

    ((side, _networks),) = steps[-1].items()
    assert not traffic.carries(far, traffic.socket(f"hosts{side}", "udp", port=port), False)


@pytest.mark.parametrize(
    "keys",
    [{"name": "renamed"}, {"destination": "172.16.0.0/23", "mapped_to": "100.64.0.0/23"}],
    ids=["a new name", "a wider range"],
)
def test_a_customer_that_keeps_its_addresses_keeps_its_connections(traffic, keys):
    first = customer(1, inbound=[])
    traffic.configure({1: [first], 2: [customer(2)]})
    near, far = traffic.open("udp", host(1, first, 10), vendor(), 53)

    traffic.configure({1: [first | keys]})

    assert traffic.carries(far, near)


def test_a_range_has_no_route_while_it_changes_hands(traffic):
    traffic.configure({1: [customer(1)]})

    changes = traffic.configure({2: [successor()]}).splitlines()

    assert changes[:2] == ["ip route delete 100.64.1.0/24 via 10.0.1.1 dev side1", "nft replace table inet cloudvip"]


def test_adding_and_removing_customers_costs_another_no_packet_and_keeps_its_port_closed(traffic):
    network = customer(1, inbound=[permit("udp", "53")])
    traffic.configure({1: [network]}, snat=True, isolated=True)
    near, far = traffic.open("udp", vendor(), host(1, network, 10), 53)
    stranger, closed = traffic.socket("hosts0", "udp", vendor().address), traffic.socket("hosts1", "udp", port=54)

    def change():
        for more in ([customer(2, outbound=[])], []) * 2:
            traffic.site.configure({1: [network], 2: more}, snat=True, isolated=True)

    with ThreadPoolExecutor() as pool:
        changes = pool.submit(change)
        while not changes.done():
            stranger.sendto(b".", ("100.64.1.10", 54))
            assert (traffic.carries(near, far), traffic.carries(far, near)) == (True, True)
        changes.result()
    assert not traffic.arrives(closed, is_expected=False)


def test_a_packet_that_belongs_to_no_connection_does_not_reach_a_filtered_customer(traffic):
    network = customer(1, inbound=[permit("udp", "53")])
    traffic.configure({1: [network]})
    traffic.site.sh(
        "router", "nft 'table ip own { chain raw { type filter hook prerouting priority -300; notrack; }; }'"
    )

    assert not traffic.open("udp", vendor(), host(1, network, 10), 54, is_expected=False)


def test_each_customers_traffic_and_drops_are_counted_and_adding_a_customer_resets_nothing(traffic):
    network, plain = customer(1, inbound=[permit("udp", "53")]), {"name": 'a "b"', "destination": "172.17.0.0/16"}
    traffic.configure({1: [network, plain]}, snat=True)
    near, far = traffic.open("udp", vendor(), host(1, network, 10), 53)
    assert traffic.carries(far, near, data=bytes(100))
    assert not traffic.open("udp", vendor(), host(1, network, 10), 54, is_expected=False)

    traffic.configure({1: [network, plain], 2: [customer(2, outbound=[])]}, snat=True)

    counters = traffic.counters()
    assert counters["c1"] == {
        "destination": "172.16.1.0/24",
        "mapped_to": "100.64.1.0/24",
        "inbound": {"packets": 1, "bytes": 29, "dropped_packets": 1, "dropped_bytes": 29},
        "outbound": {"packets": 1, "bytes": 128},
    }
    assert counters['a "b"']["inbound"] == {"packets": 0, "bytes": 0}
    metrics = traffic.site.cloudvip("metrics")
    assert 'network="c1",addresses="100.64.1.0/24",direction="outbound"} 128\n' in metrics
    assert 'network="a \\"b\\""' in metrics
    assert "# TYPE cloudvip_network_dropped_packets_total counter\n" in metrics

    traffic.site.sh("router", "nft flush ruleset")
    assert traffic.counters()["c1"]["inbound"] == {}


def test_with_hundreds_of_customers_doctor_still_reads_the_users_tables_and_notices_a_change_of_ours(traffic):
    networks = [
        customer(n, destination=f"172.{16 + n // 20}.{n % 20}.0/24", mapped_to=f"100.{64 + n % 50}.{n // 50}.0/24")
        for n in range(400)
    ]
    traffic.site.configure({1: networks}, snat=False, isolated=False)
    own = "table ip own { chain c { type filter hook forward priority 0; ip daddr 100.65.0.0/24 drop; }; }"

    traffic.site.sh("router", f"nft '{own}; flush chain inet cloudvip leaving'")

    status = json.loads(traffic.site.cloudvip("status", "--json"))
    assert ["c1 (100.65.0.0/24)" in text for text in status["own_rules"]] == [True]
    assert any("is not as the configuration says" in text for text in status["obstacles"])


@pytest.mark.parametrize(("seconds", "is_obstacle"), [(5, False), (3600, True)], ids=["slow", "hung"])
def test_a_table_that_is_being_loaded_is_an_obstacle_only_if_the_load_hangs(traffic, tmp_path, seconds, is_obstacle):
    traffic.configure({1: [customer(1)]}, snat=True, isolated=True)
    traffic.site.sh("router", "nft add chain inet cloudvip outdated")
    state = State(str(tmp_path / "run"))
    output = io.StringIO()

    class LoadingClock(Clock):
        """A clock that never waits. The load ends when the agent has slept for `seconds`."""

        slept = 0

        def monotonic(self):
            return super().monotonic() + self.slept

        def sleep(self, pause):
            if self.slept < seconds <= self.slept + pause:
                traffic.site.sh("router", "nft delete chain inet cloudvip outdated")
                load.close()
            self.slept += pause

    with contextlib.ExitStack() as load, ns.enter(traffic.site.path("router")):
        load.enter_context(state.lock("router."))
        mover = Mover(str(tmp_path / "config.json"), state, clock=LoadingClock(), checks_file=str(tmp_path / "checks"))
        cli.main(["cloudvip", "status", "--json"], output, sys.stderr, lambda: mover)

    obstacles = json.loads(output.getvalue())["obstacles"]
    assert any("SNAT and isolation" in text for text in obstacles) == is_obstacle


def test_a_saved_ruleset_with_customers_can_be_loaded_and_doctor_finds_no_fault(traffic, tmp_path):
    network = customer(1, inbound=[permit("tcp", "80-90", VENDOR)], outbound=[permit("icmp")])
    traffic.configure({1: [network], 2: [customer(2)]}, snat=True, isolated=True)

    traffic.site.sh("router", f"nft list ruleset > {tmp_path}/saved; nft flush ruleset; nft --file {tmp_path}/saved")
    traffic.site.cloudvip("router", "apply")

    status = json.loads(traffic.site.cloudvip("status", "--json"))
    faults = [*status["obstacles"], *status["warnings"]]
    assert [text for text in faults if text.startswith(("routes", "forwarding", "SNAT"))] == []


def test_a_vips_port_is_not_forwarded_for_the_clients_that_only_its_own_rule_admits(traffic, tmp_path):
    network = customer(1)
    traffic.configure({1: [network]})
    config = json.loads((tmp_path / "config.json").read_text())
    closed = {"vip": "10.0.0.4", "protocol": "tcp", "ports": "443", "sources": [f"{vendor().address}/32"]}
    config["routing"]["local_ports"] = [closed]
    (tmp_path / "config.json").write_text(json.dumps(config))
    traffic.site.cloudvip("router", "apply")
    server, router = host(1, network, 10), traffic.socket("router", "tcp", "10.0.0.5", 443)
    router.listen()

    assert not traffic.open("tcp", vendor(), server, 443, is_expected=False)
    assert traffic.open("tcp", vendor(21), server, 443)
    assert traffic.open("tcp", vendor(), server, 444)
    assert traffic.open("tcp", server, vendor(), 444, source_port=443)
    traffic.socket("hosts0", "tcp", vendor().address).connect(("10.0.0.5", 443))
