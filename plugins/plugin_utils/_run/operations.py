# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The functions behind the playbooks for moves, maintenance, updates, drills and removals. Each may raise RefusalError.

The parameter `answers` is the name of the variable in which each node has registered the result of `read_node_status`.
"""

from __future__ import annotations

import secrets
import time
from typing import Any

from .._base.action import Action
from .._base.problems import RefusalError
from .._base.types import Model
from .._base.values import format_value
from .._clouds import cloud_of
from .._inventory.inputs import facts_of
from .._model import present_vips
from .._operations import handover, maintenance, move, removal, update
from .._operations.drill import REFUSED, drill_plan, drill_result
from .._reports import history
from .._reports.status import STATUS, status_of
from .._reports.statuses import EXAMINED, ClusterStatuses, examined_of

Result = dict[str, Any]


def _answers(task: Action, nodes: list[str], variable: str) -> dict[str, Any]:
    return {node: task.variable_of(node, variable)["answer"] for node in nodes}


def _refuse_in_inventory(task: Action, name: str) -> None:
    """Refuse a decision for one run if the inventory has it, where it would hold for every later run."""
    if not task.is_extra_variable(name) and (value := task.variable_of(task.node, name)) is not None:
        raise RefusalError(
            f"{name} = {format_value(value)} in the inventory: expected it only on the command line, because it is a "
            f"decision for one run. Delete the line, and add -e {name}={format_value(value)} if you mean it"
        )


def _refuse_several_clusters(task: Action, nodes: list[str]) -> None:
    clusters = sorted({str(task.variable_of(node, "cloudvip_cluster")) for node in nodes})
    if len(clusters) > 1:
        raise RefusalError(f"Expected one cluster, not {', '.join(clusters)}: add --limit {clusters[0]}")
    members = list(task.variable_of(nodes[0], "cloudvip_nodes") or nodes)
    if not set(nodes) <= set(members):
        raise RefusalError(
            f"Expected one cluster, but several are called {clusters[0]}: add --limit {','.join(members)}"
        )


def plan_move(
    task: Action, *, nodes: list[str], answers: str, group: str = "", target: str = "", force: bool = False
) -> Result:
    """Return the planned `moves` of a cluster's VIP groups, and a `summary`. Refuse nodes of several clusters."""
    try:
        _refuse_several_clusters(task, nodes)
        if force:
            _refuse_in_inventory(task, "move_force")
        statuses = _answers(task, nodes, answers)
        examined = examined_of(nodes, task.hostvars)
        return move.plan(statuses, group.strip(), target.strip(), task.check_mode, force, examined=examined)
    except RefusalError as refusal:
        raise RefusalError(f"{refusal}. Nothing was moved.") from None


def plan_update(task: Action, *, cluster: str, nodes: list[str], answers: str) -> Result:
    """Return the order of the cluster's rolling update, and this node's position in it."""
    return update.plan(cluster, task.node, _answers(task, nodes, answers), examined_of(nodes, task.hostvars))


def read_maintenance(task: Action, *, nodes: list[str]) -> Result:
    """Validate the `maintenance_*` variables, and return the requested `node`, state (`is_on`) and `command`."""
    return maintenance.request(task.values, nodes, task.check_mode)


def plan_maintenance(task: Action, *, nodes: list[str], answers: str, is_on: bool) -> Result:
    """Refuse a change of the node's maintenance state that cannot work."""
    maintenance.check(
        ClusterStatuses.of(_answers(task, nodes, answers), examined=examined_of(nodes, task.hostvars)), task.node, is_on
    )
    return {}


def plan_handover(task: Action, *, order: list[str], reason: str) -> Result:
    """Return the commands that take the node out of service and return it to service."""
    status = status_of(task.node, task.command(STATUS))
    units = task.module_or_refuse(
        "cloudvip.ha.node_info", {"units": list(handover.control_of(task.node, status).daemons)}
    )
    return handover.plan(task.node, order, status, units, reason)


def await_handover(
    task: Action, *, before: dict[str, Any], seen: list[dict[str, Any]], clock: dict[str, Any]
) -> Result:
    """Evaluate one polling round of a handover: return the `awaited` conditions, and pause if there are any.

    Raises RefusalError on timeout. `clock` has the timestamps that the previous round returned.
    """
    polls = {poll[poll["ansible_loop_var"]]: poll for poll in seen}
    found = handover.evaluate(task.node, before, polls, clock, time.monotonic())
    if found.overdue:
        raise RefusalError(found.overdue)
    if found.awaited:
        task.progress(f"waiting, as {'; '.join(found.awaited)}")
        time.sleep(found.pause)
    return {"awaited": found.awaited, "clock": found.clock, "rounds": handover.ROUNDS if found.awaited else []}


def plan_removal(
    task: Action, *, node: str, cluster: str, nodes: list[str], present: list[str], answers: str
) -> Result:
    """Return the plan for removing a node, with the `remaining` nodes and a `summary`. Refuse an unsafe removal."""
    _refuse_in_inventory(task, "cloudvip_removed_node")
    results = {name: {**task.variable_of(name, answers), EXAMINED: task.variable_of(name, EXAMINED)} for name in nodes}
    plan = removal.removal_plan(nodes, node, present, results, "answer")
    if problems := plan.pop("problems"):
        raise RefusalError("\n- ".join(["No node was removed, and nothing was touched.", *problems]))
    remaining = [name for name in nodes if name != node]
    summary = removal.removal_summary(cluster, node, remaining, plan["answers"], task.check_mode)
    return {**plan, "remaining": remaining, "summary": summary}


