# SPDX-License-Identifier: GPL-3.0-or-later
"""Fencing in OpenStack."""

from cloudvip.base.clock import Clock
from cloudvip.base.config import Config
from cloudvip.base.state import State
from cloudvip.clouds.openstack.nova import FILE, Nova
from cloudvip.clouds.timed_tie_breaker import TimedFenceDriver


class OpenStackFenceDriver(TimedFenceDriver):
    """Fences the cluster's nodes through the Nova API."""

    def __init__(self, config: Config, state: State, clock: Clock, file: str = FILE) -> None:
        nova, nodes = Nova(state, clock, file), config.settings.object("instances")
        own = nodes.text(config.node, bool, "the ID of this server")
        super().__init__(nova, own, nodes.values(), config.node, state)
