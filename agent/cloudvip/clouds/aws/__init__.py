# SPDX-License-Identifier: GPL-3.0-or-later
"""AWS support: EC2 API calls move secondary addresses, routes and Elastic IPs."""

from typing import TYPE_CHECKING, Optional

from cloudvip.base.clock import Clock
from cloudvip.base.config import Config, ConfigError
from cloudvip.base.state import State
from cloudvip.clouds.driver import Cloud, Driver

if TYPE_CHECKING:
    from cloudvip.clouds.fencing import FenceDriver


def _driver(config: Config, state: State, clock: Clock) -> Driver:
    from cloudvip.clouds.aws.driver import AwsDriver

    return AwsDriver(config, state, clock)


def _fence_driver(config: Optional[Config], state: State, clock: Clock, _log: object) -> "FenceDriver":
    from cloudvip.clouds.aws.fencing import AwsFenceDriver

    if config is None:
        raise ConfigError("fencing in AWS needs the node's configuration")
    return AwsFenceDriver(config, state, clock)


CLOUD = Cloud(_driver, exclusive=True, by_mac=True, fence_driver=_fence_driver, has_dry_run=True)
