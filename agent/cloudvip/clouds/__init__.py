# SPDX-License-Identifier: GPL-3.0-or-later
"""The registry of cloud drivers. Each cloud is a subpackage that defines `CLOUD` (see driver.py), listed in CLOUDS."""

from cloudvip.base.clock import Clock
from cloudvip.base.config import Config
from cloudvip.base.state import State
from cloudvip.clouds import aws, command, l2, oci, openstack
from cloudvip.clouds.driver import Driver

# Keyed by the value of "cloud" in the node's configuration.
CLOUDS = {
    "oci": oci.CLOUD,
    "openstack": openstack.CLOUD,
    "aws": aws.CLOUD,
    "command": command.CLOUD,
    "none": l2.CLOUD,
}


def connect(config: Config, state: State, clock: Clock) -> Driver:
    """Create the driver for the configured cloud. Raises ConfigError if the cloud's settings are invalid."""
    return CLOUDS[config.cloud].driver(config, state, clock)
