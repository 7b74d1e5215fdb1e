# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Sets of connections, by their protocol, the address of the far end, and the server's port."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cache, cached_property
from ipaddress import IPv4Address, IPv6Address, ip_network, summarize_address_range

# A range of numbers, with both ends.
Span = tuple[int, int]
# The spans of the protocols, the addresses and the ports. A protocol without ports has all of them.
Box = tuple[Span, Span, Span]

ICMP = 1
TCP = 6
UDP = 17
ALL_PROTOCOLS: Span = (0, 255)
ALL_PORTS: Span = (1, 65535)
EVERYONE = {4: "0.0.0.0/0", 6: "::/0"}
# IPv6 addresses are numbered after the IPv4 addresses.
_FIRST_IPV6 = 2**32
_ALL_ADDRESSES: Span = (0, _FIRST_IPV6 + 2**128 - 1)
_FEW = 16


@cache
def addresses(network: str) -> Span:
    """Return the numbers of the first and the last address of a network. Raises ValueError."""
    parsed = ip_network(network, strict=False)
    offset = _FIRST_IPV6 if parsed.version == 6 else 0
    return offset + int(parsed.network_address), offset + int(parsed.broadcast_address)


def network_of(span: Span) -> str:
    """Return the network with these first and last addresses: the reverse of `addresses`."""
    kind, offset = (IPv6Address, _FIRST_IPV6) if span[0] >= _FIRST_IPV6 else (IPv4Address, 0)
    return str(next(summarize_address_range(kind(span[0] - offset), kind(span[1] - offset))))


@dataclass(frozen=True)
class ConnectionSet:
    """A set of connections. It supports `|`, `&` and `-`, and is false if it is empty."""

    boxes: tuple[Box, ...] = ()

    @classmethod
    def of(cls, protocol: int | None = None, network: str | None = None, ports: Span | None = None) -> ConnectionSet:
        """Return the connections with this protocol, far end and port. None stands for any."""
        protocols = ALL_PROTOCOLS if protocol is None else (protocol, protocol)
        low, high = ports or ALL_PORTS
        return cls(
            ((protocols, addresses(network) if network else _ALL_ADDRESSES, (max(low, 1), high)),) if high else ()
        )

    @classmethod
    def union(cls, parts: Iterable[ConnectionSet]) -> ConnectionSet:
        """Return the connections that are in any of the parts."""
        return cls(tuple(dict.fromkeys(box for part in parts for box in part.boxes)))

    def __bool__(self) -> bool:
        return bool(self.boxes)

    def __or__(self, other: ConnectionSet) -> ConnectionSet:
        return ConnectionSet.union((self, other))

    def __and__(self, other: ConnectionSet) -> ConnectionSet:
        if len(self.boxes) <= len(other.boxes):
            pairs = [(one, two) for one, box in enumerate(self.boxes) for two in other.near(box)]
        else:
            pairs = sorted((one, two) for two, box in enumerate(other.boxes) for one in self.near(box))
        common = (_common(self.boxes[one], other.boxes[two]) for one, two in pairs)
        return ConnectionSet(tuple(dict.fromkeys(filter(None, common))))

    def __sub__(self, other: ConnectionSet) -> ConnectionSet:
        rests = (_without(box, map(other.boxes.__getitem__, other.near(box))) for box in self.boxes)
        return ConnectionSet(tuple(box for rest in rests for box in rest))

    def near(self, box: Box) -> Sequence[int]:
        """Return the positions of at least those boxes that share addresses with one. A set may have thousands."""
        if len(self.boxes) < _FEW:
            return range(len(self.boxes))
        low, high = box[1]
        found = (
            starts[bisect_left(starts, (low - width, 0)) : bisect_left(starts, (high + 1, 0))]
            for width, starts in self._by_width.items()
        )
        return sorted(position for some in found for _start, position in some)

    @cached_property
    def _by_width(self) -> dict[int, list[tuple[int, int]]]:
        """The sorted first addresses and the positions of the boxes, by a power of two that exceeds their width."""
        found: dict[int, list[tuple[int, int]]] = {}
        for position, (_protocols, (low, high), _ports) in enumerate(self.boxes):
            found.setdefault(1 << (high - low).bit_length(), []).append((low, position))
        return {width: sorted(starts) for width, starts in found.items()}

    def for_any_address(self) -> ConnectionSet:
        """Return the connections with the same protocols and ports, whatever their far end is."""
        return ConnectionSet(
            tuple(dict.fromkeys((protocols, _ALL_ADDRESSES, ports) for protocols, _peers, ports in self.boxes))
        )


