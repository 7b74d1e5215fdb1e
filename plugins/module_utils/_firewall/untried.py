# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Decide on cloudvip's rules in a firewall that cannot be tried on a copy; pure functions.

Only a trial can tell what a new rule would admit. So the rules that are there stay, as far as the inventory still names
their traffic, and only those for the cluster's own traffic are added. Any other rule needs the user's consent.
"""

import sys
from contextlib import suppress
from typing import Iterable, Iterator, List, Sequence, Tuple

from . import placement
from .openings import FORWARD, HOOKS, PORTS, TO_PEERS, Openings, VipPort, normal_port, version_of
from .placement import ChainName, Listing, SpelledRule, WantedRule
from .trial import RuleText

_CAUSE = "The node's firewall could not be tried on a copy of its network: {}"
_NOTICE = "Notice: {}\ncloudvip's rules there are untested. Try the ports as a client, and as a banned one."
_FORWARDING = """{}
cloudvip_forwarding is auto or not set: expected `own` or `routed`, because only a trial shows whether your rules are \
meant to limit what the node forwards. The firewall was not changed.
  To leave the forwarding to your rules, write `cloudvip_forwarding: own`.
  To forward everything between the VIPs' interfaces, write `cloudvip_forwarding: routed`. If that needs new rules, \
the run then lists them, and asks for your consent."""
_RULES = """{}
So the following rules may lift a ban or a limit of yours, or have no effect. The firewall was not changed.
{}
  {}
  To have them tried, remove the cause and run the playbook again."""
PLACE_IN_CHAINS = (
    "Each would go before the first `drop` or `reject` of its chain that has no condition, or else at the end. You can "
    "also put them into your files where they belong, with their comments, and reload: cloudvip then leaves them there."
)


class UntriedError(ValueError):
    """A run is refused for lack of a trial. rules: those that a consent would add; empty if a consent cannot help."""

    def __init__(self, message: str, rules: Sequence[str] = ()) -> None:
        super().__init__(message)
        self.rules = list(rules)


def notice_or_refusal(wanted: Openings, cause: str, additions: Sequence[str], place: str) -> str:
    """Return the notice for a run that may go on without a trial. Raises UntriedError if it may not.

    :param additions: the texts of the rules that need consent
    :param place: says where the additions would go
    """
    reason = _CAUSE.format(cause)
    if wanted.forward and wanted.yields_forwarding:
        raise UntriedError(_FORWARDING.format(reason))
    rules = list(dict.fromkeys(additions))
    if rules and not wanted.add_untried:
        listed = "\n".join(f"    {rule}" for rule in rules)
        raise UntriedError(_RULES.format(reason, listed, place), rules)
    return _NOTICE.format(reason)


def still_named(port: VipPort, wanted: Openings) -> List[VipPort]:
    """Return the parts of an open port that the inventory still names."""
    if port.is_within(wanted.ports):
        return [port]
    return list(filter(None, map(port.overlap, wanted.ports)))


def new_ports(wanted: Openings, kept: Sequence[VipPort]) -> List[VipPort]:
    """Return the ports that nobody has decided on. A port of an earlier run has no rule if the owner admits it."""
    return [port for port in wanted.ports if not port.is_within([*wanted.before.ports, *kept])]


