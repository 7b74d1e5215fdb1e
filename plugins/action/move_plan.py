# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action move_plan; its documentation is in the module of that name."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._action import Action
from ..plugin_utils._move import plan
from ..plugin_utils._problems import RefusalError


class ActionModule(Action):
    """Plans the moves of a cluster's VIP groups."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the plan."""
        nodes = arguments["nodes"]
        clusters = sorted({str(self.variable_of(node, "cloudvip_cluster")) for node in nodes})
        try:
            if len(clusters) > 1:
                raise RefusalError(f"Expected one cluster, not {', '.join(clusters)}: add --limit {clusters[0]}")
            answers = {node: self.variable_of(node, arguments["answers"])["answer"] for node in nodes}
            group, target = arguments["group"].strip(), arguments["target"].strip()
            return plan(answers, group, target, self.check_mode, arguments["force"])
        except RefusalError as refusal:
            raise RefusalError(f"{refusal}. Nothing was moved.") from None
