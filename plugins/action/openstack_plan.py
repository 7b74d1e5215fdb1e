# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action openstack_plan; its documentation is in the module of that name."""

from __future__ import annotations

from dataclasses import fields
from functools import partial
from typing import Any

from ..plugin_utils._clouds.action import CloudAction
from ..plugin_utils._clouds.openstack import plan

STEPS = {
    "main": plan.plan_main,
    "model": plan.plan_model,
    "references": plan.plan_references,
    "absent": plan.plan_absent,
    "permissions": plan.plan_permissions,
}


class ActionModule(CloudAction):
    """Plans a step of the role `openstack`."""

    fragment = "cloudvip.ha.openstack"

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the plan."""
        options = {f.name: value for f in fields(plan.Inputs) if (value := arguments.get(f.name)) is not None}
        given = plan.Inputs(self.vnics(arguments["nodes"]), **options)
        return self.plan(partial(STEPS[arguments["step"]], given), arguments["timeout"])