class RuleKeeper:
    """Takes the place of `RulePlacer`. `additions` collects the rules that need consent."""

    def __init__(self, wanted: Openings) -> None:
        self.additions: List[str] = []
        self._wanted = wanted

    def place(self, text: RuleText) -> List[SpelledRule]:
        """Return the rules that a form has to have, with the additions."""
        # The order is that of the text, so that a file without news is written as it is.
        numbered = sorted([*self._kept(text), *self._to_peers(text)], key=lambda each: each[0])
        rules = [rule for _number, some in numbered for rule in some]
        present = {rule.own_id for rule in rules}
        kept = [rule.wanted for rule in rules]
        new = [*self._for_ports(text.listing, kept), *self._for_forwarding(text.listing, kept)]
        added = [rule for rule in text.spelled(new) if rule.own_id not in present]
        self.additions += (f"chain {' '.join(rule.wanted.chain)}: {rule.line}" for rule in added)
        return placement.settled(text.listing, [*self._from_peers(text), *rules, *added])

    def _from_peers(self, text: RuleText) -> Iterator[SpelledRule]:
        for rule in text.spelled(placement.from_peers(text.listing, self._wanted)):
            # A ban daemon puts its chains first at each start, which is no reason to move a rule.
            last = _end_of(text.listing, rule.wanted.chain) if text.is_shared else 0
            yield rule._replace(wanted=rule.wanted._replace(tolerated=(0, last)))

    def _to_peers(self, text: RuleText) -> Iterator[Tuple[int, List[SpelledRule]]]:
        """Yield the rules of each output chain, after the number of the first one that is there."""
        numbers = {(chain, rule.own_id): rule.number for chain, _place, rule in text.listing.own()}
        for chain in _filtering(text.listing, TO_PEERS):
            earlier = text.spelled(placement.for_peers(self._wanted.before, chain, TO_PEERS))
            # An earlier run has left these out, because the owner's rules let them pass.
            needless = [rule for rule in earlier if (rule.wanted.chain, rule.own_id) not in numbers]
            every = text.spelled(placement.for_peers(self._wanted, chain, TO_PEERS))
            rules = [rule for rule in every if rule not in needless]
            found = (numbers.get((rule.wanted.chain, rule.own_id), sys.maxsize) for rule in rules)
            yield min(found, default=sys.maxsize), rules

    def _kept(self, text: RuleText) -> Iterator[Tuple[int, List[SpelledRule]]]:
        """Yield the number of each rule for clients that is there, and the rules that remain of it."""
        for chain, place, listed in text.listing.own():
            # A rule that was edited beyond recognition is removed.
            with suppress(ValueError):
                rule = text.read(chain, listed)._replace(place=place, tolerated=(place, place))
                parts = self._remaining_ports(rule) if rule.kind == PORTS else self._remaining_forwarding(rule)
                if parts == [rule]:
                    yield listed.number, [SpelledRule(rule, listed.own_id, listed.line)]
                else:
                    yield listed.number, [each for part in parts for each in text.spell(part)]

    def _remaining_ports(self, rule: WantedRule) -> List[WantedRule]:
        port = _port_of(rule)
        parts = still_named(port, self._wanted)
        if parts == [port]:
            return [rule]
        return [rule._replace(source=part.source, ports=part.ports) for part in parts]

    def _remaining_forwarding(self, rule: WantedRule) -> List[WantedRule]:
        if not self._is_forwarded(rule.chain):
            return []
        routed = placement.all_routed(self._wanted)
        if not routed:
            return [rule]
        ways = tuple(way for way in rule.ways or routed if way in routed)
        return [rule._replace(ways=ways)] if ways else []

    def _is_forwarded(self, chain: ChainName) -> bool:
        """Return whether the node is to forward packets of a chain's version of IP."""
        return self._wanted.forward and (4 in placement.versions_of(chain) or not self._wanted.interfaces)

    def _for_ports(self, listing: Listing, kept: Iterable[WantedRule]) -> Iterator[WantedRule]:
        ports = new_ports(self._wanted, [_port_of(rule) for rule in kept if rule.kind == PORTS])
        for chain in _filtering(listing, PORTS):
            place = _end_of(listing, chain)
            for address, protocol, numbers, source in ports:
                if version_of(address) in placement.versions_of(chain):
                    yield WantedRule(PORTS, chain, source, address, protocol, numbers, (), place, (place, place))

    def _for_forwarding(self, listing: Listing, kept: Iterable[WantedRule]) -> Iterator[WantedRule]:
        routed = placement.all_routed(self._wanted)
        ways = {way for rule in kept if rule.kind == FORWARD for way in rule.ways}
        has_rules = bool(routed) and ways.issuperset(routed)
        if has_rules or self._wanted.has_known_forwarding:
            return
        for chain in filter(self._is_forwarded, _filtering(listing, FORWARD)):
            place = _end_of(listing, chain)
            yield WantedRule(FORWARD, chain, ways=routed, place=place, tolerated=(place, place))


def _port_of(rule: WantedRule) -> VipPort:
    return normal_port(VipPort(rule.destination, rule.protocol, rule.ports, rule.source))


def _filtering(listing: Listing, kind: str) -> List[ChainName]:
    """Return the base chains for a kind of rule, except for those that accept everything without a rule."""
    hooked = {chain: drops for chain, (hook, drops) in listing.hooks.items() if hook == HOOKS[kind]}
    return [chain for chain, drops in hooked.items() if drops or listing.owners(chain)]


def _end_of(listing: Listing, chain: ChainName) -> int:
    """Return the last place in a chain that a packet can reach."""
    owners = listing.owners(chain)
    return next((place for place, rule in enumerate(owners) if rule.is_bare_refusal), len(owners))
