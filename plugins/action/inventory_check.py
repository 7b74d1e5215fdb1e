# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action inventory_check; its documentation is in the module of that name."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._action import Action
from ..plugin_utils._inventory.inputs import refuse
from ..plugin_utils._model.review import inventory_problems


class ActionModule(Action):
    """Checks the inventory as a whole."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Raise RefusalError unless every host has a cluster."""
        refuse(inventory_problems(arguments["sources"], self.variables["groups"], self.hostvars))
        return {}
