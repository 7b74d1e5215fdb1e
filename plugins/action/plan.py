# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action plan; its documentation is in the module of that name."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._agent.site import program
from ..plugin_utils._base.action import Action
from ..plugin_utils._inventory.inputs import facts_of
from ..plugin_utils._run.changes import changes
from ..plugin_utils._run.plan import placement_warnings, roles_with_work


class ActionModule(Action):
    """Plans the run for all clusters of a play."""

    def act(self, _arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the roles of each cluster that has work, and what changes."""
        work, lines, warnings, seen = {}, [], [], set[str]()
        for host in self.variables["ansible_play_hosts"]:
            if host in seen:
                continue
            model = self.variable_of(host, "cloudvip_model")
            nodes = {node: self.hostvars[node] for node in self.in_play(model["nodes"])}
            seen.update(nodes)
            facts = facts_of(list(nodes), nodes, {})
            if len(nodes) == len(model["nodes"]):
                warnings += placement_warnings(model["cluster"], facts)
            if roles := roles_with_work(model, {node: own["run_survey"] for node, own in nodes.items()}):
                work.update(dict.fromkeys(nodes, roles))
                lines += changes(model, facts, program())
        return {"roles": work, "cluster_changes": lines, **({"warnings": warnings} if warnings else {})}
