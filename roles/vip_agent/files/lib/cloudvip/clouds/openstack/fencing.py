# SPDX-License-Identifier: GPL-3.0-or-later
"""Fencing in OpenStack."""

from typing import Optional

from cloudvip.base.clock import Clock
from cloudvip.base.config import Config
from cloudvip.base.state import State
from cloudvip.clouds.fencing import FenceDriver
from cloudvip.clouds.openstack.nova import FILE, Nova
from cloudvip.clouds.timed_tie_breaker import TimedTieBreaker


class OpenStackFenceDriver(FenceDriver):
    """Fences the cluster's nodes through the Nova API."""

    def __init__(self, config: Config, state: State, clock: Clock, file: str = FILE) -> None:
        self._node = config.node
        self._state = state
        self._nova = Nova(state, clock, file)
        nodes = config.settings.object("instances")
        super().__init__(self._nova, nodes.text(self._node, bool, "the ID of this server"), nodes.values())

    def tie_breaker(self) -> Optional[TimedTieBreaker]:
        """Return a tie-breaker for a two-node cluster. Larger clusters need none: only the side with quorum fences."""
        if len(self.nodes) != 2:
            return None
        return TimedTieBreaker(self._nova, self._state, sorted(self.nodes).index(self._node))
