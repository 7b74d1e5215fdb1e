# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action role_plan; its documentation is in the module of that name."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._base.action import Action
from ..plugin_utils._roles import PLANNERS
from ..plugin_utils._roles.role import compare


class ActionModule(Action):
    """Plans a role for a node."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the plan. Raises RefusalError."""
        facts = self.platform()
        role = PLANNERS[arguments["role"]](self, arguments["purpose"])
        if not arguments["compare"]:
            return {**facts, **role.plan()}
        (drift,) = compare(self, [role.declaration()])
        return {**facts, **role.planned, "drift": drift}
