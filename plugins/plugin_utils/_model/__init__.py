# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Validate a cluster's inventory variables and build its model, the data structure that every role reads."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping, Sequence
from typing import Any, cast

from .._base.problems import ModelError, Problems, check_texts
from .._base.settings import Settings
from .._base.types import Model, ModelGroup, ModelVip
from .._clouds import CLOUDS, cloud_named
from .absence import member_facts
from .checks import parse_checks
from .cluster_interface import cluster_ports, heartbeat_links
from .elector import parse_elector
from .failback import parse_failback
from .fencing import parse_fencing
from .foreign_engine import without_own_features
from .linger import linger_of
from .masked_settings import masked_settings
from .mtu import check_mtus
from .notify import parse_hooks
from .ports import Port, bind, check_capacity, check_ipv6, is_routed, is_unattached, only_of_absent_pods, read_ports
from .quorum import check_quorum_device
from .routing import check_isolation, forwarding_of, layout_of, loose_interfaces_of, routing_of, subnets_of
from .services import absent_services, parse_services
from .settings import check_names, check_switches, plain_settings, read_settings
from .vips import (
    POD_KEYS,
    POD_REQUIRED_KEYS,
    VipEntry,
    check_duplicates,
    parse_vip,
    parse_vips,
    pod_entries,
    preferred_nodes,
)
from .virtual_routers import virtual_router_ids


def build(raw: object, settings: Settings) -> Model:
    """Check the whole input and return the model.

    :raises ModelError: listing every problem found
    """
    problems = Problems()
    check_texts(settings.settings, problems)
    check_names(raw, settings, problems)
    check_switches(settings, problems)
    settings = read_settings(settings, problems)
    before = len(problems.messages)
    settings, vips = without_own_features(settings, parse_vips(raw, settings, problems), problems)
    all_valid = len(problems.messages) == before
    check_quorum_device(settings, problems)
    check_duplicates(vips, problems)
    fencing = parse_fencing(settings, vips, problems)
    preferred = preferred_nodes(vips, settings.nodes, problems)
    failback = parse_failback(settings, all_valid and not preferred, problems)
    names = list(dict.fromkeys(vip.group for vip in vips if vip.state == "present")) if all_valid else []
    checks = parse_checks(settings.checks, names if all_valid else None, problems)
    hooks = parse_hooks(settings.notify, settings.cloud, problems)
    services = parse_services(
        settings.services, names, checks, settings.engine, settings.fencing, settings.cloud, problems
    )
    removed_services = absent_services(settings.services, services, problems)
    elector = parse_elector(settings, checks, services, problems)
    # Include PODs that have no interfaces yet, so that a duplicate id is refused before their interfaces are attached.
    router_ids = virtual_router_ids(vips, all_valid, settings, problems)
    ports = read_ports(settings, problems)
    unattached = [vip for vip in vips if is_unattached(vip, ports, settings.predicted)]
    vips = [vip for vip in vips if vip not in unattached]
    network = cloud_named(settings.cloud)
    bindings = {vip.name: bind(vip, ports, settings.predicted, network, problems) for vip in vips}
    check_capacity(vips, bindings, settings, problems)
    check_ipv6(vips, bindings, settings, problems)
    talking = cluster_ports(settings, ports, vips, bindings, problems)
    check_mtus([*vips, *unattached], bindings, ports, talking, problems)
    present = [vip for vip in vips if vip.state == "present"]
    routing = routing_of(present, bindings, ports, settings, all_valid, problems)
    check_isolation(present, bindings, ports, talking, problems)
    routing |= layout_of([*present, *unattached], bindings, ports, problems)
    cloud_keys = network.model_keys(settings, len(present), problems)
    if problems.messages:
        raise ModelError(problems.messages)

    groups = list(dict.fromkeys(vip.group for vip in present))
    cloud = CLOUDS.get(settings.cloud)
    model: Model = {
        "cluster": str(settings.cluster),
        "engine": settings.engine,
        "cloud": settings.cloud,
        "exclusive": bool(cloud and cloud.exclusive),
        **cast("Model", plain_settings(settings)),
        "forwarding": forwarding_of(settings),
        **cloud_keys,
        **failback,
        **fencing,
        **elector,
        **routing,
        **masked_settings(settings, hooks),
        "nodes": [str(node) for node in settings.nodes],
        "addresses": {node: str(port.address) for node, port in talking.items()},
        "interfaces": {node: _name(port) for node, port in talking.items()},
        # Every node stores all members' interface facts, so that a later run can proceed while some nodes are down.
        "members": member_facts(settings.facts, only_of_absent_pods(vips, bindings, ports)),
        "checks": checks,
        "services": services,
        # Only the kinds of hooks: a webhook's URL is often a secret, and the model appears in Ansible's output.
        "notify": sorted({hook["kind"] for hook in hooks}),
        "groups": [
            {
                "name": group,
                "preferred_node": preferred.get(group),
                "virtual_router_id": router_ids[group],
                "vips": [_as_data(vip, bindings[vip.name]) for vip in present if vip.group == group],
            }
            for group in groups
        ],
        "absent": [_as_data(vip, bindings[vip.name]) for vip in vips if vip.state == "absent"],
    }
    if (model["router"] or unattached) and settings.forwarding == "auto":
        model["yields_forwarding"] = True
    if links := heartbeat_links(talking, ports, bindings):
        model["heartbeat_links"] = links
    if removed_services:
        model["absent_services"] = removed_services
    if unattached:
        model["unattached"] = [_as_data(pod, {}) for pod in unattached]
        model["unattached_subnets"] = subnets_of(unattached)
    if settings.quorum_device:
        model["quorum_device"] = str(settings.quorum_device)
    model |= linger_of(model, settings)
    model |= loose_interfaces_of(model, settings)
    return ready_for_roles(model)


