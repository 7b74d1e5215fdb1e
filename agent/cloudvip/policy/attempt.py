# SPDX-License-Identifier: GPL-3.0-or-later
"""One attempt of the health service to move groups. The service keeps running meanwhile, and keeps deciding.

The targets of a voluntary move first run doctor, which may change the decision: it fails without the cloud's API, for
example. The holder has to reach the API too. The move is then recorded in the budget, and begins only when a target has
stored that record too, so that it counts even if the holder dies. A recovery needs none of this.
"""

import contextlib
from typing import Callable, Dict, Iterator, Mapping, Tuple

from cloudvip.base import crash
from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config
from cloudvip.base.fitness import BEHIND, CHECKED
from cloudvip.base.move_kinds import FAILBACK, RECOVERY
from cloudvip.base.process import ProcessError
from cloudvip.base.state import BusyError
from cloudvip.core.budget import MoveBudget
from cloudvip.core.mover import Mover
from cloudvip.core.record import Turns
from cloudvip.engines.engine import Engine
from cloudvip.engines.exchange import HealthExchange, HealthMessage
from cloudvip.engines.move import PlannedMove, delivered_to, locked_for_move, move, steering_to
from cloudvip.engines.steering import MoveError, Steering
from cloudvip.policy.decision import MoveDecision
from cloudvip.policy.examiner import ANSWER_TIMEOUT, new_token

# Seconds within which a target has to confirm a recorded move.
_CONFIRMATION = 30.0


class Attempt:
    """Moves groups in parallel. A group that is refused does not hold up the others.

    due: the decisions that are still being carried out. spent: the keys of their moves. failures: by group.
    """

    def __init__(
        self, mover: Mover, config: Config, engine: Engine, exchange: HealthExchange, due: Dict[str, MoveDecision]
    ) -> None:
        self._mover = mover
        self._config = config
        self._engine = engine
        self._exchange = exchange
        self.due = due
        self.spent: Dict[str, Tuple[str, int, str]] = {}
        self.failures: Dict[str, str] = {}
        self._decisions: Mapping[str, MoveDecision] = {}
        self._others: Mapping[str, HealthMessage] = {}
        self._token = new_token()
        self._rounds = self._run()

    def step(self, decisions: Mapping[str, MoveDecision], others: Mapping[str, HealthMessage]) -> bool:
        """Go on with this round's decisions and health. Return False when the attempt is over. Raises OSError."""
        self._decisions = decisions
        self._others = others
        return next(self._rounds, False)

    def _run(self) -> Iterator[bool]:
        """Make the attempt, and yield whenever it has to wait for the next round."""
        yield from self._await(ANSWER_TIMEOUT, "answered, or lacks the connections", self._is_ready)
        for group, decision in list(self.due.items()):
            with self._refusable(group):
                self._steering(group)
                if decision.kind != RECOVERY:
                    # Raises if the API is unreachable: this node could then not take the group back after a failure.
                    delivered_to(self._mover, self._config, group)
                    self.spent[group] = MoveBudget(self._mover).spend(group, self._config.node).key
        yield from self._await(_CONFIRMATION, "confirmed the move", self._has_confirmed)
        thread = crash.start_thread(self._move) if self.due else None
        while thread and thread.is_alive():
            yield True

    def _is_ready(self, group: str, peer: HealthMessage) -> bool:
        decision = self.due[group]
        fitness = peer.fitness[group]
        if decision.kind == RECOVERY:
            # Doctor would wait for an API that may be down. The target makes a takeover check by itself.
            return fitness.check == CHECKED or not decision.is_try
        is_behind = decision.kind == FAILBACK and fitness.has(BEHIND)
        return self._token in (peer.answered or ()) and not is_behind

    def _has_confirmed(self, group: str, peer: HealthMessage) -> bool:
        return group not in self.spent or self.spent[group] in (each.key for each in peer.moves)

    def _await(self, seconds: float, action: str, has_acted: Callable[[str, HealthMessage], bool]) -> Iterator[bool]:
        """Wait for all targets. Drop those that are late, or that the latest decision no longer names."""
        deadline = Deadline(self._mover.clock, seconds)
        while True:
            awaited = set()
            is_late = deadline.remaining() <= 0
            for group, before in list(self.due.items()):
                latest = self._decisions[group]
                named = [node for node in latest.targets if node in before.targets and latest.kind == before.kind]
                done = [node for node in named if has_acted(group, self._others[node])]
                awaited |= set(named).difference(done)
                self.due[group] = latest._replace(targets=done if is_late else named)
                if not self.due[group].targets:
                    self._fail(group, f"{named[0]} has not {action}" if named else latest.reason)
            with self._refusable(*self.due):
                self._exchange.request(self._token, () if is_late else awaited)
            if is_late or not awaited:
                return
            yield True

    def _steering(self, group: str) -> Steering:
        steering = steering_to(self._engine, self._mover, self._config, group, self.due[group].targets)
        if steering.source != self._config.node:
            raise MoveError(f"the engine has placed the group on {steering.source}")
        return steering

    def _move(self) -> None:
        steerings = {}
        with contextlib.ExitStack() as stack:
            for group, decision in list(self.due.items()):
                with self._refusable(group):
                    stack.enter_context(locked_for_move(self._mover, group, decision.reason))
                    steerings[group] = self._steering(group)
                    if decision.is_try:
                        self._mover.record(group).change(Turns, offered_at=self._mover.clock.monotonic())
            with self._refusable(*steerings):
                recoveries = [group for group in steerings if self.due[group].kind == RECOVERY]
                move(self._mover, self._config, steerings, self._ended, recoveries=recoveries)

    def _ended(self, ended: PlannedMove) -> None:
        if ended.failure:
            self._fail(ended.group, ended.result)
        else:
            self._mover.log.warning(f"health: {self.due[ended.group].kind}: {ended.result}")

    def _fail(self, group: str, reason: str) -> None:
        self.due.pop(group, None)
        self.failures[group] = reason

    @contextlib.contextmanager
    def _refusable(self, *groups: str) -> Iterator[None]:
        try:
            yield
        except (BusyError, MoveError, ProcessError, OSError) as error:
            for group in groups:
                self._fail(group, str(error))
