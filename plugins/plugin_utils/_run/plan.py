# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Decide from the nodes' drift which roles to run, and whether the short path for changes of VIPs is enough."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from .._agent.network import loses_zones, reboot_warnings
from .._agent.site import agent_fingerprint
from .._base.action import Action
from .._base.types import Model
from .._clouds import cloud_of
from .._inventory.clusters import nodes_of
from .._inventory.inputs import facts_of
from .._reports.nodes import vip_unsettled
from .._reports.statuses import ClusterStatuses
from .._reports.verdict import judge
from .changes import changes, only_customers_differ, site_changes
from .survey import PREPARING, Survey, roles_of


def plan_run(task: Action) -> dict[str, Any]:
    """Plan the run for all clusters. Call it once, when each node has the result of `survey_node` in `__run_survey`.

    Return the `roles` to run on each node of a cluster that needs changes, the nodes that take the `short_path`
    because only VIPs differ, those among them whose engine has nothing to do (`only_routing`), those that are
    `losing_zones` of firewalld, and each cluster's `inventory_changes` and `node_changes`. Absent nodes, and all
    nodes of a cluster with a failed node, get no roles. If no cluster is left, the task counts as skipped.
    """
    short_path: list[str] = []
    only_routing: list[str] = []
    losing_zones: list[str] = []
    work = {}
    in_inventory = {}
    on_nodes = {}
    warnings = []
    seen = set[str]()
    for host in task.variables["ansible_play_hosts"]:
        if host in seen:
            continue
        variables = task.hostvars[host]
        present = list(variables["cloudvip_present_nodes"])
        if host not in present or task.in_play(present) != present:
            continue
        model = variables["cloudvip_model"]
        nodes = {node: task.hostvars[node] for node in model["nodes"] if node in present}
        seen.update(nodes)
        facts = facts_of(list(nodes), nodes, {})
        if len(nodes) == len(model["nodes"]):
            warnings += placement_warnings(model["cluster"], facts)
        warnings += [text for node, fact in facts.items() for text in reboot_warnings(model, node, fact)]
        surveys = {node: own["__run_survey"] for node, own in nodes.items()}
        if roles := roles_with_work(model, surveys):
            work.update(dict.fromkeys(nodes, roles))
            in_inventory[model["cluster"]] = changes(model, facts, agent_fingerprint())
            on_nodes[model["cluster"]] = _with_nodes(surveys)
            losing_zones += [node for node, fact in facts.items() if loses_zones(model, node, fact)]
            if only_vips_differ(model, surveys, facts_of(model["nodes"], task.hostvars, {})):
                short_path += nodes
                if _is_engine_settled(model, surveys, facts) and only_customers_differ(model, facts):
                    only_routing += nodes
    listed = {"inventory_changes": in_inventory, "node_changes": on_nodes}
    paths = {"short_path": short_path, "only_routing": only_routing, "losing_zones": losing_zones}
    plan = {"roles": work, **paths, **listed}
    if not seen:
        return {**plan, "skipped": True}
    return {**plan, "warnings": warnings} if warnings else plan


def _is_engine_settled(model: Model, surveys: Mapping[str, Survey], facts: Mapping[str, Mapping[str, Any]]) -> bool:
    """Return whether the engine has no drift, and serves exactly the model's VIPs. An interrupted run leaves less."""
    claimed = {address for fact in facts.values() for claim in fact.get("claims", ()) for address in claim["addresses"]}
    wanted = {vip["address"] for group in model["groups"] for vip in group["vips"]}
    return claimed == wanted and not any(model["engine"] in survey["work"] for survey in surveys.values())


def _with_nodes(surveys: Mapping[str, Survey]) -> list[str]:
    """Return each change once, after the names of the nodes that have it."""
    nodes: dict[str, list[str]] = {}
    for node, survey in surveys.items():
        for line in dict.fromkeys(survey["changes"]):
            nodes.setdefault(line, []).append(node)
    return [f"{', '.join(names)}: {line}" for line, names in nodes.items()]


def list_changes(task: Action, *, plan: dict[str, Any]) -> dict[str, Any]:
    """Return the `changes` of all clusters: in the inventory, in the cloud, and on the nodes. Call it once, at the end.

    :param plan: the result of the step `choose`
    """
    lines = []
    clusters = dict[str, list[str]]()
    for host in task.variables["ansible_play_hosts_all"]:
        if not any(host in nodes for nodes in clusters.values()):
            clusters.setdefault(*nodes_of(host, task.hostvars, task.variables["groups"]))
    for name, nodes in clusters.items():
        present = list(task.variable_of(nodes[0], "cloudvip_present_nodes") or nodes)
        if task.in_play(present) != present:
            lines.append(f"{name}: the run has failed, so the changes of this cluster are not listed")
            continue
        first = task.hostvars[present[0]]
        role = cloud_of(first["cloudvip_model"]).role
        in_cloud = dict.fromkeys(first.get(f"{role}_changes", ())) if role else ()
        with_cli = ", ".join(node for node in present if task.variable_of(node, "oci_cli_changed"))
        on_nodes = [*plan["node_changes"].get(name, ()), *([f"{with_cli}: set up Oracle's CLI"] if with_cli else [])]
        lines += [*plan["inventory_changes"].get(name, ()), *(f"{name}: {line}" for line in (*in_cloud, *on_nodes))]
    return {"changes": lines}


def only_vips_differ(model: Model, surveys: Mapping[str, Survey], facts: Mapping[str, Mapping[str, Any]]) -> bool:
    """Return whether the cluster only needs a new config.json and an update of the engine's VIP groups.

    :param facts: the fact `cloudvip_vnic` of each node, including absent nodes
    """
    # A cluster without drift gets here only because it is unhealthy. It then needs all roles.
    if not any(survey["work"] for survey in surveys.values()):
        return False
    # A changed setting such as cloudvip_fencing may also affect only config.json and the CIB, but needs further tasks.
    needs_full_path = any(survey["needs_full_path"] for survey in surveys.values())
    return not needs_full_path and not site_changes(model, facts, agent_fingerprint())


def roles_with_work(model: Model, surveys: Mapping[str, Survey]) -> list[str]:
    """Return the roles to run: none for a healthy cluster without drift, and all for an unhealthy one without drift."""
    if not any(survey["work"] for survey in surveys.values()):
        return [] if _is_healthy(model, surveys) else roles_of(model)
    busy = {role for survey in surveys.values() for role in (*survey["work"], *survey["outdated"])}
    return [role for role in roles_of(model) if role in busy or role not in PREPARING]


def _is_healthy(model: Model, surveys: Mapping[str, Survey]) -> bool:
    cluster = ClusterStatuses(model["cluster"], list(model["nodes"]))
    for node, survey in surveys.items():
        cluster.add_result(node, survey["answer"])
    has_warnings = any(map(cluster.warnings, cluster.statuses))
    differences = (vip_unsettled(status, model, node) for node, status in cluster.statuses.items())
    return not (judge(cluster, with_clients=False).fails(strict=True) or has_warnings or any(differences))


def placement_warnings(cluster: str, facts: Mapping[str, Mapping[str, object]]) -> list[str]:
    """Return a warning if all nodes are in one fault domain. `facts` has each node's fact `cloudvip_vnic`."""
    domains = {(fact.get("availability_domain"), fact.get("fault_domain")) for fact in facts.values()}
    return [
        f"All nodes of cluster {cluster} are in {domain} of {zone}, so one failure of hardware can stop them all. "
        "Move a standby to another fault domain."
        for zone, domain in domains
        if domain and len(domains) == 1
    ]
