# SPDX-License-Identifier: GPL-3.0-or-later
"""What the fence agent does in OpenStack, as one of a cluster's nodes."""

from typing import Optional

from cloudvip.base.clock import Clock
from cloudvip.base.config import Config
from cloudvip.base.state import State
from cloudvip.clouds.fencing import FenceDriver
from cloudvip.clouds.openstack.nova import FILE, Nova
from cloudvip.clouds.slots import TimedTieBreaker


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
