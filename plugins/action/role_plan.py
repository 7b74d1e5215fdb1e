# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan a role for a node, and find the node's drift from it. Nothing is changed.

The plan has the values that the role's tasks and templates read as `__ROLE_plan`. It follows from the model, the role's
other inputs, and what the node has now. The drift is the difference between the node and the packages, files and units
that the role lists in its `vars/main.yml`. A role runs its `converge.yml` only if `drift.found` is true.

site.yml plays the roles in this order: the cloud's role, `node`, `firewall`, `vip_agent`, `router`, the engine's role,
and the cloud's role again for public IPs, routes and deletions. If only VIPs have changed, it leaves out `node` and
`firewall`, and plays only `config.yml` of `vip_agent` and `vips.yml` of the engine.
"""

from __future__ import annotations

from typing import Any

from ..plugin_utils._base.action import Action
from ..plugin_utils._base.types import Model
from ..plugin_utils._roles import PLANNERS


class ActionModule(Action):
    """Runs the planner of a role."""

    def act(self, *, role: str, model: Model, drift: bool = True, final: bool = False) -> dict[str, Any]:
        """Return the plan.

        :param role: the role's name
        :param drift: whether to add the key `drift`
        :param final: whether to plan for the end of the run, when the engine has released the removed VIPs
        """
        platform = self.gather_platform_facts()
        planner = PLANNERS[role](self, model)
        plan = planner.final_plan() if final else planner.plan()
        return {**platform, **(planner.with_drift(plan) if drift else plan)}
