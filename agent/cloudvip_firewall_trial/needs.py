# SPDX-License-Identifier: GPL-3.0-or-later
"""Turn the traffic that the inventory declares into probes. Only the routes that it reads are the node's."""

import itertools
import os
import socket
from typing import Any, Container, Iterator, List, Mapping, NamedTuple, Tuple

from cloudvip.base.netcopy import network
from cloudvip.base.netcopy.fates import NODE
from cloudvip.base.netcopy.network import Network
from cloudvip.base.netcopy.packets import ICMP, TCP, UDP, family_of
from cloudvip.base.netcopy.traffic import span, spread_over
from cloudvip_firewall_trial.copies import TrialProbe
from cloudvip_firewall_trial.obstacles import EVERYONE

PEERS = "peers"
TO_PEERS = "to_peers"
PORTS = "ports"
FORWARD = "forward"
# An interface that no rule names. It stands for all others.
SPARE_LINK = "cvspare"
# An odd number, so that most clients either get in or do not.
_CLIENTS = 5
_PORT_OF_FORWARDING = 50123


class Need(NamedTuple):
    """Traffic for which one rule of cloudvip would do, with the interfaces that it may take.

    source, destination: networks or addresses. ports: the first and the last one. ways: pairs of interfaces, of which
    the first is the usual one. interface: of routed traffic, the one that a message is about.
    """

    kind: str
    text: str
    source: str
    destination: str
    protocol: str = ""
    ports: Tuple[int, int] = (0, 0)
    ways: Tuple[Tuple[str, str], ...] = ()
    interface: str = ""

    @property
    def family(self) -> int:
        return family_of(self.source)

    @property
    def hook(self) -> str:
        return {TO_PEERS: "output", FORWARD: "forward"}.get(self.kind, "input")

    def typical(self, way: Tuple[str, str], own: Container[str]) -> List[List[TrialProbe]]:
        """Return the probes of some clients, for each protocol that has to pass."""
        spread = spread_over(self.source)
        sources = spread if len(spread) == 1 else [each for each in spread if each not in own][:_CLIENTS]
        if self.kind != FORWARD:
            return [[TrialProbe(each, self.destination, self.protocol, self.ports[0], *way) for each in sources]]
        ends = list(zip(sources, [*sources[1:], sources[0]]))
        services = ((TCP, _PORT_OF_FORWARDING), (UDP, _PORT_OF_FORWARDING), (ICMP, 0))
        return [[TrialProbe(*each, *service, *way) for each in ends] for service in services]

    def covers(self, probe: TrialProbe) -> bool:
        """Return whether a probe is a part of this traffic. The ports are declared for every interface."""
        if self.family != probe.family or not _contains(self.source, probe.source):
            return False
        if self.kind == FORWARD:
            return (probe.incoming, probe.outgoing) in self.ways or (SPARE_LINK, SPARE_LINK) in self.ways
        # A node is admitted at each address of this one.
        is_destination = self.kind == PEERS or probe.destination == self.destination
        return is_destination and probe.protocol == self.protocol and self.ports[0] <= probe.port <= self.ports[1]


def needs_of(wanted: Mapping[str, Any], node: Network) -> List[Need]:
    """Return the needs. wanted: the fields of the modules' `Openings`. Raises OSError."""
    return [*_of_peers(wanted, node), *_of_ports(wanted, node), *_of_forwarding(wanted, node)]


def _of_peers(wanted: Mapping[str, Any], node: Network) -> Iterator[Need]:
    for peer, (protocol, ports) in itertools.product(wanted["peers"], wanted["services"]):
        route = network.look_up(node, peer)
        # The engine reports a peer to which there is no route.
        if route.interface and route.source:
            text = f"the node {peer} ({protocol}{' ' + ports if ports else ''})"
            traffic = (protocol, _range(ports))
            arriving = ((route.interface, NODE),)
            yield Need(PEERS, f"the cluster's traffic from {text}", peer, route.source, *traffic, arriving)
            leaving = ((NODE, route.interface),)
            yield Need(TO_PEERS, f"the cluster's traffic to {text}", route.source, peer, *traffic, leaving)


def _of_ports(wanted: Mapping[str, Any], node: Network) -> Iterator[Need]:
    for address, protocol, ports, source, text in wanted["ports"]:
        clients = source or EVERYONE[family_of(address)]
        back = network.look_up(node, spread_over(clients)[0]).interface
        links = [vip_link(address, wanted, node), back, *wanted["interfaces"], SPARE_LINK]
        ways = tuple((name, NODE) for name in dict.fromkeys(filter(None, links)))
        yield Need(PORTS, text, clients, address, protocol, _range(ports), ways)


def _of_forwarding(wanted: Mapping[str, Any], node: Network) -> Iterator[Need]:
    if wanted["forward"] and wanted["interfaces"]:
        everyone = EVERYONE[socket.AF_INET]
        ways = tuple(itertools.product(wanted["interfaces"], repeat=2))
        yield Need(FORWARD, "the routed traffic", everyone, everyone, ways=ways)
    elif wanted["forward"]:
        links = [SPARE_LINK, *(link.name for link in node.links[:3])]
        for everyone in everyone_forwarded():
            ways = tuple(itertools.product(links, repeat=2))
            yield Need(FORWARD, "all forwarded traffic", everyone, everyone, ways=ways)


def everyone_forwarded() -> List[str]:
    """Return all addresses of each version of IP that the kernel has. `ipv6.disable=1` leaves only IPv4."""
    has_ipv6 = os.path.exists("/proc/sys/net/ipv6")
    return list(EVERYONE.values()) if has_ipv6 else [EVERYONE[socket.AF_INET]]


def vip_link(address: str, wanted: Mapping[str, Any], node: Network) -> str:
    """Return the interface of a VIP, as it is given or as the routes suggest. Raises OSError."""
    first, _last = span(address)
    neighbour = socket.inet_ntop(family_of(address), (first ^ 1).to_bytes(16 if ":" in address else 4, "big"))
    # On the VIP's holder, the way to the VIP itself is the loopback interface.
    found = (network.look_up(node, each).interface for each in (address, neighbour))
    return str(wanted["links"].get(address) or next(filter(None, found), SPARE_LINK))


def _range(ports: str) -> Tuple[int, int]:
    first, _dash, last = (ports or "0").partition("-")
    return int(first), int(last or first)


def _contains(outer: str, address: str) -> bool:
    first, last = span(outer)
    return first <= span(address)[0] <= last
