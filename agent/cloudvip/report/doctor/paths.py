# SPDX-License-Identifier: GPL-3.0-or-later
"""Check with `ip route get` that the kernel routes between a router's networks.

A foreign route or rule for a specific network is taken as deliberate, such as a quarantine, and gives only a warning.
It is a failure if a subnet or a network is not routed and no such route or rule explains that.
"""

from ipaddress import IPv4Address, IPv4Network, ip_address
from typing import Dict, Iterable, Iterator, List, NamedTuple, Sequence, Set, Tuple

from cloudvip.base.findings import Finding, failure, warning
from cloudvip.base.netdev import name_of
from cloudvip.core.router import foreign, gate, routes
from cloudvip.core.router.foreign import ForeignEntry
from cloudvip.core.router.settings import RoutedNetwork, Routing
from cloudvip.report.doctor.node import ExaminedNode

SUBJECT = "forwarding"
# How many foreign routes and rules are probed for one network. A blocklist may have thousands.
_MAX_ENTRIES = 8


class ServedNetwork(NamedTuple):
    """A VIP's subnet, or a network that is routed through that subnet.

    via: the next hop; empty for the subnet itself. hosts: the first and last host address, as samples for route
    lookups.
    """

    name: str
    network: IPv4Network
    interface: str
    via: str
    hosts: Tuple[str, ...]

    def __str__(self) -> str:
        return f"{self.name} ({self.network})"


class _Path(NamedTuple):
    """Two sample hosts for a route lookup: `host` is reached through `interface`, and `peer` through `other`."""

    host: str
    interface: str
    peer: str
    other: str

    def lookups(self) -> Tuple[str, str]:
        """Return the arguments of `ip route get` for both directions."""
        return f"{self.host} from {self.peer} iif {self.other}", f"{self.peer} from {self.host} iif {self.interface}"


def override_warning(place: ServedNetwork, cause: str) -> Finding:
    """Return the warning that a foreign route or rule blocks or diverts the traffic of a network."""
    text = f"{cause} blocks or diverts traffic of {place}; a failover ends it, unless all nodes have the same"
    return warning(SUBJECT, text, "it may be deliberate: ask whoever added it to set it on all nodes, or on none")


