# SPDX-License-Identifier: GPL-3.0-or-later
"""Limit how often the cluster powers a fenced node on again."""

import contextlib
from typing import List

from cloudvip.base.clock import duration
from cloudvip.core.budget import HOUR
from cloudvip.core.mover import Mover

# Prefix of the state file with a node's restarts. It is on disk, because two nodes may fence each other in turns.
_RESTARTS = "restarts-"
# The most restarts of one node within an hour.
MAX_RESTARTS = 3


class RestartLimit:
    def __init__(self, mover: Mover, node: str) -> None:
        self._disk = mover.durable
        self._clock = mover.clock
        self.node = node

    def refusal(self) -> str:
        """Return why the fenced node must stay off; empty if it may be restarted."""
        times = self._times()
        if len(times) < MAX_RESTARTS:
            return ""
        cause = f"it was fenced and restarted {MAX_RESTARTS} times within an hour"
        left = duration(times[-MAX_RESTARTS] + HOUR - self._clock.now())
        return f"{cause}; for {left}, it stays off after a fencing"

    def record(self) -> None:
        """Count a restart. Write errors are ignored, because they must not fail the fencing."""
        with contextlib.suppress(OSError):
            self._disk.write(_RESTARTS + self.node, {"times": [*self._times(), self._clock.now()]})

    def reset(self) -> None:
        """Reset the count of restarts. Raises OSError."""
        self._disk.remove(_RESTARTS + self.node)

    def _times(self) -> List[float]:
        stored = (self._disk.read(_RESTARTS + self.node) or {}).get("times")
        times = stored if isinstance(stored, list) else []
        return [at for at in times if isinstance(at, (int, float)) and abs(self._clock.now() - at) < HOUR]


def restarted_nodes(mover: Mover) -> List[RestartLimit]:
    """Return the restart counter of each peer that this node has ever fenced and restarted."""
    return [RestartLimit(mover, name[len(_RESTARTS) :]) for name in mover.durable.names() if name.startswith(_RESTARTS)]
