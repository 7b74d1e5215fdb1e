# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide when this holder hands a group back to its preferred node. The decision uses no cloud API call.

cli/failback.py makes the move, in a transient systemd unit. The health service has to keep running meanwhile: two nodes
that swap groups each need the other's verdict.
"""

from typing import Dict, List, Mapping, Optional, Set, Tuple

from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config
from cloudvip.base.process import ProcessError
from cloudvip.base.systemd import start_transient
from cloudvip.core.budget import MoveBudget
from cloudvip.core.checks import PROGRAM
from cloudvip.core.failback import AT_LIMIT, PendingFailback
from cloudvip.core.mover import Mover
from cloudvip.core.pins import Pin
from cloudvip.engines.exchange import HealthMessage

IN_RUN = "a playbook is running"
# Maximum seconds to wait after a playbook has released its lock. The playbook reads its final verdict after that.
_AFTER_RUN = 60
# Seconds within which a started attempt takes its locks.
_START = 10.0


class Failback:
    """Times the failback delay of the groups that this node holds, and starts the attempts that are due."""

    def __init__(self, mover: Mover, config: Config) -> None:
        self._mover, self._config = mover, config
        away = (group for group, node in config.preferred_nodes.items() if node != config.node)
        self._failbacks = [PendingFailback(mover, config, group) for group in away]
        # By group: the preferred node's `ready_since`, and when this node first received that value.
        self._ready: Dict[str, Tuple[int, float]] = {}
        self._at_limit: Set[str] = set()
        self._run_over_at = 0.0
        self._starting = Deadline(mover.clock, 0.0)

    def step(self, own: HealthMessage, others: Mapping[str, HealthMessage]) -> List[str]:
        """Update the decisions, start a due attempt, and return the groups that are failing back. Raises OSError."""
        running = [failback.group for failback in self._failbacks if failback.is_running]
        is_in_run = own.in_run or any(health.in_run for health in others.values())
        if is_in_run:
            # A run only postpones the failback. If it restarted the delay, scheduled runs could prevent it for ever.
            self._run_over_at = self._mover.clock.monotonic() + min(self._config.failback_delay, _AFTER_RUN)
        due = []
        for failback in self._failbacks:
            group, peer = failback.group, others.get(failback.node)
            if group in own.held:
                self._decide(failback, own, peer, is_in_run)
                if not (failback.obstacle or failback.seconds_left):
                    due.append(group)
                continue
            self._ready.pop(group, None)
            failback.cancel()
            if peer and group in peer.held and group not in running:
                failback.reset_backoff()
        if due and not running and self._starting.remaining() <= 0:
            self._start(due)
        return running

    def _decide(
        self, failback: PendingFailback, own: HealthMessage, peer: Optional[HealthMessage], is_in_run: bool
    ) -> None:
        group, now = failback.group, self._mover.clock.monotonic()
        obstacle = self._obstacle(failback, own, peer)
        if obstacle or peer is None:
            self._ready.pop(group, None)
            failback.decide(obstacle, 0.0)
            return
        if group not in self._ready or self._ready[group][0] != peer.ready_since[group]:
            self._ready[group] = peer.ready_since[group], now
        obstacle = AT_LIMIT if self._check_limit(failback) else IN_RUN if is_in_run else ""
        failback.decide(obstacle, max(self._ready[group][1] + self._config.failback_delay, self._run_over_at))

    def _check_limit(self, failback: PendingFailback) -> bool:
        """Return whether the budget forbids the failback, and report that once."""
        # A running attempt may have spent its move already.
        if MoveBudget(self._mover).can_spare(failback.group) or failback.is_running:
            self._at_limit.discard(failback.group)
        elif failback.group not in self._at_limit:
            self._at_limit.add(failback.group)
            failback.report_stay(f"no failback to {failback.node}: {AT_LIMIT}")
        return failback.group in self._at_limit

    def _obstacle(self, failback: PendingFailback, own: HealthMessage, peer: Optional[HealthMessage]) -> str:
        """Return the reason why the delay is not running; empty if it is."""
        group, node = failback.group, failback.node
        if own.pins.get(group, Pin()).node == self._config.node:
            return f"an administrator has moved it to {self._config.node}; move it back yourself"
        if self._mover.maintenance.read():
            return f"{self._config.node} is in maintenance"
        if peer is None:
            return f"{node} does not report its health"
        if (peer.revision, peer.generation) != (own.revision, own.generation) or self._config.former_groups:
            return "a change has not reached all nodes; run site.yml"
        if group in peer.flapping:
            return f"it has failed too often on {node}; after a repair, run cloudvip reset-damping there"
        if not peer.is_stable(group) or group not in peer.ready_since:
            return f"{node} is not ready; see cloudvip doctor there"
        return ""

    def _start(self, groups: List[str]) -> None:
        self._starting = Deadline(self._mover.clock, _START)
        try:
            start_transient("cloudvip-failback", [PROGRAM, "health", "--fail-back", *groups])
        except ProcessError as error:
            self._mover.log.warning(f"health: the failback of {', '.join(groups)} cannot be started: {error}")