def model_of_leaving(task: Action, *, model: Model) -> Result:
    """Return the model for uninstalling a leaving node: only this node, without an engine or VIPs."""
    return {"model": removal.without_vips(model, task.node)}


def plan_drill(
    task: Action,
    *,
    nodes: list[str],
    answers: str,
    prober: str,
    kind: str = "move",
    group: str = "",
    flows: Any = "",
    connections: int = 0,
    server: str = "",
    interface: str = "",
    port: int = 0,
) -> Result:
    """Return the plan of a failover drill, with a random `token` that identifies its pings. Refuse an unsafe drill."""
    _refuse_several_clusters(task, nodes)
    known = {
        node: {
            **{name: task.variable_of(node, name) for name in ("cloudvip_cluster", "cloudvip_cloud", EXAMINED)},
            "answer": task.variable_of(node, answers)["answer"],
        }
        for node in nodes
    }
    vips = present_vips(task.hostvars[nodes[0]], "", nodes) if flows else []
    networks = [network for vip in vips for network in vip.router_settings.networks]
    plan = drill_plan(
        nodes, known, "answer", kind, group, prober, flows, connections, server, interface, networks, port
    )
    if problems := plan.pop("problems"):
        raise RefusalError("\n- ".join([REFUSED, *problems]))
    become = {host: task.becomes_on(host) for host in (prober, server) if host}
    return {**plan, "token": secrets.token_hex(8), "become": become}


def plan_public_drill(_task: Action, *, plan: dict[str, Any], public: dict[str, Any]) -> Result:
    """Return the drill's plan changed to ping the VIPs' public addresses, or unchanged if no VIP has one."""
    pinged = {public[address]: name for address, name in plan["pinged"].items() if public.get(address)}
    unpinged = [name for address, name in plan["pinged"].items() if not public.get(address)]
    return {**plan, "pinged": pinged, "unpinged": unpinged, "token": secrets.token_hex(8)} if pinged else plan


def judge_drill(
    task: Action,
    *,
    nodes: list[str],
    answers: str,
    journals: str,
    plan: dict[str, Any],
    measured: dict[str, Any],
    survival: dict[str, Any],
    began: float,
    trigger: dict[str, Any],
    path: str,
) -> Result:
    """Return whether a drill has succeeded (`well`), its `summary`, and its HTML report (`page`)."""
    known = {
        node: {
            "answer": task.variable_of(node, answers)["answer"],
            "journal": task.variable_of(node, journals),
        }
        for node in nodes
    }
    error = (trigger["stderr"] or f"the command has ended with status {trigger['rc']}") if trigger["rc"] else ""
    measurement = (plan, {**measured, "error": error}, began, survival)
    result = drill_result(nodes, known, "answer", "journal", *measurement)
    notes = [f"{name} was not measured: it has no public address" for name in plan.get("unpinged", ())]
    if program := measured.get("program"):
        notes.append(f"measured with {program}, whose pings were up to {measured['resolution'] * 1000:.0f} ms apart")
    summary = "\n- ".join([f"{result['verdict']} See {path}", *result["problems"], *notes])
    return {"well": result["well"], "summary": summary, "page": result["page"]}


def choose_teardown(task: Action, *, nodes: list[str]) -> Result:
    """Return the clusters' `names`, a `text` that lists them, and the `name` of the one to remove if that is known.

    Only the command line can answer in advance (`is_confirmed`). An answer in a file would hold for every later run.
    """
    names = list(dict.fromkeys(str(task.variable_of(node, "cloudvip_cluster")) for node in nodes))
    found = {"names": names, "text": removal.belongings(nodes, task.hostvars), "is_confirmed": False}
    if task.is_extra_variable("cloudvip_teardown"):
        return {**found, "name": str(task.variable("cloudvip_teardown")), "is_confirmed": True}
    return {**found, "name": names[0]} if len(names) == 1 else found


def plan_teardown(task: Action, *, model: Model, nodes: list[str], is_shown: bool) -> Result:
    """Return a `text` that lists what the nodes and the cloud would lose. With `is_shown`, also print it."""
    deletions = task.variable_of(nodes[0], f"{cloud_of(model).role}_deletions", [])
    text = removal.teardown_plan(model, facts_of(nodes, task.hostvars, {}).values(), deletions)
    if is_shown:
        task.display(text)
    return {"text": text}


def merge_histories(task: Action, *, nodes: list[str], results: str) -> Result:
    """Merge the move histories that the nodes have registered in the variable `results`, and return the `lines`."""
    return {"lines": history.cluster_history(nodes, task.hostvars, results)}


def summarise_teardown(task: Action, *, nodes: list[str], results: str) -> Result:
    """Return the summary `text` of a teardown. The variable `results` lists the items that remain on each node."""
    cluster = task.variable("cloudvip_cluster")
    model = task.variable("cloudvip_model")
    left = {node: task.variable_of(node, results) for node in nodes}
    return {"text": "\n".join(removal.teardown_summary(cluster, model, left, task.check_mode))}


def summarise_update(task: Action, *, nodes: list[str], results: str) -> Result:
    """Return the summary `text` of an update. The variable `results` has each node's outcome."""
    outcomes = {node: task.variable_of(node, results) for node in nodes}
    return {"text": "\n".join(update.summary(task.variable("cloudvip_cluster"), outcomes, task.check_mode))}