def ready_for_roles(model: Model) -> Model:
    """Return the model completed, unless VIPs are objects in its cloud: the cloud's role completes it then."""
    cloud = CLOUDS.get(model["cloud"])
    return model if cloud and cloud.role and cloud.on_node else complete(model, {})


def complete(model: Model, objects: Mapping[str, Mapping[str, str | None]]) -> Model:
    """Return the model with each VIP's cloud object and each group's revision added.

    :param objects: VIP address -> the attributes of its cloud object. Common code reads only the `id`, so that a
        replaced object gives its group a new revision.
    """
    groups: list[ModelGroup] = []
    for group in model["groups"]:
        vips: list[ModelVip] = [{**vip, "cloud": dict(objects.get(vip["address"], {}))} for vip in group["vips"]]
        groups.append({**group, "vips": vips, "revision": _revision(vips)})
    return {**model, "groups": groups}


def _revision(vips: Sequence[Mapping[str, Any]]) -> str:
    """Return a fingerprint of a group's addresses and objects. When it changes, the holder applies the group again."""
    # Include the interface only for routed VIPs (`routed_to`): for all others, the address determines the interface.
    locations = sorted([vip["address"], vip["cloud"].get("id", vip.get("routed_to", ""))] for vip in vips)
    locations += sorted([vip["address"], vip["id"]] for vip in vips if "id" in vip)
    text = json.dumps(locations, separators=(",", ":"))
    return hashlib.sha256(text.encode()).hexdigest()[:12]


def vrrp_routers_of(raw: object, settings: Settings) -> dict[str, Any]:
    """Return a cluster's VRRP router ids and the subnets that carry its VRRP traffic, to find conflicts.

    Bad input is ignored here; ``build`` reports it.
    """
    problems = Problems()
    vips = parse_vips(raw, settings, problems)
    ports = read_ports(settings, problems)
    bindings = {vip.name: bind(vip, ports, True, cloud_named(settings.cloud), problems) for vip in vips}
    facts = {node: fact for node, fact in (settings.facts or {}).items() if fact}
    return {
        "cluster": str(settings.cluster),
        "ids": virtual_router_ids(vips, False, settings, problems),
        "vnics": [
            {
                "tenancy_id": facts[node]["tenancy_id"],
                "region": facts[node]["region"],
                "subnet_cidr": str(port.subnet),
                "private_ip": str(port.address),
            }
            for node, port in cluster_ports(settings, ports, vips, bindings, problems).items()
        ],
    }


