# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action drill_setup; its documentation is in the module of that name."""

from __future__ import annotations

import secrets
from typing import Any

from ..plugin_utils._action import Action
from ..plugin_utils._problems import RefusalError
from ..plugin_utils._reports.drill import drill_plan


class ActionModule(Action):
    """Plans a drill."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the plan."""
        nodes, answers = arguments.pop("nodes"), arguments.pop("answers")
        known = {
            node: {
                **{name: self.variable_of(node, name) for name in ("cloudvip_cluster", "cloudvip_cloud")},
                "answer": self.variable_of(node, answers)["answer"],
            }
            for node in nodes
        }
        plan = drill_plan(nodes, known, "answer", **arguments)
        if problems := plan.pop("problems"):
            raise RefusalError("\n- ".join(["There can be no drill. Nothing was moved.", *problems]))
        return {**plan, "token": secrets.token_hex(8)}
