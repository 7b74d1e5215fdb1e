# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask the kernel whether it routes between a router's networks, and tell a defect from a person's decision.

A route or rule that names a network is a decision, such as a quarantine, and only gets a warning. It is a defect if an
interface's own subnet is not routed and no such entry explains that.
"""

from ipaddress import IPv4Address, IPv4Network, ip_address
from typing import Dict, Iterator, List, NamedTuple, Sequence, Set, Tuple

from cloudvip.base.findings import Finding, failure, warning
from cloudvip.base.netdev import name_of
from cloudvip.core.router import foreign, gate, routes
from cloudvip.core.router.foreign import Entry
from cloudvip.core.router.settings import Routing
from cloudvip.report.doctor.node import Node

SUBJECT = "forwarding"
# A blocklist may have thousands of entries for one network.
_MOST_ENTRIES = 8


class Place(NamedTuple):
    """The subnet of a VIP, or a network behind it. hosts: its first and last one. via: empty for the subnet."""

    name: str
    network: IPv4Network
    interface: str
    via: str
    hosts: List[str]

    def __str__(self) -> str:
        return f"{self.name} ({self.network})"


class _Path(NamedTuple):
    """A connection between two hosts, with the interface behind which each one is."""

    host: str
    interface: str
    peer: str
    other: str

    def questions(self) -> Tuple[str, str]:
        """The arguments of `ip route get` for both directions."""
        return f"{self.host} from {self.peer} iif {self.other}", f"{self.peer} from {self.host} iif {self.interface}"


def decision(place: Place, cause: str, undo: str) -> Finding:
    """The warning that somebody's route or rule affects a network."""
    text = f"{cause} blocks or diverts traffic of {place}; a failover ends it, unless all nodes have the same"
    return warning(SUBJECT, text, f"set it on all nodes; or, if it is not meant: {undo}")


def places(node: Node, routing: Routing) -> List[Place]:
    """The subnets of the VIPs, followed by the networks behind them."""
    subnets = {
        IPv4Network((vip.address, vip.prefix), strict=False): vip
        for vip in node.vips
        if not vip.ipv6 and vip.prefix < 32
    }
    # A VIP may lie outside of the node's subnets, and two interfaces may share one.
    found = [
        (f"the subnet of {vip.name}", subnet, vip, "")
        for subnet, vip in subnets.items()
        if _attached(node, subnet) == [name_of(node.interfaces, vip)]
    ]
    found += [
        (network.name, IPv4Network(network.destination), subnet.vip, network.via)
        for subnet in routing.subnets
        for network in subnet.networks
    ]
    own = _own_addresses(node)
    return [
        Place(name, network, name_of(node.interfaces, vip), via, _hosts(network, own))
        for name, network, vip, via in found
        if _hosts(network, own)
    ]


def examine(node: Node, routing: Routing, partners: Dict[str, List[str]]) -> Iterator[Tuple[str, Finding]]:
    """Yield each finding with its interface. Raises NetdevError and ProcessError.

    partners: for each interface, those to which it may forward.
    """
    every, entries, own = places(node, routing), foreign.read(node.mover.netdev), _own_addresses(node)
    first = {place.interface: place for place in reversed(every)}
    suspects = [(place, _suspects(place, entries)) for place in every if place.interface in partners]

    def paths(place: Place, network: IPv4Network) -> List[_Path]:
        """The paths between a part of a place and the subnets of the other interfaces."""
        part = network if network.prefixlen > place.network.prefixlen else place.network
        peers = [(peer, other) for other in partners[place.interface] if other in first for peer in first[other].hosts]
        return [_Path(host, place.interface, *peer) for host in _hosts(part, own) for peer in peers]

    asked = {
        path
        for place, each in suspects
        for network in {place.network, *(entry.network for entry in each)}
        for path in paths(place, network)
    }
    broken = _broken(asked, " mark " + gate.MARK if routing.is_gated else "")
    named = [entry.network for _place, each in suspects for entry in each]
    for place, each in suspects:
        causes = [entry for entry in each if _is_cause(place, entry, paths(place, entry.network), broken)]
        whole = paths(place, place.network)
        unexplained = [path for path in whole if not any(_is_in(end, named) for end in (path.host, path.peer))]
        if causes:
            cause = f"the {causes[0].kind} `{causes[0].words}`" + (", among others," if causes[1:] else "")
            yield place.interface, decision(place, cause, f"ip {causes[0].kind} delete {causes[0].words}")
        if unexplained and broken.issuperset(whole):
            text = f"the kernel does not route between {unexplained[0].other} and {place.network} on {place.interface}"
            advice = "; ".join(["ip rule", *("ip route get " + question for question in unexplained[0].questions())])
            if place is first[place.interface]:
                # A service of ours may be about to put a route back.
                yield place.interface, failure(SUBJECT, text, advice, temporary=True)
            elif not any(vip.address in node.unserved for vip in node.on(place.interface, node.routed)):
                yield place.interface, warning(SUBJECT, text, advice)


def _suspects(place: Place, entries: Sequence[Entry]) -> List[Entry]:
    """The entries that may lead packets of a place another way than the inventory says."""
    low, high = int(place.network.network_address), int(place.network.broadcast_address)
    found = []
    for entry in entries:
        if int(entry.network.network_address) > high or int(entry.network.broadcast_address) < low:
            continue
        is_same_way = entry.interface == place.interface and (not place.via or entry.via == place.via)
        # In the main table, the longest prefix wins, and then the lowest metric.
        loses = (entry.network.prefixlen, -entry.metric) < (place.network.prefixlen, -routes.METRIC)
        if not is_same_way and not (entry.table == foreign.MAIN and loses):
            found.append(entry)
    return sorted(found, key=lambda entry: entry.network.prefixlen)[:_MOST_ENTRIES]


def _is_cause(place: Place, entry: Entry, paths: Sequence[_Path], broken: Set[_Path]) -> bool:
    # The kernel's answers name only the interface, so they do not show a route through another router on the same one.
    return (entry.table == foreign.MAIN and bool(place.via)) or (bool(paths) and broken.issuperset(paths))


def _broken(paths: Set[_Path], mark: str) -> Set[_Path]:
    """The paths that the kernel does not route in both directions. Raises ProcessError."""
    answers = routes.ways_out({question + mark for path in paths for question in path.questions()})
    return {
        path
        for path in paths
        if (answers.get((path.host, path.peer)), answers.get((path.peer, path.host))) != (path.interface, path.other)
    }


def _is_in(host: str, networks: Sequence[IPv4Network]) -> bool:
    address = IPv4Address(host)
    return any(address in network for network in networks)


def _own_addresses(node: Node) -> Set[str]:
    return {vip.address for vip in node.vips}.union(*(interface.addresses for interface in node.interfaces))


def _hosts(network: IPv4Network, own: Set[str]) -> List[str]:
    ends = (network[1], network[-2]) if network.num_addresses > 2 else (network[0],)
    return [str(host) for host in ends if str(host) not in own]


def _attached(node: Node, subnet: IPv4Network) -> List[str]:
    """The interfaces that have an address with this subnet."""
    return [
        interface.name
        for interface in node.interfaces
        if any(
            subnet.prefixlen in prefixes and ip_address(own) in subnet for own, prefixes in interface.addresses.items()
        )
    ]
