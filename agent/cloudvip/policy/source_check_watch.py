# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the cloud's source/destination checks regularly, because no event tells a node that one was switched on."""

import math
import threading
from typing import Any, Dict, Mapping, Optional, Set, Tuple

from cloudvip.base import crash
from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config
from cloudvip.base.fitness import NO_FORWARDING
from cloudvip.core.mover import Mover
from cloudvip.engines.exchange import HealthMessage
from cloudvip.report.doctor import source_check
from cloudvip.report.doctor.node import ExaminedNode

# Seconds between two queries. Clouds limit the calls of a whole account, and OCI needs one for each routed interface.
HOLDER_EVERY = 30.0
STANDBY_EVERY = 60.0
# A repair of all nodes must move nothing, even if a standby notices it first. So after a peer has recovered, a holder
# with the defect queries this often, which is within the grace period of a move, and for this many seconds.
_REPAIR_EVERY = 4.0
_REPAIR_SECONDS = 70.0


class SourceCheckWatch:
    """Queries the API in a thread, because the health service must keep publishing while the API hangs."""

    def __init__(self, mover: Mover, config: Config) -> None:
        self._mover = mover
        self._config = config
        self._thread: Optional[threading.Thread] = None
        self._began = -math.inf
        self._known: Dict[str, Any] = {}
        # The node and the address of each VIP that a peer cannot forward for.
        self._unserved: Set[Tuple[str, str]] = set()
        self._repair = Deadline(mover.clock, 0.0)

    def step(self, others: Mapping[str, HealthMessage]) -> bool:
        """Start a query if one is due. Return whether the stored result has changed, also by a run of doctor."""
        # Only a cloud that delivers each address to one node has such a check.
        if not self._config.exclusive:
            return False
        mover = self._mover
        before = self._known
        fitness = [(node, each) for node, health in others.items() for each in health.fitness.values()]
        unserved = {(node, address) for node, each in fitness for address in each.addresses(NO_FORWARDING)}
        if self._unserved - unserved:
            self._repair = Deadline(mover.clock, _REPAIR_SECONDS)
        self._unserved = unserved
        self._known = source_check.stored(mover.state)
        is_busy = self._thread and self._thread.is_alive()
        if not is_busy and mover.clock.monotonic() >= self._began + self._interval():
            self._began = mover.clock.monotonic()
            self._thread = crash.start_thread(self._query)
        return self._known != before

    def _interval(self) -> float:
        if not self._mover.state.claimed_groups():
            return STANDBY_EVERY
        return _REPAIR_EVERY if self._known and self._repair.remaining() > 0 else HOLDER_EVERY

    def _query(self) -> None:
        source_check.read(ExaminedNode(self._mover, self._config, Deadline(self._mover.clock, math.inf)))
