# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Plan the role `pacemaker`, run its preflight checks, and apply the CIB."""

from __future__ import annotations

import json
from collections.abc import Iterator
from functools import cached_property
from typing import Any

from .._base.action import Action
from .._base.problems import Problems, RefusalError
from .._base.types import Model
from .._engines import systemd
from .._engines.pacemaker import ENGINE, agents, devices, plan, repositories, totem
from .._engines.pacemaker.membership import users_resources
from .._engines.pacemaker.plan import PacemakerCluster
from .._engines.pacemaker.resources import AGENT, no_quorum_policy, pacemaker_resources, running_resources
from .._engines.pacemaker.services import check_properties
from .._engines.record import restart_advice
from .._inventory.clusters import differences
from .._inventory.inputs import facts_of, refuse
from .._model.devices import fence_devices
from .._model.services import disk_of
from .role import Result, RolePlanner

_CIB_DIFFERS = "update the CIB"
# Seconds that one call of the module `pacemaker_cib` waits for nodes. A running module cannot print progress, so
# `apply_cib` calls it repeatedly.
_CIB_TIMEOUT = 10


class PacemakerPlanner(RolePlanner):
    """Plans corosync and the CIB from each node's `pacemaker_info` result, registered as `__pacemaker_state`."""

    name = "pacemaker"
    short_path_reasons = (_CIB_DIFFERS,)

    @cached_property
    def nodes(self) -> list[str]:
        """The cluster's nodes without the absent ones."""
        return list(self.internal("present_nodes"))

    def plan(self) -> dict[str, Any]:
        """Return the node's membership, corosync changes, and missing repositories and resource agents."""
        return {**self._plan(), "repositories": self.disabled_repositories()}

    def final_plan(self) -> dict[str, Any]:
        """Return the same as `plan`, but reuse the disabled repositories that the preflight has found."""
        return {**self._plan(), "repositories": list(self.internal("repositories")) if self.uses_dnf else []}

    def _plan(self) -> dict[str, Any]:
        cluster = self.wanted_cluster()
        result = {**self.membership(cluster), **self.corosync_changes(cluster), **self.services()}
        result["reasons"] += ["install the resource agents of the services"] if result["lacks_agents"] else []
        return result

    def cluster(self, model: Model, nodes: list[str], device: str = "") -> PacemakerCluster:
        """Compare the state of the nodes with a model. `device` is the address of the quorum device."""
        states = {node: self.task.variable_of(node, "__pacemaker_state") for node in nodes}
        return PacemakerCluster(model, states, self.internal("mark"), self.input("leaving_node") or "", device)

    def wanted_cluster(self) -> PacemakerCluster:
        """Validate the role's options, and return the comparison of the present nodes with the role's model."""
        self._check_options()
        device = str(self.input("quorum_address")) if self.model.get("quorum_device") else ""
        cluster = self.cluster(self.model, self.nodes, device)
        if self.model["engine"] == self.name and (
            changes := totem.needing_restart(self.totem, cluster.running_settings())
        ):
            raise RefusalError(" ".join([*changes, restart_advice(ENGINE.stop_steps)]))
        return cluster

    @cached_property
    def consensus(self) -> int:
        """The consensus timeout of corosync, in milliseconds."""
        return plan.consensus(int(self.input("token")), int(self.input("consensus")))

    @cached_property
    def totem(self) -> dict[str, str]:
        """The user's further options for the section `totem`. Raises RefusalError."""
        problems = Problems()
        options = totem.parse(self.input("totem"), int(self.input("token")), self.consensus, problems)
        refuse(problems.messages or differences(self.nodes, self.task.hostvars, [totem.VARIABLE]))
        if options and self.model["engine"] == self.name:
            states = {node: self.task.variable_of(node, "__pacemaker_state") or {} for node in self.nodes}
            refuse(totem.ignored(options, {node: state.get("unknown_options", ()) for node, state in states.items()}))
        return options

    def membership(self, cluster: PacemakerCluster) -> dict[str, Any]:
        """Refuse a change that would harm the cluster. Return the members, and this node's steps to join."""
        if cluster.problems:
            raise RefusalError("\n".join(cluster.problems))
        if absent := [node for node in self.model["nodes"] if node not in self.nodes]:
            # Ignore the exit status: crm_node fails and lists no node if Pacemaker is not running.
            plan.check_absent(absent, self.task.command(["crm_node", "--list"])["stdout"])
        return cluster.membership_of(self.task.node)

    def corosync_changes(self, cluster: PacemakerCluster) -> dict[str, Any]:
        """Return the node `ids`, `consensus` and `totem` for corosync.conf, and the actions that the file requires."""
        values = {"ids": cluster.node_ids(), "consensus": self.consensus, "totem": self.totem}
        conf = self.task.render("corosync.conf.j2", {f"__pacemaker_{name}": each for name, each in values.items()})
        return {**values, **cluster.work_on(self.task.node, conf)}

    def services(self) -> dict[str, Any]:
        """Refuse services that cannot run here. Return their `units`' state, and if resource agents are missing."""
        units = self._units(systemd.service_units(self.model.get("services", [])))
        missing, packages = self.missing_agents()
        has_packages = not missing or set(self.internal("agent_packages")) <= set(packages)
        return {"units": units, "lacks_agents": agents.need_packages(self.task.node, missing, has_packages)}

    def is_in_charge(self) -> bool:
        """Return whether the preflight found that Pacemaker manages the VIPs. Other roles' planners may call this."""
        return bool(self.internal("plan")["is_in_charge"])

    def cib(self) -> dict[str, Any]:
        """Return the options of the module `pacemaker_cib`."""
        self._check_properties()
        units = [self.task.variable_of(node, "__pacemaker_plan", {}).get("units", "") for node in self.nodes]
        planned = pacemaker_resources(self.model, self.input("revisions"), units, int(self.input("token")))
        # The entry point `vips` may run without a plan.
        serving = (self.internal("plan") or {}).get("serving", self.nodes)
        states = [self.task.variable_of(node, "__pacemaker_state") for node in self.nodes]
        policy = no_quorum_policy(self.model, any(not state or users_resources(state) for state in states))
        properties = {**self.internal("properties"), "no-quorum-policy": policy, **planned["properties"]}
        return {
            **planned,
            "nodes": serving,
            # Absent and stopped nodes stay members. Nodes that were dropped from the inventory are purged from the CIB
            # only when all remaining nodes are in service.
            "purge_nodes": len(serving) == len(self.input("nodes")),
            "resource_defaults": self.input("resource_defaults"),
            "properties": {**properties, **self.input("properties")},
            "protected_agent": AGENT,
            "running": running_resources(self.model, facts_of(self.nodes, self.task.hostvars, {})),
            # A switch to another engine, or an interrupted teardown, leaves Pacemaker in maintenance mode.
            "end_maintenance": True,
            "wait_timeout": int(self.input("wait_timeout")),
        }

    @cached_property
    def _prediction(self) -> dict[str, Any]:
        """The check mode result of `pacemaker_cib`. Only the first serving member runs it; other nodes get `{}`."""
        planned = self.internal("plan")
        if [node for node in planned["members"] if node in planned["serving"]][:1] != [self.task.node]:
            return {}
        return self.task.module("cloudvip.ha.pacemaker_cib", self.cib(), check_mode=True)

    def refuse_harmful_change(self) -> None:
        """Refuse the new CIB if Pacemaker's scheduler simulates it as harmful.

        Other failures of the simulation are ignored, because they may disappear once the nodes have their new files.
        """
        if self._prediction.get("harmful"):
            raise RefusalError(self._prediction["msg"])

    def other_work(self) -> Iterator[str]:
        """Yield reasons to run the role: a differing CIB, the password of pcs, or disabled repositories."""
        if self._prediction.get("failed"):
            yield "update the CIB if it differs, which cannot be tested before the run"
        elif self._prediction.get("changed"):
            yield _CIB_DIFFERS
        if self.internal("pcs_password"):
            yield "check the password of pcs"
        elif self.internal("state")["pcs"]["password"]:
            yield "lock the password of pcs"
        yield from (f"enable the repository {name}" for name in self.planned["repositories"])

    def effects(self) -> Iterator[str]:
        """Yield the reload of corosync, and the running resources that Pacemaker's scheduler would interrupt."""
        services = self.internal("state")["services"]
        if self.planned["needs_reload"] and services["corosync"]["state"] == "active":
            yield "reload corosync on all members"
            has_device = self.model.get("quorum_device") and services["corosync-qdevice"]["state"] == "active"
            if has_device and self.planned["may_restart_qdevice"]:
                yield "restart corosync-qdevice.service"
        yield from (f"Pacemaker: {action}" for action in self._prediction.get("interrupted", ()))

    @property
    def uses_dnf(self) -> bool:
        """Whether this node has to get Pacemaker's packages from dnf."""
        facts = self.task.variables["ansible_facts"]
        return bool(facts["pkg_mgr"] != "apt" and self.model.get("engine", self.name) == self.name)

    @property
    def system(self) -> str:
        """The node's name and distribution, for messages."""
        return f"{self.task.node} ({self.task.variables['ansible_facts']['distribution']})"

    def disabled_repositories(self) -> list[str]:
        """Return the dnf repositories that the node has to enable for Pacemaker's packages."""
        if not self.uses_dnf:
            return []
        return repositories.to_enable(self.system, self.internal("usual_repositories"), self.task.command)

    def _check_options(self) -> None:
        distribution = self.task.variables["ansible_facts"]["distribution"]
        plan.check_shell(self.input("shell"), self.internal("shells"), bool(self.input("pcs_password")), distribution)
        self._check_properties()
        device = self.model.get("quorum_device")
        if device and device not in self.task.hostvars:
            raise RefusalError(
                f"cloudvip_quorum_device = '{device}': expected a host of the inventory. Add it there, outside of the "
                "group cloudvip. Nothing was touched."
            )

    def _check_properties(self) -> None:
        disks = [service["name"] for service in self.model.get("services", ()) if disk_of(service)]
        check_properties(self.input("properties"), disks)

    def _units(self, units: list[str]) -> str:
        shown: str = self.task.command(systemd.command(units))["stdout"] if units else ""
        if problems := systemd.problems(self.task.node, units, systemd.parse(shown)):
            raise RefusalError("\n".join(problems))
        return shown

    def missing_agents(self) -> tuple[list[str], list[str]]:
        """Return the paths of the services' resource agents that the node lacks, and its installed packages."""
        if not (paths := agents.paths(self.model.get("services", []))):
            return [], []
        found = self.task.module_or_refuse("cloudvip.ha.node_info", {"package_manager": "auto", "checksums": paths})
        return [path for path in paths if found["checksums"][path] is None], found["packages"]


