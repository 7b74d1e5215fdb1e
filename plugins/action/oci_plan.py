# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action oci_plan; its documentation is in the module of that name."""

from __future__ import annotations

from dataclasses import fields
from functools import partial
from typing import Any

from ..plugin_utils._provisioning.action import CloudAction
from ..plugin_utils._provisioning.oci import identity, pods
from ..plugin_utils._provisioning.oci.inputs import Inputs

STEPS = {"pods": pods.plan_pods, "permissions": identity.plan_permissions, "administrator": identity.plan_administrator}


class ActionModule(CloudAction):
    """Plans a step of the role `oci`."""

    fragment = "cloudvip.ha.oci"

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the plan."""
        step, nodes = arguments["step"], arguments["nodes"]
        options = {field.name: value for field in fields(Inputs) if (value := arguments.get(field.name)) is not None}
        if step != "pods":
            options["failures"] = [one for node in nodes for one in self.variable_of(node, "vip_agent_failures", [])]
        given = Inputs(self.node, self.vnics(nodes), **options)
        return self.plan(partial(STEPS[step], given), arguments["timeout"])
