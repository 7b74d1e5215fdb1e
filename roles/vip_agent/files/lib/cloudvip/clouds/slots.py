# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep two nodes from switching each other off at the same moment, by the clock."""

import math

from cloudvip.base.clock import Deadline
from cloudvip.base.errors import CloudError, ErrorKind
from cloudvip.base.state import State
from cloudvip.clouds.fencing import TieBreaker
from cloudvip.clouds.power import Power

# That a node has tried to switch off the other one, and not heard that it is off.
_TRIED = "fencing"
_MEMORY = 600.0
# Of two nodes, the cluster has one begin ten seconds after the other. Whoever has an answer this soon sends at once;
# whoever has not waits until the other one has begun as well.
_AT_ONCE, _BOTH = 4.0, 25.0
# From then on, each node has seconds of its own, by a clock that both read: so many after the beginning of its half of
# each period. What is sent must be sent soon, so that it is carried out before the other half begins.
_HALF, _OWN, _USE = 20.0, 8.0, 4.0


class TimedTieBreaker(TieBreaker):
    """Gives each node time slots of its own, where there is no lock that only one of them could take.

    number: 0 for one of the nodes, 1 for the other. at_once: how long the first answer may take.
    """

    def __init__(self, power: Power, state: State, number: int, at_once: float = _AT_ONCE) -> None:
        self._power = power
        self._state = state
        self._clock = power.clock
        self._begin = self._clock.uptime()
        tried = (self._state.read(_TRIED) or {}).get("at", -math.inf)
        self._is_first = not 0 <= self._begin - tried < _MEMORY
        self._state.write(_TRIED, {"at": self._begin})
        self._number = number
        self._at_once = at_once
        self._end = 0.0

    def take(self, deadline: Deadline) -> None:
        """By the time of the last answer."""
        del deadline
        waited = self._power.asked - self._begin
        if not (self._is_first and waited < self._at_once):
            second = self._power.answered % (2 * _HALF) - self._number * _HALF
            if (self._is_first and waited < _BOTH) or not 0 <= second < _OWN:
                raise CloudError(ErrorKind.RETRYABLE, "it is the turn of the other node")
        self._end = self._power.asked + _USE

    def over(self) -> str:
        """By the time for which the turn lasts."""
        return "" if self._clock.uptime() < self._end else "this node was too slow to use its turn"

    def end(self, deadline: Deadline) -> None:
        """Forget the attempt."""
        del deadline
        self._state.remove(_TRIED)