def preflight_pacemaker(task: Action, *, model: Model) -> Result:
    """Refuse changes that would harm the cluster, and services or packages that the node cannot get or run."""
    platform = task.gather_platform_facts()
    role = PacemakerPlanner(task, model)
    result = {**role.membership(role.wanted_cluster()), "repositories": role.disabled_repositories()}
    # Check that dnf offers the packages now, before any cloud resource is created. Cluster members already have the
    # packages, so an idle run skips this query.
    if role.uses_dnf and task.node not in result["members"]:
        repositories.check_offered(role.system, role.internal("packages"), result["repositories"], task.command)
    result |= role.services()
    services = model.get("services", [])
    units = systemd.parse(result["units"])
    if warnings := [*systemd.unmonitored_warnings(services, units), *systemd.unlimited_warnings(services, units)]:
        result["warnings"] = warnings
    return {**platform, **result}


def refuse_missing_agents(task: Action, *, model: Model) -> Result:
    """Refuse resource agents that the node still lacks after the installation of the usual packages."""
    missing, _packages = PacemakerPlanner(task, model).missing_agents()
    agents.need_packages(task.node, missing, has_packages=True)
    return {}


def plan_pacemaker_stop(task: Action, *, model: Model) -> Result:
    """Refuse to stop a Pacemaker that runs other people's resources. Return the node's membership."""
    platform = task.gather_platform_facts()
    role = PacemakerPlanner(task, model)
    return {**platform, **role.membership(role.cluster(plan.without_pacemaker(model), role.nodes))}


