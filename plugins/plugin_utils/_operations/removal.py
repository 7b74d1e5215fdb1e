# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Decide whether a node may be removed from its cluster, and summarize the removal of a node or a cluster."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any

from .._base.problems import Problems
from .._base.types import Model, ModelVip
from .._clouds import cloud_named
from .._engines import engine_name, engine_named, engine_of, playbook_refusal
from .._model import complete, present_vips
from .._model.settings import MIN_NODES
from .._reports import takeover
from .._reports.statuses import ClusterStatuses, examined_of
from .._reports.takeover import Occasion


def without_vips(model: Model, node: str = "") -> Model:
    """Return the model for the teardown of a cluster, in which every VIP is absent.

    :param node: a node that leaves the cluster. The model then has only this node, no engine and no VIPs
    """
    if node:
        return {
            **without_vips({**model, "groups": [], "absent": [], "unattached": []}),
            "nodes": [node],
            "engine": "none",
        }
    present = [*(vip for group in model["groups"] for vip in group["vips"]), *model.get("unattached", [])]
    vips: list[ModelVip] = [{**vip, "state": "absent"} for vip in present]
    nothing: Model = {"checks": [], "services": [], "notify": [], "groups": [], "router": False}
    rest: Model = {**model}
    rest.pop("routing", None)
    rest.pop("unattached", None)
    return complete({**rest, **nothing, "absent": [*model["absent"], *vips]}, {})


def belongings(hosts: Iterable[str], hostvars: Mapping[str, Mapping[str, Any]]) -> str:
    """List each cluster's VIPs, nodes and kinds of cloud objects by the inventory, so that the user can choose one."""
    lines: dict[str, list[str]] = {}
    for host in hosts:
        own = hostvars[host]
        name = str(own["cloudvip_cluster"])
        nodes = list(own["cloudvip_nodes"])
        if name in lines:
            continue
        vips = [f"{vip.name} {vip.address}" for vip in present_vips(own, name, nodes)]
        cloud = cloud_named(own.get("cloudvip_cloud")).objects
        lines[name] = [
            *_on_nodes(name, vips, nodes, engine_named(engine_name(own.get("cloudvip_engine"))).is_foreign),
            *([f"  in the cloud: {cloud.format(cluster=name)}"] if cloud else []),
        ]
    return "\n".join(line for found in lines.values() for line in found)


def teardown_plan(model: Model, facts: Iterable[Mapping[str, Any]], deletions: Sequence[str]) -> str:
    """List what a teardown removes, also what only the nodes or the cloud know of.

    :param model: the result of `without_vips`
    :param facts: the fact ``cloudvip_vnic`` of each node
    :param deletions: the cloud's planned changes
    """
    facts = list(facts)
    names = {vip["address"]: vip["name"] for vip in model["absent"]}
    addresses = dict.fromkeys(address for fact in facts for address in fact.get("vips", ()))
    vips = [f"{names[each]} {each}" if each in names else f"{each} (not in the inventory)" for each in addresses]
    sites = [fact.get("site") or {} for fact in facts]
    services = dict.fromkeys(name for site in sites for key in ("units", "agents") for name in site.get(key, ()))
    return "\n".join(
        [
            *_on_nodes(model["cluster"], vips, model["nodes"], engine_of(model).is_foreign),
            *([f"  services that stop: {', '.join(services)}"] if services else []),
            *(["  in the cloud:", *(f"  - {each}" for each in dict.fromkeys(deletions))] if deletions else []),
        ]
    )


def _on_nodes(cluster: str, vips: Sequence[str], nodes: Sequence[str], is_foreign: bool) -> list[str]:
    engine = "cloudvip's" if is_foreign else "the cluster, its configuration and"
    return [
        f"Cluster {cluster}:",
        f"  VIPs: {', '.join(vips) or 'none'}",
        f"  on {', '.join(nodes)}: {engine} firewall rules, cloudvip and its history",
    ]


