# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether the cluster powers a fenced node on again."""

import contextlib
from typing import List

from cloudvip.base.clock import duration
from cloudvip.core.damping import PAUSE, Damping
from cloudvip.core.mover import Mover

# Prefixes of a node's files. The restarts are on disk, because the nodes of a pair may fence each other in turns.
_STOP_SENT, _RESTARTS = "stop-sent-", "restarts-"


class PowerOn:
    """This node's record of one other node."""

    def __init__(self, mover: Mover, node: str) -> None:
        self._mover = mover
        self.node = node
        self._damping = Damping(mover, mover.durable, _RESTARTS + node)

    def note_stop(self) -> None:
        """Remember that this node stops the instance. A later attempt of the fencing may find it off already."""
        with contextlib.suppress(OSError):
            self._mover.state.write(_STOP_SENT + self.node, {"at": self._mover.clock.monotonic()})

    def refusal(self) -> str:
        """Why the node, which is off now, has to stay off; empty if it is to be started. Call it once per fencing."""
        mover = self._mover
        sent = mover.state.read(_STOP_SENT + self.node)
        with contextlib.suppress(OSError):
            mover.state.remove(_STOP_SENT + self.node)
        if not sent or mover.clock.monotonic() - sent.get("at", 0.0) > PAUSE:
            return "the cluster has not powered it off, so somebody may want it off"
        return self.limit()

    def limit(self) -> str:
        """Describe the limit of restarts if it is reached; otherwise empty."""
        until = self._damping.until()
        if not until:
            return ""
        count, left = len(self._damping.times()), duration(until - self._mover.clock.now())
        return f"it was fenced and restarted {count} times within a day; for {left}, a fencing leaves it off"

    def note_start(self) -> None:
        """Count a restart."""
        self._damping.record()

    def forget(self) -> None:
        """Forget the restarts. Raises OSError."""
        self._mover.durable.remove(_RESTARTS + self.node)


def restarted_nodes(mover: Mover) -> List[PowerOn]:
    """The nodes that this one has ever restarted."""
    return [PowerOn(mover, name[len(_RESTARTS) :]) for name in mover.durable.names() if name.startswith(_RESTARTS)]
