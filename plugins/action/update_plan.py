# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action update_plan; its documentation is in the module of that name."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._action import Action
from ..plugin_utils._reports.update import plan


class ActionModule(Action):
    """Plans the update of a node's cluster."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the node's turn."""
        answers = {node: self.variable_of(node, arguments["answers"])["answer"] for node in arguments["nodes"]}
        return plan(arguments["cluster"], self.node, answers)
