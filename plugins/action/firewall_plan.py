# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action firewall_plan; its documentation is in the module of that name."""

from __future__ import annotations

from typing import Any

from ..plugin_utils import _firewall
from ..plugin_utils._action import Action
from ..plugin_utils._clouds.preview import succeeded
from ..plugin_utils._engines import ENGINES
from ..plugin_utils._problems import RefusalError

_FIREWALLD = "firewalld.service"


class ActionModule(Action):
    """Plans the role `firewall` for a node."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the plan. Raises RefusalError."""
        units = [*(engine.units[0] for engine in ENGINES.values() if engine.traffic), _FIREWALLD]
        # The command also fails when one of them does not run.
        answer = self.command(["systemctl", "is-active", *units])
        if len(answer["stdout"].split()) != len(units):
            raise RefusalError(f"systemctl does not say whether the engines run: {answer['stderr']}")
        states = dict(zip(units, answer["stdout"].split(), strict=True))
        plan = _firewall.plan(arguments["model"], self.node, states, arguments["pcs"])
        runs, zones = states[_FIREWALLD] == "active", []
        if runs and arguments["firewalld"] and plan["interfaces"] and not plan["forwards_all"]:
            asked = {"policies": {}, "interfaces": plan["interfaces"]}
            zones = succeeded(self.module("cloudvip.ha.firewalld_policies", asked, check_mode=True))["closed_zones"]
        return {**plan, "firewalld_runs": runs, "closed_zones": zones}
