# SPDX-License-Identifier: GPL-3.0-or-later
"""A group's recent failures on this node. They detect flapping, and never hide a failure from the engine."""

import math
from typing import Any, Dict, List

from cloudvip.base.clock import Clock
from cloudvip.base.state import State
from cloudvip.core.events import FLAPPING, record_event
from cloudvip.core.record import Flapping
from cloudvip.core.record_file import RecordFile

CHECK = "a health check or a link"
SERVICE = "an essential service"
CLAIM = "the claim"
# A group is flapping on a node if it has failed there within _QUICK seconds of each of its last _STREAK claims. The
# streak ends with a slower failure, or after _CALM seconds without one.
_QUICK = 20
_STREAK = 3
_CALM = 300
# Seconds for which a node delays a group that is flapping on all nodes. With the election, that stays below a minute.
PACE = 45


class Failures:
    """The failures of one group since this node's boot."""

    def __init__(self, state: State, clock: Clock, group: str, record: RecordFile) -> None:
        self._state = state
        self._clock = clock
        self._group = group
        self._record = record

    def count(self, cause: str) -> None:
        """Record a failure, before the group is released. The failures between two claims count as one."""
        stored = self._read()
        claim = self._state.claim(self._group)
        now = self._clock.monotonic()
        claimed_at = max(claim.since.values(), default=0.0) if claim else 0.0
        is_repeat = bool(claimed_at) and claimed_at == stored.get("claimed_at")
        if claimed_at and not is_repeat:
            streak = self._streak() + 1 if 0 <= self._clock.now() - claimed_at <= _QUICK else 0
            stored.update(claimed_at=claimed_at, streak=streak, cause=cause, at=now)
        earlier = stored["latest"][:-1] if is_repeat else stored.get("latest", [])
        self._record.change(Flapping, failures=dict(stored, latest=[*earlier, [now, cause]][-_STREAK:]))
        if claim and claimed_at and not is_repeat and self._streak() == _STREAK:
            record_event(self._state, self._clock, FLAPPING, self._group, len(claim.vips), self.flapping())

    def within(self, seconds: float) -> List[str]:
        """Return the causes of the failures in the last `seconds`, three at most."""
        return [cause for at, cause in self._read().get("latest", ()) if self._clock.monotonic() - at < seconds]

    def flapping(self) -> str:
        """Describe how the group is flapping on this node; empty if it is not."""
        streak = self._streak()
        cause = self._read().get("cause")
        return f"{cause} has failed within {_QUICK} s of each of the last {streak} claims" if streak >= _STREAK else ""

    def is_paced(self, cause: str) -> bool:
        """Return whether the next claim (after a CHECK) or the next failover (for a SERVICE) has to wait."""
        if self._age() >= PACE or self._read().get("cause") != cause or not self.flapping():
            return False
        flaps_on_peer = self._state.hints(self._group).get("flaps_on_peer")
        # The only usable node moves nothing by claiming again, but interrupts its VIPs whenever it steps down.
        return flaps_on_peer is not None if cause == SERVICE else bool(flaps_on_peer)

    def _streak(self) -> int:
        return int(self._read().get("streak", 0)) if self._age() < _CALM else 0

    def _age(self) -> float:
        return self._clock.monotonic() - float(self._read().get("at", -math.inf))

    def _read(self) -> Dict[str, Any]:
        return dict(self._record.read().flapping.failures)
