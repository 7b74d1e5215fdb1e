# SPDX-License-Identifier: GPL-3.0-or-later
"""What the fence agent does in OpenStack, as one of a cluster's nodes."""

import math
from typing import Optional

from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.config import Config
from cloudvip.base.errors import CloudError, ErrorKind
from cloudvip.base.state import State
from cloudvip.clouds.fencing import FenceDriver, TieBreaker
from cloudvip.clouds.openstack.nova import FILE, Nova

# That a node has tried to switch off the other one, and not heard that it is off.
_TRIED = "fencing"
_MEMORY = 600.0
# Of two nodes, the cluster has one begin ten seconds after the other. Whoever has an answer this soon sends at once;
# whoever has not waits until the other one has begun as well.
_AT_ONCE, _BOTH = 4.0, 25.0
# From then on, each node has seconds of its own, by the clock of the API: so many after the beginning of its half of
# each period. What is sent must be sent soon, so that it is carried out before the other half begins.
_HALF, _OWN, _USE = 20.0, 8.0, 4.0


class TimedTieBreaker(TieBreaker):
    """Gives each node time slots of its own, because OpenStack has no lock that only one of them could take.

    number: 0 for one of the nodes, 1 for the other.
    """

    def __init__(self, nova: Nova, state: State, number: int) -> None:
        self._nova = nova
        self._state = state
        self._clock = nova.clock
        self._begin = self._clock.uptime()
        tried = (self._state.read(_TRIED) or {}).get("at", -math.inf)
        self._is_first = not 0 <= self._begin - tried < _MEMORY
        self._state.write(_TRIED, {"at": self._begin})
        self._number = number
        self._end = 0.0

    def take(self, deadline: Deadline) -> None:
        """By the time of the last answer."""
        del deadline
        waited = self._nova.asked - self._begin
        if not (self._is_first and waited < _AT_ONCE):
            second = self._nova.answered % (2 * _HALF) - self._number * _HALF
            if (self._is_first and waited < _BOTH) or not 0 <= second < _OWN:
                raise CloudError(ErrorKind.RETRYABLE, "it is the turn of the other node")
        self._end = self._nova.asked + _USE

    def over(self) -> str:
        """By the time for which the turn lasts."""
        return "" if self._clock.uptime() < self._end else "this node was too slow to use its turn"

    def end(self, deadline: Deadline) -> None:
        """Forget the attempt."""
        del deadline
        self._state.remove(_TRIED)


class OpenStackFenceDriver(FenceDriver):
    """The servers of the cluster."""

    def __init__(self, config: Config, state: State, clock: Clock, file: str = FILE) -> None:
        self._node = config.node
        self._state = state
        self._nova = Nova(state, clock, file)
        nodes = config.settings.object("instances")
        super().__init__(self._nova, nodes.text(self._node, bool, "the ID of this server"), nodes.values())

    def tie_breaker(self) -> Optional[TimedTieBreaker]:
        """Of more than two nodes, only the majority stops any."""
        if len(self.nodes) != 2:
            return None
        return TimedTieBreaker(self._nova, self._state, sorted(self.nodes).index(self._node))
