# SPDX-License-Identifier: GPL-3.0-or-later
"""Helpers for a node that fences through Nova."""

from pathlib import Path
from typing import Any

from cloudvip.clouds.openstack.nova import OpenStackFenceDriver
from cloudvip.core.fencing import Fencing
from cloudvip.core.mover import Mover

from tests.unit.hypervisor import SERVERS


def fencing(mover: Mover, credential: Path) -> Fencing:
    config = mover.config()
    return Fencing(mover, config, OpenStackFenceDriver(config, mover.state, mover.clock, str(credential)))


def config(node: str) -> dict[str, Any]:
    """Return the config.json that the role writes for a node of a cluster without VIPs."""
    return {
        "version": 1, "cluster": "web", "node": node, "cloud": "openstack", "openstack": {"instances": SERVERS},
        "groups": {}, "vrrp": {}, "nodes": {}, "router": False,
    }  # fmt: skip
