# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The `EngineRecord` of a Pacemaker cluster that its owner has built, in which cloudvip is only a resource agent."""

from ..record import EngineRecord
from .resources import check_unused

ENGINE = EngineRecord(
    preflights=("existing_pacemaker",),
    check_stoppable=check_unused,
    unprivileged_commands=(("hacluster", "/usr/lib/ocf/resource.d/cloudvip/vips", "meta-data"),),
    fences=True,
    is_foreign=True,
    alternatives={
        "move": "Use: pcs resource move RESOURCE NODE",
        "drill": "Ping the VIPs, and use: pcs resource move RESOURCE NODE",
        "maintenance": "Use: pcs node standby NODE, and later: pcs node unstandby NODE",
        "update": "Update one node after the other, between: pcs cluster stop NODE, and: pcs cluster start NODE",
        "remove_node": "Before you run it, take the node out with: pcs cluster node remove NODE",
    },
)
