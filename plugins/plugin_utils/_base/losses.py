# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""What a running cluster loses with a line of its inventory, for each key of a VIP, a network, a service and a check.

The cluster's own settings have that in their table, `settings.TABLE`.
"""

from __future__ import annotations

from enum import Enum


class Loss(Enum):
    """The effect of falling back to a default. A run refuses a missing line unless its loss is harmless."""

    HARMLESS = "harmless"
    # Clients lose service, now or at the next failure.
    SERVICE = "takes service away"
    OPENS = "opens something"


OF_VIP = {
    "name": Loss.HARMLESS,
    "address": Loss.SERVICE,
    "prefix": Loss.HARMLESS,
    "group": Loss.SERVICE,
    "preferred_node": Loss.HARMLESS,
    # Without the key, a VIP that could be on several interfaces is invalid.
    "interface": Loss.HARMLESS,
    "state": Loss.HARMLESS,
    "id": Loss.SERVICE,
    "display_name": Loss.HARMLESS,
    "tags": Loss.HARMLESS,
    "defined_tags": Loss.HARMLESS,
    # Without the key, the VIP keeps its public IP.
    "public_ip": Loss.HARMLESS,
    "routes": Loss.SERVICE,
    "ports": Loss.SERVICE,
    "mtu": Loss.SERVICE,
    "networks": Loss.SERVICE,
    "snat": Loss.SERVICE,
    "isolated": Loss.OPENS,
    # A POD that moves to `cloudvip_vips` keeps its interfaces.
    "subnet_id": Loss.HARMLESS,
    "nsg_ids": Loss.SERVICE,
}
OF_NETWORK = {
    "name": Loss.HARMLESS,
    "destination": Loss.SERVICE,
    "via": Loss.SERVICE,
    "mapped_to": Loss.SERVICE,
    "inbound": Loss.OPENS,
    "outbound": Loss.OPENS,
}
OF_SERVICE = {
    "name": Loss.HARMLESS,
    "unit": Loss.SERVICE,
    "agent": Loss.SERVICE,
    "options": Loss.SERVICE,
    "group": Loss.SERVICE,
    "essential": Loss.HARMLESS,
    "may_run_twice": Loss.HARMLESS,
    "check": Loss.SERVICE,
    "test": Loss.HARMLESS,
    "files": Loss.HARMLESS,
    "timeouts": Loss.SERVICE,
    "state": Loss.HARMLESS,
}
# A run tries each changed check on the nodes first, and refuses one that would cost a holder its VIPs.
OF_CHECK = dict.fromkeys(
    (
        "name",
        "type",
        "group",
        "host",
        "port",
        "url",
        "status",
        "process",
        "command",
        "interval",
        "timeout",
        "fall",
        "rise",
    ),
    Loss.HARMLESS,
)
