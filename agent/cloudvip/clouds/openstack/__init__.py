# SPDX-License-Identifier: GPL-3.0-or-later
"""OpenStack support: VIPs move as in a plain network, and fencing uses Nova."""

from typing import TYPE_CHECKING, Optional

from cloudvip.base.clock import Clock
from cloudvip.base.config import Config, ConfigError
from cloudvip.base.state import State
from cloudvip.clouds.driver import Cloud, Driver

if TYPE_CHECKING:
    from cloudvip.clouds.fencing import FenceDriver


def _driver(config: Config, state: State, clock: Clock) -> Driver:
    """Create the driver. The import is lazy, because the registry imports every cloud's package."""
    from cloudvip.clouds.openstack.driver import OpenStackDriver

    return OpenStackDriver(config, state, clock)


def _fence_driver(config: Optional[Config], state: State, clock: Clock, _log: object) -> "FenceDriver":
    from cloudvip.clouds.openstack.nova import OpenStackFenceDriver

    if config is None:
        raise ConfigError("fencing in OpenStack needs the node's configuration")
    return OpenStackFenceDriver(config, state, clock)


CLOUD = Cloud(_driver, by_mac=True, fence_driver=_fence_driver, has_dry_run=True)
