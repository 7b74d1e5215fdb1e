# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether the health service moves a group off its live holder now. No input or output.

base/comparison.py says whether a peer would serve more. This module adds the limits of a planned move, and failback.
The engine recovers from a dead holder and from a failed check or service without it.
"""

from typing import Mapping, NamedTuple, Optional, Sequence

from cloudvip.base.clock import duration
from cloudvip.base.comparison import Comparison, Situation, compare, shortfall
from cloudvip.base.fitness import BEHIND, NOT_READY, STALE, UNTRIED, Fitness
from cloudvip.base.move_kinds import FAILBACK, GIVING_WAY, RECOVERY
from cloudvip.core.budget import MAX_FAILBACKS, MAX_MOVES

# Seconds for which another node must be fitter before a move. This outlasts a firewall or network manager reload.
_GRACE = 10
# The same during a playbook run, which changes the nodes one after the other. A failback also waits this long after a
# run, because the playbook reads its final verdict after it has released its lock.
_RUN_GRACE = 60
# Seconds between two moves of a group, or two attempts.
_PAUSE = 30
_TOO_OFTEN = f"the group has moved or tried to move too often (at most {MAX_MOVES} times an hour)"


class Limits(NamedTuple):
    """What may delay or forbid a planned move of one group from the node `holder`. All times are in seconds.

    steady: for how long each node's fitness has been unchanged. moves: the ages of the moves in the budget.
    since_attempt: the time since the holder's last attempt failed. since_run: since a playbook run, 0 during one.
    gives_way: the value of cloudvip_give_way. preferred: the node to fail back to after `delay`, if any.
    pinned: why a person wants the group to stay.
    """

    holder: str
    steady: Mapping[str, float]
    moves: Sequence[float]
    since_attempt: float
    since_run: float
    gives_way: bool
    preferred: str
    delay: int
    pinned: str

    @property
    def grace(self) -> int:
        return _GRACE if self.since_run else _RUN_GRACE

    def is_steady(self, node: str) -> bool:
        return self.steady[node] >= self.grace


class MoveDecision(NamedTuple):
    """Move to the first of `targets` that the engine accepts, or stay if there are none, because of `reason`.

    kind: the kind of move that was considered; empty if the group is where it belongs.
    wait: the seconds until the move, if only time has to pass. is_stuck: a person should be notified.
    is_try: the group should come back if the target turns out to serve less.
    """

    kind: str = ""
    reason: str = ""
    targets: Sequence[str] = ()
    wait: Optional[float] = None
    is_stuck: bool = False
    is_try: bool = False


def decide(situation: Situation, limits: Limits) -> MoveDecision:
    """Return whether the group moves now, and why. A reason of the comparison precedes one of the failback."""
    for_gain = _move_for_gain(situation, limits)
    failback = _fail_back(situation, limits)
    return for_gain if for_gain.targets or (for_gain.kind and not failback.targets) else failback


def accepts(target: Fitness, holder: Fitness) -> bool:
    """Return whether a person's move loses nothing. A defect that the holder has too makes nothing worse."""
    return not target.has(*NOT_READY) and not shortfall(target, holder)


def failback_reason(node: str, delay: int) -> str:
    """Return the reason that the history records for the release and the claim of a failback."""
    return f"failback: {node} has been healthy for {duration(delay)}"


def _move_for_gain(situation: Situation, limits: Limits) -> MoveDecision:
    """Decide whether a defective or out-of-date holder hands the group to a peer that would serve more."""
    holder = situation.holder
    if not (holder.defects or holder.has(STALE)):
        return MoveDecision()
    comparison = compare(situation)
    kind = _kind_of(holder, comparison)
    if not comparison.targets:
        needs_repair = any(objection.needs_repair for objection in comparison.objections.values())
        return MoveDecision(kind, comparison.reason, is_stuck=needs_repair and limits.is_steady(limits.holder))

    targets = [node for node in comparison.targets if limits.is_steady(node)]
    # A recovery has neither a budget nor an off switch.
    moves = limits.moves if comparison.is_voluntary else ()
    has_paused = min([limits.since_attempt, *moves]) >= _PAUSE
    if not (targets and limits.is_steady(limits.holder) and has_paused):
        return MoveDecision(kind, f"it is about to move: {comparison.reason}")
    if comparison.is_voluntary and not limits.gives_way:
        return MoveDecision(kind, f"{comparison.reason}, but cloudvip_give_way is false", is_stuck=True)
    if len(moves) >= MAX_MOVES:
        return MoveDecision(kind, f"{comparison.reason}, but {_TOO_OFTEN}", is_stuck=True)
    reason = "; ".join(filter(None, (holder.reason, comparison.reason)))
    return MoveDecision(kind, reason, targets, is_try=not (situation.serves_nothing or comparison.is_return))


def _kind_of(holder: Fitness, comparison: Comparison) -> str:
    if comparison.targets:
        return GIVING_WAY if comparison.is_voluntary else RECOVERY
    return RECOVERY if any(loss.is_total for loss in holder.defects) else GIVING_WAY


def _fail_back(situation: Situation, limits: Limits) -> MoveDecision:
    node = limits.preferred
    if node in ("", limits.holder):
        return MoveDecision()
    if limits.pinned:
        return MoveDecision(FAILBACK, limits.pinned)
    if node not in situation.peers:
        return MoveDecision(FAILBACK, f"{node} does not report its health")
    # An untried firewall makes nothing worse if the holder's is untried too.
    harmless = {BEHIND, UNTRIED} if situation.holder.has(UNTRIED) else {BEHIND}
    if set(situation.peers[node].flaws) - harmless:
        return MoveDecision(FAILBACK, f"{node} is not ready: {situation.peers[node].reason}")
    if len(limits.moves) >= MAX_FAILBACKS:
        return MoveDecision(FAILBACK, _TOO_OFTEN, is_stuck=True)
    if not limits.since_run:
        return MoveDecision(FAILBACK, "a playbook is running")
    until_healthy = limits.delay - min(limits.steady[node], limits.since_attempt)
    # A run only postpones the failback. If it restarted the delay, scheduled runs could prevent it for ever.
    until_after_run = min(limits.delay, _RUN_GRACE) - limits.since_run
    until_after_pause = _PAUSE - min([limits.since_attempt, *limits.moves])
    wait = max(0, until_healthy, until_after_run, until_after_pause)
    return MoveDecision(FAILBACK, failback_reason(node, limits.delay), () if wait else (node,), wait)