def find_pacemaker_owner(task: Action, *, model: Model) -> Result:
    """Return in `is_own` whether this role has built the node's cluster. Reads only this node, and never refuses."""
    role = PacemakerPlanner(task, model)
    return role.cluster(plan.without_pacemaker(model), [task.node]).membership_of(task.node)


def plan_forgetting_node(task: Action, *, model: Model) -> Result:
    """Return the plan for a corosync.conf without the leaving node. Refuse if that node is still online."""
    platform = task.gather_platform_facts()
    role = PacemakerPlanner(task, model)
    cluster = role.wanted_cluster()
    if not task.check_mode:
        cluster.check_left()
    return {**platform, **role.membership(cluster), **role.corosync_changes(cluster)}


def try_fence_devices(task: Action, *, model: Model, nodes: list[str], may_install: bool = False) -> Result:
    """Test fencing: query the other nodes' power state from this node, and refuse if that fails.

    With `may_install`, return uninstalled fence agents in `missing` instead of refusing.
    """
    others = [node for node in nodes if node != task.node]
    given = json.dumps(fence_devices(model["nodes"], task.hostvars))
    answers = task.module_or_refuse("cloudvip.ha.fence_device_info", {"devices": given, "nodes": others})["answers"]
    missing = sorted({answer["missing"] for answer in answers.values()} - {""})
    if missing and may_install:
        return {"missing": missing}
    if found := list(devices.problems(task.node, model["fence_agents"], answers)):
        raise RefusalError("\n- ".join(["Fencing would not work; the cluster was not changed.", *found]))
    return {"missing": []}


def apply_cib(task: Action, *, model: Model) -> Result:
    """Write the cluster properties, VIP groups, services and fence devices to the CIB with `pacemaker_cib`."""
    options = PacemakerPlanner(task, model).cib()
    options["patience"] = min(_CIB_TIMEOUT, options["wait_timeout"])
    result: dict[str, Any] = {}

    def awaited() -> str:
        result.clear()
        result.update(task.module("cloudvip.ha.pacemaker_cib", options))
        return "; ".join(result.get("awaited", []))

    task.wait(awaited, options["wait_timeout"], pause=0)
    return {**result, "failed": True} if result.get("awaited") else result
