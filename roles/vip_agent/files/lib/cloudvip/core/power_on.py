# SPDX-License-Identifier: GPL-3.0-or-later
"""Limit how often the cluster powers a fenced node on again."""

from typing import List

from cloudvip.base.clock import duration
from cloudvip.core.damping import Damping
from cloudvip.core.mover import Mover

# Prefix of a node's file. It is on disk, because the nodes of a pair may fence each other in turns.
_RESTARTS = "restarts-"


class PowerOn(Damping):
    """How often this node has restarted one other node."""

    def __init__(self, mover: Mover, node: str) -> None:
        super().__init__(mover, mover.durable, _RESTARTS + node)
        self.node = node

    def refusal(self) -> str:
        """Why a fencing has to leave the node off; empty if it is to be started."""
        until = self.until()
        if not until:
            return ""
        count, left = len(self.times()), duration(until - self._mover.clock.now())
        return f"it was fenced and restarted {count} times within a day; for {left}, a fencing leaves it off"

    def forget(self) -> None:
        """Forget the restarts. Raises OSError."""
        self._state.remove(self._name)


def restarted_nodes(mover: Mover) -> List[PowerOn]:
    """The nodes that this one has ever restarted."""
    return [PowerOn(mover, name[len(_RESTARTS) :]) for name in mover.durable.names() if name.startswith(_RESTARTS)]
