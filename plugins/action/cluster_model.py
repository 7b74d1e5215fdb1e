# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action cluster_model; its documentation is in the module of that name."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._action import Action
from ..plugin_utils._agent.site import site_changes
from ..plugin_utils._inventory import clusters, inputs, rivals
from ..plugin_utils._model.review import review
from ..plugin_utils._problems import RefusalError


class ActionModule(Action):
    """Builds the model that every role reads."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the model. Raises RefusalError with all problems."""
        nodes, attached = arguments["nodes"], arguments["attached"]
        own = self.variable(arguments["registered"]) or {}
        facts = inputs.facts_of(nodes, self.hostvars, own.get("remembered", {}))
        predicted = self.check_mode or not attached
        settings = inputs.settings_of(
            self.variable, arguments["cluster"], nodes, self.hostvars, vnics=facts, predicted=predicted
        )
        reviewed = review(arguments["vips"], settings)
        if attached and reviewed["problems"]:
            raise RefusalError("\n".join(reviewed["problems"]))
        if not attached:
            routers = self._router_conflicts(own.get("virtual_routers"), arguments["registered"])
            inputs.refuse([*self._conflicts(nodes), *reviewed["problems"], *routers])
        return {"model": reviewed["model"], "site_changes": site_changes(reviewed["model"], facts)}

    def _conflicts(self, nodes: list[str]) -> list[str]:
        # That takes the variables of every host, so only the first cluster compares all of them.
        hosts = self.variables["ansible_play_hosts"]
        if hosts[0] not in nodes:
            return []
        return rivals.conflicts(
            hosts, self.hostvars, self.variables["groups"], self.variables["ansible_play_hosts_all"]
        )

    def _router_conflicts(self, own: dict[str, Any] | None, registered: str) -> list[str]:
        if not own:
            return []
        results = [self.variable_of(host, registered, {}) for host in self.variables["ansible_play_hosts_all"]]
        return clusters.conflicts(own, [result["virtual_routers"] for result in results if "virtual_routers" in result])
