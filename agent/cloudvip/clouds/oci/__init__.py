# SPDX-License-Identifier: GPL-3.0-or-later
"""Oracle Cloud (OCI) support: an API call moves a private IP to this node's VNIC."""

from typing import TYPE_CHECKING, Any, Mapping, Optional

from cloudvip.base.clock import Clock
from cloudvip.base.config import Config
from cloudvip.base.state import State
from cloudvip.clouds.driver import Cloud, Driver, Publish

if TYPE_CHECKING:
    from cloudvip.base.log import Log
    from cloudvip.clouds.fencing import FenceDriver


def _driver(config: Config, state: State, clock: Clock) -> Driver:
    from cloudvip.clouds.oci.driver import OciDriver

    return OciDriver(config, state, clock)


def _fence_driver(config: Optional[Config], state: State, clock: Clock, log: "Log") -> "FenceDriver":
    from cloudvip.clouds.oci.fencing import OciFenceDriver

    return OciFenceDriver(config, state, clock, log)


def _publisher(settings: Mapping[str, Any], state: State, clock: Clock) -> Publish:
    from cloudvip.clouds.oci.topic import publisher

    return publisher(settings, state, clock)


CLOUD = Cloud(
    _driver,
    exclusive=True,
    by_mac=True,
    fence_driver=_fence_driver,
    fences_without_config=True,
    publisher=_publisher,
    topic_advice=(
        "a topic may take messages only at its own endpoint: set vip_agent_oci_notification_endpoint to the "
        "apiEndpoint that GetTopic returns"
    ),
    has_dry_run=True,
)
