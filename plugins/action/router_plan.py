# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action router_plan; its documentation is in the module of that name."""

from __future__ import annotations

from typing import Any

from ..plugin_utils import _router
from ..plugin_utils._action import Action


class ActionModule(Action):
    """Plans the role `router` for a node."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the plan, with the text of each conntrackd's configuration."""
        configured = self.command(["ls", "/etc/cloudvip/conntrackd"])["stdout"].split()
        plan = _router.plan(arguments["model"], self.node, configured)
        files = [
            {"src": "conntrackd.conf.j2", "dest": peer["file"], "vars": {"__router_peer": peer}}
            for peer in plan["peers"]
        ]
        return {**plan, "files": files, "units": [peer["unit"] for peer in plan["peers"]]}
