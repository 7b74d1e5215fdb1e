# SPDX-License-Identifier: GPL-3.0-or-later
"""A fencing tie-breaker with time slots, which keeps two nodes from switching each other off at the same moment."""

import math
from typing import Dict, Optional

from cloudvip.base.clock import Deadline
from cloudvip.base.errors import CloudError, ErrorKind
from cloudvip.base.state import State
from cloudvip.clouds.fencing import FenceDriver, TieBreaker
from cloudvip.clouds.power import Power

# Name of the state file that records an attempt to fence the other node, until that node is confirmed off.
_TRIED = "fencing"
_ATTEMPT_TTL = 600.0
# The cluster delays the fencing by one node of a pair by ten seconds. A node whose first state query succeeds within
# _PROMPT_SECONDS sends its stop immediately. Otherwise it waits _PEER_START_SECONDS, until the other has begun too.
_PROMPT_SECONDS = 4.0
_PEER_START_SECONDS = 25.0
# Time slots, in seconds of a clock that both nodes read. Each node owns the first _SLOT_SECONDS of its _HALF_PERIOD.
# It must send within _SEND_SECONDS, so that the stop takes effect before the other node's half begins.
_HALF_PERIOD = 20.0
_SLOT_SECONDS = 8.0
_SEND_SECONDS = 4.0


class TimedTieBreaker(TieBreaker):
    """Gives each node of a pair its own time slots for fencing, where no shared lock is available.

    number: this node's slot, 0 or 1.
    prompt_seconds: if the first state query succeeds within this many seconds, fence without waiting for a slot.
    """

    def __init__(self, power: Power, state: State, number: int, prompt_seconds: float) -> None:
        super().__init__(power.clock)
        self._power = power
        self._state = state
        self._begin = self._clock.uptime()
        tried = (self._state.read(_TRIED) or {}).get("at", -math.inf)
        self._is_first = not 0 <= self._begin - tried < _ATTEMPT_TTL
        self._state.write(_TRIED, {"at": self._begin})
        self._number = number
        self._prompt_seconds = prompt_seconds

    def acquire(self, deadline: Deadline) -> None:
        """Acquire the turn to fence if the last state query was prompt or in this node's slot, or raise CloudError."""
        del deadline
        waited = self._power.queried_uptime - self._begin
        if not (self._is_first and waited < self._prompt_seconds):
            second = self._power.response_time % (2 * _HALF_PERIOD) - self._number * _HALF_PERIOD
            if (self._is_first and waited < _PEER_START_SECONDS) or not 0 <= second < _SLOT_SECONDS:
                raise CloudError(
                    ErrorKind.RETRYABLE,
                    "it is the turn of the other node to fence, so that the nodes do not stop each other",
                )
        self._end = self._power.queried_uptime + _SEND_SECONDS

    def release(self, deadline: Deadline) -> None:
        """Delete the record of the fencing attempt, so that the next fencing counts as a first attempt."""
        del deadline
        self._state.remove(_TRIED)


class TimedFenceDriver(FenceDriver):
    """A fence driver whose pairs take turns by time slots. node: this node's name."""

    prompt_seconds = _PROMPT_SECONDS

    def __init__(self, power: Power, own_instance_id: str, nodes: Dict[str, str], node: str, state: State) -> None:
        super().__init__(power, own_instance_id, nodes)
        self._node = node
        self._state = state

    def tie_breaker(self) -> Optional[TimedTieBreaker]:
        """Return a tie-breaker for a two-node cluster. Larger clusters need none: only the side with quorum fences."""
        if len(self.nodes) != 2:
            return None
        return TimedTieBreaker(self.power, self._state, sorted(self.nodes).index(self._node), self.prompt_seconds)
