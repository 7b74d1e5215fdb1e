# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Plan the role `router`."""

from __future__ import annotations

from typing import Any

from . import conntrackd
from .role import RolePlanner


class RouterPlanner(RolePlanner):
    """Plans a router's conntrackd instances. The router's service repairs drift of routes and nftables by itself."""

    name = "router"

    def plan(self) -> dict[str, Any]:
        """Return the conntrackd plan, with a configuration file and a unit for each peer."""
        configured = self.task.command(["ls", "/etc/cloudvip/conntrackd"])["stdout"].split()
        planned = conntrackd.plan(self.model, self.task.node, configured)
        files = [
            {"src": "conntrackd.conf.j2", "dest": peer["file"], "vars": {"__router_peer": peer}}
            for peer in planned["peers"]
        ]
        return {**planned, "files": files, "units": [peer["unit"] for peer in planned["peers"]]}
