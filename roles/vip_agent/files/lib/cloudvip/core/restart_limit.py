# SPDX-License-Identifier: GPL-3.0-or-later
"""Limit how often the cluster powers a fenced node on again."""

from typing import List

from cloudvip.base.clock import duration
from cloudvip.core.damping import Damping
from cloudvip.core.mover import Mover

# Prefix of the state file with a node's restarts. It is on disk, because two nodes may fence each other in turns.
_RESTARTS = "restarts-"


class RestartLimit(Damping):
    """Rate limit for restarting one peer after this node has fenced it."""

    def __init__(self, mover: Mover, node: str) -> None:
        super().__init__(mover, mover.durable, _RESTARTS + node)
        self.node = node

    def refusal(self) -> str:
        """Return why the fenced node must stay off; empty if it may be restarted."""
        until = self.until()
        if not until:
            return ""
        count, left = len(self.times()), duration(until - self._mover.clock.now())
        return f"it was fenced and restarted {count} times within a day; for {left}, it stays off after a fencing"

    def reset(self) -> None:
        """Reset the count of restarts. Raises OSError."""
        self._state.remove(self._name)


def restarted_nodes(mover: Mover) -> List[RestartLimit]:
    """Return the restart counter of each peer that this node has ever fenced and restarted."""
    return [RestartLimit(mover, name[len(_RESTARTS) :]) for name in mover.durable.names() if name.startswith(_RESTARTS)]