def sample_of(routing: Routing) -> Routing:
    """Return the routing with the first, the middle and the last network of each subnet."""
    subnets = []
    for subnet in routing.subnets:
        networks = subnet.networks
        chosen = dict.fromkeys((networks[0], networks[len(networks) // 2], networks[-1])) if networks else {}
        subnets.append(subnet._replace(networks=tuple(chosen)))
    return routing._replace(subnets=tuple(subnets))


def with_only(routing: Routing, networks: Iterable[RoutedNetwork]) -> Routing:
    """Return the routing with only these of its networks."""
    kept = {each.known_as for each in networks}
    subnets = (
        subnet._replace(networks=tuple(each for each in subnet.networks if each.known_as in kept))
        for subnet in routing.subnets
    )
    return routing._replace(subnets=tuple(subnets))


def served_networks(node: ExaminedNode, routing: Routing) -> List[ServedNetwork]:
    """Return the subnets of the VIPs, followed by the networks that are routed through them."""
    subnets = {
        IPv4Network((vip.address, vip.prefix), strict=False): vip
        for vip in node.vips
        if not vip.ipv6 and vip.prefix < 32
    }
    # Keep only subnets that are attached to the VIP's interface and to no other: a VIP may lie outside the node's
    # subnets, and two interfaces may share a subnet.
    found = [
        (f"the subnet of {vip.name}", subnet, vip, "")
        for subnet, vip in subnets.items()
        if _attached(node, subnet) == [name_of(node.interfaces, vip)]
    ]
    found += [
        (network.name, IPv4Network(network.known_as), subnet.vip, network.via)
        for subnet in routing.subnets
        for network in subnet.networks
    ]
    own = _own_addresses(node)
    places = (
        ServedNetwork(name, network, name_of(node.interfaces, vip), via, _hosts(network, own))
        for name, network, vip, via in found
    )
    return [place for place in places if place.hosts]


def examine(node: ExaminedNode, routing: Routing, partners: Dict[str, List[str]]) -> Iterator[Tuple[str, Finding]]:
    """Yield (interface, finding) for each network that is misrouted. Raises NetdevError and ProcessError.

    partners: for each interface, those to which it may forward.
    """
    every = served_networks(node, sample_of(routing) if node.only_failures else routing)
    own = _own_addresses(node)
    first = {place.interface: place for place in reversed(every)}
    places = [place for place in every if place.interface in partners]
    mark = (" mark " + gate.MARK) * routing.is_gated

    def paths(place: ServedNetwork, network: IPv4Network) -> List[_Path]:
        """Return sample paths from the part of `place` that is within `network` to the other interfaces' subnets."""
        hosts = _hosts(network, own) if network.prefixlen > place.network.prefixlen else place.hosts
        peers = [(peer, other) for other in partners[place.interface] if other in first for peer in first[other].hosts]
        return [_Path(host, place.interface, *peer) for host in hosts for peer in peers]

    # Foreign routes only explain a failure, and a search of a full routing table is too slow for every probe.
    if node.only_failures and not _broken({path for place in places for path in paths(place, place.network)}, mark):
        return
    entries = foreign.read(node.mover.netdev, (place.network for place in places))
    suspects = [(place, _suspects(place, entries)) for place in places]
    probed = {
        path
        for place, each in suspects
        for network in {place.network, *(entry.network for entry in each[:_MAX_ENTRIES])}
        for path in paths(place, network)
    }
    broken = _broken(probed, mark)
    named = [entry.network for _place, each in suspects for entry in each]
    for place, each in suspects:
        causes = [e for e in each[:_MAX_ENTRIES] if _is_cause(place, e, paths(place, e.network), broken)]
        all_paths = paths(place, place.network)
        cut_off = all_paths if broken.issuperset(all_paths) else []
        unexplained = [path for path in cut_off if not any(_is_in(end, named) for end in (path.host, path.peer))]
        if causes:
            cause = f"the {causes[0].kind} `{causes[0].arguments}`" + (", among others," if causes[1:] else "")
            yield place.interface, override_warning(place, cause)
        is_reported = any(vip.address in node.unserved for vip in node.vips_on(place.interface, node.routed_vips))
        if unexplained and (place is first[place.interface] or not is_reported):
            text = f"the kernel does not route between {unexplained[0].other} and {place.network} on {place.interface}"
            advice = "; ".join(["ip rule", *("ip route get " + lookup for lookup in unexplained[0].lookups())])
            # Temporary, because one of our services may be about to restore the route.
            yield place.interface, failure(SUBJECT, text, advice, temporary=True)


def _suspects(place: ServedNetwork, entries: Sequence[ForeignEntry]) -> List[ForeignEntry]:
    """Return the foreign routes and rules that might divert a network's traffic from its configured path."""
    low = int(place.network.network_address)
    high = int(place.network.broadcast_address)
    found = []
    for entry in entries:
        if int(entry.network.network_address) > high or int(entry.network.broadcast_address) < low:
            continue
        is_same_way = entry.interface == place.interface and (not place.via or entry.via == place.via)
        # In the main table, the longest prefix wins, and then the lowest metric.
        loses = (entry.network.prefixlen, -entry.metric) < (place.network.prefixlen, -routes.METRIC)
        if not is_same_way and not (entry.table == foreign.MAIN and loses):
            found.append(entry)
    return sorted(found, key=lambda entry: entry.network.prefixlen)


def _is_cause(place: ServedNetwork, entry: ForeignEntry, paths: Sequence[_Path], broken: Set[_Path]) -> bool:
    # Route lookups return only the interface, so they miss a diversion to another next hop on the same interface.
    return (entry.table == foreign.MAIN and bool(place.via)) or (bool(paths) and broken.issuperset(paths))


def _broken(paths: Set[_Path], mark: str) -> Set[_Path]:
    """Return the paths that the kernel misroutes in at least one direction. Raises ProcessError."""
    answers = routes.outgoing_interfaces({lookup + mark for path in paths for lookup in path.lookups()})
    return {
        path
        for path in paths
        if (answers.get((path.host, path.peer)), answers.get((path.peer, path.host))) != (path.interface, path.other)
    }


def _is_in(host: str, networks: Sequence[IPv4Network]) -> bool:
    address = IPv4Address(host)
    return any(address in network for network in networks)


def _own_addresses(node: ExaminedNode) -> Set[str]:
    return {vip.address for vip in node.vips}.union(*(interface.addresses for interface in node.interfaces))


def _hosts(network: IPv4Network, own: Set[str]) -> Tuple[str, ...]:
    ends = (network[1], network[-2]) if network.num_addresses > 2 else (network[0],)
    return tuple(host for host in map(str, ends) if host not in own)


def _attached(node: ExaminedNode, subnet: IPv4Network) -> List[str]:
    """Return the names of the interfaces that have an address in this subnet, with its prefix length."""
    return [
        interface.name
        for interface in node.interfaces
        if any(
            subnet.prefixlen in prefixes and ip_address(own) in subnet for own, prefixes in interface.addresses.items()
        )
    ]
