# SPDX-License-Identifier: GPL-3.0-or-later
"""The nodes' health as their attributes in Pacemaker."""

import contextlib
import re
from typing import Collection, Dict, Optional, Set, Tuple

from cloudvip.base import process
from cloudvip.base.config import Config
from cloudvip.core.mover import Mover
from cloudvip.engines.exchange import Exchange, Health, decode
from cloudvip.engines.pacemaker.attrd import attribute
from cloudvip.engines.pacemaker.verdicts import VerdictAttributes
from cloudvip.engines.reply import VerdictChannel

# It is private, so a change of it does not start the scheduler.
_HEALTH = "cloudvip-health"
# A constraint of each group prefers the nodes without it.
_UNHEALTHY = "cloudvip-unhealthy-"
# Seconds. Pacemaker forgets a node's attributes when it leaves, and keeps them when only our service has ended.
_AGAIN, _OLDEST = 10.0, 60.0
# Seconds between two queries while all nodes are healthy. Each query starts a process.
_IDLE = 4.0
_TOLD = re.compile(r'host="([^"]+)" value="(\d+)-((?:[0-9a-f]{2})+)"')


class Attributes(Exchange):
    """See Exchange."""

    def __init__(self, mover: Mover, config: Config) -> None:
        super().__init__(mover, config)
        self._told: Optional[Tuple[Health, Set[str]]] = None
        self._due = self._query_due = 0.0
        self._heard: Dict[str, Health] = {}
        # By node: its latest timestamp, and until when its health counts on this node's monotonic clock.
        self._stamps: Dict[str, Tuple[int, float]] = {}

    def tell(self, health: Health, last_choice: Collection[str], seconds: float) -> None:
        """Set the attributes when they change, and now and then."""
        clock = self._mover.clock
        if self._told != (health, set(last_choice)) or clock.monotonic() >= self._due:
            # Pacemaker may be stopped.
            with contextlib.suppress(process.ProcessError):
                for group in {*last_choice, *(self._told[1] if self._told else self._config.groups)}:
                    attribute(_UNHEALTHY + group, "--update=1" if group in last_choice else "--delete")
                attribute(_HEALTH, "--private", f"--update={clock.now():.0f}-{health.encode().hex()}")
                self._told, self._due = (health, set(last_choice)), clock.monotonic() + _AGAIN
        clock.sleep(seconds)

    def ask(self) -> Dict[str, Health]:
        """Read the attributes."""
        found = {}
        # The command fails if no node has the attribute.
        with contextlib.suppress(process.ProcessError):
            for node, at, message in _TOLD.findall(attribute(_HEALTH, "--query", "--all")):
                health = decode(bytes.fromhex(message))
                if health and node != self._config.node and self._is_fresh(node, int(at)):
                    found[node] = health
        return found

    def heard(self) -> Dict[str, Health]:
        """Read the attributes now and then, and in every round while a node is sick."""
        now = self._mover.clock.monotonic()
        known = [*self._heard.values(), *(self._told[:1] if self._told else ())]
        if now >= self._query_due or any(health.unserved for health in known):
            self._heard, self._query_due = self.ask(), now + _IDLE
        return self._heard

    def verdict_channel(self) -> VerdictChannel:
        """In two further attributes."""
        return VerdictAttributes(self._config.node)

    def _is_fresh(self, node: str, stamp: int) -> bool:
        """Whether a peer still renews its attribute. Its clock may differ, so only a first look compares the clocks."""
        clock = self._mover.clock
        if node not in self._stamps:
            self._stamps[node] = stamp, clock.monotonic() + _OLDEST - abs(clock.now() - stamp)
        elif self._stamps[node][0] != stamp:
            self._stamps[node] = stamp, clock.monotonic() + _OLDEST
        return clock.monotonic() < self._stamps[node][1]
