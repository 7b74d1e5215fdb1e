# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action fence_proof; its documentation is in the module of that name."""

from __future__ import annotations

import json
from typing import Any

from ..plugin_utils._action import Action
from ..plugin_utils._engines.pacemaker.devices import problems
from ..plugin_utils._model.devices import fence_devices
from ..plugin_utils._problems import RefusalError


class ActionModule(Action):
    """Has a node read the power of the others."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the agents that the node lacks. Raises RefusalError."""
        model, others = arguments["model"], [node for node in arguments["nodes"] if node != self.node]
        devices = json.dumps(fence_devices(model["nodes"], self.hostvars))
        answers = self.ask("cloudvip.ha.fence_device_info", {"devices": devices, "nodes": others})["answers"]
        missing = sorted({answer["missing"] for answer in answers.values()} - {""})
        if missing and arguments["may_install"]:
            return {"missing": missing}
        if found := list(problems(self.node, model["fence_agents"], answers)):
            raise RefusalError("\n- ".join(["Fencing would not work; the cluster was not changed.", *found]))
        return {"missing": []}
