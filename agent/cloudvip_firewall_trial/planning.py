# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the rules that one base chain needs, their places, and the rules of the owner that forbid them.

A probe is a test packet. A catch-all drops unrelated traffic too, a ban drops only some addresses, and an aimed rule
closes the port, destination or interface for everybody. A rule for clients goes behind bans, and before the catch-all.
"""

import collections
import itertools
from typing import Dict, Iterable, Iterator, List, NamedTuple, Optional, Sequence, Tuple

from cloudvip.base.netcopy.fates import NODE
from cloudvip.base.netcopy.trace import ChainDecision
from cloudvip_firewall_trial.copies import TrialProbe
from cloudvip_firewall_trial.needs import FORWARD, PORTS, SPARE_LINK, Need
from cloudvip_firewall_trial.obstacles import AIMED, CATCH_ALL, UNCERTAIN, Obstacles, Path, Place, Skipped, StoppingRule

_Way = Tuple[str, str]


class ProbeOutcome(NamedTuple):
    """What becomes of a probe once the bans on its way are left out.

    catch_all: None if it gets in. passed: the bans, and the rules that aim at it. path, matched: of its last decision.
    """

    probe: TrialProbe
    path: Path
    catch_all: Optional[StoppingRule] = None
    passed: Tuple[StoppingRule, ...] = ()
    matched: Skipped = frozenset()

    @property
    def aimed(self) -> Optional[StoppingRule]:
        return next((each for each in self.passed if each.kind == AIMED), None)


class NeededRule(NamedTuple):
    """A rule that a base chain lacks. need: with only the ports of this rule.

    way: None for all of the need's. A "!" before an interface means all others.
    """

    need: Need
    place: Place
    way: Optional[_Way] = None


class ChainPlan:
    """The plan for one base chain. Raises CopyError.

    ignored: rules that count as absent.
    """

    def __init__(self, obstacles: Obstacles, needs: Sequence[Need], ignored: Skipped = frozenset()) -> None:
        self.obstacles = obstacles
        self.needs = needs
        self.ignored = ignored
        self.rules: List[NeededRule] = []
        self.is_left_to_owner = False
        # The needs that a rule of the owner's closes, each with one of its outcomes and that rule.
        self.closed: List[Tuple[Need, ProbeOutcome, StoppingRule]] = []
        parts = {need: self._split(need) for need in needs}
        typical = {
            (part, way): part.typical(way, obstacles.own)
            for part in itertools.chain(*parts.values())
            for way in part.ways
        }
        firsts = self.outcomes(clients[0] for each in typical.values() for clients in each)
        majorities = self._majorities([clients for each in typical.values() for clients in each], firsts)
        self.found = {key: [majorities[clients[0]] for clients in each] for key, each in typical.items()}
        for need, some in parts.items():
            self._add(need, some)

    def outcomes(self, probes: Iterable[TrialProbe], without: Skipped = frozenset()) -> Dict[TrialProbe, ProbeOutcome]:
        """Return for each probe the catch-all that drops it, if any, and the other rules that drop it earlier.

        A ban hides the rules behind it, so the probe is sent again without each rule that is not a catch-all.
        without: further rules that count as absent.
        """
        found = {}
        pending: Dict[Tuple[StoppingRule, ...], List[TrialProbe]] = {(): list(probes)}
        while pending:
            passed, some = pending.popitem()
            skipped = self.ignored.union(without, (each.step for each in passed))
            for probe, decision in self.decide(some, skipped).items():
                obstacle = None if decision.passes else self.obstacles.classify(probe, decision, skipped)
                if obstacle and obstacle.kind != CATCH_ALL and obstacle.step not in skipped:
                    pending.setdefault((*passed, obstacle), []).append(probe)
                else:
                    found[probe] = ProbeOutcome(probe, decision.path, obstacle, passed, decision.matched)
        return found

    def decide(
        self, probes: Iterable[TrialProbe], skipped: Optional[Skipped] = None
    ) -> Dict[TrialProbe, ChainDecision]:
        return self.obstacles.copies.decide(self.obstacles.base, probes, self.ignored if skipped is None else skipped)

    def leave_to_owner(self) -> None:
        """Do without any rule."""
        self.is_left_to_owner = True
        self.rules = []

    def _split(self, need: Need) -> List[Need]:
        """Return a need in ranges of ports that the rules treat alike."""
        if need.ports[0] == need.ports[1]:
            return [need]
        base = self.obstacles.base
        named = base.named(need.family).ports
        first, last = need.ports
        starts = sorted({first, *(port + step for port in named for step in (0, 1) if first < port + step <= last)})
        return [need._replace(ports=(start, end - 1)) for start, end in zip(starts, [*starts[1:], last + 1])]

    def _majorities(
        self, groups: Sequence[List[TrialProbe]], firsts: Dict[TrialProbe, ProbeOutcome]
    ) -> Dict[TrialProbe, ProbeOutcome]:
        """Return the outcome of most clients of each group, by its first probe. The others are exceptions.

        If the first client fares alike at several VIPs, or on several ways, so do the others.
        """

        def key_of(clients: List[TrialProbe]) -> object:
            first = firsts[clients[0]]
            return tuple(each.source for each in clients), first.probe.protocol, first.probe.port, first[1:4]

        examples = {key_of(clients): clients for clients in groups}
        outcomes = {**self.outcomes(each for clients in examples.values() for each in clients[1:]), **firsts}
        found = {}
        for clients in groups:
            example = [outcomes[each] for each in examples[key_of(clients)]]
            counts = collections.Counter((each.catch_all, each.aimed) for each in example)
            stopped = [each for each in example if each.catch_all]
            among = stopped if 2 * len(stopped) >= len(example) else [each for each in example if not each.catch_all]
            usual = max(among, key=lambda each: counts[each.catch_all, each.aimed])
            source = usual.probe.source
            found[clients[0]] = usual._replace(probe=next(each for each in clients if each.source == source))
        return found

    def _add(self, need: Need, parts: Sequence[Need]) -> None:
        if need.kind == FORWARD:
            self._add_forwarding(need)
        elif need.kind == PORTS:
            usual = [self.found[part, need.ways[0]][0] for part in parts]
            aimed = usual[0].aimed
            if aimed and all(each.aimed for each in usual):
                self.closed.append((need, usual[0], aimed))
            self.rules += _joined(rule for part in parts for rule in self._rules_of_ports(part))
        else:
            # The rules for the cluster's own traffic come first, so that no limit splits the cluster.
            usual = [self.found[part, need.ways[0]][0] for part in parts]
            if any(each.catch_all or each.passed for each in usual):
                self.rules.append(NeededRule(need, Place(self.obstacles.base.name, 0, 0)))
            stopped = [(need, outcome, each) for outcome in usual for each in outcome.passed if each.kind != UNCERTAIN]
            self.closed += stopped[:1]

    def _rules_of_ports(self, need: Need) -> List[NeededRule]:
        """Return the rules for all interfaces, except for those on which the clients get in already."""
        stopped = {way: self.found[need, way][0].catch_all for way in need.ways}
        admitted = [way[0] for way, obstacle in stopped.items() if not obstacle]
        general = stopped.pop((SPARE_LINK, NODE))
        found = []
        # A rule of iptables can leave out only one interface.
        if general and general.place and not general.is_by_interface and len(admitted) <= 1:
            found.append(NeededRule(need, general.place, (f"!{admitted[0]}", NODE) if admitted else None))
            stopped = {way: obstacle for way, obstacle in stopped.items() if obstacle != general}
        for way, obstacle in stopped.items():
            # On another interface than the VIP's, a catch-all of its own is a ban of that interface.
            if obstacle and obstacle.place and (way == need.ways[0] or not obstacle.is_by_interface):
                found.append(NeededRule(need, obstacle.place, way))
        return found

    def _add_forwarding(self, need: Need) -> None:
        places = {}
        for way in need.ways:
            stopping = [each.catch_all for each in self.found[need, way] if each.catch_all]
            first = min(stopping, key=_order, default=None)
            if first and first.place:
                places[way] = first
        if places and ((SPARE_LINK, SPARE_LINK) in need.ways or self._is_uniform(need, places)):
            first = min(places.values(), key=_order)
            self.rules += [NeededRule(need, first.place)] if first.place else []
        else:
            self.rules += [NeededRule(need, each.place, way) for way, each in places.items() if each.place]
        self.closed += self._cut_off(need)

    @staticmethod
    def _is_uniform(need: Need, places: Dict[_Way, StoppingRule]) -> bool:
        return len(places) == len(need.ways) and len({each.place for each in places.values()}) == 1

    def _cut_off(self, need: Need) -> Iterator[Tuple[Need, ProbeOutcome, StoppingRule]]:
        """Yield the interfaces from and to which the owner's rules forward nothing."""
        for name in dict.fromkeys(way[0] for way in need.ways if (SPARE_LINK, SPARE_LINK) not in need.ways):
            ways = [way for way in need.ways if name in way and (way[0] != way[1] or len(need.ways) == 1)]
            outcomes = [each for way in ways for each in self.found[need, way] if each.probe.port]
            aimed = outcomes[0].aimed
            if aimed and all(each.aimed for each in outcomes):
                text = f"the traffic that is routed through {name}"
                yield need._replace(text=text, interface=name), outcomes[0], aimed


def _order(obstacle: StoppingRule) -> List[int]:
    """Return a key by which the places are in the order in which a packet passes them."""
    position = obstacle.place.position if obstacle.place else obstacle.step.position
    return [*(step.position for step in obstacle.path[: obstacle.depth]), position]


def _joined(rules: Iterable[NeededRule]) -> List[NeededRule]:
    """Return the rules for ascending ports, with one for each run of ports that have the same place."""
    found: List[NeededRule] = []
    for rule in rules:
        for index, other in enumerate(found):
            if other[1:] == rule[1:] and other.need.ports[1] + 1 == rule.need.ports[0]:
                found[index] = rule._replace(need=rule.need._replace(ports=(other.need.ports[0], rule.need.ports[1])))
                break
        else:
            found.append(rule)
    return found
