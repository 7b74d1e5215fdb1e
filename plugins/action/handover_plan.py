# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action handover_plan; its documentation is in the module of that name."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._action import Action
from ..plugin_utils._handover import control_of, plan
from ..plugin_utils._reports.status import STATUS, status_of


class ActionModule(Action):
    """Plans how a node leaves service and returns."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the commands."""
        status = status_of(self.node, self.command(STATUS))
        units = self.ask("cloudvip.ha.node_info", {"units": list(control_of(self.node, status).daemons)})
        return plan(self.node, arguments["order"], status, units)
