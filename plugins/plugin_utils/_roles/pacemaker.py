# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""The role `pacemaker`."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cached_property
from typing import Any

from .._base.problems import RefusalError
from .._engines import systemd
from .._engines.pacemaker import agents, plan, repositories
from .._engines.pacemaker.resources import AGENT, pacemaker_resources
from .role import Role

_CIB_DIFFERS = "the CIB differs"


class Pacemaker(Role):
    """It plans from what `pacemaker_info` has found on all nodes.

    The purposes are to `check` the model, to check its `agents` after their installation, to `configure` or `survey`
    the cluster, to `retire` it, to `leave` it, and to `forget` a node that has left.
    """

    name = "pacemaker"
    short_path_reasons = (_CIB_DIFFERS,)

    @cached_property
    def _nodes(self) -> list[str]:
        return [self.task.node] if self.purpose == "leave" else list(self.internal("present_nodes"))

    def plan(self) -> dict[str, Any]:
        """Compare the nodes with the model."""
        task, model, nodes = self.task, self.model, self._nodes
        serves = self.purpose not in ("retire", "leave")
        if serves:
            self._check_options()
        states = {node: task.variable_of(node, "__pacemaker_state") for node in nodes}
        judged = model if serves else plan.without_pacemaker(model)
        device = str(self.input("quorum_address")) if serves and model.get("quorum_device") else ""
        cluster = plan.Cluster(judged, states, self.internal("mark"), self.input("leaving_node") or "", device)
        if self.purpose == "forget" and not task.check_mode:
            cluster.check_left()
        result = cluster.place_of(task.node)
        if self.purpose == "leave":
            return result
        if cluster.problems:
            raise RefusalError("\n".join(cluster.problems))
        if absent := [node for node in model["nodes"] if node not in nodes]:
            # The command fails if Pacemaker does not run.
            plan.check_absent(absent, task.command(["crm_node", "--list"])["stdout"])
        if self.purpose in ("configure", "survey", "forget"):
            result["ids"] = cluster.node_ids()
            result |= cluster.work_on(task.node, task.render("corosync.conf.j2", {"__pacemaker_ids": result["ids"]}))
        if serves and self.purpose != "forget":
            result["repositories"] = self._repositories(is_member=task.node in result["members"])
            services = model.get("services", [])
            result["units"] = self._units(systemd.of_services(services))
            if self.purpose == "check" and (unwatched := systemd.unwatched(services, systemd.parse(result["units"]))):
                result["warnings"] = unwatched
            result["lacks_agents"] = self._lacks_agents(agents.paths(services))
        if self.purpose in ("configure", "survey"):
            result["reasons"] += ["an agent is missing"] if result["lacks_agents"] else []
        return result

    def cib(self) -> dict[str, Any]:
        """Return the options of the module `pacemaker_cib`."""
        units = [self.task.variable_of(node, "__pacemaker_plan", {}).get("units", "") for node in self._nodes]
        planned = pacemaker_resources(self.model, self.input("revisions"), units)
        # The entry point `vips` may run without a plan.
        serving = (self.internal("plan") or {}).get("serving", self._nodes)
        return {
            **planned,
            "nodes": serving,
            # Absent and stopped nodes stay members. Those that have left the inventory are deleted when all are back.
            "purge_nodes": len(serving) == len(self.input("nodes")),
            "resource_defaults": self.input("resource_defaults"),
            "properties": {**self.internal("properties"), **planned["properties"], **self.input("properties")},
            "protected_agent": AGENT,
            # An interrupted change of the engine may have left the nodes in maintenance.
            "end_maintenance": True,
            "wait_timeout": int(self.input("wait_timeout")),
        }

    @cached_property
    def _prediction(self) -> dict[str, Any]:
        """What the role would do to the CIB. One member finds that out for all."""
        planned = self.internal("plan")
        if [node for node in planned["members"] if node in planned["serving"]][:1] != [self.task.node]:
            return {}
        return self.task.module("cloudvip.ha.pacemaker_cib", self.cib(), check_mode=True)

    def prove(self) -> None:
        """Let the scheduler simulate the new CIB. Other failures may pass when the nodes have their new files."""
        if self._prediction.get("harmful"):
            raise RefusalError(self._prediction["msg"])

    def other_work(self) -> Iterator[str]:
        """Compare the CIB and the repositories."""
        if self._prediction.get("failed"):
            yield "the CIB could not be compared"
        elif self._prediction.get("changed"):
            yield _CIB_DIFFERS
        if self.internal("pcs_password"):
            yield "the password of pcs has to be tried"
        yield from (f"the repository {name} is disabled" for name in self.planned["repositories"])

    def _repositories(self, is_member: bool) -> list[str]:
        facts = self.task.variables["ansible_facts"]
        if facts["pkg_mgr"] == "apt" or self.model.get("engine", self.name) != self.name:
            return []
        if self.purpose == "survey":
            # The preflight has asked dnf already.
            return list(self.internal("repositories"))
        system = f"{self.task.node} ({facts['distribution']})"
        enabling = repositories.to_enable(system, self.internal("usual_repositories"), self.task.command)
        # The preflight comes before the cloud's objects. A member has its packages, so an idle run asks nothing more.
        if self.purpose == "check" and not is_member:
            repositories.check_offered(system, self.internal("packages"), enabling, self.task.command)
        return enabling

    def _check_options(self) -> None:
        distribution = self.task.variables["ansible_facts"]["distribution"]
        plan.check_shell(self.input("shell"), self.internal("shells"), bool(self.input("pcs_password")), distribution)
        device = self.model.get("quorum_device")
        if device and device not in self.task.hostvars:
            raise RefusalError(
                f"cloudvip_quorum_device = '{device}': expected a host of the inventory. Add it there, outside of the "
                "group cloudvip. Nothing was touched."
            )

    def _units(self, units: list[str]) -> str:
        shown: str = self.task.command(systemd.command(units))["stdout"] if units else ""
        if problems := systemd.problems(self.task.node, units, systemd.parse(shown)):
            raise RefusalError("\n".join(problems))
        return shown

    def _lacks_agents(self, paths: list[str]) -> bool:
        if not paths:
            return False
        found = self.task.ask("cloudvip.ha.node_info", {"package_manager": "auto", "checksums": paths})
        missing = [path for path in paths if found["checksums"][path] is None]
        has_packages = self.purpose == "agents" or set(self.internal("agent_packages")) <= set(found["packages"])
        return agents.need_packages(self.task.node, missing, has_packages)
