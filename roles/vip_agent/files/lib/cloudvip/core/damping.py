# SPDX-License-Identifier: GPL-3.0-or-later
"""Flap damping: limit an automatic reaction to a failure that keeps coming back.

Each node counts for itself. So a node's first failures always fail over at once, whatever happened on the other nodes.
"""

import contextlib
from typing import List, Sequence

from cloudvip.base.clock import duration
from cloudvip.base.config import Config
from cloudvip.base.state import State
from cloudvip.core.mover import Mover

# The first FREE occurrences within MEMORY seconds are not limited. Each further one waits PAUSE seconds after the last.
FREE, MEMORY, PAUSE = 3, 86400.0, 3600.0
# The pause of a holder beside a standby that has not used up its own FREE failures, and so may well do better.
SHORT_PAUSE = 300.0
# The causes for which a node gives a group up.
CHECK, SERVICE, CLAIM = CAUSES = ("check", "service", "claim")
_FAILURES = {CHECK: "a health check", SERVICE: "an essential service", CLAIM: "the claim"}
# The prefix of the counters' state files, and the file with the groups that have such a standby.
_COUNTER, _HAS_STANDBY = "damping-", "stable-standbys"


class Damping:
    """The recent occurrences of one reaction, in one state file."""

    def __init__(self, mover: Mover, state: State, name: str) -> None:
        self._mover, self._state, self._name = mover, state, name

    def times(self) -> List[float]:
        """When the reaction occurred within MEMORY. Times from before a clock was set back are ignored."""
        stored, now = (self._state.read(self._name) or {}).get("times"), self._mover.clock.now()
        times = stored if isinstance(stored, list) else []
        return [at for at in times if isinstance(at, (int, float)) and -PAUSE < now - at < MEMORY]

    def until(self, pause: float = PAUSE) -> float:
        """The time of day until which the reaction is suppressed; 0 if it is allowed now."""
        times = self.times()
        end = times[-1] + pause if len(times) >= FREE else 0.0
        return end if end > self._mover.clock.now() else 0.0

    def record(self) -> None:
        """Count one occurrence. A file that cannot be written must not prevent a failover."""
        with contextlib.suppress(OSError):
            self._state.write(self._name, {"times": [*self.times(), self._mover.clock.now()]})


class GroupDamping(Damping):
    """How often a group has failed on this node for one cause, since the node booted."""

    def __init__(self, mover: Mover, group: str, cause: str) -> None:
        super().__init__(mover, mover.state, f"{_COUNTER}{cause}-{group}")
        self._group, self._cause = group, cause

    def record(self) -> None:
        """Count one failure, and log when the limit is reached."""
        super().record()
        if self.until():
            self._mover.log.decision("damping", self._group, "started", problem=self.reason())

    def keeps_group(self) -> bool:
        """Whether this node, as the holder, has to keep the group in spite of a failure."""
        has_standby = self._group in (self._state.read(_HAS_STANDBY) or {}).get("groups", ())
        return bool(self.until(SHORT_PAUSE if has_standby else PAUSE))

    def reason(self) -> str:
        """The failures and their consequence, for the journal and the verdict."""
        consequence = "is the last choice for the group"
        if self._cause != CLAIM:
            consequence += ", and gives it up only for a standby that has failed less often"
        left = duration(self.until() - self._mover.clock.now())
        failures = f"{_FAILURES[self._cause]} has failed {len(self.times())} times on this node within a day"
        return f"{failures}; for {left}, the node {consequence}"


def damped_groups(mover: Mover, config: Config) -> List[str]:
    """The groups that have failed too often on this node, for any cause."""
    return [group for group in config.groups if any(GroupDamping(mover, group, cause).until() for cause in CAUSES)]


def flapping_groups(mover: Mover, config: Config) -> List[str]:
    """The groups whose FREE failures this node has used up, also if its latest pause is over."""
    return [g for g in config.groups if any(len(GroupDamping(mover, g, cause).times()) >= FREE for cause in CAUSES)]


def note_stable_standbys(mover: Mover, groups: Sequence[str]) -> None:
    """Store for which groups some standby is able to serve and is not flapping. Raises OSError."""
    if (mover.state.read(_HAS_STANDBY) or {}).get("groups", []) != list(groups):
        mover.state.write(_HAS_STANDBY, {"groups": list(groups)})


def forget_failures(state: State) -> None:
    """Delete the counters of all groups. Raises OSError."""
    for name in state.names():
        if name.startswith(_COUNTER):
            state.remove(name)
