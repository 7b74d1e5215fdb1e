# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Refuse routed networks that a router could not tell from each other, or from its own subnets."""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from .._base.problems import Problems
from .addresses import Network
from .networks import StaticNetwork
from .vips import VipEntry

_OTHER_POD = "a router cannot tell them apart behind one POD. Put the newer one behind another POD, with `mapped_to`"
_MAP = "a router cannot tell them apart. Give the newer one `mapped_to`, such as an unused part of 100.64.0.0/10"
_UNUSED = "`mapped_to` needs addresses that no other network has, such as an unused part of 100.64.0.0/10"


class _Range(NamedTuple):
    """The value of a network's `key`, or without a network a subnet of the nodes."""

    addresses: Network
    network: StaticNetwork | None = None
    key: str = ""
    side: Hashable = None


def check_overlaps(
    vips: Sequence[VipEntry], sides: Mapping[str, Hashable], subnets: Iterable[Network], problems: Problems
) -> None:
    """Add a problem for each overlap. Only the `destination` of a mapped network may recur, on another interface.

    :param sides: the interface of each VIP, by the VIP's name
    """
    # The addresses by which the networks are known beyond their own interface.
    known: list[_Range] = []
    by_side: dict[Hashable, list[_Range]] = {}
    for vip in vips:
        for network in vip.router_settings.networks:
            side = sides[vip.name]
            own = [_Range(network.destination, network, "destination", side)]
            if network.is_mapped:
                own.append(_Range(network.known_as, network, "mapped_to", side))
            known.append(own[-1])
            by_side.setdefault(side, []).extend(own)
    attached = [_Range(subnet) for subnet in dict.fromkeys(subnets)]
    for ranges in by_side.values():
        _check_one_side([*attached, *ranges], problems)
    _check_across_sides(known, problems)


def _check_one_side(ranges: list[_Range], problems: Problems) -> None:
    """Refuse the networks behind one interface that overlap each other, or a subnet of the nodes."""
    for outer, inner in _nested(ranges):
        if outer.network and inner.network:
            way_out = _UNUSED if "mapped_to" in (inner.key, outer.key) else _OTHER_POD
            _refuse(inner, f"{outer.addresses} of {outer.network.name}: {way_out}", problems)
        elif outer.network or inner.network:
            subnet, found = (inner, outer) if outer.network else (outer, inner)
            _refuse(found, f"{subnet.addresses}, which the nodes reach without a router", problems)


def _check_across_sides(known: list[_Range], problems: Problems) -> None:
    """Refuse the networks behind different interfaces that are known by overlapping addresses."""
    for outer, inner in _nested(known):
        if outer.network and outer.side != inner.side:
            way_out = _UNUSED if "mapped_to" in (inner.key, outer.key) else _MAP
            _refuse(inner, f"{outer.addresses} of {outer.network.name}: {way_out}", problems)


def _refuse(found: _Range, other: str, problems: Problems) -> None:
    if found.network:
        problems.add(f"{found.network.label}.{found.key}", str(found.addresses), f"a network apart from {other}")


def _nested(ranges: Iterable[_Range]) -> Iterator[tuple[_Range, _Range]]:
    """Yield each range that lies within another, after the narrowest such one. Networks overlap in no other way."""
    around: list[_Range] = []
    for each in sorted(ranges, key=lambda each: (int(each.addresses.network_address), each.addresses.prefixlen)):
        while around and each.addresses.network_address not in around[-1].addresses:
            around.pop()
        if around:
            yield around[-1], each
        around.append(each)
