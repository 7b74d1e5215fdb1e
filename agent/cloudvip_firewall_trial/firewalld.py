# SPDX-License-Identifier: GPL-3.0-or-later
"""The experiments with the table that firewalld has loaded. The names of its chains tell their zones and policies."""

import contextlib
import re
from typing import Any, Container, Dict, Iterator, List, Mapping, Sequence, Tuple

from cloudvip.base.netcopy.messages import CopyError
from cloudvip.base.netcopy.tables import NftRule, verdict_of
from cloudvip.base.netcopy.trace import ChainStep
from cloudvip.base.nftables import list_foreign_table, listed_rule
from cloudvip.base.process import ProcessError
from cloudvip_firewall_trial import drawing
from cloudvip_firewall_trial.copies import TrialProbe, families_of
from cloudvip_firewall_trial.needs import FORWARD, PEERS, PORTS, TO_PEERS, Need
from cloudvip_firewall_trial.obstacles import Conventions, Path, Skipped
from cloudvip_firewall_trial.planning import ChainPlan, ProbeOutcome
from cloudvip_firewall_trial.rules import BaseChain, only_accepts, refuses
from cloudvip_firewall_trial.trial import FirewallTrial, described

_TABLE = "inet firewalld"
_PARTS = "pre|log|deny|allow|post"
_OF_POLICY = re.compile(rf"filter_[A-Z]+_policy_(.+?)(?:_(?:{_PARTS}))?")
_OF_ZONE = re.compile(rf"filter_(?:IN|FWD[IO]?)_(.+?)(?:_({_PARTS}))?")
# The chains with the targets of the zones, and with the rejection at the end.
_DEFAULTS = rf"filter_(?:(?:INPUT|FORWARD|OUTPUT)\w*|(?:IN|FWD[IO]?)_(?!policy_|.*_(?:{_PARTS})$).*)"
_Data = Dict[str, Any]


