# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action node_removal; its documentation is in the module of that name."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._action import Action
from ..plugin_utils._problems import RefusalError
from ..plugin_utils._reports.removal import removal_plan, removal_summary


class ActionModule(Action):
    """Plans the removal of a node."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the plan."""
        node, nodes = arguments["node"], arguments["nodes"]
        asked = {name: self.variable_of(name, arguments["answers"]) for name in nodes}
        plan = removal_plan(nodes, node, arguments["present"], asked, "answer")
        if problems := plan.pop("problems"):
            raise RefusalError("\n- ".join(["No node was removed, and nothing was touched.", *problems]))
        remaining = [name for name in nodes if name != node]
        summary = removal_summary(arguments["cluster"], node, remaining, plan["answers"], self.check_mode)
        return {**plan, "remaining": remaining, "summary": summary}
