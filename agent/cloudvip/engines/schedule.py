# SPDX-License-Identifier: GPL-3.0-or-later
"""The schedule of one VIP group: when to claim, release, monitor and audit it. No input or output."""

import enum
import math
from typing import Dict, Optional, Tuple

from cloudvip.base.model import SPLIT_HOLD_DOWN

# Seconds between monitors, which check the interfaces as often as Pacemaker does, and between audits of the cloud.
MONITOR_EVERY = 5.0
AUDIT_EVERY = 30.0
# Seconds after a takeover or flap at which the cloud is checked: the other node's last request may still be in flight.
_SETTLE = (0.0, 1.0, 3.0, 9.0)
# Minimum seconds between cloud checks while a second master keeps advertising: _PAUSE, and _LONG_PAUSE once that has
# lasted _LONG seconds. Its adverts come several times a second, and may go on for hours.
_PAUSE = 1.0
_LONG_PAUSE = 5.0
_LONG = 15.0
_LONGEST_RETRY = 5.0


class GroupTask(enum.Enum):
    """The tasks of a group, most urgent first. RELEASE is scheduled only to retry or to defer a release."""

    RELEASE = "release"
    CLAIM = "claim"
    CHECK = "check"
    MONITOR = "monitor"
    AUDIT = "audit"


class Schedule:
    """The due times of one group's tasks, in seconds on a monotonic clock.

    generation: increases with every promotion and demotion, which cancel the task that is running.
    has_had_rival: a second master has stepped down since the last claim, and the cloud's checks are not over yet.
    """

    def __init__(self) -> None:
        self.master = False
        self.generation = 0
        self.has_had_rival = False
        self._planned: Dict[GroupTask, float] = {}
        self._failures = 0
        self._taken_back = -SPLIT_HOLD_DOWN
        self._settling: Optional[float] = None
        self._contested = self._contest_began = self._checked = -SPLIT_HOLD_DOWN

    def promote(self, now: float, claimed: bool = False) -> None:
        """Schedule a claim, because this node is master. claimed: it already has the group, so only check the cloud."""
        self.generation += 1
        self.master = True
        self.has_had_rival = False
        self._failures = 0
        self._taken_back = -SPLIT_HOLD_DOWN
        self._planned = {GroupTask.MONITOR: now + MONITOR_EVERY, GroupTask.AUDIT: now + AUDIT_EVERY}
        self._settling = now
        self._planned[GroupTask.CHECK if claimed else GroupTask.CLAIM] = now

    def demote(self, now: float, delay: float = 0.0) -> bool:
        """Cancel all tasks, because this node is no longer master. Return whether the caller must release now.

        delay: the seconds by which to defer the release, which may be infinite.
        """
        self.generation += 1
        self.master = False
        self._planned = {GroupTask.RELEASE: now + delay} if 0 < delay < math.inf else {}
        return delay <= 0

    def contest(self, now: float, has_seen_rival: bool = True) -> None:
        """Schedule a cloud check, because a second master has just stepped down, or there may have been one."""
        if not self.master:
            return
        self.has_had_rival |= has_seen_rival
        if now - self._contested > _SETTLE[-1]:
            self._contest_began = now
        self._contested = self._settling = now
        self._taken_back = -SPLIT_HOLD_DOWN
        at = max(now, self._checked + _PAUSE)
        if GroupTask.CLAIM in self._planned:
            self._planned[GroupTask.CLAIM] = min(self._planned[GroupTask.CLAIM], at)
        elif now - self._contest_began < _LONG:
            self._planned[GroupTask.CHECK] = at
        else:
            # Debounce: each further advert defers the check, by up to _LONG_PAUSE since the previous check.
            self._planned[GroupTask.CHECK] = max(at, min(self._checked + _LONG_PAUSE, now + _PAUSE))

    def next(self) -> Optional[Tuple[float, GroupTask]]:
        """Return the due time and the task that comes next; None if nothing is scheduled."""
        if not self._planned:
            return None
        return min(
            ((at, task) for task, at in self._planned.items()), key=lambda p: (p[0], list(GroupTask).index(p[1]))
        )

    def begin(self, task: GroupTask) -> None:
        """Remove a task from the schedule, because it is being run."""
        self._planned.pop(task, None)

    def released(self, now: float, success: bool) -> None:
        if not success:
            self._planned[GroupTask.RELEASE] = now + _PAUSE

    def claimed(self, now: float, success: bool) -> None:
        """Record the result of a claim. Schedule the follow-up checks, or after a failure a retry with back-off."""
        if success:
            self.has_had_rival = False
            self._failures = 0
            self._planned[GroupTask.MONITOR] = now + MONITOR_EVERY
            self._planned[GroupTask.AUDIT] = now + AUDIT_EVERY
            self._settling = now
            self._schedule_next_check(now)
        else:
            self._failures += 1
            self._planned[GroupTask.CLAIM] = now + min(_LONGEST_RETRY, 2.0 ** (self._failures - 1))

    def checked(self, now: float, elsewhere: bool) -> None:
        """Record a cloud check, and schedule a claim if a VIP may be `elsewhere`."""
        if elsewhere:
            self._take_back(now)
        else:
            self._schedule_next_check(now)

    def monitored(self, now: float, held: bool) -> None:
        """Schedule the next monitor, and a claim if the group is no longer `held`, as after a manual release."""
        self._planned[GroupTask.MONITOR] = now + MONITOR_EVERY
        if not held:
            self._planned.setdefault(GroupTask.CLAIM, now)

    def audit_now(self, now: float) -> None:
        """Bring the next audit forward, to claim a pending VIP again."""
        self._planned[GroupTask.AUDIT] = now

    def audited(self, now: float, held: bool) -> None:
        """Schedule the next audit, and a claim unless `held`: the claim exists, and no peer seems to have the group."""
        self._planned[GroupTask.AUDIT] = now + AUDIT_EVERY
        if not held:
            self._take_back(now)

    def _take_back(self, now: float) -> None:
        self._checked = now
        if GroupTask.CLAIM in self._planned:
            return
        at = max(now, self._taken_back + SPLIT_HOLD_DOWN)
        self._planned[GroupTask.CLAIM] = self._taken_back = at

    def _schedule_next_check(self, now: float) -> None:
        self._checked = now
        if self._settling is None:
            return
        later = [self._settling + offset for offset in _SETTLE if self._settling + offset > now]
        if later:
            self._planned[GroupTask.CHECK] = max(later[0], now + _PAUSE)
        else:
            self._settling = None
            self.has_had_rival = False