class FirewalldTrial:
    """Tries the declared traffic on firewalld's rules without those of cloudvip. The methods raise ERRORS.

    forwarding_zones: the zones whose forwarding may be cloudvip's doing.
    port_zones: the zones and policies of others in which cloudvip has rich rules for the VIPs' ports.
    """

    def __init__(self, wanted: Mapping[str, Any], forwarding_zones: Sequence[str], port_zones: Sequence[str]) -> None:
        self._trial = FirewallTrial(wanted)
        self._forwarding_zones = forwarding_zones
        self._port_zones = port_zones
        tables = self._trial.copies.read(_TABLE)
        if not tables:
            raise CopyError(f"there is no table {_TABLE}, as with the backend iptables")
        self._plans = [
            self._trial.plan_of(base, Conventions(_DEFAULTS), frozenset(self._own_steps(base)))
            for base in self._trial.bases_of(tables)
        ]
        self._listing = ""

    def ports(self) -> List[_Data]:
        """Return each range of declared ports, with the zones or policies that admit its clients on all interfaces."""
        found = []
        for plan in self._plans:
            for need in dict.fromkeys(need for need, _way in plan.found if need.kind == PORTS):
                outcomes = [plan.found[need, way][0] for way in need.ways[:-1] or need.ways]
                is_admitted = not any(each.catch_all for each in outcomes)
                found.append({**described(need), "admitted_by": [_section(e.path) for e in outcomes if is_admitted]})
        return found

    def leaves_forwarding(self) -> bool:
        """Return whether the owner's zones and policies are to say what is forwarded, and keep something from it."""
        return any(plan.is_left_to_owner for plan in self._plans)

    def stops_outgoing(self) -> bool:
        return any(rule.need.kind == TO_PEERS for plan in self._plans for rule in plan.rules)

    def closing(self, ban_zones: Container[str]) -> Iterator[_Data]:
        """Yield declared traffic that a rich rule or a policy stops for all clients, and whether it `passes` now.

        ban_zones: the zones whose targets are bans. They concern only the other nodes here.
        """
        for plan in self._plans:
            base = plan.obstacles.base
            found = [(self._found(base, need, rule.path), each.probe) for need, each, rule in plan.closed]
            found += [(self._catch_all(base, need, each), each.probe) for need, each in self._stopped_in_sections(plan)]
            found += self._banned_peers(plan, ban_zones)
            now = plan.decide((probe for _problem, probe in found), frozenset())
            yield from ({**problem, "passes": now[probe].passes} for problem, probe in found)

    def catch_alls(self) -> Iterator[_Data]:
        """Yield the catch-alls of zones that stop the clients of a port on the VIP's interface."""
        for plan in self._plans:
            for (need, way), (outcome, *_others) in plan.found.items():
                if need.kind == PORTS and way == need.ways[0] and _meets_catch_all_of_zone(outcome):
                    yield self._catch_all(plan.obstacles.base, need, outcome)

    def bans(self, kind: str) -> List[_Data]:
        """Return the bans that stop a part of some kind of declared traffic."""
        found = {}
        for plan in self._plans:
            needs = [need for need in plan.needs if need.kind == kind]
            examples = [each.probe for (need, _way), some in plan.found.items() for each in some if need.kind == kind]
            probes = [each for each in drawing.around(plan.obstacles, examples) if any(n.covers(each) for n in needs)]
            for outcome in _past_catch_alls_of_zones(plan, probes):
                for ban in (each for each in outcome.passed if each.path not in found):
                    need = next(need for need in needs if need.covers(outcome.probe))
                    found[ban.path] = self._found(plan.obstacles.base, need, ban.path)
        return list(found.values())

    @staticmethod
    def _stopped_in_sections(plan: ChainPlan) -> Iterator[Tuple[Need, ProbeOutcome]]:
        """Yield the clients that a catch-all of the owner's stops. No policy can precede it and follow its bans."""
        for need in (each for each in plan.needs if each.kind in (PORTS, FORWARD) and not plan.is_left_to_owner):
            ways = need.ways[:1] if need.kind == PORTS else need.ways
            outcomes = [some[0] for (part, way), some in plan.found.items() if part.text == need.text and way in ways]
            if all(each.catch_all and not re.fullmatch(_DEFAULTS, each.path[-1].chain) for each in outcomes):
                yield need, outcomes[0]

    @staticmethod
    def _banned_peers(plan: ChainPlan, ban_zones: Container[str]) -> Iterator[Tuple[_Data, TrialProbe]]:
        for (need, _way), (outcome, *_others) in plan.found.items():
            jumps = plan.obstacles.base.rules_at(outcome.matched) if need.kind == PEERS and outcome.catch_all else []
            for section in (_section((ChainStep(verdict_of(rule)[1], 0),)) for rule in jumps):
                if section[0] == "zone" and section[1] in ban_zones and not section[2]:
                    yield {**described(need), "section": section, "rule": f"source {need.source}"}, outcome.probe

    def _own_steps(self, base: BaseChain) -> Iterator[ChainStep]:
        for chain, rules in base.chains.items():
            kind, name, part = _section((ChainStep(chain, 0),))
            steps = {ChainStep(chain, position): rule for position, rule in enumerate(rules)}
            if kind == "policy" and name.startswith("cloudvip-"):
                yield from steps
            elif kind == "zone" and chain.startswith("filter_FWD"):
                yield from steps if name in self._forwarding_zones and part == "allow" else ()
            elif name in self._port_zones and chain.endswith("_post"):
                yield from (step for step, rule in steps.items() if self._is_for_a_port(base, rule))

    def _is_for_a_port(self, base: BaseChain, rule: NftRule) -> bool:
        """Return whether a rule looks like one of cloudvip's. firewalld does not mark the rules that it makes."""
        vips = {need.destination for need in self._trial.needs if need.kind == PORTS}
        named = (address for family in families_of(vips) for address in base.values_of([rule], family).addresses)
        is_limited = any(each.name == "limit" for each in rule.expressions)
        return only_accepts(rule) and not is_limited and not vips.isdisjoint(named)

    def _catch_all(self, base: BaseChain, need: Need, outcome: ProbeOutcome) -> _Data:
        return {**self._found(base, need, outcome.path), "is_catch_all": True}

    def _found(self, base: BaseChain, need: Need, path: Path) -> _Data:
        """Describe the rule at which a path ends. `from_end` counts the refusals of its chain from that rule on."""
        if not self._listing:
            with contextlib.suppress(ProcessError):
                self._listing = list_foreign_table(_TABLE)
        texts = (listed_rule(self._listing, rule.handle) for rule in base.rules_at(path))
        # The jumps without a condition say nothing.
        shown = [text for text in texts if text and not text.startswith(("jump ", "goto "))]
        from_end = sum(map(refuses, base.chains[path[-1].chain][path[-1].position :]))
        return {**described(need), "section": _section(path), "rule": ", then ".join(shown), "from_end": from_end}


def _meets_catch_all_of_zone(outcome: ProbeOutcome) -> bool:
    """Return whether a probe ends at a rich rule with a positive priority that stops unrelated traffic too."""
    kind, _name, part = _section(outcome.path)
    return bool(outcome.catch_all) and (kind, part) == ("zone", "post")


def _past_catch_alls_of_zones(plan: ChainPlan, probes: Sequence[TrialProbe]) -> List[ProbeOutcome]:
    """Return the outcomes of probes with the bans behind such a catch-all, which a rule before it would lift."""
    without: Skipped = frozenset()
    while True:
        outcomes = list(plan.outcomes(probes, without).values())
        catch_alls = {each.path[-1] for each in outcomes if _meets_catch_all_of_zone(each)}
        if catch_alls <= without:
            return outcomes
        without |= catch_alls


def _section(path: Path) -> List[str]:
    """Return the policy or the zone in which a path ends, as its kind, its name, and the part of a zone."""
    policy = _OF_POLICY.fullmatch(path[-1].chain)
    if policy:
        return ["policy", policy[1], ""]
    zone = _OF_ZONE.fullmatch(path[-1].chain)
    if zone:
        return ["zone", zone[1], zone[2] or ""]
    return ["", "", ""]
