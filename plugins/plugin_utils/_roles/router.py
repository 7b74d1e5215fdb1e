# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""The role `router`."""

from __future__ import annotations

from typing import Any

from .._base.action import Action
from . import conntrackd
from .role import Result, RolePlanner


class RouterPlanner(RolePlanner):
    """Its service repairs the routes and the table by itself."""

    name = "router"

    def plan(self) -> dict[str, Any]:
        """Return the plan, with the file of each conntrackd."""
        configured = self.task.command(["ls", "/etc/cloudvip/conntrackd"])["stdout"].split()
        planned = conntrackd.plan(self.model, self.task.node, configured)
        files = [
            {"src": "conntrackd.conf.j2", "dest": peer["file"], "vars": {"__router_peer": peer}}
            for peer in planned["peers"]
        ]
        return {**planned, "files": files, "units": [peer["unit"] for peer in planned["peers"]]}


def plan_router(task: Action) -> Result:
    """Return the plan of the role `router`, with the node's drift."""
    role = RouterPlanner(task)
    return {**task.gather_platform_facts(), **role.with_drift(role.plan())}


def plan_router_packages(task: Action) -> Result:
    """Return the plan from which the router's packages follow, without comparing the node."""
    return {**task.gather_platform_facts(), **RouterPlanner(task).plan()}


FUNCTIONS = (plan_router, plan_router_packages)
