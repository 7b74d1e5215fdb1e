# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge whether the firewall lets a kind of traffic pass, by some of its connections.

One banned client is not a closed port. So if the first connection fails, others are tried: from and to other addresses,
and then those that the rules name.
"""

import bisect
import collections
import functools
import ipaddress
import socket
from typing import Callable, Container, Dict, Iterable, List, NamedTuple, Optional, Sequence, Tuple

from cloudvip.base.netcopy.constants import Constants, constants_of
from cloudvip.base.netcopy.fates import Connection, Fate, FirewallRule
from cloudvip.base.netcopy.packets import ICMP, TCP, UDP, family_of, packed
from cloudvip.base.netcopy.trial import Trial

# The results, from the best to the worst. PARTLY: only for clients that a rule names, or through another interface.
PASSES = "passes"
PARTLY = "partly"
# The kernel has dropped it without a rule, as for the lack of a route.
UNROUTED = "unrouted"
UNDECIDED = "undecided"
DROPPED = "dropped"
_ORDER = (PASSES, PARTLY, UNROUTED, UNDECIDED, DROPPED)
ANY_PROTOCOL = ""
# What is tried of traffic that may have any protocol or port.
_SERVICES = ((TCP, 443), (TCP, 50123), (UDP, 53), (UDP, 50123), (ICMP, 0))
_PORTS_OF_A_RANGE = 8
_HOSTS = 3
_MOST_NAMED = 64


class TrafficClass(NamedTuple):
    """Connections from one network, or address, to another.

    ports: one or a range, all of which have to pass. If it is empty, one port that passes is enough.
    interfaces: those on which it may arrive, the usual one first. The other fields: see Connection.
    """

    source: str
    destination: str
    protocol: str = ANY_PROTOCOL
    ports: str = ""
    interfaces: Tuple[Optional[str], ...] = (None,)
    source_port: int = 0
    is_answered: bool = True


class Judgement(NamedTuple):
    """fate: that of a typical connection that has failed; None if it PASSES."""

    result: str = PASSES
    fate: Optional[Fate] = None

    @property
    def rule(self) -> Optional[FirewallRule]:
        """The rule by which the traffic is DROPPED; None for any other result."""
        return self.fate.last.dropped_by if self.fate and self.result == DROPPED else None

    @property
    def cause(self) -> str:
        """What drops it, in words that continue "is dropped by"."""
        rule = self.fate and self.fate.last.dropped_by
        return f"{rule or 'the kernel'}{', on the way back' if self.fate and self.fate.answer else ''}"


class _Need(NamedTuple):
    """A part of some traffic of which one connection has to pass. port: 0 for any."""

    traffic: TrafficClass
    port: int


def judge(trial: Trial, traffics: Iterable[TrafficClass]) -> Dict[TrafficClass, Judgement]:
    """Return the worst result of each traffic's ports. Raises CopyError."""
    judged = dict.fromkeys(traffics, Judgement())
    own = frozenset(trial.snapshot.network.own_addresses)
    needs = [_Need(traffic, port) for traffic in judged for port in _ports(traffic.ports)]
    failed = _failing(trial, needs, lambda need: _connections(need, own)[:1])
    failed = _failing(trial, failed, lambda need: _connections(need, own))
    named = constants_of(trial.snapshot) if failed else Constants([], [])
    closed = _failing(trial, failed, lambda need: [*_connections(need, own)[:1], *_named(need, own, named)])
    for need, fates in failed.items():
        result = _judgement(fates + closed[need]) if need in closed else Judgement(PARTLY, fates[0])
        judged[need.traffic] = max(judged[need.traffic], result, key=lambda each: _ORDER.index(each.result))
    return judged


def first_addresses(traffics: Iterable[TrafficClass], own: Container[str]) -> List[str]:
    """Return the addresses of the connections that are tried first."""
    networks = {network for each in traffics for network in (each.source, each.destination)}
    return [host for network in networks for host in hosts(network, own)[:1]]


def hosts(network: str, own: Container[str]) -> List[str]:
    """Return some addresses of a network that are not the node's `own`, unless it is only one address."""
    spread = spread_over(network)
    return list(spread) if len(spread) == 1 else [each for each in spread if each not in own][:_HOSTS]


def named_hosts(network: str, own: Container[str], named: Constants) -> List[str]:
    """Return the addresses of a network that the rules name, and those that follow them, as in a named network."""
    first, last = span(network)
    length = len(packed(network.partition("/")[0]))
    start, end = (bisect.bisect_left(named.addresses, each.to_bytes(length, "big")) for each in (first, last))
    within = (each for each in named.addresses[start : end + 1] if len(each) == length)
    numbers = {int.from_bytes(each, "big") + step for each in within for step in (0, 1)}
    found = (_as_text(number, network) for number in sorted(numbers) if first <= number <= last)
    return [each for each in found if each not in own and is_usable(each)]


