# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Entry points for validating VIPs, nodes and clusters."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from .._base.problems import ModelError, Problems
from .._base.settings import Settings
from .._base.types import Model
from .._model import absence, build, present_vips, ready_for_roles, vrrp_routers_of
from .._model.applied import applied_model, newest
from .._model.vips import parse_vips
from . import clusters, files

# The settings that determine the cloud's tags, security rules and permissions.
_VISIBLE_IN_CLOUD = ("cluster", "engine", "sync_connections", "fencing", "fencing_tag")


def review(vips: object, settings: Settings) -> dict[str, Any]:
    """Return the `model`, or else the `problems` of the input. The other key is empty."""
    try:
        return {"model": build(vips, settings), "problems": []}
    except ModelError as error:
        return {"model": {}, "problems": error.problems}


def stored_model(cluster: str, facts: Mapping[str, Mapping[str, Any] | None]) -> Model | None:
    """Return the newest model that the nodes have stored, if they have a whole one and it has exactly these nodes."""
    model = next(map(applied_model, newest(cluster, facts.values())), None)
    if not model or "unknown" in model or set(model["nodes"]) != set(facts):
        return None
    return ready_for_roles({**model, "absent": []})


def deployed_model(vips: object, settings: Settings) -> dict[str, Any]:
    """Return the `model` of a cluster without a `stored_model`, as far as it is deployed; or else a `problem`."""
    facts = {node: fact or {} for node, fact in (settings.facts or {}).items()}
    fact = facts[settings.nodes[0]]
    applied = {name: fact["site"][name] for name in _VISIBLE_IN_CLOUD if name in fact["site"]}
    try:
        model = build(vips, replace(settings, predicted=True, **applied))
    except ModelError as error:
        return {"problem": f"The inventory cannot be used: {error.problems[0]}"}
    groups = [
        {**each, "vips": [vip for vip in each["vips"] if vip["address"] in fact["vips"]]} for each in model["groups"]
    ]
    groups = [group for group in groups if group["vips"]]
    deployed = {name: set(addresses) for name, addresses in fact["site"].get("groups", {}).items()}
    if deployed != {each["name"]: {vip["address"] for vip in each["vips"]} for each in model["groups"]}:
        model.pop("split_paths", None)
    return {"model": {**model, "groups": groups, "absent": [], "router": fact["site"]["router"]}}


def all_entries(vips: object, settings: Settings) -> tuple[list[object], list[object]]:
    """Return the valid entries of the VIPs and of the PODs, the generated ones included. They have no `networks`.

    The callers parse the entries again for their addresses, and thousands of networks would slow that down.
    """
    plain: list[object] = []
    pods: list[object] = []
    for vip in parse_vips(vips, settings, Problems()):
        entries = pods if vip.subnet_id else plain
        entries.append({**vip.raw, "networks": []})
    return plain, pods


def inventory_problems(
    sources: Sequence[str] | None,
    groups: Mapping[str, Sequence[str]],
    hostvars: Mapping[str, Mapping[str, Any]],
    root: str = "cloudvip",
) -> list[str]:
    """Return the reasons why an inventory has no usable clusters."""
    return files.problems(sources or [], groups, root) or clusters.all_problems(hostvars, groups, root)


def absent_problems(
    nodes: Sequence[str], absent: Sequence[str], groups: Mapping[str, Sequence[str]], root: str = "cloudvip"
) -> list[str]:
    """Return the errors in a cluster's list of absent nodes."""
    return absence.list_problems(nodes, absent, groups.get(root) or nodes)


def absent_nodes(
    nodes: Sequence[str],
    absent: Sequence[str],
    hostvars: Mapping[str, Mapping[str, Any]],
    pods: object = (),
    engine: str = "pacemaker",
) -> dict[str, Any]:
    """Return the absent nodes' `facts` as stored on their peers, and the `problems` that forbid a run without them."""
    present = present_vips({"cloudvip_pods": pods}, "", nodes)
    new = [(pod.name, pod.address) for pod in present if pod.address.version == 4]
    facts, problems = absence.stored_facts(nodes, absent, hostvars, new, engine)
    return {"facts": facts, "problems": problems}


def virtual_routers(
    vips: object,
    cluster: str,
    vnics: Mapping[str, Mapping[str, Any] | None],
    pods: object = (),
    virtual_router_ids: object = None,
    **more: Any,
) -> dict[str, Any]:
    """Return a cluster's VRRP router ids and the interfaces that carry its VRRP traffic. `more` are `Settings`."""
    settings = Settings(
        cluster=cluster, nodes=list(vnics), facts=vnics, pods=pods, virtual_router_ids=virtual_router_ids, **more
    )
    return vrrp_routers_of(vips, settings)
