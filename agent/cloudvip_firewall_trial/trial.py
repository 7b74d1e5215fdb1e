# SPDX-License-Identifier: GPL-3.0-or-later
"""The entry for the firewall's modules. Arguments and results are plain data, and each method raises ERRORS."""

import socket
from typing import Any, Dict, Iterator, List, Mapping, Optional, Sequence, Tuple

from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.netcopy import network
from cloudvip.base.netcopy.ipsets import IpSet
from cloudvip.base.netcopy.messages import CopyError
from cloudvip.base.netcopy.tables import FAMILIES, Table
from cloudvip.base.netcopy.trial import copying
from cloudvip_firewall_trial import drawing, proof
from cloudvip_firewall_trial.copies import Copies, TrialProbe, families_of
from cloudvip_firewall_trial.needs import FORWARD, PEERS, SPARE_LINK, Need, everyone_forwarded, needs_of, vip_link
from cloudvip_firewall_trial.obstacles import Conventions, Obstacles, Path, Skipped
from cloudvip_firewall_trial.planning import ChainPlan, NeededRule
from cloudvip_firewall_trial.rules import BaseChain

ERRORS = CopyError
CLOSED = "closed"
# Running routers have a rule of cloudvip, although the owner's rules forward by themselves.
WOULD_CLOSE = "would close"
_SECONDS = 90.0
_OF_TABLE = {"ip": (socket.AF_INET,), "ip6": (socket.AF_INET6,), "inet": (socket.AF_INET, socket.AF_INET6)}
_Data = Dict[str, Any]
# The command that loads some rules, and their text.
_Text = Tuple[Sequence[str], str]


