# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide from the nodes' fitness whether a group leaves its live holder. No input or output.

The engine recovers from a dead holder and from a failed check or service without this module. So do the claim and the
monitor from a VIP that has just failed, by the same rule as here: see base/failover.py.
"""

from typing import AbstractSet, List, Mapping, NamedTuple, Optional, Sequence

from cloudvip.base.clock import duration
from cloudvip.base.failover import successors
from cloudvip.base.fitness import (
    BEHIND,
    FAILED,
    INCOMPLETE,
    LAST_CHOICE,
    NO_TARGET,
    NOT_READY,
    PENDING,
    UNABLE,
    UNCERTAIN,
    UNPROVEN,
    Fitness,
)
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


class Situation(NamedTuple):
    """The facts about one group, as its holder sees them. All times are in seconds.

    peers: the fitness of the peers that report one. steady: for how long each node's fitness has been unchanged.
    moves: the ages of the moves in the budget. since_attempt: the time since the holder's last attempt failed.
    since_run: the time since a playbook run, 0 during one. preferred: the node to fail back to after `delay`, if any.
    pinned: why a person wants the group to stay. addresses: see Claim.servable().
    """

    holder: str
    own: Fitness
    peers: Mapping[str, Fitness]
    steady: Mapping[str, float]
    moves: Sequence[float]
    since_attempt: float
    since_run: float
    gives_way: bool
    preferred: str
    delay: int
    pinned: str
    addresses: AbstractSet[str] = frozenset()

    @property
    def grace(self) -> int:
        return _GRACE if self.since_run else _RUN_GRACE


class MoveDecision(NamedTuple):
    """Move to the first of `targets` that the engine accepts, or stay if there are none, because of `reason`.

    kind: the kind of move that was considered; empty if the group is where it belongs.
    wait: the seconds until the move, if only time has to pass. is_stuck: a person should be notified.
    """

    kind: str = ""
    reason: str = ""
    targets: Sequence[str] = ()
    wait: Optional[float] = None
    is_stuck: bool = False


def decide(situation: Situation) -> MoveDecision:
    """Return whether the group moves now, and why. Of several reasons to stay, return the most important one."""
    decisions = [each for each in (_recover(situation), _give_way(situation), _fail_back(situation)) if each.kind]
    return min(decisions, key=lambda each: not each.targets, default=MoveDecision())


def accepts(target: Fitness, holder: Fitness) -> bool:
    """Return whether a planned move loses nothing. A defect that the holder has too makes nothing worse."""
    return not target.has(*NOT_READY) and target.defects() <= holder.defects()


def is_last_choice(standby: Fitness, holder: Fitness, was_last_choice: bool, peers: Sequence[Fitness] = ()) -> bool:
    """Return whether the engine should elect a standby only if no other is left. A timed-out probe changes nothing."""
    if holder.has(INCOMPLETE):
        # Any node that knows all VIPs comes first, or two stale nodes would hand the group to each other.
        return standby.has(*UNABLE)
    if standby.is_healthier_than(holder) and not any(peer.is_healthier_than(standby) for peer in peers):
        # The holder wants to give the group to such a node, whatever its flaws, and keepalived takes no target.
        return False
    # If all of several peers are flawed too, an old failure must not keep this node from getting its turn.
    if standby.has(UNPROVEN) and (len(peers) <= 1 or not all(peer.has(UNPROVEN, *LAST_CHOICE) for peer in peers)):
        return True
    return standby.has(*LAST_CHOICE) or (was_last_choice and standby.has(UNCERTAIN))


def failback_reason(node: str, delay: int) -> str:
    """Return the reason that the history records for the release and the claim of a failback."""
    return f"failback: {node} has been healthy for {duration(delay)}"


def _recover(situation: Situation) -> MoveDecision:
    """Hand over a group with a VIP that nobody serves. A recovery has neither a budget nor an off switch."""
    own, peers = situation.own, situation.peers
    if own.has(INCOMPLETE):
        able = [node for node, peer in peers.items() if peer.defects() <= own.defects() and not peer.has(FAILED)]
        return _to_fittest(situation, RECOVERY, able, ())
    if not own.has(PENDING):
        return MoveDecision()
    targets = successors(own, peers, situation.addresses)
    if targets:
        return _when_steady(situation, RECOVERY, targets, ())
    return _to_none(situation, RECOVERY, [node for node in peers if peers[node].serves_more_than(own)])


def _give_way(situation: Situation) -> MoveDecision:
    healthier = [node for node, peer in situation.peers.items() if peer.serves_more_than(situation.own)]
    decision = _to_fittest(situation, GIVING_WAY, healthier, situation.moves)
    if decision.targets and not situation.gives_way:
        return MoveDecision(GIVING_WAY, "cloudvip_give_way is false", is_stuck=True)
    if decision.targets and len(situation.moves) >= MAX_MOVES:
        return MoveDecision(GIVING_WAY, _TOO_OFTEN, is_stuck=True)
    return decision if situation.own.defects() and not situation.own.has(PENDING) else MoveDecision()


def _to_fittest(situation: Situation, kind: str, nodes: List[str], moves: Sequence[float]) -> MoveDecision:
    peers = situation.peers
    fit = [node for node in nodes if not (_is_unfit(situation, node) or peers[node].has(*NO_TARGET))]
    fit.sort(key=lambda node: (len(peers[node].defects()), len(peers[node].flaws), node))
    return _when_steady(situation, kind, fit, moves) if fit else _to_none(situation, kind, nodes)


def _is_unfit(situation: Situation, node: str) -> bool:
    peer, own = situation.peers[node], situation.own
    return peer.has(*UNABLE) or (peer.loses_service(own) and not own.has(INCOMPLETE))


def _to_none(situation: Situation, kind: str, rejected: List[str]) -> MoveDecision:
    if not rejected or situation.steady[situation.holder] < situation.grace:
        return MoveDecision(kind, f"no other node has been fitter for {situation.grace} s")
    reasons = (f"{node} would not take over: {situation.peers[node].reason}" for node in rejected)
    return MoveDecision(kind, ". ".join(reasons), is_stuck=any(_is_unfit(situation, node) for node in rejected))


def _when_steady(situation: Situation, kind: str, nodes: List[str], moves: Sequence[float]) -> MoveDecision:
    if situation.steady[situation.holder] < situation.grace:
        return _to_none(situation, kind, [])
    targets = [node for node in nodes if situation.steady[node] >= situation.grace]
    if not targets or min([situation.since_attempt, *moves]) < _PAUSE:
        return MoveDecision(kind, "it is about to move to a fitter node")
    return MoveDecision(kind, situation.own.reason, targets)


def _fail_back(situation: Situation) -> MoveDecision:
    node, delay = situation.preferred, situation.delay
    if node in ("", situation.holder):
        return MoveDecision()
    if situation.pinned or node not in situation.peers:
        return MoveDecision(FAILBACK, situation.pinned or f"{node} does not report its health")
    if set(situation.peers[node].flaws) - {BEHIND}:
        return MoveDecision(FAILBACK, f"{node} is not ready: {situation.peers[node].reason}")
    if len(situation.moves) >= MAX_FAILBACKS:
        return MoveDecision(FAILBACK, _TOO_OFTEN, is_stuck=True)
    if not situation.since_run:
        return MoveDecision(FAILBACK, "a playbook is running")
    # A run only postpones the failback. If it restarted the delay, scheduled runs could prevent it for ever.
    after_run = min(delay, _RUN_GRACE) - situation.since_run
    pause = _PAUSE - min([situation.since_attempt, *situation.moves])
    wait = max(0, delay - min(situation.steady[node], situation.since_attempt), after_run, pause)
    return MoveDecision(FAILBACK, failback_reason(node, delay), () if wait else (node,), wait)
