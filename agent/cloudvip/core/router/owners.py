# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the address ranges that a new configuration takes from their customers.

The kernel tracks a connection by the addresses under which the router knows a network. If another customer gets these
addresses, the answers to the first one's connections would go to that customer.
"""

from ipaddress import IPv4Network
from typing import Iterator, List, NamedTuple, Sequence, Tuple

from cloudvip.core.router.settings import Routing


class RangeOwner(NamedTuple):
    """The customer that has the range `known_as`. See RoutedNetwork for the fields."""

    known_as: str
    destination: str
    name: str
    via: str


def owners_of(routing: Routing) -> List[RangeOwner]:
    return [RangeOwner(each.known_as, each.destination, each.name, each.via) for each in routing.networks]


def lost_ranges(before: Sequence[RangeOwner], after: Sequence[RangeOwner]) -> Iterator[IPv4Network]:
    """Yield the addresses that no longer lead to the customer who had them `before`.

    A customer may get another name or another next hop. With both, or with another mapping, it counts as a new one.
    """
    added = {owner: _parse(owner) for owner in set(after).difference(before)}
    for former in set(before).difference(after):
        known, shift = _parse(former)
        lost = [known]
        for owner, (new_known, new_shift) in added.items():
            if new_shift == shift and (owner.name == former.name or owner.via == former.via):
                lost = [part for each in lost for part in _without(each, new_known)]
        yield from lost


def _parse(owner: RangeOwner) -> Tuple[IPv4Network, int]:
    """Return the known addresses, and the number that the mapping adds to the customer's own."""
    known = IPv4Network(owner.known_as)
    return known, int(known[0]) - int(IPv4Network(owner.destination)[0])


def _without(network: IPv4Network, other: IPv4Network) -> List[IPv4Network]:
    if not network.overlaps(other):
        return [network]
    return list(network.address_exclude(other)) if other.prefixlen > network.prefixlen else []
