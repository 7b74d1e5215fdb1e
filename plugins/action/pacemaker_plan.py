# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action pacemaker_plan; its documentation is in the module of that name."""

from __future__ import annotations

from typing import Any

from ..plugin_utils import _units
from ..plugin_utils._action import Action
from ..plugin_utils._engines.pacemaker import agents, plan
from ..plugin_utils._problems import RefusalError


class ActionModule(Action):
    """Compares the nodes of a Pacemaker cluster with its model."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the node's plan. Raises RefusalError."""
        purpose, model, nodes = arguments["purpose"], arguments["model"], arguments["nodes"]
        serves = purpose in ("check", "configure")
        if serves:
            self._check_options(model, arguments["shells"])
        states = {node: self.variable_of(node, arguments["registered"]) for node in nodes}
        judged = model if serves else plan.without_pacemaker(model)
        cluster = plan.Cluster(judged, states, arguments["mark"], arguments["leaving"])
        result = cluster.place_of(self.node)
        if purpose == "leave" or (cluster.problems and self.node != nodes[0]):
            return result
        if cluster.problems:
            raise RefusalError("\n".join(cluster.problems))
        if absent := [node for node in model["nodes"] if node not in nodes]:
            # The command fails if Pacemaker does not run.
            plan.check_absent(absent, self.command(["crm_node", "--list"])["stdout"])
        if serves:
            services = model.get("services", [])
            result["units"] = self._units(_units.of_services(services))
            if purpose == "check" and (unwatched := _units.unwatched(services, _units.parse(result["units"]))):
                result["warnings"] = unwatched
            result["lacks_agents"] = self._lacks_agents(agents.paths(services), arguments["agent_packages"])
        if purpose == "configure":
            result["ids"] = cluster.node_ids()
            ids = {"__pacemaker_ids": result["ids"]}
            result |= cluster.work_on(self.node, self.render("corosync.conf.j2", ids))
            result["reasons"] += ["an agent is missing"] if result["lacks_agents"] else []
        return result

    def _check_options(self, model: dict[str, Any], shells: list[str]) -> None:
        has_password = bool(self.variable("pacemaker_pcs_password"))
        distribution = self.variables["ansible_facts"]["distribution"]
        plan.check_shell(self.variable("pacemaker_shell"), shells, has_password, distribution)
        device = model.get("quorum_device")
        if device and device not in self.hostvars:
            raise RefusalError(
                f"cloudvip_quorum_device = '{device}': expected a host of the inventory. Add it there, outside of the "
                "group cloudvip. Nothing was touched."
            )

    def _units(self, units: list[str]) -> str:
        shown: str = self.command(_units.command(units))["stdout"] if units else ""
        if problems := _units.problems(self.node, units, _units.parse(shown)):
            raise RefusalError("\n".join(problems))
        return shown

    def _lacks_agents(self, paths: list[str], packages: list[str]) -> bool:
        if not paths:
            return False
        found = self.ask("cloudvip.ha.node_info", {"package_manager": "auto", "checksums": paths})
        missing = [path for path in paths if found["checksums"][path] is None]
        return agents.need_packages(self.node, missing, set(packages) <= set(found["packages"]))
