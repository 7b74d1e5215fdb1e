# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Build the content of a node's ``/etc/cloudvip/config.json``."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from .._base.problems import Problems, RefusalError
from .._base.types import Model
from .._clouds import CLOUDS, cloud_name, owner_names
from .._clouds.oci.private_ips import objects
from .._engines import engine_of, traffic_of
from .._model import complete, elector
from .._model.notify import parse_hooks
from .._model.services import disk_of
from . import routing
from .bindings import bound_vips, configured_interfaces, neighbours
from .generation import ConfigGeneration, next_generation
from .site import site


def _completed(model: Model, private_ips: Mapping[str, Mapping[str, Any]] | None, predicted: bool) -> Model:
    """Return the model, completed with Oracle's `private_ips` if the caller passes them."""
    if private_ips is None:
        return model
    try:
        return complete(model, objects((v for group in model["groups"] for v in group["vips"]), private_ips, predicted))
    except ValueError as error:
        raise RefusalError(str(error)) from error


def vip_revisions(
    model: Model, private_ips: Mapping[str, Mapping[str, Any]] | None = None, predicted: bool = False
) -> dict[str, str]:
    """Return a fingerprint of each group's addresses and objects, which is the same for every node."""
    return {group["name"]: group["revision"] for group in _completed(model, private_ips, predicted)["groups"]}


def agent_config(
    model: Model,
    node: str,
    vnics: Sequence[Mapping[str, Any]],
    private_ips: Mapping[str, Mapping[str, Any]] | None = None,
    oci: Mapping[str, Any] | None = None,
    predicted: bool = False,
    *,
    known: Sequence[ConfigGeneration] = (),
) -> dict[str, Any]:
    """Return the content of a node's ``/etc/cloudvip/config.json``.

    :param known: the configuration generations that the cluster's nodes have, or have received from peers
    """
    if node not in model["nodes"]:
        raise RefusalError(f"node {node!r}: expected one of the model's nodes, {model['nodes']}")
    model = _completed(model, private_ips, predicted)
    cloud = cloud_name(model.get("cloud"))
    try:
        groups = _groups(model, node, cloud)
    except ValueError as error:
        raise RefusalError(str(error)) from error
    return {
        # A running agent refuses another `version`, and reads this file until the run restarts it. So `format` counts.
        "version": 1,
        "format": 2,
        "cluster": model.get("cluster"),
        "node": node,
        "generation": next_generation(model, known),
        "cloud": cloud,
        # The settings that the node needs to reach the cloud, if there is one.
        **({cloud: settings} if (settings := {**(oci or {}), **_cloud_settings(model)}) else {}),
        **configured_interfaces(model, node, vnics),
        "groups": groups,
        **({"pace": model["pace"]} if "pace" in model else {}),
        **({"routing": routing.node_routing(model, node, vnics)} if "routing" in model else {}),
        **({"routed_groups": model["routed_groups"]} if "routed_groups" in model else {}),
        # With an external elector, the nodes cannot exchange their health or move a group because of it.
        **({"watches_health": True} if engine_of(model).control is not None else {}),
        **({"foreign_engine": True} if engine_of(model).is_foreign else {}),
        **({"heartbeat_link": True} if node in model.get("heartbeat_links", ()) else {}),
        **({"peer_traffic": traffic} if (traffic := _peer_traffic(model)) else {}),
        **({"engine_objects": ids} if (ids := engine_of(model).objects(model)) else {}),
        **({"services": services} if (services := _units(model)) else {}),
        **({"ocf_services": agents} if (agents := _agents(model)) else {}),
        "lingering": [name for name in model.get("lingering", ()) if name in groups],
        **({"preferred_nodes": _preferred_nodes(model)} if "failback_delay" in model else {}),
        **elector.node_settings(model, node),
        **({"fence_agents": model["fence_agents"]} if "fence_agents" in model else {}),
        "site": site(model, node),
        # Write the VRRP IDs with every engine: during an engine change, keepalived still runs with the new file.
        "vrrp": {group["name"]: group["virtual_router_id"] for group in model["groups"]},
        "nodes": owner_names(model, (vip for group in model["groups"] for vip in group["vips"])),
        # On a plain network MAC addresses may change, so the agent resolves its peers' current ones from their
        # addresses.
        **({} if CLOUDS[cloud].has_ports else {"neighbours": neighbours(model, node)}),
    }


