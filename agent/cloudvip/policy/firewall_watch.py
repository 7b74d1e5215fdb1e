# SPDX-License-Identifier: GPL-3.0-or-later
"""Try the VIPs' ports and each pair of routed interfaces in a copy of the network, for this node's fitness."""

import math
from typing import Callable, Set, Tuple

from cloudvip.base import crash
from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config
from cloudvip.base.netdev import NetdevError
from cloudvip.core.mover import Mover
from cloudvip.policy.fitness import Probe, of_firewall
from cloudvip.report.doctor import FIREWALL, firewall, forwarding, ports
from cloudvip.report.doctor.node import ExaminedNode

# Seconds after which a trial counts as stuck. Each step ends at its deadline, unless it hangs while it reads the node.
_OVERDUE = (len(FIREWALL) + 1) * firewall.SECONDS


def try_firewall(mover: Mover, config: Config, afresh: bool, with_networks: bool = False) -> Probe:
    """Return what the firewall drops. Raises ConfigError.

    afresh: use no stored result. with_networks: also try the flows of each routed network, as doctor does.
    """
    node = ExaminedNode(mover, config, Deadline(mover.clock, math.inf))
    node.tries_afresh = afresh
    try:
        node.interfaces = mover.netdev.read()
    except NetdevError as error:
        return _untried(config, str(error))
    steps = (*FIREWALL, forwarding.examine_networks) if with_networks else FIREWALL
    return of_firewall([finding for step in steps for finding in step(node)])


def declaring_groups(config: Config) -> Set[str]:
    """Return the groups that have traffic to try."""
    return ports.groups(config).union(config.routed)


def _untried(config: Config, cause: str) -> Probe:
    return of_firewall([firewall.not_tried("firewall", cause, declaring_groups(config))])


class FirewallWatch:
    """Tries the firewall in a thread, because the health service must notice a lost link while a copy is slow.

    result: that of the latest trial, as of the last collect(). is_awaited: it precedes a request with `is_awaited`.
    on_result: called in that thread when a trial ends while a result is awaited.
    """

    def __init__(self, mover: Mover, config: Config, on_result: Callable[[], None]) -> None:
        self._mover = mover
        self._config = config
        self._on_result = on_result
        self._has_work = bool(declaring_groups(config))
        self.result = _untried(config, "its first trial has not ended")
        self.is_awaited = False
        self._limit = Deadline(mover.clock, math.inf)
        # The requests are numbered. These are the latest one, and the latest with `afresh` and with `is_awaited`.
        self._requested = self._afresh = self._awaited = 0
        # The latest request for which a trial has begun.
        self._begun = 0
        # The thread replaces this as a whole: the latest request that its trial answers, and the result.
        self._finished: Tuple[int, Probe] = (0, self.result)

    def request(self, afresh: bool, is_awaited: bool) -> None:
        """Ask for a trial that begins now, or after the present one. afresh: even if the rules have not changed."""
        if not self._has_work:
            return
        self._requested += 1
        if afresh:
            self._afresh = self._requested
        if is_awaited:
            self._awaited = self._requested
        self._begin_if_due()

    def collect(self) -> None:
        """Update `result` and `is_awaited`."""
        answered, self.result = self._finished
        if answered < self._begun and self._limit.remaining() <= 0:
            answered = self._requested
            self.result = _untried(self._config, "it takes too long")
        self.is_awaited = answered < self._awaited
        self._begin_if_due()

    def _begin_if_due(self) -> None:
        answered, _result = self._finished
        request = self._requested
        if answered < self._begun or answered == request:
            return
        afresh = answered < self._afresh
        self._begun = request
        self._limit = Deadline(self._mover.clock, _OVERDUE)
        crash.start_thread(
            lambda: self._finish(request, try_firewall(self._mover, self._config, afresh)),
            lambda description: self._finish(request, _untried(self._config, description)),
        )

    def _finish(self, request: int, result: Probe) -> None:
        self._finished = request, result
        if self.is_awaited:
            self._on_result()
