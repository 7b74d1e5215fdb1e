# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action cluster; its documentation is in the module of that name."""

from __future__ import annotations

from typing import Any

from ansible.module_utils.common.validation import check_type_list

from ..plugin_utils._base.action import Action
from ..plugin_utils._inventory.inputs import play_problems, refuse
from ..plugin_utils._run.cluster import Steps, check_inventory


class ActionModule(Action):
    """Takes a step from the inventory to the model."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the result of the step. Raises RefusalError."""
        if arguments["step"] == "inventory":
            check_inventory(self)
            return {}
        if arguments["step"] == "input":
            hosts, batch = (self.variables[name] for name in ("ansible_play_hosts", "ansible_play_batch"))
            strategy = str(self._task.get_play().strategy)
            refuse(play_problems(self.variable("node_nodes"), hosts, batch, strategy))
        steps = Steps(self, check_type_list(self.variable("node_absent_nodes") or []))
        return dict(getattr(steps, arguments["step"])())
