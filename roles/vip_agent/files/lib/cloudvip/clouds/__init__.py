# SPDX-License-Identifier: GPL-3.0-or-later
"""The clouds. Each is a folder whose `CLOUD` is its record (see driver.py), and a row here."""

from cloudvip.base.clock import Clock
from cloudvip.base.config import Config
from cloudvip.base.state import State
from cloudvip.clouds import aws, l2, oci, openstack
from cloudvip.clouds.driver import Driver

# By the name that the configuration gives the cloud.
CLOUDS = {
    "oci": oci.CLOUD,
    "openstack": openstack.CLOUD,
    "aws": aws.CLOUD,
    "none": l2.CLOUD,
}


def connect(config: Config, state: State, clock: Clock) -> Driver:
    """The driver of the configuration's cloud. Raises ConfigError if the cloud's own settings cannot be used."""
    return CLOUDS[config.cloud].driver(config, state, clock)
