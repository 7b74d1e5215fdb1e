# SPDX-License-Identifier: GPL-3.0-or-later
"""`cloudvip health --fail-back`: one attempt at the failbacks that the health service has found due."""

import contextlib
import signal
import sys
from typing import Dict, Iterator, Sequence

from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config
from cloudvip.base.process import ProcessError
from cloudvip.base.state import BusyError
from cloudvip.cli.targets import MoveTargets
from cloudvip.core.budget import MoveBudget, VoluntaryMove
from cloudvip.core.failback import AT_LIMIT, PendingFailback, failback_reason, pending_failback
from cloudvip.core.mover import GIVING_WAY, MOVING, Mover
from cloudvip.core.run_lease import is_playbook_running
from cloudvip.engines.engine import Engine
from cloudvip.engines.move import PlannedMove, delivered_to, move, steering_to
from cloudvip.engines.registry import active_engine
from cloudvip.engines.steering import MoveError, Steering
from cloudvip.report.failback import IN_RUN
from cloudvip.report.give_way import CONFIRMATION

# Seconds between two queries of the preferred node's health.
_PAUSE = 0.5


def run(mover: Mover, groups: Sequence[str]) -> None:
    """Fail these groups back, as far as they are still due. Raises ConfigError and OSError."""
    # Turn SIGTERM into SystemExit, so that a move in progress can undo its temporary changes to the engine.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    config = mover.config()
    pending = filter(None, (pending_failback(mover, config, group) for group in groups))
    FailbackAttempt(mover, config, active_engine(config)).run([each for each in pending if not each.seconds_left])


class FailbackAttempt:
    """Asks for the preferred nodes' verdicts, counts the moves in the budget, and moves the groups in parallel."""

    def __init__(self, mover: Mover, config: Config, engine: Engine) -> None:
        self._mover, self._config, self._engine = mover, config, engine
        self._targets, self._budget = MoveTargets(engine, mover, config), MoveBudget(mover)
        # The failbacks that have neither failed nor ended, by group.
        self._open: Dict[str, PendingFailback] = {}

    def run(self, failbacks: Sequence[PendingFailback]) -> None:
        """Make the attempt. A group that is refused does not hold up the others. Raises OSError."""
        state, self._open = self._mover.state, {failback.group: failback for failback in failbacks}
        recorded, steerings = {}, {}
        with contextlib.ExitStack() as stack:
            for failback in failbacks:
                stack.enter_context(failback.attempt())
            for group, failback in list(self._open.items()):
                with self._step(group):
                    recorded[group] = self._record(failback)
            for group, failback in list(self._open.items()):
                with self._step(group):
                    self._await_confirmation(failback.node, recorded[group])
            # Lock only now, so that an administrator's move or maintenance need not wait for the steps above.
            for group, failback in list(self._open.items()):
                with self._step(group):
                    stack.enter_context(state.lock(MOVING + group))
                    steerings[group] = self._steering(failback)
                    stack.callback(state.remove, GIVING_WAY + group)
                    state.write(GIVING_WAY + group, {"reason": failback_reason(self._config, group)})
            with self._step(*steerings):
                move(self._mover, self._config, steerings, self._ended)

    def _record(self, failback: PendingFailback) -> VoluntaryMove:
        """Spend a move of the budget, unless the failback is known to fail. Raises MoveError and ProcessError."""
        group, node = failback.group, failback.node
        reasons = self._targets.objections(group, self._config.node, [node])[node]
        if reasons:
            raise MoveError(f"{node} would not take over: {'; '.join(map(str, reasons))}")
        self._steering(failback)
        if not self._budget.can_spare(group):
            raise MoveError(AT_LIMIT)
        return self._budget.spend(group, self._config.node)

    def _await_confirmation(self, node: str, recorded: VoluntaryMove) -> None:
        """Wait until `node` has stored the move, so that it counts even if this node dies. Raises MoveError."""
        deadline = Deadline(self._mover.clock, CONFIRMATION)
        with contextlib.closing(self._engine.exchange(self._mover, self._config)) as exchange:
            while deadline.remaining() > 0:
                peer = exchange.query().get(node)
                if peer and recorded.key in (each.key for each in peer.moves):
                    return
                self._mover.clock.sleep(_PAUSE)
        raise MoveError(f"{node} has not confirmed the move")

    def _steering(self, failback: PendingFailback) -> Steering:
        """Return the Steering of a failback that is still due. Raises MoveError and ProcessError."""
        mover, config = self._mover, self._config
        # Raises if the cloud API is unreachable, because the preferred node could not claim the VIPs then.
        delivered_to(mover, config, failback.group)
        steering = steering_to(self._engine, mover, config, failback.group, [failback.node])
        if steering.source != config.node:
            raise MoveError(f"the engine has placed the group on {steering.source}")
        # Read the lease too: the health service updates its decision only every few seconds.
        obstacle = IN_RUN if is_playbook_running(mover.clock) else failback.obstacle
        if obstacle or failback.delay_left:
            raise MoveError(obstacle or "the delay has restarted")
        return steering

    def _ended(self, ended: PlannedMove) -> None:
        failback = self._open.pop(ended.group)
        if ended.new_holder == failback.node:
            failback.reset_backoff()
            self._mover.log.info(f"health: failback: {ended.result}")
        else:
            failback.record_failure(ended.failure or ended.result)

    @contextlib.contextmanager
    def _step(self, *groups: str) -> Iterator[None]:
        """Run a step for these groups, and end their failbacks if it is refused or fails."""
        try:
            yield
        except (BusyError, MoveError, ProcessError) as error:
            for group in self._open.keys() & set(groups):
                self._open.pop(group).record_failure(str(error))
