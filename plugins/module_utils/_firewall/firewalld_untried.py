# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""What `untried` does for the other firewalls, for firewalld; pure functions."""

from typing import Iterator, List, Optional, Sequence

from . import firewalld, untried
from .firewalld import FORWARD_POLICY, OUT_POLICY, PORTS_POLICY, Zones
from .firewalld_layout import BEFORE_ZONES, FirewalldLayout, Rank
from .openings import Openings, VipPort


class FirewalldKeeper:
    """Takes the place of `FirewalldAnswers`, and answers by the rules of cloudvip that are there.

    :param suspects_bans: whether each rule of the owner's counts as a ban, as it must if a rule is to go before it
    """

    def __init__(
        self, wanted: Openings, loaded: FirewalldLayout, saved: FirewalldLayout, suspects_bans: bool = False
    ) -> None:
        self._wanted = wanted
        self._loaded = loaded
        self._saved = saved
        self._suspects_bans = suspects_bans
        # The files come first, so that they keep their order.
        sections = (*saved.policies.values(), *loaded.policies.values(), *loaded.zones.values())
        present = (port for section in sections for port in firewalld.open_ports(section))
        self._kept = list(dict.fromkeys(part for port in present for part in untried.still_named(port, wanted)))
        self._new = untried.new_ports(wanted, self._kept)

    def needed_ports(self, _saved: FirewalldLayout) -> List[VipPort]:
        """Return the ports that have a rule, and the new ones."""
        return [*self._kept, *self._new]

    def leaves_forwarding(self) -> bool:
        """Return False. Only `cloudvip_forwarding: auto` asks this, and `notice_or_refusal` then ends the run."""
        return False

    def stops_outgoing(self) -> bool:
        """Return whether cloudvip has rules for the traffic to the other nodes, or new traffic may need some."""
        wanted = self._wanted
        is_known = set(wanted.peers) <= set(wanted.before.peers) and set(wanted.services) <= set(wanted.before.services)
        is_filtered = any("HOST" in policy.ingress for policy in self._saved.policies.values())
        return self._has_rules(OUT_POLICY) or (is_filtered and not is_known)

    def catch_all_zones(self) -> List[str]:
        """Return the zones in which an earlier run has put the rules for ports before a catch-all."""
        # Until the policy is loaded, all zones have these rules.
        layouts = [self._saved, self._loaded] if PORTS_POLICY in self._loaded.policies else [self._saved]
        with_ports = {name for each in layouts for name, zone in each.zones.items() if firewalld.open_ports(zone)}
        return sorted(filter(self._loaded.late_refusals, with_ports))

    def problems(self, _priority: int, _kinds: Sequence[str]) -> List[str]:
        """Return no rule of the owner's, because none is known to be in the way."""
        return []

    def ban_behind(self, _kind: str, rank: Rank) -> Optional[str]:
        """Describe the rules that may be bans and come after a rank."""
        if self._suspects_bans and self._loaded.has_rules_behind(rank):
            return "any rule of yours with a positive priority, as none could be tried"
        return None

    def priority(self, last: int) -> int:
        """Return the priority of the policies. An earlier one than they have could lift a ban."""
        present = self._saved.policies.get(PORTS_POLICY)
        return max(last, present.priority) if present else last

    def additions(self, routed: Sequence[str], needs_policy: bool, where: Zones) -> Iterator[str]:
        """Yield the rules that need consent.

        :param routed: the interfaces between which cloudvip is to open the forwarding
        :param needs_policy: whether that takes a rule in `FORWARD_POLICY`, because their zone does not forward
        """
        for port in self._new:
            yield f"policy {PORTS_POLICY}: accept {port}"
        between = f"between {', '.join(routed)}"
        if needs_policy and not self._has_forwarding_policy(routed, where):
            traffic = f"IPv4 {between}, and the rest of their zones" if self._wanted.interfaces else "everything"
            yield f"policy {FORWARD_POLICY}: forward {traffic}"
        elif routed and not needs_policy and not self._has_forwarding_zone(routed, where):
            yield f"zone {firewalld.common_zone(routed, where)}: forward {between}"

    def _has_forwarding_policy(self, routed: Sequence[str], where: Zones) -> bool:
        policy = self._saved.policies.get(FORWARD_POLICY)
        if not (policy and policy.rules and self._wanted.before.forwards_between(self._wanted.interfaces)):
            return False
        return "ANY" in policy.ingress or set(firewalld.zones_of(routed, where)) <= set(policy.ingress)

    def _has_forwarding_zone(self, routed: Sequence[str], where: Zones) -> bool:
        return not firewalld.bind(routed, where) or self._wanted.has_known_forwarding

    def _has_rules(self, name: str) -> bool:
        layouts = (self._saved, self._loaded)
        return any(each.policies[name].rules for each in layouts if name in each.policies)


def place_of_policies(priority: int) -> str:
    """Say where the additions would go."""
    side = "before" if priority == BEFORE_ZONES else "behind"
    return f"cloudvip's policies would come {side} the rich rules of your zones."
