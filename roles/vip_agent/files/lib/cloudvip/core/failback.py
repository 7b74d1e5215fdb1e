# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of a group's pending failback, which the holder's health service, its attempts and the reports share."""

import contextlib
from typing import Any, Dict, Iterator, Optional

from cloudvip.base.clock import duration
from cloudvip.base.config import Config
from cloudvip.core import events
from cloudvip.core.budget import MoveBudget
from cloudvip.core.damping import COUNTER
from cloudvip.core.mover import Mover

AT_LIMIT = "the group has moved or tried to move too often, so it first has to spend 2 h on a healthy node"
# Back-off in seconds after the first, second, third and each further attempt that is refused or fails.
_BACKOFFS = (60, 300, 1800, 14400)


class PendingFailback:
    """The failback of a group from this node to the group's preferred `node`. Writing methods raise OSError."""

    def __init__(self, mover: Mover, config: Config, group: str) -> None:
        self._mover, self._config = mover, config
        self.group, self.node = group, config.preferred_nodes[group]
        # `cloudvip reset-damping` deletes the files with the prefix COUNTER, and so ends the back-off.
        self._decision, self._attempts, self._lock = "failback-" + group, f"{COUNTER}failback-{group}", "back." + group

    def decide(self, obstacle: str, due: float) -> None:
        """Store why the group must not fail back, if anything, and the monotonic time at which the delay ends."""
        decision = {"obstacle": obstacle, "due": due}
        if self._mover.state.read(self._decision) != decision:
            self._mover.state.write(self._decision, decision)

    def cancel(self) -> None:
        """Delete the decision, because this node does not hold the group."""
        self._mover.state.remove(self._decision)

    @property
    def obstacle(self) -> str:
        """The reason why the group must not fail back; empty if it only waits for the delay or a back-off."""
        return str(self._read(self._decision).get("obstacle", f"this node has not compared itself with {self.node}"))

    @property
    def delay_left(self) -> float:
        """The seconds for which the preferred node still has to stay healthy."""
        return self._left(self._decision)

    @property
    def seconds_left(self) -> float:
        """The seconds until the next attempt, after the delay and all back-offs."""
        return max(self.delay_left, self._left(self._attempts), MoveBudget(self._mover).backoff_left(self.group))

    @property
    def is_running(self) -> bool:
        """True while a process is inside attempt()."""
        return self._mover.state.is_locked(self._lock)

    @contextlib.contextmanager
    def attempt(self) -> Iterator[None]:
        """Mark an attempt as running. The back-off is stored first, so that it also applies after a crash."""
        with self._mover.state.lock(self._lock, wait=True):
            self._back_off(self._read(self._attempts).get("count", 0) + 1, "it was interrupted")
            yield

    def record_failure(self, reason: str) -> None:
        """Report that the running attempt was refused or has failed, and restart its back-off."""
        self._back_off(self._read(self._attempts).get("count", 1), reason)
        self.report_stay(f"the failback to {self.node} has failed: {reason}")

    def reset_backoff(self) -> None:
        """Forget the earlier attempts, because the group is on its preferred node."""
        self._mover.state.remove(self._attempts)

    def report_stay(self, reason: str) -> None:
        """Log why the failback has not happened, and queue the event STAYED if this node still holds the group."""
        mover, group = self._mover, self.group
        mover.log.warning(f"health: {group}: {reason}")
        if mover.state.has_claim(group):
            events.record_event(
                mover.state, mover.clock, events.STAYED, group, len(self._config.groups[group].vips), reason
            )

    def summary(self) -> Dict[str, Any]:
        """Return the `failback` of the group's status. `seconds_left` is None while there is an obstacle."""
        group, node, obstacle, seconds = self.group, self.node, self.obstacle, round(self.seconds_left)
        if self.is_running:
            return {"node": node, "seconds_left": 0, "text": f"{group} is failing back to {node}"}
        if obstacle:
            text = f"{group} does not fail back to {node} yet: {obstacle}"
        else:
            text = f"{group} fails back to {node} in {duration(seconds)}"
        failure = self._read(self._attempts).get("failure")
        text += f"; the last attempt has failed: {failure}" if failure else ""
        return {"node": node, "seconds_left": None if obstacle else seconds, "text": text}

    def _back_off(self, count: int, failure: str) -> None:
        due = self._mover.clock.monotonic() + _BACKOFFS[min(count, len(_BACKOFFS)) - 1]
        self._mover.state.write(self._attempts, {"count": count, "failure": failure, "due": due})

    def _left(self, name: str) -> float:
        return max(0.0, float(self._read(name).get("due", 0.0)) - self._mover.clock.monotonic())

    def _read(self, name: str) -> Dict[str, Any]:
        return self._mover.state.read(name) or {}


def pending_failback(mover: Mover, config: Config, group: str) -> Optional[PendingFailback]:
    """Return a group's failback if failback is on, and this node holds the group without being its preferred node."""
    is_away = config.preferred_nodes.get(group, config.node) != config.node and mover.state.has_claim(group)
    return PendingFailback(mover, config, group) if is_away else None


def failback_reason(config: Config, group: str) -> str:
    """Return the reason that the history records for the release and the claim of a failback."""
    return f"failback: {config.preferred_nodes[group]} has been healthy for {duration(config.failback_delay)}"
