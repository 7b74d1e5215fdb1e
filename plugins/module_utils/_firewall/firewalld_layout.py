# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""The zones and policies of firewalld, and the order in which a packet passes them; pure functions.

A packet passes the policies with a negative priority, its zone, the other policies, and at last the zone's target.
"""

import re
from typing import Container, FrozenSet, List, Mapping, NamedTuple, Optional, Sequence, Set, Tuple

from .firewalld import OURS, PORT_PRIORITY, FirewalldPolicy

# The priority of a policy, 0 for the zones, and the priority of a rich rule in it.
Rank = Tuple[int, int]
# Where a rule is: "zone" or "policy", the name, and a zone's part, such as "post" for positive priorities.
Section = Sequence[str]
LAST = 32767
BEFORE_ZONES = -100
IN_ZONE: Rank = (0, PORT_PRIORITY)
_BEFORE_ALL_RULES = -32769
_CLOSED = ("DROP", "REJECT", "%%REJECT%%")
_REFUSES = re.compile(r" (drop|reject|icmp-block)( |$)")
_MAKES_SEVERAL = re.compile(r" (service|icmp-block|icmp-type) ")
# The zones that firewalld has for bans. They cannot be deleted, so a policy may name them.
BLOCK = "block"
DROP = "drop"


class FirewalldLayout(NamedTuple):
    """The zones and policies of firewalld, loaded or permanent."""

    zones: Mapping[str, FirewalldPolicy]
    policies: Mapping[str, FirewalldPolicy]
    default: str

    def ban_zones(self) -> List[str]:
        """Return the zones that exist to refuse their sources. For an interface, a target is the default policy.

        A policy cannot tell the sources of a zone from its interfaces. So `drop`, into which people also move
        interfaces, counts only once it has a source.
        """
        return [
            name
            for name, zone in sorted(self.zones.items())
            if zone.target in _CLOSED
            and not (zone.interfaces or name == self.default)
            and (name == BLOCK or (zone.sources and (name == DROP or not _accepts(zone))))
        ]

    def open_zones(self) -> List[str]:
        """Return the zones in which packets arrive that are not banned."""
        active = {name for name, zone in self.zones.items() if zone.interfaces or zone.sources}
        return sorted({*active, self.default}.difference(self.ban_zones()))

    def ban_of_zone(self, among: Container[str]) -> Optional[str]:
        """Describe one source of these `ban_zones`."""
        sources = ((name, source) for name in self.ban_zones() if name in among for source in self.zones[name].sources)
        return next((f"firewalld, zone {name}: source {source}" for name, source in sources), None)

    def has_closed_zone(self) -> bool:
        """Return whether one of the `open_zones` has the target DROP or REJECT."""
        return any(self.zones[name].target in _CLOSED for name in self.open_zones() if name in self.zones)

    def closes_forwarding(self, zone: str) -> bool:
        """Return whether a policy of the owner's refuses all that a zone sends through the node."""
        closed = (each for each in self.policies.values() if each.target in _CLOSED and each.priority < LAST)
        return any(zone in each.ingress and "ANY" in each.egress for each in closed)

    def is_behind(self, section: Section, rank: Rank) -> bool:
        """Return whether a rule of a section may come after a rank. Policies of one priority have no defined order."""
        kind, name, part = section
        if kind == "policy":
            return name not in self.policies or self.policies[name].priority >= rank[0]
        rules = self.zones[name].rules if name in self.zones and part == "post" else ()
        last = max((_priority(rule) for rule in rules if not OURS.fullmatch(rule)), default=0)
        return (0, last) > rank

    def late_refusals(self, zone: str) -> List[str]:
        """Return the owner's rich rules that refuse packets in a zone, and come after cloudvip's rules for ports."""
        rules = self.zones[zone].rules if zone in self.zones else ()
        return [rule for rule in rules if _priority(rule) > PORT_PRIORITY and _REFUSES.search(rule)]

    def is_late(self, zone: str, from_end: int) -> bool:
        """Return whether a rule of nftables is sure to stem from one of the `late_refusals`.

        nftables does not know the priorities, but has the rules in their order.

        :param from_end: its number among the zone's refusals with a positive priority, where the last one has 1
        """
        return 0 < from_end <= len(self.late_refusals(zone))

    def is_early(self, zone: str, from_end: int) -> bool:
        """Return whether such a rule is sure to stem from none of them. Some rich rules make several of nftables."""
        late = self.late_refusals(zone)
        return from_end > len(late) and not any(map(_MAKES_SEVERAL.search, late))

    def has_rules_behind(self, rank: Rank) -> bool:
        """Return whether any rule of the owner's may come after a rank."""
        policies = [("policy", name, "") for name in self.policies if not name.startswith("cloudvip-")]
        zones = [("zone", name, "post") for name in self.zones]
        return any(self.is_behind(section, rank) for section in (*policies, *zones))

    def keeps_open(self, section: Section, loaded: "FirewalldLayout") -> bool:
        """Return whether these permanent settings accept all that a section of the `loaded` ones does."""
        kind, name, _part = section
        saved, now = ((each.policies if kind == "policy" else each.zones).get(name) for each in (self, loaded))
        return not (saved and now) or _accepts(now) <= _accepts(saved)


def of_policy(priority: int) -> Rank:
    """Return the rank of a policy's rules."""
    return priority, _BEFORE_ALL_RULES


def _accepts(settings: FirewalldPolicy) -> Set[FrozenSet[str]]:
    """Return the words of each rule that accepts. A file has them in another order than firewalld, and `invert`."""
    rules = [rule for rule in settings.every_rule if " accept" in rule and not OURS.fullmatch(rule)]
    rules += ["accept"] * (settings.target == "ACCEPT")
    words = (re.sub(r'invert="(true|yes)"', "not", rule.lower()).split() for rule in rules)
    # firewalld 2 also saves the attributes that have their default, such as burst="0".
    return {frozenset(word for word in each if not word.endswith('="0"')) for each in words}


def _priority(rule: str) -> int:
    found = re.search(r'priority="(-?\d+)"', rule)
    return int(found.group(1)) if found else 0