def port_ranges(traffic: ConnectionSet, protocol: int) -> list[Span]:
    """Return the ports of one protocol that occur in the traffic, as few ranges as possible."""
    return _merged(box[2] for box in (traffic & ConnectionSet.of(protocol)).boxes)


def _merged(spans: Iterable[Span]) -> list[Span]:
    merged: list[Span] = []
    for low, high in sorted(spans):
        if merged and low <= merged[-1][1] + 1:
            low, high = merged[-1][0], max(high, merged.pop()[1])
        merged.append((low, high))
    return merged


def between(networks: Iterable[str]) -> ConnectionSet:
    """Return all connections whose far end is in one of the networks."""
    return ConnectionSet.union(ConnectionSet.of(network=network) for network in networks)


def as_known(traffic: ConnectionSet, mapped: Mapping[str, str]) -> ConnectionSet:
    """Return the traffic on an interface as a router sees it. `mapped` has its networks' new addresses by the real."""
    moved = []
    for real, known in mapped.items():
        shift = addresses(known)[0] - addresses(real)[0]
        moved += [
            (kind, (low + shift, high + shift), ports) for kind, (low, high), ports in (traffic & between([real])).boxes
        ]
    return (traffic - between(mapped.values())) | ConnectionSet(tuple(moved))


def known_networks(network: str, mapped: Mapping[str, str]) -> list[str]:
    """Return the networks as which a router sees the clients in one network. `mapped`: see `as_known`."""
    if not mapped or network == EVERYONE[4] or ":" in network:
        return [network]
    # A wider network also has clients on other interfaces, which keep their addresses.
    own = between([network])
    moved = as_known(own, mapped) & between(mapped.values())
    return collapsed(box[1] for box in (moved | own if own - between(mapped) else moved).boxes)


def covering(networks: Iterable[str]) -> ConnectionSet:
    """Return the same as `between`, with neighbouring networks joined."""
    return ConnectionSet(tuple((ALL_PROTOCOLS, span, ALL_PORTS) for span in _merged(map(addresses, networks))))


def collapsed(spans: Iterable[Span]) -> list[str]:
    """Return as few networks as possible that have exactly these IPv4 addresses."""
    return [str(each) for span in _merged(spans) for each in summarize_address_range(*map(IPv4Address, span))]


WITH_PORTS = ConnectionSet.of(TCP) | ConnectionSet.of(UDP)


def _common(one: Box, two: Box) -> Box | None:
    for (low, high), (other_low, other_high) in zip(one, two, strict=True):
        if low > other_high or other_low > high:
            return None
    protocols, peers, ports = ((max(a[0], b[0]), min(a[1], b[1])) for a, b in zip(one, two, strict=True))
    return protocols, peers, ports


def _without(box: Box, cuts: Iterable[Box]) -> Iterator[Box]:
    """Yield the parts of a box that are in none of the cuts."""
    # Each part is compared only with the cuts that overlap it, so thousands of networks stay cheap.
    pending = [(box, list(cuts))]
    while pending:
        part, candidates = pending.pop()
        if overlapping := [common for cut in candidates if (common := _common(part, cut))]:
            middle = overlapping.pop(len(overlapping) // 2)
            pending += [(rest, overlapping) for rest in _around(part, middle)]
        else:
            yield part


def _around(box: Box, inner: Box) -> Iterator[Box]:
    """Yield the parts of a box that surround a box within it."""
    spans = list(box)
    for axis, (low, high) in enumerate(inner):
        for first, last in ((box[axis][0], low - 1), (high + 1, box[axis][1])):
            if first <= last:
                spans[axis] = (first, last)
                yield spans[0], spans[1], spans[2]
        spans[axis] = (low, high)
