# SPDX-License-Identifier: GPL-3.0-or-later
"""Move a group away from a holder that cannot serve all of it, if another node is healthier ("giving way").

A move takes two steps. The holder first records the move in the budget that rate-limits such moves (core/budget.py). It
moves the group only when a healthier node has stored that record too and is still healthier. So the move is counted
even if the holder dies or its later messages are lost.
"""

import contextlib
import hashlib
import json
from typing import Dict, Iterator, List, Sequence, Set, Tuple

from cloudvip.base.config import Config
from cloudvip.base.process import ProcessError
from cloudvip.base.state import BusyError
from cloudvip.core import events
from cloudvip.core.budget import LONG_HEALTH, MoveBudget, VoluntaryMove
from cloudvip.core.mover import GIVING_WAY, MOVING, Mover
from cloudvip.engines.engine import Engine
from cloudvip.engines.exchange import HealthMessage
from cloudvip.engines.move import delivered_to, move, steering_to
from cloudvip.engines.steering import MoveError, Steering
from cloudvip.report.doctor import staying
from cloudvip.report.inquiry import ready_first

# Seconds for which another node must stay healthier before a move. Outlasts a firewall or network manager reload.
_GRACE_SECONDS = 10.0
# Seconds within which a peer has to confirm a recorded move.
CONFIRMATION = 30.0
# Name of the state file that stores, for each group, the digest of the last configuration with which this node either
# served the whole group or was its standby.
_PROVEN = "proven"


def healthier_peers(own: HealthMessage, others: Dict[str, HealthMessage], group: str) -> List[str]:
    """Return the peers that are known to serve strictly more of the group's VIPs than this node, the best one first."""
    healthier = {
        name: health
        for name, health in others.items()
        if health.revision == own.revision
        and not health.generation.has_missed(own.generation)
        and not health.unknown
        and group not in health.ineligible
        and health.unserved_vips(group) < own.unserved_vips(group)
    }
    return sorted(
        healthier, key=lambda name: (len(healthier[name].unserved_vips(group)), bool(healthier[name].connections), name)
    )


