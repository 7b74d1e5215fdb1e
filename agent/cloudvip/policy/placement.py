# SPDX-License-Identifier: GPL-3.0-or-later
"""Collect the facts for decide() in each round of the health service, start the moves, and report why groups stay."""

import math
from typing import Dict, List, Mapping, Optional, Tuple

from cloudvip.base.comparison import Situation
from cloudvip.base.config import Config
from cloudvip.base.fitness import BARRED, NO_TARGET, STALE, UNCERTAIN, UNHEALTHY, Fitness
from cloudvip.base.move_kinds import FAILBACK
from cloudvip.core.budget import MoveBudget
from cloudvip.core.events import STAYED, record_event
from cloudvip.core.mover import Mover
from cloudvip.core.pins import Pin
from cloudvip.engines.engine import Engine
from cloudvip.engines.exchange import HealthExchange, HealthMessage
from cloudvip.policy.attempt import Attempt
from cloudvip.policy.decision import Limits, MoveDecision, decide
from cloudvip.policy.disk_users import terminal_sessions
from cloudvip.report.doctor.staying import BY_HAND, DECISION


class Placement:
    """Decides about the groups that this node holds, and makes one attempt at a time to move those that are due."""

    def __init__(self, mover: Mover, config: Config, engine: Engine, exchange: HealthExchange) -> None:
        self._mover = mover
        self._config = config
        self._engine = engine
        self._exchange = exchange
        self._attempt: Optional[Attempt] = None
        # By group: the condition of each node, and when this node first saw it; and when the last attempt failed.
        self._since: Dict[str, Dict[Tuple[str, object], float]] = {}
        self._failed_at: Dict[str, float] = {}
        self._run_seen_at = -math.inf

    def step(self, own: HealthMessage, others: Mapping[str, HealthMessage]) -> List[str]:
        """Run one round, and return the groups that are failing back. Raises OSError."""
        now = self._mover.clock.monotonic()
        failures = {}
        if any(health.in_run for health in (own, *others.values())):
            self._run_seen_at = now
        # A claim that is still running decides by itself whether to give the group up.
        held = [group for group in own.held if self._mover.state.held(group)]
        self._since = {group: self._since.get(group, {}) for group in held}
        decisions = {
            group: self._decide(group, own, others, now) if group in held else MoveDecision()
            for group in self._config.groups
        }
        due = {group: decision for group, decision in decisions.items() if decision.targets}
        if due and not self._attempt:
            self._attempt = Attempt(self._mover, self._config, self._engine, self._exchange, due)
        if self._attempt and not self._attempt.step(decisions, others):
            failures = self._attempt.failures
            self._attempt = None
            self._failed_at.update(dict.fromkeys(failures, now))
        for group, decision in decisions.items():
            self._report(group, decision, own.fitness[group], failures.get(group, ""))
        # Copy the dictionary, because the attempt's thread may change it.
        moving = dict(self._attempt.due) if self._attempt else {}
        return [group for group, decision in moving.items() if decision.kind == FAILBACK]

    def _decide(self, group: str, own: HealthMessage, others: Mapping[str, HealthMessage], now: float) -> MoveDecision:
        peers = {node: self._peer_fitness(group, own, health) for node, health in others.items()}
        claim = self._mover.state.held(group)
        situation = Situation({vip.address for vip in claim.vips} if claim else set(), own.fitness[group], peers)
        decision = decide(situation, self._limits(group, own, self._steady_seconds(group, situation, now), now))
        # A shell delays the unmount, and so the clients. Unlike the other moves, a failback can wait for it.
        sessions = terminal_sessions(self._config, group) if decision.kind == FAILBACK and decision.targets else ""
        return MoveDecision(FAILBACK, sessions) if sessions else decision

    def _steady_seconds(self, group: str, situation: Situation, now: float) -> Dict[str, float]:
        """Return for how long each node's fitness has not changed in a way that matters."""
        holder = situation.holder
        has_vip_down = any(loss.is_total for loss in holder.defects)
        conditions: Dict[str, object] = {}
        conditions[self._config.node] = bool(holder.grave_defects), has_vip_down, holder.has(STALE)
        for node, peer in situation.peers.items():
            # A peer knows of closed flows only after the run of doctor that an attempt to move asks for.
            conditions[node] = peer.losses - peer.closed_flows, peer.has(*UNHEALTHY)
        before = self._since[group]
        self._since[group] = {each: before.get(each, now) for each in conditions.items()}
        return {node: now - since for (node, _condition), since in self._since[group].items()}

    def _limits(self, group: str, own: HealthMessage, steady: Mapping[str, float], now: float) -> Limits:
        config = self._config
        # The move that this attempt has put into the budget must not forbid itself.
        spent = self._attempt.spent.get(group) if self._attempt else None
        return Limits(
            holder=config.node,
            steady=steady,
            moves=[move.age for move in MoveBudget(self._mover).recent() if move.group == group and move.key != spent],
            since_attempt=now - self._failed_at.get(group, -math.inf),
            since_run=now - self._run_seen_at,
            gives_way=config.site.get("give_way") is not False,
            preferred=config.preferred_nodes.get(group, ""),
            delay=config.failback_delay,
            pinned=self._why_pinned(group, own),
        )

    def _why_pinned(self, group: str, own: HealthMessage) -> str:
        node = self._config.node
        if own.pins.get(group, Pin()).node == node:
            return f"an administrator has moved it to {node}; move it back yourself"
        return f"{node} is in maintenance" if self._mover.maintenance.read() else ""

    def _peer_fitness(self, group: str, own: HealthMessage, peer: HealthMessage) -> Fitness:
        """Return a peer's fitness. A peer with another program or configuration may only seem to be fitter."""
        fitness = peer.fitness_for(group, own.generation)
        is_comparable = peer.revision == own.revision or own.generation.has_missed(peer.generation)
        is_regrouping = bool(self._config.former_groups)
        if is_comparable and not is_regrouping:
            return fitness
        # No planned move can begin while a run changes the groups.
        if is_regrouping or own.in_run:
            fitness = fitness.with_flaw(BARRED)
        if fitness.has(*NO_TARGET):
            return fitness
        return fitness.with_flaw(UNCERTAIN, "a change has not reached all nodes (run site.yml)")

    def _report(self, group: str, decision: MoveDecision, own: Fitness, failure: str) -> None:
        """Store the decision for the reports. Notify once of a failed attempt, and once of a stuck group."""
        mover = self._mover
        before = mover.state.read(DECISION + group) or {}
        is_stuck = decision.is_stuck and not before.get("was_stuck")
        reason = decision.reason if is_stuck else failure
        if reason:
            mover.log.warning(f"health: {group} stays on this node: {reason}")
        if decision.kind and (is_stuck or (failure and not before.get("failure"))):
            text = f"{'no failback' if decision.kind == FAILBACK else own.reason}; {reason}; {BY_HAND}{group}"
            record_event(mover.state, mover.clock, STAYED, group, len(self._config.groups[group].vips), text)
        stored = dict(decision._asdict(), targets=list(decision.targets), failure=failure or before.get("failure"))
        stored["was_stuck"] = decision.is_stuck or before.get("was_stuck")
        mover.state.update(DECISION + group, stored if decision.kind else {})
