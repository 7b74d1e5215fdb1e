# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""What a running cluster loses with a line of its inventory, for each key of a VIP, a network, a service and a check.

The cluster's own settings have that in their table, `settings.TABLE`.
"""

from __future__ import annotations

from enum import Enum


class LossKind(Enum):
    """The effect of falling back to a default. A run refuses a missing line unless its loss is harmless."""

    HARMLESS = "harmless"
    # Clients lose service, now or at the next failure.
    SERVICE = "takes service away"
    OPENS = "opens something"


OF_VIP = {
    "name": LossKind.HARMLESS,
    "address": LossKind.SERVICE,
    "prefix": LossKind.HARMLESS,
    "group": LossKind.SERVICE,
    "preferred_node": LossKind.HARMLESS,
    # Without the key, a VIP that could be on several interfaces is invalid.
    "interface": LossKind.HARMLESS,
    "state": LossKind.HARMLESS,
    "id": LossKind.SERVICE,
    "display_name": LossKind.HARMLESS,
    "tags": LossKind.HARMLESS,
    "defined_tags": LossKind.HARMLESS,
    # Without the key, the VIP keeps its public IP.
    "public_ip": LossKind.HARMLESS,
    "routes": LossKind.SERVICE,
    "ports": LossKind.SERVICE,
    "mtu": LossKind.SERVICE,
    "networks": LossKind.SERVICE,
    "snat": LossKind.SERVICE,
    "isolated": LossKind.OPENS,
    # A POD that moves to `cloudvip_vips` keeps its interfaces.
    "subnet_id": LossKind.HARMLESS,
    "nsg_ids": LossKind.SERVICE,
}
OF_NETWORK = {
    "name": LossKind.HARMLESS,
    "destination": LossKind.SERVICE,
    "via": LossKind.SERVICE,
    "mapped_to": LossKind.SERVICE,
    "inbound": LossKind.OPENS,
    "outbound": LossKind.OPENS,
}
OF_SERVICE = {
    "name": LossKind.HARMLESS,
    "unit": LossKind.SERVICE,
    "agent": LossKind.SERVICE,
    "options": LossKind.SERVICE,
    "group": LossKind.SERVICE,
    "essential": LossKind.HARMLESS,
    "may_run_twice": LossKind.HARMLESS,
    "check": LossKind.SERVICE,
    "test": LossKind.HARMLESS,
    "files": LossKind.HARMLESS,
    "timeouts": LossKind.SERVICE,
    "state": LossKind.HARMLESS,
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
    LossKind.HARMLESS,
)