class GiveWay:
    """Decides when this node hands a group that it cannot fully serve to a healthier peer, and makes the move."""

    def __init__(self, mover: Mover, config: Config, engine: Engine) -> None:
        self._mover, self._config, self._engine = mover, config, engine
        self._budget = MoveBudget(mover)
        self._digest = hashlib.sha256(json.dumps(config.file.values(), sort_keys=True).encode("ascii")).hexdigest()
        self._proven = mover.durable.read(_PROVEN) or {}
        # By group: since when this holder has been healthy, since when a peer has been healthier, and the recorded move
        # that awaits a peer's confirmation, with its deadline.
        self._healthy: Dict[str, float] = {}
        self._healthier_since: Dict[str, float] = {}
        self._recorded: Dict[str, Tuple[VoluntaryMove, float]] = {}

    @property
    def is_pending(self) -> bool:
        """Return whether a move is under consideration, in which case step() needs fresh health data in every round."""
        return bool(self._healthier_since or self._recorded)

    def step(self, own: HealthMessage, others: Dict[str, HealthMessage]) -> None:
        """Compare this node's health with that of its peers, and move the groups that are due. Raises OSError."""
        held, now = set(self._mover.state.claimed_groups()), self._mover.clock.monotonic()
        self._update_budget(others, set(filter(own.serves, held)), now)
        self._mark_served({name for name in self._config.groups if name not in held or own.serves(name)})
        is_in_run = own.in_run or any(health.in_run for health in others.values())
        for group in self._config.groups:
            if group in held and group in own.unserved and not is_in_run:
                self._consider(group, own, {name: others[name] for name in healthier_peers(own, others, group)}, now)
                continue
            self._healthier_since.pop(group, None)
            self._recorded.pop(group, None)
            if group not in held or own.serves(group):
                staying.clear_cause(self._mover, group)

    def _update_budget(self, others: Dict[str, HealthMessage], healthy: Set[str], now: float) -> None:
        self._budget.merge(each for health in others.values() for each in health.moves)
        self._healthy = {group: self._healthy.get(group, now) for group in healthy}
        for group, since in self._healthy.items():
            if now - since >= LONG_HEALTH:
                self._budget.reset(group)

    def _mark_served(self, groups: Set[str]) -> None:
        if any(self._proven.get(group) != self._digest for group in groups):
            self._proven.update(dict.fromkeys(groups, self._digest))
            # A full disk must not stop the service.
            with contextlib.suppress(OSError):
                self._mover.durable.write(_PROVEN, self._proven)

    def _consider(self, group: str, own: HealthMessage, healthier: Dict[str, HealthMessage], now: float) -> None:
        if group in self._recorded:
            recorded, deadline = self._recorded[group]
            confirmed = [name for name, peer in healthier.items() if recorded.key in (m.key for m in peer.moves)]
            if now > deadline:
                del self._recorded[group]
                self._mover.log.warning(f"health: {group} stays on this node: no healthier node has confirmed the move")
            elif confirmed:
                del self._recorded[group]
                # Among equally healthy nodes, prefer the ones that have confirmed the move.
                self._move(group, own, {name: healthier[name] for name in (*confirmed, *healthier)})
            return
        cause = self._cause_to_stay(group)
        if cause != staying.cause(self._mover, group):
            staying.clear_cause(self._mover, group)
        if not healthier or staying.cause(self._mover, group):
            self._healthier_since.pop(group, None)
        elif now - self._healthier_since.setdefault(group, now) >= _GRACE_SECONDS and (
            cause or not self._budget.backoff_left(group)
        ):
            del self._healthier_since[group]
            if cause:
                self._stay(group, cause, own.why)
            else:
                self._record(group, list(healthier))

    def _cause_to_stay(self, group: str) -> str:
        if self._config.site.get("give_way") is False:
            return staying.OFF
        # A playbook run updates the nodes one by one, and may be interrupted. Until the holder has served the new
        # configuration once, a standby may look healthier only because the run updated it first.
        if self._proven.get(group) != self._digest:
            return staying.RUN
        return staying.LIMIT if self._budget.is_exhausted(group) else ""

    def _stay(self, group: str, cause: str, why: str) -> None:
        mover = self._mover
        staying.store_cause(mover, group, cause)
        text, remedy = staying.explanation(mover, group, cause)
        reason = f"{why}; {text}; {remedy}"
        mover.log.warning(f"health: {group} stays on this node: {reason}")
        events.record_event(
            mover.state, mover.clock, events.STAYED, group, len(self._config.groups[group].vips), reason
        )

    def _record(self, group: str, nodes: Sequence[str]) -> None:
        with self._attempt(group), self._mover.state.lock(MOVING + group):
            self._steering(group, nodes)
            recorded = self._budget.spend(group, self._config.node)
            self._recorded[group] = recorded, self._mover.clock.monotonic() + CONFIRMATION

    def _move(self, group: str, own: HealthMessage, healthier: Dict[str, HealthMessage]) -> None:
        mover = self._mover
        with self._attempt(group), mover.state.lock(MOVING + group):
            nodes = ready_first(self._engine, mover, self._config, group, own, healthier)
            steering = self._steering(group, nodes)
            mover.state.write(GIVING_WAY + group, {"reason": own.why})
            move(mover, self._config, {group: steering}, lambda ended: mover.log.warning("health: " + ended.result))

    def _steering(self, group: str, nodes: Sequence[str]) -> Steering:
        """Return how to make the engine move the group to one of `nodes`. Raises MoveError and ProcessError."""
        steering = steering_to(self._engine, self._mover, self._config, group, nodes)
        # Raises if the cloud API is unreachable: no other node could then claim the VIPs that this node still serves.
        delivered_to(self._mover, self._config, group)
        return steering

    @contextlib.contextmanager
    def _attempt(self, group: str) -> Iterator[None]:
        try:
            yield
        except (BusyError, MoveError, ProcessError) as error:
            self._mover.log.warning(f"health: {group} stays on this node: {error}")
        finally:
            self._mover.state.remove(GIVING_WAY + group)
