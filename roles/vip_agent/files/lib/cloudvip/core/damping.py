# SPDX-License-Identifier: GPL-3.0-or-later
"""Flap damping: limit an automatic reaction to a failure that keeps coming back.

Each node has its own counters, so a node's first failures always fail over at once, whatever happened on other nodes.
"""

import contextlib
from typing import List, Sequence

from cloudvip.base.clock import duration
from cloudvip.base.config import Config
from cloudvip.base.state import State
from cloudvip.core.mover import Mover

# The first UNDAMPED occurrences within WINDOW seconds are allowed. Each further one waits PAUSE seconds after the last.
UNDAMPED, WINDOW, PAUSE = 3, 86400.0, 3600.0
# Seconds that a flapping holder waits instead of PAUSE, if a standby has had fewer than UNDAMPED failures itself.
SHORT_PAUSE = 300.0
# The kinds of failure that make a node give a group up. Each kind has its own counter.
CHECK, SERVICE, CLAIM = CAUSES = ("check", "service", "claim")
_FAILURES = {CHECK: "a health check", SERVICE: "an essential service", CLAIM: "the claim"}
# Prefix of the counters' state files, and the state file that lists the groups with a healthy, non-flapping standby.
COUNTER, _HAS_STANDBY = "damping-", "stable-standbys"


class Damping:
    """Rate limit for one automatic reaction, such as a failover. A state file stores when the reaction occurred."""

    def __init__(self, mover: Mover, state: State, name: str) -> None:
        self._mover, self._state, self._name = mover, state, name

    def times(self) -> List[float]:
        """Return the reaction's timestamps within the last WINDOW seconds, except those far in the future."""
        stored, now = (self._state.read(self._name) or {}).get("times"), self._mover.clock.now()
        times = stored if isinstance(stored, list) else []
        return [at for at in times if isinstance(at, (int, float)) and -PAUSE < now - at < WINDOW]

    def until(self, pause: float = PAUSE) -> float:
        """Return the Unix time until which the reaction is suppressed; 0 if it is allowed now."""
        times = self.times()
        end = times[-1] + pause if len(times) >= UNDAMPED else 0.0
        return end if end > self._mover.clock.now() else 0.0

    def record(self) -> None:
        """Record that the reaction occurs now. Write errors are ignored, because they must not prevent a failover."""
        with contextlib.suppress(OSError):
            self._state.write(self._name, {"times": [*self.times(), self._mover.clock.now()]})


class GroupDamping(Damping):
    """Flap damping of one group's failures on this node for one cause. A reboot resets the count."""

    def __init__(self, mover: Mover, group: str, cause: str) -> None:
        super().__init__(mover, mover.state, f"{COUNTER}{cause}-{group}")
        self._group, self._cause = group, cause

    def record(self) -> None:
        """Count one failure, and log when the limit is reached."""
        super().record()
        if self.until():
            self._mover.log.decision("damping", self._group, "started", problem=self.reason())

    def keeps_group(self) -> bool:
        """Return whether flap damping makes this holder keep the group in spite of a failure."""
        has_standby = self._group in (self._state.read(_HAS_STANDBY) or {}).get("groups", ())
        return bool(self.until(SHORT_PAUSE if has_standby else PAUSE))

    def reason(self) -> str:
        """Return a message on the failures and the effect of the damping, for the journal and the verdict."""
        consequence = "is the last choice for the group"
        if self._cause != CLAIM:
            consequence += ", and gives it up only for a standby that has failed less often"
        left = duration(self.until() - self._mover.clock.now())
        failures = f"{_FAILURES[self._cause]} has failed {len(self.times())} times on this node within a day"
        return f"{failures}; for {left}, the node {consequence}"


def damped_groups(mover: Mover, config: Config) -> List[str]:
    """Return the groups for which flap damping is active on this node, for any cause."""
    return [group for group in config.groups if any(GroupDamping(mover, group, cause).until() for cause in CAUSES)]


def flapping_groups(mover: Mover, config: Config) -> List[str]:
    """Return the groups that have failed at least UNDAMPED times on this node, even if their damping pause is over."""
    return [g for g in config.groups if any(len(GroupDamping(mover, g, cause).times()) >= UNDAMPED for cause in CAUSES)]


def store_stable_standbys(mover: Mover, groups: Sequence[str]) -> None:
    """Store the groups that have a standby which can serve them and is not flapping. Raises OSError."""
    if (mover.state.read(_HAS_STANDBY) or {}).get("groups", []) != list(groups):
        mover.state.write(_HAS_STANDBY, {"groups": list(groups)})


def reset_failures(state: State) -> None:
    """Reset flap damping by deleting the failure counters of all groups. Raises OSError."""
    for name in state.names():
        if name.startswith(COUNTER):
            state.remove(name)
