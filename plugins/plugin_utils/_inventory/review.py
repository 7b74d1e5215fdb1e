# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Check VIPs, nodes and clusters as the user wrote them. The released filters of these names forward here."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any

from .._base.problems import ModelError, Problems
from .._base.settings import Settings
from .._base.types import Model
from .._model import absence, build, present_vips, routers_of
from .._model.vips import parse_vips
from . import clusters, files, rivals

# The settings from which security rules and permissions follow.
_SEEN_IN_THE_CLOUD = ("engine", "sync_connections", "fencing", "fencing_tag")


def review(vips: object, settings: Settings) -> dict[str, Any]:
    """Return the model and the problems of the input. One of them is empty."""
    try:
        return {"model": build(vips, settings), "problems": []}
    except ModelError as error:
        return {"model": {}, "problems": error.problems}


def running(vips: object, settings: Settings) -> dict[str, Any]:
    """Return the `model` without the VIPs and settings that no run has applied yet, or else the `problem`."""
    facts = {node: fact or {} for node, fact in (settings.vnics or {}).items()}
    if unknown := [node for node, fact in facts.items() if not fact.get("site")]:
        return {"problem": f"The interfaces of {', '.join(unknown)} are not known."}
    fact = facts[settings.nodes[0]]
    applied = {name: fact["site"][name] for name in _SEEN_IN_THE_CLOUD if name in fact["site"]}
    try:
        model = build(vips, replace(settings, predicted=True, **applied))
    except ModelError as error:
        return {"problem": f"The inventory cannot be used: {error.problems[0]}"}
    groups = [
        {**each, "vips": [vip for vip in each["vips"] if vip["address"] in fact["vips"]]} for each in model["groups"]
    ]
    groups = [group for group in groups if group["vips"]]
    return {"model": {**model, "groups": groups, "absent": [], "router": fact["site"]["router"]}}


def all_entries(vips: object, settings: Settings) -> tuple[list[object], list[object]]:
    """Return the valid entries of the VIPs and of the PODs, the generated ones included."""
    parsed = parse_vips(vips, settings, Problems())
    return [vip.written for vip in parsed if not vip.subnet_id], [vip.written for vip in parsed if vip.subnet_id]


def _of_filter(inputs: Mapping[str, Any]) -> Settings:
    """A filter has no elector unless it is given one."""
    return Settings(**{"elector": "", **inputs})


def vip_model(vips: object, **inputs: Any) -> Model:
    """Check ``cloudvip_vips`` and the PODs, and complete them with the nodes' interfaces. Raises ModelError."""
    return build(vips, _of_filter(inputs))


def vip_review(vips: object, **inputs: Any) -> dict[str, Any]:
    """Return the model and the problems of the input. One of them is empty."""
    return review(vips, _of_filter(inputs))


def vip_problems(vips: object, **inputs: Any) -> list[str]:
    """Return the problems for which ``vip_model`` would refuse the input."""
    problems: list[str] = vip_review(vips, **inputs)["problems"]
    return problems


def inventory_problems(
    sources: Sequence[str] | None,
    groups: Mapping[str, Sequence[str]],
    hostvars: Mapping[str, Mapping[str, Any]],
    root: str = "cloudvip",
) -> list[str]:
    """Return the reasons why an inventory has no usable clusters."""
    return files.problems(sources or [], groups, root) or clusters.all_problems(hostvars, groups, root)


def silent_nodes(nodes: Sequence[str], hostvars: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """Return the nodes of a cluster that did not answer, and what to do."""
    return clusters.silent(nodes, hostvars)


def absent_problems(
    nodes: Sequence[str], absent: Sequence[str], groups: Mapping[str, Sequence[str]], root: str = "cloudvip"
) -> list[str]:
    """Return what is wrong with the list of a cluster's absent nodes."""
    return absence.list_problems(nodes, absent, groups.get(root) or nodes)


def absent_nodes(
    nodes: Sequence[str],
    absent: Sequence[str],
    hostvars: Mapping[str, Mapping[str, Any]],
    pods: object = (),
    engine: str = "pacemaker",
) -> dict[str, Any]:
    """Return the facts of absent nodes that the others remember, and the reasons not to go on without them."""
    present = present_vips({"cloudvip_pods": pods}, "", nodes)
    new = [(pod.name, pod.address) for pod in present if pod.address.version == 4]
    facts, problems = absence.recall(nodes, absent, hostvars, new, engine)
    return {"facts": facts, "problems": problems}


def former_nodes(
    present: Sequence[str], hostvars: Mapping[str, Mapping[str, Any]], known: Iterable[str] = ()
) -> dict[str, str]:
    """Return the nodes that a cluster with keepalived had, with the address of each."""
    return absence.former(present, hostvars, known)


def cluster_conflicts(
    nodes: Sequence[str],
    hostvars: Mapping[str, Mapping[str, Any]],
    groups: Mapping[str, Sequence[str]],
    hosts: Sequence[str],
) -> list[str]:
    """Return the conflicts of the nodes' clusters with the clusters before them in the inventory."""
    return rivals.conflicts(nodes, hostvars, groups, hosts)


def cluster_differences(
    nodes: Sequence[str], hostvars: Mapping[str, Mapping[str, Any]], variables: Iterable[str]
) -> list[str]:
    """Return the settings of a cluster in which its nodes differ."""
    return clusters.differences(nodes, hostvars, variables)


def virtual_routers(
    vips: object,
    cluster: str,
    vnics: Mapping[str, Mapping[str, Any] | None],
    pods: object = (),
    virtual_router_ids: object = None,
) -> dict[str, Any]:
    """Return the virtual routers of a cluster and the VNICs on which they talk."""
    settings = Settings(
        cluster=cluster, nodes=list(vnics), vnics=vnics, pods=pods, virtual_router_ids=virtual_router_ids
    )
    return routers_of(vips, settings)


def virtual_router_conflicts(own: Mapping[str, Any], others: Iterable[Mapping[str, Any]]) -> list[str]:
    """Return the virtual routers of a cluster that have the same id as one of another cluster in the same subnet."""
    return clusters.conflicts(own, others)