def _failing(
    trial: Trial, needs: Iterable[_Need], connections_of: Callable[[_Need], Sequence[Connection]]
) -> Dict[_Need, List[Fate]]:
    """Return the needs of which none of these connections passes, with their fates."""
    tried = {need: connections_of(need) for need in needs}
    fates = trial.fates([connection for each in tried.values() for connection in each])
    found = {need: [fates[connection] for connection in each] for need, each in tried.items()}
    return {need: each for need, each in found.items() if each and not any(fate.passes for fate in each)}


def _judgement(fates: Sequence[Fate]) -> Judgement:
    by_rule = [fate for fate in fates if fate.last.dropped_by]
    doubtful = [fate for fate in by_rule if fate.last.doubt]
    if not by_rule:
        return Judgement(UNROUTED, fates[0])
    if doubtful:
        return Judgement(UNDECIDED, doubtful[0])
    counts = collections.Counter(str(fate.last.dropped_by) for fate in by_rule)
    return Judgement(DROPPED, max(by_rule, key=lambda fate: counts[str(fate.last.dropped_by)]))


def _connections(need: _Need, own: Container[str]) -> List[Connection]:
    """Return typical connections. Each differs from the first in its addresses, or in its service."""
    sources = hosts(need.traffic.source, own)
    destinations = hosts(need.traffic.destination, own)
    if not (sources and destinations):
        return []
    count = max(len(sources), len(destinations))
    ends = [(sources[index % len(sources)], destinations[index % len(destinations)]) for index in range(count)]
    services = _services(need, _SERVICES)
    pairs = [*((each, services[0]) for each in ends), *((ends[0], each) for each in services[1:])]
    traffic = need.traffic
    return [
        Connection(source, destination, protocol, port, traffic.interfaces[0], traffic.source_port, traffic.is_answered)
        for (source, destination), (protocol, port) in pairs
    ]


def _named(need: _Need, own: Container[str], named: Constants) -> List[Connection]:
    """Return the connections that a rule may treat apart from the typical ones."""
    first = _connections(need, own)[0]
    sources = named_hosts(need.traffic.source, own, named)[:_MOST_NAMED]
    destinations = named_hosts(need.traffic.destination, own, named)[:_MOST_NAMED]
    services = [(protocol, port) for port in named.ports[:_MOST_NAMED] for protocol in (TCP, UDP)]
    return [
        *(first._replace(source=each) for each in sources),
        *(first._replace(destination=each) for each in destinations),
        *(first._replace(incoming=each) for each in need.traffic.interfaces[1:]),
        *(first._replace(protocol=protocol, port=port) for protocol, port in _services(need, services)),
    ]


def _services(need: _Need, choices: Iterable[Tuple[str, int]]) -> List[Tuple[str, int]]:
    protocol = need.traffic.protocol
    if need.port or protocol not in (ANY_PROTOCOL, TCP, UDP):
        return [(protocol, need.port)]
    return [each for each in choices if protocol in (ANY_PROTOCOL, each[0])]


def _ports(text: str) -> List[int]:
    """Return some ports of a range, with its ends."""
    first, _dash, last = text.partition("-")
    low = int(first or 0)
    size = int(last or low) - low
    return sorted({low + size * step // (_PORTS_OF_A_RANGE - 1) for step in range(_PORTS_OF_A_RANGE)})


@functools.lru_cache(maxsize=8192)
def spread_over(network: str) -> Tuple[str, ...]:
    """Return addresses all over a network, from its middle on, without its first and last one."""
    # Only this part of IPv6 is routed.
    first, last = span("2000::/3" if network == "::/0" else network)
    if last - first < 2:
        return tuple(_as_text(number, network) for number in range(first, last + 1))
    numbers = (first + 1 + (last - first - 2) * step // 7 for step in (3, 5, 1, 4, 2, 6, 7, 0))
    return tuple(filter(is_usable, dict.fromkeys(_as_text(number, network) for number in numbers)))


def translated(address: str, network: str) -> str:
    """Return the address that has the same place in another network."""
    first, last = span(network)
    return _as_text(first | span(address)[0] & last - first, network)


def span(network: str) -> Tuple[int, int]:
    """Return the first and the last address of a network, or an address twice, as numbers."""
    address, _slash, length = network.partition("/")
    number = int.from_bytes(packed(address), "big")
    host_bits = (1 << 8 * len(packed(address))) - 1 >> int(length or 128)
    return number & ~host_bits, number | host_bits


def _as_text(number: int, network: str) -> str:
    family = family_of(network)
    return socket.inet_ntop(family, number.to_bytes(4 if family == socket.AF_INET else 16, "big"))


def is_usable(address: str) -> bool:
    """Return whether a host can have an address."""
    if ":" in address:
        parsed = ipaddress.IPv6Address(address)
        return not (parsed.is_multicast or parsed.is_reserved or parsed.is_link_local)
    return 0 < packed(address)[0] < 224 and not address.startswith("127.")
