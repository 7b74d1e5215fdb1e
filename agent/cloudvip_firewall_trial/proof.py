# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare a base chain that has cloudvip's rules with the owner's: only the declared traffic may fare better."""

from typing import Dict, Iterator, List, NamedTuple, Optional, Tuple

from cloudvip.base.netcopy.trace import ChainDecision
from cloudvip_firewall_trial import drawing
from cloudvip_firewall_trial.copies import TrialProbe
from cloudvip_firewall_trial.needs import FORWARD, PEERS, TO_PEERS, Need
from cloudvip_firewall_trial.obstacles import CATCH_ALL, UNCERTAIN, Path, Skipped, StoppingRule
from cloudvip_firewall_trial.planning import ChainPlan
from cloudvip_firewall_trial.rules import BaseChain

STAYS_CLOSED = "stays closed"
LIFTS = "lifts"
CLOSES = "closes"


class Harm(NamedTuple):
    """need: None if the probe is no declared traffic. path: of the owner's rule that is concerned."""

    kind: str
    need: Optional[Need]
    probe: TrialProbe
    path: Path


def harms(plan: ChainPlan, changed: BaseChain) -> Iterator[Harm]:
    """Yield what is wrong with the chain that has been made by a plan. Raises CopyError."""
    typical = {each.probe: (need, each) for (need, _way), some in plan.found.items() for each in some}
    probes = [*typical, *drawing.around(plan.obstacles, list(typical))]
    before = plan.decide(probes)
    after = plan.obstacles.copies.decide(changed, probes)
    ruled = {rule.need.text for rule in plan.rules}
    for probe, (need, outcome) in typical.items():
        is_usual = need.kind == FORWARD or probe[4:] == need.ways[0]
        if need.text in ruled and is_usual and not (after[probe].passes or outcome.passed):
            yield Harm(STAYS_CLOSED, need, probe, outcome.path)

    opened = {}
    for probe, decision in before.items():
        if decision.passes and not after[probe].passes:
            yield Harm(CLOSES, None, probe, decision.path)
        elif after[probe].passes and not decision.passes:
            covering = [need for need in plan.needs if need.covers(probe)]
            if not covering:
                yield Harm(LIFTS, None, probe, decision.path)
            elif not any(need.kind in (PEERS, TO_PEERS) for need in covering):
                opened[probe] = covering[0]
    for probe, ban in _bans(plan, {probe: before[probe] for probe in opened}):
        yield Harm(LIFTS, opened[probe], probe, ban.path)


def _bans(plan: ChainPlan, stopped: Dict[TrialProbe, ChainDecision]) -> Iterator[Tuple[TrialProbe, StoppingRule]]:
    """Yield the probes that a ban stops, or would stop if it did not stand behind the catch-all of its chain."""
    pending: Dict[Skipped, Dict[TrialProbe, ChainDecision]] = {plan.ignored: stopped}
    while pending:
        skipped, decisions = pending.popitem()
        following: Dict[StoppingRule, List[TrialProbe]] = {}
        for probe, decision in decisions.items():
            obstacle = plan.obstacles.classify(probe, decision, skipped)
            if obstacle.kind == CATCH_ALL:
                following.setdefault(obstacle, []).append(probe)
            elif obstacle.kind != UNCERTAIN or skipped == plan.ignored:
                yield probe, obstacle
        for catch_all, probes in following.items():
            if not plan.obstacles.base.is_end(catch_all.step):
                without = skipped | {catch_all.step}
                behind = {
                    probe: each for probe, each in plan.decide(probes, without).items() if _is_in(catch_all, each)
                }
                pending.setdefault(without, {}).update(behind)


def _is_in(catch_all: StoppingRule, decision: ChainDecision) -> bool:
    """Return whether a packet is refused before it leaves the chain of a catch-all."""
    depth = catch_all.depth
    has_same_calls = decision.path[:depth] == catch_all.path[:depth] and len(decision.path) > depth
    return has_same_calls and not decision.passes
