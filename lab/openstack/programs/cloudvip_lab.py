# SPDX-License-Identifier: GPL-3.0-or-later
"""Neutron's ML2 driver for the lab: binds every port that has a host, and reports changes to the emulated network."""

from __future__ import annotations

import json
import os
import socket
from typing import Any

from neutron_lib import constants, context
from neutron_lib.api.definitions import portbindings
from neutron_lib.callbacks import events, registry, resources
from neutron_lib.plugins import directory
from neutron_lib.plugins.ml2 import api

LISTENER = "CLOUDVIP_LAB_LISTENER"
"""The environment variable with the path of the lab's Unix socket.

If it is unset, the driver reports no port changes.
"""


class Driver(api.MechanismDriver):  # type: ignore[misc]
    def initialize(self) -> None:
        if LISTENER in os.environ:
            for resource in (resources.PORT, resources.SECURITY_GROUP, resources.SECURITY_GROUP_RULE):
                for event in (events.AFTER_CREATE, events.AFTER_UPDATE, events.AFTER_DELETE):
                    registry.subscribe(_notify_lab, resource, event)

    def bind_port(self, context: Any) -> None:
        context.set_binding(
            context.segments_to_bind[0][api.ID],
            portbindings.VIF_TYPE_OVS,
            {portbindings.CAP_PORT_FILTER: True},
            status=constants.PORT_STATUS_ACTIVE,
        )


def _notify_lab(*_: object, **__: object) -> None:
    """Send all ports and security group rules to the lab's daemon, and wait until its network enforces them."""
    plugin = directory.get_plugin()
    admin = context.get_admin_context()
    known = {"ports": plugin.get_ports(admin), "rules": plugin.get_security_group_rules(admin)}
    with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as lab:
        lab.connect(os.environ[LISTENER])
        lab.sendall(json.dumps(known, default=str).encode())
        lab.shutdown(socket.SHUT_WR)
        lab.recv(1)
