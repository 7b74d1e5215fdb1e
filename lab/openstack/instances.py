# SPDX-License-Identifier: GPL-3.0-or-later
"""Create the Neutron ports of instances, as Nova would. The lab has no Nova."""

from __future__ import annotations

import uuid
from typing import Any

from openstack.network.v2.network import Network
from openstack.network.v2.port import Port

from lab.openstack.plane import Plane


def launch(plane: Plane, network: Network, address: str, *, cloud: str = "member", **attributes: Any) -> Port:
    """Create and return the port of a running instance, bound and active.

    :param cloud: the clouds.yaml entry whose project owns the instance
    :param attributes: further attributes of the port, such as `name`, `mac_address` or `security_groups`. With the
        `device_id` of another port, the new one is an additional interface of that instance.
    """
    return plane.connect("admin").network.create_port(
        **{
            "project_id": plane.connect(cloud).current_project_id,
            "network_id": network.id,
            "fixed_ips": [{"ip_address": address}],
            "device_id": str(uuid.uuid4()),
            "device_owner": "compute:nova",
            "binding_host_id": "hypervisor",
            **attributes,
        }
    )
