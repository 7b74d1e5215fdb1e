# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action cluster_input; its documentation is in the module of that name."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._action import Action
from ..plugin_utils._clouds import cloud_named
from ..plugin_utils._engines import engine_name
from ..plugin_utils._inventory import clusters, inputs
from ..plugin_utils._inventory.role_inputs import role_input_problems
from ..plugin_utils._model.review import absent_problems, review
from ..plugin_utils._settings import TABLE


class ActionModule(Action):
    """Checks a cluster's input before any connection."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Raise RefusalError with all problems of the input."""
        cluster, nodes, absent = arguments["cluster"], arguments["nodes"], arguments["absent"]
        hosts, hostvars = self.variables["ansible_play_hosts_all"], self.hostvars
        if isinstance(nodes, str):
            # The model says how to write a list.
            inputs.refuse(review(arguments["vips"], inputs.settings_of(self.variable, cluster, nodes, {}))["problems"])
        if self.node != next((node for node in nodes if node in hosts), None):
            return {}
        inputs.refuse(absent_problems(nodes, absent, self.variables["groups"]))
        inputs.refuse(inputs.partial_run(cluster, nodes, absent, hosts))
        shared = ["cloudvip_vips", *(f"cloudvip_{name}" for name, row in TABLE.items() if not row.per_node)]
        # This fails for one that uses an undefined variable. The role's default would silently take its place.
        for name in ("vips", *TABLE):
            self.variable(f"cloudvip_{name}")
        others = inputs.other_variables(self.variables, self.variable, nodes, hostvars)
        settings = inputs.settings_of(
            self.variable, cluster, nodes, hostvars, predicted=self.check_mode, settings=others
        )
        roles = ["node", "firewall", "vip_agent", engine_name(settings.engine), cloud_named(settings.cloud).role]
        inputs.refuse(
            [
                *review(arguments["vips"], settings)["problems"],
                *clusters.differences(nodes, hostvars, shared),
                *role_input_problems(self.values, nodes, hostvars, filter(None, roles)),
            ]
        )
        return {}
