# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action cluster_changes; its documentation is in the module of the same name."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._action import Action
from ..plugin_utils._agent.site import program
from ..plugin_utils._inventory.inputs import facts_of
from ..plugin_utils._reports.changes import changes


class ActionModule(Action):
    """Works out what the callback summary says after a run that succeeds."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Compare the model with the facts of the nodes."""
        nodes = facts_of(arguments["nodes"], self.hostvars, {})
        return {"cluster_changes": changes(arguments["model"], nodes, program())}
