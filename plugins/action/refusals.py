# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action refusals; its documentation is in the module of that name."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._base.action import Action
from ..plugin_utils._inventory.inputs import facts_of
from ..plugin_utils._run.new_address import units_to_stop
from ..plugin_utils._run.refusals import QUESTIONS, entry_points


class ActionModule(Action):
    """Refuses a model that cannot work on a node."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the entry points that may refuse more, and the units to stop. Raises RefusalError."""
        model = arguments["model"]
        self.enter("vip_agent")
        for subject in arguments["of"]:
            QUESTIONS[subject](self, model)
        first = next(iter(self.in_play(model["nodes"])), self.node)
        site = facts_of([first], self.hostvars, {})[first].get("site", {})
        return {"entry_points": entry_points(model, site.get("addresses", {})), "stopping": units_to_stop(self, model)}
