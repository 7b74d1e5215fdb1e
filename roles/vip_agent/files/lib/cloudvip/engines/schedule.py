# SPDX-License-Identifier: GPL-3.0-or-later
"""The schedule of one VIP group: when to claim, release, monitor and audit it. No input or output."""

import enum
import math
from typing import Dict, Optional, Tuple

from cloudvip.base.model import HOLD_DOWN

# Seconds. The interfaces are looked at as often as Pacemaker's monitor does it, the cloud less often.
MONITOR_EVERY = 5.0
AUDIT_EVERY = 30.0
# After a takeover or a flap the other node's last request may still be on its way, for as long as a call may take.
_SETTLE = (0.0, 1.0, 3.0, 9.0)
# While the other node goes on advertising, which it does several times a second, checks are at least so far apart. It
# may do so for hours, so they become rarer after a while.
_PAUSE, _LONG_PAUSE, _LONG = 1.0, 5.0, 15.0
_LONGEST_RETRY = 5.0


class Task(enum.Enum):
    """Something to do, the most urgent first. RELEASE is due when one has failed, or while the engines are switched."""

    RELEASE = "release"
    CLAIM = "claim"
    CHECK = "check"
    MONITOR = "monitor"
    AUDIT = "audit"


class Schedule:
    """One group. All times are seconds on a clock that is never set.

    generation: changes with every promotion and demotion, which cancel the work under way.
    """

    def __init__(self) -> None:
        self.master = False
        self.generation = 0
        self._planned: Dict[Task, float] = {}
        self._failures = 0
        self._taken_back = -HOLD_DOWN
        self._settling: Optional[float] = None
        self._contested = self._episode = self._checked = -HOLD_DOWN

    def promote(self, now: float, claimed: bool = False) -> None:
        """This node is master. claimed: it has been for a while, and serves the group already."""
        self.generation += 1
        self.master = True
        self._failures = 0
        self._taken_back = -HOLD_DOWN
        self._planned = {Task.MONITOR: now + MONITOR_EVERY, Task.AUDIT: now + AUDIT_EVERY}
        self._settling = now
        self._planned[Task.CHECK if claimed else Task.CLAIM] = now

    def demote(self, now: float, spare: float = 0.0) -> bool:
        """This node is not master. Whether to release now; else after `spare` seconds, which may be infinite."""
        self.generation += 1
        self.master = False
        self._planned = {Task.RELEASE: now + spare} if 0 < spare < math.inf else {}
        return spare <= 0

    def contest(self, now: float) -> None:
        """Another node was master as well, and has just stepped down. It may have moved the group to itself."""
        if not self.master:
            return
        if now - self._contested > _SETTLE[-1]:
            self._episode = now
        self._contested = self._settling = now
        self._taken_back = -HOLD_DOWN
        at = max(now, self._checked + _PAUSE)
        if Task.CLAIM in self._planned:
            self._planned[Task.CLAIM] = min(self._planned[Task.CLAIM], at)
        elif now - self._episode < _LONG:
            self._planned[Task.CHECK] = at
        else:
            # Each further advert defers the check, up to a limit; it follows soon after the last one.
            self._planned[Task.CHECK] = max(at, min(self._checked + _LONG_PAUSE, now + _PAUSE))

    def next(self) -> Optional[Tuple[float, Task]]:
        """What is to be done next, and when; None if nothing is."""
        if not self._planned:
            return None
        return min(((at, task) for task, at in self._planned.items()), key=lambda p: (p[0], list(Task).index(p[1])))

    def begin(self, task: Task) -> None:
        """It is being done, and not due any more."""
        self._planned.pop(task, None)

    def released(self, now: float, success: bool) -> None:
        """A release has ended. Addresses that could not be taken off are tried again for as long as they have to go."""
        if not success:
            self._planned[Task.RELEASE] = now + _PAUSE

    def claimed(self, now: float, success: bool) -> None:
        """A claim has ended."""
        if success:
            self._failures = 0
            self._planned[Task.MONITOR] = now + MONITOR_EVERY
            self._planned[Task.AUDIT] = now + AUDIT_EVERY
            self._settling = now
            self._look_again(now)
        else:
            self._failures += 1
            self._planned[Task.CLAIM] = now + min(_LONGEST_RETRY, 2.0 ** (self._failures - 1))

    def checked(self, now: float, elsewhere: bool) -> None:
        """The cloud was asked where the group is. elsewhere: a part of it at least; not knowing is no reason to act."""
        if elsewhere:
            self._take_back(now)
        else:
            self._look_again(now)

    def monitored(self, now: float, held: bool) -> None:
        """The interfaces were looked at. held: whether the group is still claimed; a person may have released it."""
        self._planned[Task.MONITOR] = now + MONITOR_EVERY
        if not held:
            self._planned.setdefault(Task.CLAIM, now)

    def audited(self, now: float, held: bool) -> None:
        """The cloud was compared with the claim. held: it still stands, and no other node seems to have the group."""
        self._planned[Task.AUDIT] = now + AUDIT_EVERY
        if not held:
            self._take_back(now)

    def _take_back(self, now: float) -> None:
        self._checked = now
        if Task.CLAIM in self._planned:
            return
        at = max(now, self._taken_back + HOLD_DOWN)
        self._planned[Task.CLAIM] = self._taken_back = at

    def _look_again(self, now: float) -> None:
        self._checked = now
        if self._settling is None:
            return
        later = [self._settling + offset for offset in _SETTLE if self._settling + offset > now]
        if later:
            self._planned[Task.CHECK] = max(later[0], now + _PAUSE)
        else:
            self._settling = None