def present_vips(variables: Mapping[str, Any], cluster: str, nodes: Sequence[str]) -> list[VipEntry]:
    """Return the valid VIPs and PODs with state `present` in a node's variables. `build` reports invalid ones."""
    names = ("pods", "generated_vips", "generated_pods")
    lists: dict[str, Any] = {name: variables.get(f"cloudvip_{name}") or [] for name in names}
    vips = parse_vips(variables.get("cloudvip_vips") or [], Settings(cluster=cluster, nodes=nodes, **lists), Problems())
    return [vip for vip in vips if vip.state == "present"]


def build_bindings_only(raw: object, settings: Settings) -> Model:
    """Return a partial model with only the present VIPs and their interfaces. Works even if some nodes are down.

    Bad input is ignored here; ``build`` reports it.
    """
    problems = Problems()
    settings = read_settings(settings, problems)
    ports = read_ports(settings, problems)
    vips = [vip for vip in parse_vips(raw, settings, problems) if vip.state == "present"]
    network = cloud_named(settings.cloud)
    return {
        "cluster": str(settings.cluster),
        "engine": settings.engine,
        "nodes": list(ports),
        "groups": [{"vips": [_as_data(vip, bind(vip, ports, False, network, problems)) for vip in vips]}],
        "absent": [],
    }


def new_pods(raw: object, cluster: str, nodes: Sequence[str], generated: object = None) -> list[VipEntry]:
    """Return the present PODs, the user's and the generated ones. `prefix` is optional: no interface exists yet.

    :raises ModelError: listing every problem found
    """
    problems = Problems()
    settings = Settings(cluster=cluster, nodes=nodes, pods=raw, generated_pods=generated)
    required = {key: expectation for key, expectation in POD_REQUIRED_KEYS.items() if key != "prefix"}
    pods = [
        parse_vip(entry, label, POD_KEYS, required, settings, problems)
        for label, entry in pod_entries(settings, problems)
    ]
    if problems.messages:
        raise ModelError(problems.messages)
    return [pod for pod in pods if pod is not None and pod.state == "present"]


def _name(port: Port) -> str:
    """Return a port's Linux interface name, which is never None here: `bind` has refused such ports."""
    return cast("str", port.interface)


def _as_data(vip: VipEntry, bindings: Mapping[str, Port]) -> ModelVip:
    routed: ModelVip = {"routed_to": _name(next(iter(bindings.values())))} if is_routed(vip, bindings) else {}
    return {
        "name": vip.name,
        "address": str(vip.address),
        "prefix": vip.prefix,
        "state": vip.state,
        **({"id": vip.id} if vip.id else {}),
        "display_name": vip.display_name,
        "tags": dict(vip.tags),
        **({"defined_tags": dict(vip.defined_tags)} if vip.defined_tags else {}),
        "public_ip": vip.public_ip,
        "subnet_id": vip.subnet_id,
        **({"nsg_ids": list(vip.nsg_ids)} if vip.nsg_ids else {}),
        "routes": [{"route_table_id": r.route_table_id, "destination": str(r.destination)} for r in vip.routes],
        **({"ports": list(vip.ports)} if vip.ports else {}),
        **({"mtu": vip.mtu} if vip.mtu else {}),
        **({"interface": vip.interface} if vip.interface else {}),
        "group": vip.group,
        **routed,
        "bindings": {
            node: {
                "interface": _name(port),
                "mac": port.mac,
                "vnic_id": port.id,
                "primary": str(port.address),
            }
            for node, port in bindings.items()
        },
    }
