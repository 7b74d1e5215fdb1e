# SPDX-License-Identifier: GPL-3.0-or-later
"""`cloudvip maintenance on`: run preflight checks, store the state, hand over the groups, and leave the election."""

import contextlib
from typing import Dict, List

from cloudvip.base.clock import Deadline
from cloudvip.base.process import ProcessError
from cloudvip.base.state import BusyError
from cloudvip.cli.maintenance.transition import UNCHANGED, MaintenanceTransition
from cloudvip.cli.targets import MoveTargets
from cloudvip.core.events import MAINTENANCE_ON
from cloudvip.core.maintenance import LEAVE_COMMAND, MaintenancePeriod
from cloudvip.engines.move import PlannedMove, delivered_to, locked_for_move, move, steering_to, wait_for_packets
from cloudvip.engines.peers import peers
from cloudvip.engines.steering import MoveError, Steering
from cloudvip.policy.disk_users import disk_warnings

# Seconds between polls.
_PAUSE = 0.5
# Seconds for which the hand-over may go without progress.
_STALLED = 60.0


class EnterMaintenance(MaintenanceTransition):
    """Puts this node into maintenance.

    The maintenance state is stored before the first move. If the process dies, the node is in maintenance and takes no
    group, and doctor reports the groups that it still holds.
    """

    def run(self) -> int:
        mover = self._mover
        before = self._before
        reason = self._options.reason
        period = before or MaintenancePeriod("", int(mover.clock.now()))
        period = period if reason is None else period._replace(reason=reason)
        is_withdrawn = self._withdrawal.is_withdrawn() and not self._held()
        if is_withdrawn and period == before:
            return self._done(f"is {period}. {UNCHANGED}")
        needs_successors = self._needs_successors(is_withdrawn)
        if needs_successors:
            self._successors()
        for text in disk_warnings(self._config, self._held()):
            self._foreground.print_line(text, False)
        if self._options.check:
            return self._done(f"would hand over {', '.join(self._held()) or 'no group'} and enter maintenance")
        mover.maintenance.enter(period)
        try:
            self._withdrawal.announce(True)
            if needs_successors:
                self._hand_over()
            self._withdraw()
        except (BusyError, MoveError, ProcessError) as error:
            return self._failed(f"{error}. {self._roll_back(is_withdrawn)}")
        self._record(MAINTENANCE_ON, period.reason)
        wait_for_packets(
            mover, self._config, [name for name in mover.lingering.groups() if name in self._config.groups]
        )
        return self._done(
            f"is {period}.\nIt takes no group, even if the holder fails, until you run: {LEAVE_COMMAND}\n"
            + self._withdrawal.advice
        )

    def _held(self) -> List[str]:
        return [name for name in self._mover.state.claimed_groups() if name in self._config.groups]

    def _needs_successors(self, is_withdrawn: bool) -> bool:
        """Return whether this maintenance takes a candidate holder or a quorum vote from the cluster.

        Raises MoveError if this node holds groups but its engine is not running.
        """
        if self._withdrawal.is_running():
            return not (is_withdrawn and self._before)
        if self._held():
            raise MoveError(
                f"this node holds {', '.join(self._held())}, and {self._engine.name} does not run, so nothing could "
                "take that over: start it first"
            )
        return False

    def _successors(self) -> Dict[str, List[str]]:
        """Return, by group, the other nodes that could serve it. Raises MoveError if this node cannot be spared."""
        targets = MoveTargets(self._engine, self._mover, self._config)
        found = {group: self._eligible(targets, group) for group in self._config.groups}
        problem = self._withdrawal.quorum_problem()
        if problem:
            raise MoveError(f"the cluster needs this node for its quorum: {problem}")
        for group in self._held():
            # Called to raise MoveError if the cloud is unreachable, because no other node could then claim the group.
            delivered_to(self._mover, self._config, group)
        return found

    def _eligible(self, targets: MoveTargets, group: str) -> List[str]:
        try:
            eligible = targets.eligible(group, self._config.node, sorted(peers(self._config).values()))
            return sorted(eligible, key=lambda node: node != self._options.prefer)
        except MoveError as error:
            raise MoveError(f"no other node could serve group {group}: {error}") from None

    def _hand_over(self) -> None:
        mover = self._mover
        config = self._config
        # Check again now that the peers can see this node's maintenance: a peer may be entering it at the same time.
        successors = self._successors()
        steerings: Dict[str, Steering] = {}
        failures = []

        def ended(each: PlannedMove) -> None:
            (mover.log.warning if each.failure else mover.log.info)("move: " + each.result)
            if each.failure:
                failures.append(each.result)
            else:
                self._foreground.print_line(each.result, False)

        with contextlib.ExitStack() as locks:
            for group in self._held():
                locks.enter_context(locked_for_move(mover, group, "this node is entering maintenance"))
                try:
                    steerings[group] = steering_to(self._engine, mover, config, group, successors[group])
                except MoveError:
                    # A Pacemaker constraint that pins the group here blocks a move, but the standby that follows
                    # overrides it.
                    if not self._engine.has_membership:
                        raise
            move(mover, config, steerings, ended)
        if failures:
            raise MoveError("; ".join(failures))

    def _withdraw(self) -> None:
        clock = self._mover.clock
        self._withdrawal.withdraw()
        deadline = Deadline(clock, _STALLED)
        while True:
            remaining = self._withdrawal.remaining()
            if not remaining.text:
                return
            if remaining.busy:
                deadline = Deadline(clock, _STALLED)
            elif deadline.remaining() < 0:
                raise MoveError(f"the hand-over has made no progress for {_STALLED:.0f} s: {remaining.text}")
            clock.sleep(_PAUSE)

    def _roll_back(self, was_withdrawn: bool) -> str:
        """Roll back a failed attempt to enter maintenance, and return a sentence that describes the resulting state."""
        if not self._before:
            with contextlib.suppress(MoveError, ProcessError):
                with self._mover.maintenance.suspended():
                    self._withdrawal.announce(False)
                    if not was_withdrawn and self._withdrawal.is_withdrawn():
                        self._withdrawal.resume()
                    self._mover.maintenance.leave()
                return "This node has not entered maintenance"
        return f"The maintenance is incomplete: run this command again, or {LEAVE_COMMAND}"