def teardown_summary(
    cluster: str, model: Model, left: Mapping[str, Sequence[str] | None], check_mode: bool
) -> list[str]:
    """Return the summary lines of a teardown, which list the things that remain on the nodes.

    :param left: node -> descriptions of the things that remain there; None if the node was absent
    """
    verb = "would be removed" if check_mode else "is removed"
    lines = [f"Cluster '{cluster}' {verb}. These stay:", "- the packages"]
    if engine_of(model).is_foreign:
        lines[0] = f"cloudvip {verb} from cluster '{cluster}'. These stay:"
        lines.append("- your Pacemaker cluster, as it was")
    if model.get("quorum_device"):
        lines.append(f"- the quorum device on {model['quorum_device']}, which other clusters may use")
    everything = ["everything, because the node was absent. It must not start again as it is"]
    nodes_by_leftover: dict[str, list[str]] = {}
    for node, leftovers in left.items():
        for what in everything if leftovers is None else leftovers:
            nodes_by_leftover.setdefault(what, []).append(node)
    return lines + [f"- {', '.join(nodes)}: {what}" for what, nodes in nodes_by_leftover.items()]


def removal_summary(cluster: str, node: str, remaining: Sequence[str], answers: bool, check_mode: bool) -> str:
    """Return the summary of a node's removal, with the steps that are left to the user.

    :param answers: whether the run could reach the node
    """
    verb = "would leave" if check_mode else "has left"
    sentences = [f"{node} {verb} cluster '{cluster}', which goes on with {', '.join(remaining)}."]
    if not answers:
        sentences.append(f"{node} does not answer, so cloudvip stays on it: keep it switched off.")
    if not check_mode:
        sentences.append(f"Delete {node} from hosts.yml now, or the next run of site.yml sets it up again.")
    return " ".join(sentences)


def removal_plan(
    nodes: Sequence[str], node: str, present: Sequence[str], hostvars: Mapping[str, Mapping[str, Any]], register: str
) -> dict[str, Any]:
    """Return the plan for removing a node. Its `problems` has the reasons to refuse the removal, if any.

    :param present: the nodes that are not listed as absent
    :param register: the variable in which each node has the result of ``cloudvip status --json``
    """
    problems = Problems()
    answers = {name: hostvars[name][register] for name in nodes}
    unreachable = [name for name in nodes if name not in present or answers[name].get("unreachable")]
    cluster = ClusterStatuses.of(answers, examined=examined_of(nodes, hostvars))
    statuses = {name: takeover.without_fencing_of(status, node) for name, status in cluster.statuses.items()}
    cluster = replace(cluster, statuses=statuses)
    others = [name for name in cluster.statuses if name != node]
    if len(nodes) <= MIN_NODES:
        problems.add(
            "cloudvip_removed_node",
            node,
            f"a node of a cluster that has {MIN_NODES} without it. If another machine is to replace it, add that to "
            "hosts.yml first, under a name of its own. To remove the cluster, run playbooks/teardown.yml",
        )
    elif lost := [name for name in unreachable if name != node]:
        advice = "Bring it back first" if len(lost) == 1 else "Bring them back first"
        if node in unreachable:
            advice = (
                f"If they are dead as {node} is, delete them all from hosts.yml and run site.yml with "
                f"-e cloudvip_former_nodes={','.join(unreachable)}"
            )
        problems.add_message(f"{', '.join(lost)}: expected all other nodes of the cluster to answer. {advice}")
    elif not others:
        problems.add_message(f"{node}: expected another node that serves the cluster's VIPs without it")
    else:
        for refusal in _takeover_problems(cluster, node, others):
            problems.add_message(refusal)
    serves = bool(cluster.held_by(node))
    if serves and engine_of(cluster.statuses[node]).has_elector:
        problems.add_message(f"{node} serves VIPs: have whoever elects the leader choose another node first")
    is_member = node in cluster.statuses and takeover.NO_MEMBER not in takeover.objection_kinds(cluster, node)
    if (serves or is_member) and (refusal := playbook_refusal("remove_node", cluster.statuses)):
        problems.add_message(refusal)
    return {"problems": problems.messages, "answers": node not in unreachable, "serves": serves, "others": others}


def _takeover_problems(cluster: ClusterStatuses, node: str, others: Sequence[str]) -> list[str]:
    """Return why the remaining nodes cannot take the groups of `node`, or would fail the run of site.yml."""
    for group in cluster.held_by(node):
        if not takeover.ready_nodes(cluster, others, group):
            return takeover.refusals(cluster, others, group)
    in_service = (name for name in others if not takeover.is_withdrawn(cluster, name))
    # A stale configuration is no obstacle: the removal ends with site.yml, which updates it.
    broken = (name for name in in_service if takeover.objection_kinds(cluster, name) - {takeover.OUT_OF_DATE})
    return takeover.refusals(cluster, broken, occasion=Occasion.FAILOVER)
