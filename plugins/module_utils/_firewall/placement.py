# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""The rules that cloudvip wants in a firewall, and their places among the owner's rules; pure functions.

A place counts only the owner's rules, so that it is the same with and without those of cloudvip.
"""

from itertools import product
from typing import Dict, Iterable, Iterator, List, Mapping, NamedTuple, Sequence, Tuple

from .openings import HOOKS, PEERS, Openings, version_of

# A table as nft names it, such as "ip filter", and a chain.
ChainName = Tuple[str, str]
_VERSIONS = {"ip": (4,), "ip6": (6,), "inet": (4, 6)}


class ListedRule(NamedTuple):
    """A rule in a file or in a listing.

    :param text: where the rule is and what it says, for messages
    :param own_id: a comparable identity if cloudvip has added the rule; empty for other rules
    :param number: by which the parser finds the rule again
    :param is_bare_refusal: whether it drops or rejects without any condition
    :param line: of a rule of cloudvip, its text without its chain
    """

    text: str
    own_id: str
    number: int
    is_bare_refusal: bool = False
    line: str = ""


class Listing(NamedTuple):
    """The rules of each chain, and the hook of each base chain with whether its policy is to drop."""

    chains: Mapping[ChainName, Sequence[ListedRule]]
    hooks: Mapping[ChainName, Tuple[str, bool]]

    def owners(self, chain: ChainName) -> List[ListedRule]:
        """Return the owner's rules of a chain."""
        return [rule for rule in self.chains.get(chain, ()) if not rule.own_id]

    def own(self) -> Iterator[Tuple[ChainName, int, ListedRule]]:
        """Yield each rule of cloudvip with its chain and its place."""
        for chain, rules in self.chains.items():
            place = 0
            for rule in rules:
                if rule.own_id:
                    yield chain, place, rule
                else:
                    place += 1


class WantedRule(NamedTuple):
    """A rule of cloudvip. An empty value matches any packet.

    :param place: how many of the owner's rules precede it
    :param tolerated: the first and the last place at which it may stay
    :param ways: the pairs of an incoming and an outgoing interface to which it is limited. "!eth0" is all others
    """

    kind: str
    chain: ChainName
    source: str = ""
    destination: str = ""
    protocol: str = ""
    ports: str = ""
    ways: Sequence[Tuple[str, str]] = ()
    place: int = 0
    tolerated: Tuple[int, int] = (0, 0)


class SpelledRule(NamedTuple):
    """A rule of cloudvip in a firewall's syntax, without its chain. own_id: see `ListedRule`."""

    wanted: WantedRule
    own_id: str
    line: str


def versions_of(chain: ChainName) -> Sequence[int]:
    """Return the versions of IP whose packets pass a chain."""
    return _VERSIONS.get(chain[0].split()[0], ())


def for_peers(wanted: Openings, chain: ChainName, kind: str) -> List[WantedRule]:
    """Return the rules for the cluster's own traffic. They come first, so that no limit can split the cluster."""
    peers = [peer for peer in wanted.peers if version_of(peer) in versions_of(chain)]
    found = []
    for peer, service in product(peers, wanted.services):
        ends = (peer, "") if kind == PEERS else ("", peer)
        found.append(WantedRule(kind, chain, *ends, service.protocol, service.ports or ""))
    return found


def from_peers(listing: Listing, wanted: Openings) -> List[WantedRule]:
    """Return the rules that admit the other nodes, for each input chain."""
    inputs = (chain for chain, (hook, _drops) in listing.hooks.items() if hook == HOOKS[PEERS])
    return [rule for chain in inputs for rule in for_peers(wanted, chain, PEERS)]


def all_routed(wanted: Openings) -> Tuple[Tuple[str, str], ...]:
    """Return the ways of a router's rule."""
    return tuple((one, other) for one in wanted.interfaces for other in wanted.interfaces)


def settled(listing: Listing, rules: Iterable[SpelledRule]) -> List[SpelledRule]:
    """Return the rules, each at the place where it is now if that is tolerated."""
    places: Dict[Tuple[ChainName, str], List[int]] = {}
    for chain, place, present in listing.own():
        places.setdefault((chain, present.own_id), []).append(place)
    found = {}
    for rule in rules:
        first, last = rule.wanted.tolerated
        now = places.get((rule.wanted.chain, rule.own_id), ())
        place = next((each for each in now if first <= each <= last), rule.wanted.place)
        found[rule.wanted.chain, rule.own_id, place] = rule._replace(wanted=rule.wanted._replace(place=place))
    return list(found.values())


def difference(
    listing: Listing, rules: Sequence[SpelledRule]
) -> Tuple[List[Tuple[ChainName, ListedRule]], List[SpelledRule]]:
    """Return the rules of cloudvip to delete, and those to add."""
    wanted = {(rule.wanted.chain, rule.wanted.place, rule.own_id): rule for rule in rules}
    present: Dict[Tuple[ChainName, str], List[Tuple[int, ListedRule]]] = {}
    for chain, place, rule in listing.own():
        present.setdefault((chain, rule.own_id), []).append((place, rule))
    surplus = []
    for (chain, own_id), alike in present.items():
        keys = {(chain, place, own_id) for place, _rule in alike}
        if len(keys) == len(alike) and keys <= wanted.keys():
            for key in keys:
                del wanted[key]
        else:
            # iptables deletes the first rule with some words, so rules with the same words go together.
            surplus += [(chain, rule) for _place, rule in alike]
    return surplus, list(wanted.values())