class FirewallTrial:
    """The experiments for one set of openings. wanted: the fields of the modules' `Openings`."""

    def __init__(self, wanted: Mapping[str, Any]) -> None:
        self._yields = wanted["yields_forwarding"]
        self._vips = {port[0] for port in wanted["ports"]}
        forwarded = everyone_forwarded() if wanted["forward"] and not wanted["interfaces"] else []
        families = families_of([*wanted["peers"], *self._vips, *forwarded])
        with copying():
            self._node = network.read(families)
            self.needs = needs_of(wanted, self._node)
            places = {address: vip_link(address, wanted, self._node) for address in self._vips}
        links = [SPARE_LINK, *places.values(), *wanted["interfaces"]]
        copied = self._node.with_links(links).with_addresses(places)
        self.copies = Copies(copied, families, Deadline(Clock(), _SECONDS))
        self._bases: Dict[Tuple[Tuple[str, ...], str], List[BaseChain]] = {}
        self._plans: Dict[Tuple[str, Conventions], ChainPlan] = {}
        self._harms: Dict[Tuple[ChainPlan, str], List[proof.Harm]] = {}

    def plan(self, owners: _Text, now: _Text, conventions: Tuple[str, str]) -> _Data:
        """Return the `rules` that a firewall lacks, and the `problems` that forbid them.

        owners: its rules without those of cloudvip. now: with them. conventions: see Conventions.
        """
        rules: List[_Data] = []
        problems: List[_Data] = []
        for base in self._load(owners):
            plan = self.plan_of(base, Conventions(*conventions))
            rules += (_rule(base, each) for each in plan.rules)
            for need, outcome, obstacle in plan.closed:
                passes = self._passes(now, base, [outcome.probe])
                problems.append({**_problem(CLOSED, base, need, outcome.probe, obstacle.path), "passes": all(passes)})
            stopped = self.stopped_by_own_forwarding(plan)
            for probe in (probe for probe, passes in zip(stopped, self._passes(now, base, stopped)) if passes):
                problems.append(_problem(WOULD_CLOSE, base, None, probe, ()))
                break
        return {"rules": rules, "problems": problems}

    def prove(self, owners: _Text, changed: _Text, conventions: Tuple[str, str]) -> List[_Data]:
        """Return the problems of the rules that have been made by a plan."""
        problems: List[_Data] = []
        for base in self._load(owners):
            plan = self.plan_of(base, Conventions(*conventions))
            counterpart = self._counterpart(changed, base)
            if counterpart and plan.rules:
                key = (plan, counterpart.key())
                if key not in self._harms:
                    self._harms[key] = list(proof.harms(plan, counterpart))
                problems += (_problem(each.kind, base, each.need, each.probe, each.path) for each in self._harms[key])
        return problems

    def admits_peers(self, now: _Text) -> bool:
        """Return whether all packets from the other nodes get in."""
        for base in self._load(now):
            needs = [need for need in self._needs_of(base) if need.kind == PEERS]
            probes = [need.typical(need.ways[0], ())[0][0] for need in needs]
            if not all(each.passes for each in self.copies.decide(base, probes).values()):
                return False
        return True

    def plan_of(self, base: BaseChain, conventions: Conventions, ignored: Skipped = frozenset()) -> ChainPlan:
        """Return the plan of a base chain. The loaded rules and those for the boot are mostly the same."""
        key = (base.key(), conventions)
        if key not in self._plans:
            plan = ChainPlan(Obstacles(self.copies, base, self._vips, conventions), self._needs_of(base), ignored)
            if self._yields and plan.rules and base.hook == "forward" and self._forwards(plan):
                plan.leave_to_owner()
            self._plans[key] = plan
        return self._plans[key]

    @staticmethod
    def stopped_by_own_forwarding(plan: ChainPlan) -> List[TrialProbe]:
        """Return routed probes that a catch-all stops, in a chain whose forwarding is left to the owner."""
        outcomes = (each for some in plan.found.values() for each in some if plan.is_left_to_owner)
        return [each.probe for each in outcomes if each.catch_all and not each.passed]

    def bases_of(self, tables: Sequence[Table], ipsets: Sequence[IpSet] = ()) -> List[BaseChain]:
        """Return the base chains that declared traffic has to pass. Any of them can drop it, so each needs a plan.

        tables: loaded from the text of a ruleset, or read from the kernel for firewalld.
        """
        # A saved listing may have the tables of cloudvip's agent.
        usual = (
            each for each in tables if FAMILIES[each.family] in _OF_TABLE and each.name.split("_")[0] != "cloudvip"
        )
        bases = (BaseChain(table, chain.name, ipsets) for table in usual for chain in table.chains if chain.filters)
        return [base for base in bases if self._needs_of(base)]

    def _forwards(self, plan: ChainPlan) -> bool:
        """Return whether the owner's rules forward something between the routed interfaces."""
        needs = (need for need in plan.needs if need.kind == FORWARD)
        with copying():
            probes = [probe for need in needs for probe in drawing.between_hosts(plan.obstacles, need, self._node)]
        ways = {way for need in plan.needs for way in need.ways if way[0] != way[1] or len(need.ways) == 1}
        probes += (each.probe for (_need, way), some in plan.found.items() for each in some[:2] if way in ways)
        base = plan.obstacles.base
        return any(each.passes for each in self.copies.in_sequence(base, base.variant(plan.ignored), probes))

    def _needs_of(self, base: BaseChain) -> List[Need]:
        families = _OF_TABLE[FAMILIES[base.table.family]]
        return [need for need in self.needs if need.hook == base.hook and need.family in families]

    def _load(self, text: _Text) -> List[BaseChain]:
        key = (tuple(text[0]), text[1])
        if key not in self._bases:
            self._bases[key] = self.bases_of(*self.copies.load(*text))
        return self._bases[key]

    def _counterpart(self, text: _Text, base: BaseChain) -> Optional[BaseChain]:
        same = (each for each in self._load(text) if (str(each.table), each.name) == (str(base.table), base.name))
        return next(same, None)

    def _passes(self, text: _Text, base: BaseChain, probes: Sequence[TrialProbe]) -> Iterator[bool]:
        counterpart = self._counterpart(text, base) if probes else None
        decisions = self.copies.decide(counterpart, probes) if counterpart else {}
        return (probe not in decisions or decisions[probe].passes for probe in probes)


def _rule(base: BaseChain, rule: NeededRule) -> _Data:
    incoming, outgoing = rule.way or ("", "")
    return {
        **described(rule.need),
        **rule.place._asdict(),
        "table": str(base.table),
        "incoming": incoming,
        "outgoing": outgoing,
    }


def described(need: Optional[Need]) -> _Data:
    """Return a need's kind, its text, and what a rule for it has to match. An empty value stands for any."""
    need = need or Need("", "", "", "")
    first, last = need.ports
    return {
        "kind": need.kind,
        "text": need.text,
        "interface": need.interface,
        "source": "" if need.source.endswith("/0") else need.source,
        "destination": "" if need.destination.endswith("/0") else need.destination,
        "protocol": need.protocol,
        "ports": f"{first}-{last}" if last > first else str(first or ""),
    }


def _problem(problem: str, base: BaseChain, need: Optional[Need], probe: TrialProbe, path: Path) -> _Data:
    return {
        **described(need),
        "problem": problem,
        "table": str(base.table),
        "path": [tuple(step) for step in path],
        "example": str(probe),
    }
