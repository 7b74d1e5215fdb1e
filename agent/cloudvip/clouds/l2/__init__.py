# SPDX-License-Identifier: GPL-3.0-or-later
"""Support for a plain layer 2 network, where a node moves a VIP by announcing it with ARP or neighbour discovery."""

from cloudvip.base.clock import Clock
from cloudvip.base.config import Config
from cloudvip.base.state import State
from cloudvip.clouds.driver import Cloud, Driver


def _driver(config: Config, state: State, clock: Clock) -> Driver:
    """Create the driver. The import is lazy, because the registry imports every cloud's package."""
    from cloudvip.clouds.l2.driver import L2Driver

    return L2Driver(config, state, clock)


CLOUD = Cloud(_driver, has_dry_run=True)