def with_former_groups(config: Mapping[str, Any], former: Mapping[str, Sequence[str]]) -> dict[str, Any]:
    """Add `former_groups` to a configuration, so that the engine can start its old VIP groups until it is updated.

    :param former: the addresses that have left each of these groups
    """
    owners = {vip["address"]: name for name, group in config["groups"].items() for vip in group["vips"]}
    kept = {name: wanted for name, had in former.items() if (wanted := [each for each in had if each in owners])}
    if not kept:
        return dict(config)
    services = dict(config.get("services", {}))
    for name, addresses in kept.items():
        if name in config["groups"]:
            continue
        successor = owners[addresses[0]]
        # A group that was merged into another one must not start that one's services a second time.
        if successor in services and set(addresses) == {each for each in owners if owners[each] == successor}:
            services[name] = services[successor]
    return {**config, "former_groups": kept, "services": services}


def _preferred_nodes(model: Model) -> dict[str, str]:
    """Return the preferred node of each VIP group that has one."""
    return {group["name"]: node for group in model["groups"] if (node := group["preferred_node"])}


def _peer_traffic(model: Model) -> list[dict[str, Any]]:
    """Return the name, protocol and first port of each kind of traffic between the nodes."""
    return [
        {"name": name, "protocol": protocol, "port": int(ports.partition("-")[0]) if ports else 0}
        for protocol, ports, name in traffic_of(model)
    ]


def _units(model: Model) -> dict[str, list[dict[str, Any]]]:
    """Return each VIP group's systemd services in start order."""
    found: dict[str, list[dict[str, Any]]] = {}
    for service in (each for each in model.get("services", ()) if each["unit"]):
        found.setdefault(service["group"], []).append({key: service[key] for key in ("unit", "essential")})
    return found


def _agents(model: Model) -> dict[str, list[dict[str, Any]]]:
    """Return each VIP group's OCF agents, each with its position among all services of the group."""
    found: dict[str, list[dict[str, Any]]] = {}
    for service in (each for each in model.get("services", ()) if each.get("agent")):
        position = [each for each in model["services"] if each["group"] == service["group"]].index(service)
        entry: dict[str, Any] = {
            key: service[key] for key in ("agent", "essential", "name", "resource") if key in service
        }
        found.setdefault(service["group"], []).append({**entry, "position": position, "disk": disk_of(service)})
    return found


def notify_hooks(value: object) -> list[dict[str, Any]]:
    """Parse ``cloudvip_notify`` for the nodes. Ignore errors, which building the model has already reported."""
    return parse_hooks(value, None, Problems())


def _cloud_settings(model: Model) -> dict[str, Any]:
    """Return the model's settings for the cloud's driver, and for fencing each node's instance ID."""
    return {**model.get("cloud_settings", {}), **({"instances": model["instances"]} if "instances" in model else {})}


def _groups(model: Model, node: str, cloud: str) -> dict[str, Any]:
    """Return the `groups` of config.json: each group's revision, and its VIPs with this node's interfaces."""
    on_node = CLOUDS[cloud].on_node or (lambda _vip, _binding: {})
    return {
        group["name"]: {
            "revision": group["revision"],
            "vips": [
                {
                    "name": vip["name"],
                    "address": vip["address"],
                    "prefix": vip["prefix"],
                    "interface": binding["interface"],
                    "mac": binding["mac"].lower(),
                    **({} if CLOUDS[cloud].has_ports else {"primary": binding["primary"]}),
                    **on_node(vip, binding),
                }
                for vip, binding in bound_vips(group, node)
            ],
        }
        for group in model["groups"]
    }
