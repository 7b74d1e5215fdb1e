# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Find the bans in firewalld's zones and policies, and decide where cloudvip's rules can stand; pure functions.

A packet passes the policies with a negative priority, its zone, the other policies, and at last the zone's target.
"""

import re
from itertools import product
from typing import Callable, Iterable, Iterator, List, Mapping, NamedTuple, Optional, Sequence, Tuple

from . import _bans as bans
from ._bans import Admission, FilterRule, PacketTest
from ._firewalld import BANS_POLICY, FORWARD_BANS_POLICY, OURS, PORT_PRIORITY, FirewalldPolicy

# The priority of a policy, 0 for the zones, and the priority of a rich rule in it.
Rank = Tuple[int, int]
LAST, BEFORE_ZONES = 32767, -100
IN_ZONE: Rank = (0, PORT_PRIORITY)
_BEFORE_ALL_RULES, _TARGET = -32769, 32768
_CLOSED = ("DROP", "REJECT", "%%REJECT%%")
_ADDRESS = re.compile(r'(source|destination)( not)? (address|ipset|mac)="([^"]*)"( invert="(?:true|yes)")?', re.I)
_OTHER_ELEMENTS = {"source-port", "forward-port", "masquerade", "tcp-mss-clamp"}
_MOVE = (
    "cloudvip's policy has to come before that rule. Give your policy a priority below 32766. With firewalld 0.9, "
    "give the zones of your interfaces the target `default`. Then reload firewalld."
)


class FirewalldLayout(NamedTuple):
    """The zones and policies of firewalld, loaded or permanent.

    :param services: returns the protocol and the port, which may be empty, of each entry of a service
    """

    zones: Mapping[str, FirewalldPolicy]
    policies: Mapping[str, FirewalldPolicy]
    default: str
    services: Callable[[str], Sequence[Tuple[str, str]]]

    def ban_zones(self) -> List[str]:
        """Return the zones that exist to refuse their sources. For an interface, a target is the default policy."""
        return [
            name
            for name, zone in sorted(self.zones.items())
            if zone.target in _CLOSED
            and not (zone.interfaces or name == self.default)
            and (name in ("block", "drop") or (zone.sources and not any("accept" in rule for rule in zone.every_rule)))
        ]

    def open_zones(self) -> List[str]:
        """Return the zones in which packets arrive that are not banned."""
        active = {name for name, zone in self.zones.items() if zone.interfaces or zone.sources}
        return sorted({*active, self.default}.difference(self.ban_zones()))

    def ban_of_zone(self) -> Optional[str]:
        """Describe one source of the `ban_zones`."""
        sources = ((name, source) for name in self.ban_zones() for source in self.zones[name].sources)
        return next((f"firewalld, zone {name}: source {source}" for name, source in sources), None)

    def has_closed_zone(self) -> bool:
        """Return whether one of the `open_zones` has the target DROP or REJECT."""
        return any(self.zones[name].target in _CLOSED for name in self.open_zones() if name in self.zones)


def _address_values(sources: Iterable[str]) -> List[str]:
    return [re.sub("^ipset:", "@nft inet firewalld ", source) for source in sources]


def _members(
    layout: FirewalldLayout, zones: Sequence[str], side: Tuple[str, str], exact: bool
) -> List[List[PacketTest]]:
    """Return the alternative conditions under which a packet comes from, or goes to, one of the zones.

    :param side: the fields of the packet's address and interface on that side
    :param exact: whether to state that a zone's source takes precedence over the interface. For policies, it does
        so only since firewalld 2
    """
    if {"ANY", "HOST"}.intersection(zones):
        return [[]]
    address, link = side
    named = [zone for name, zone in layout.zones.items() if name in zones]
    others = [zone for name, zone in layout.zones.items() if name not in zones]
    sources = _address_values(source for zone in named for source in zone.sources)
    elsewhere = _address_values(source for zone in others for source in zone.sources)
    is_default = layout.default in zones
    interfaces = [name for zone in (others if is_default else named) for name in zone.interfaces]
    by_link = [PacketTest(link, interfaces, is_default), PacketTest(address, elsewhere if exact else (), True)]
    return [[PacketTest(address, sources)], by_link]


def _rich_rule(rule: str, layout: FirewalldLayout) -> Tuple[int, str, List[List[PacketTest]]]:
    """Return the priority and the verdict of a rich rule, and the alternative conditions under which it matches."""
    values, words = dict(re.findall(r'(\w+)="([^"]*)"', rule)[::-1]), set(re.sub(r'"[^"]*"', "", rule).split())
    tests = [PacketTest("version", [values["family"][-1]])] if "family" in values else []
    for field, negation, kind, value, inversion in _ADDRESS.findall(rule):
        addresses = _address_values([f"ipset:{value}" if kind == "ipset" else value])
        tests += bans.field_tests(field, addresses, bool(negation or inversion))
    tests += [bans.UNKNOWN] * bool(words & _OTHER_ELEMENTS)
    protocol = re.search(r'protocol value="([^"]*)"', rule)
    entries: Sequence[Tuple[str, str]] = [("", "")]
    if "service" in words:
        entries = layout.services(values.get("name", ""))
    elif "port" in words:
        entries = [(values.get("protocol", ""), values.get("port", ""))]
    elif protocol or words & {"icmp-type", "icmp-block"}:
        entries = [(protocol.group(1) if protocol else "icmp", "")]
    verdict = bans.DROP if words & {"drop", "reject"} else bans.ACCEPT if "accept" in words else ""
    ways = [[*tests, *(PacketTest(f, [v]) for f, v in zip(("protocol", "port"), each) if v)] for each in entries]
    return int(values.get("priority", 0)), verdict, ways


def _sections(
    layout: FirewalldLayout, admission: Admission
) -> Iterator[Tuple[int, str, FirewalldPolicy, List[List[PacketTest]]]]:
    """Yield the priority, the name and the settings of what the packets pass, and the conditions for that."""
    exact, is_input = bool(admission.packets[0].source), admission.kind != "forward"
    for name, policy in layout.policies.items():
        if (
            name not in (BANS_POLICY, FORWARD_BANS_POLICY)
            and policy.to_host == is_input
            and "HOST" not in policy.ingress
        ):
            ingress = _members(layout, policy.ingress, ("source", "incoming"), False)
            egress = _members(layout, policy.egress, ("destination", "outgoing"), False)
            yield policy.priority, f"policy {name}", policy, [[*one, *other] for one, other in product(ingress, egress)]
    for name, zone in layout.zones.items() if is_input else ():
        yield 0, f"zone {name}", zone, _members(layout, [name], ("source", "incoming"), exact)


def _chain(layout: FirewalldLayout, admission: Admission, rank: Rank) -> Tuple[bans.FilterChains, bans.Place]:
    """Return the rules that the packets pass as one chain, and the place in it of a rule of cloudvip at `rank`."""
    ranked: List[Tuple[Rank, bool, FilterRule]] = []
    # cloudvip's own policies keep the sources of these zones from all else.
    for name in layout.ban_zones() if admission.kind == "peers" else ():
        for source in layout.zones[name].sources:
            tests = [PacketTest("source", _address_values([source]))]
            ban = FilterRule(f"firewalld, zone {name}: source {source}", tests, bans.DROP)
            ranked.append(((LAST, _TARGET), False, ban))
    for priority, name, section, members in _sections(layout, admission):
        rules = [(rule, *_rich_rule(rule, layout)) for rule in section.every_rule]
        if priority and section.target in (*_CLOSED, "ACCEPT"):
            verdict = bans.DROP if section.target in _CLOSED else bans.ACCEPT
            rules.append((f"target {section.target}", _TARGET, verdict, [[]]))
        for (rule, order, verdict, ways), member in product(rules, members):
            own_id = rule if name.startswith("policy cloudvip-") or OURS.fullmatch(rule) else ""
            # A catch-all cannot be preceded without preceding the bans beside it. Only the rules for peers do that.
            is_by_source = any(test.field == "source" and not test.negated for test in member)
            ranked += [
                (
                    (priority, order),
                    verdict == bans.ACCEPT,
                    FilterRule(f"firewalld, {name}: {rule}", [*member, *tests, bans.USUAL], verdict, "", own_id),
                )
                for tests in ways
                if admission.kind != "peers" or is_by_source or any(test.field != "version" for test in tests)
            ]
    ranked.sort(key=lambda each: each[:2])
    index = sum(its_rank < rank and not rule.own_id for its_rank, _accepts, rule in ranked)
    return {"": [rule for _rank, _accepts, rule in ranked]}, ("", index)


def of_policy(priority: int) -> Rank:
    """Return the rank of a policy's rules. Policies with the same priority have no defined order."""
    return priority, _BEFORE_ALL_RULES


def ban_behind(layout: FirewalldLayout, traffic: Iterable[Admission], kind: str, rank: Rank) -> Optional[str]:
    """Describe a ban that the rules for a kind of traffic would lift at a rank. Ignores the `ban_zones`."""
    for admission in (each for each in traffic if each.kind == kind):
        chains, where = _chain(layout, admission, rank)
        ban = bans.ban_behind(chains, "", where, admission)
        if ban:
            return ban.text
    return None


def problems(layout: FirewalldLayout, traffic: Iterable[Admission], priority: int) -> Iterator[str]:
    """Describe the owner's rules that forbid policies of cloudvip with this priority: see `_bans.problems`."""
    for admission in traffic:
        chains, where = _chain(layout, admission, (_TARGET, 0) if admission.kind == "peers" else of_policy(priority))
        yield from bans.problems(chains, "", where, False, [admission], _MOVE)
