# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""List the contents of a model as entries with the inventory's keys, so that two models can be compared key by key."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from enum import Enum
from ipaddress import ip_network
from typing import Any, NamedTuple

from .._base import losses
from .._base.losses import LossKind
from .._base.settings import TABLE
from .._base.types import Model, ModelSubnet, ModelVip
from .._clouds import cloud_of
from .._engines import engine_of
from .._model.filters import ALL
from .._model.networks import networks_of


class Kind(Enum):
    """The kinds of entries. The value is the word for the user."""

    CLUSTER = "cluster"
    NODE = "node"
    GROUP = "VIP group"
    VIP = "VIP"
    SUBNET = "subnet"
    NETWORK = "network"
    SERVICE = "service"
    CHECK = "health check"


class ModelEntry(NamedTuple):
    """One thing in a model.

    :param identity: what stays when the thing is renamed, such as a VIP's address
    :param values: by the inventory's key. A key is missing if its value is unknown, or has no effect in this cluster
    """

    kind: Kind
    identity: str
    name: str
    values: dict[str, Any]


_OF_SETTINGS = {name: row.loss for name, row in TABLE.items()}
# The loss of each key. The keys that no inventory has follow from others: a value is named, but nobody can omit it.
LOSSES: Mapping[Kind, Mapping[str, LossKind]] = {
    Kind.CLUSTER: {**_OF_SETTINGS, "router": LossKind.SERVICE, "order": LossKind.HARMLESS},
    Kind.NODE: {**_OF_SETTINGS, "address": LossKind.HARMLESS, "instance": LossKind.HARMLESS},
    Kind.GROUP: losses.OF_VIP,
    Kind.VIP: losses.OF_VIP,
    Kind.SUBNET: losses.OF_VIP,
    Kind.NETWORK: {**losses.OF_NETWORK, "VIP": LossKind.HARMLESS},
    Kind.SERVICE: losses.OF_SERVICE,
    Kind.CHECK: losses.OF_CHECK,
}
# The values of the entries that nobody adds or removes, because they follow from the VIPs or exist anyway.
IMPLIED: Mapping[Kind, Mapping[str, Any]] = {
    Kind.CLUSTER: {**{name: row.default for name, row in TABLE.items()}, "router": False, "forwarding": "routed"},
    Kind.NODE: {name: row.default for name, row in TABLE.items()},
    Kind.GROUP: {"preferred_node": None},
    Kind.SUBNET: {"snat": False, "isolated": False},
}
# The settings whose items are entries of their own.
_LISTS = ("pods", "generated_vips", "generated_pods", "checks", "services")
# For a setting that only some clusters use, whether this one does.
_APPLIES: Mapping[str, Callable[[Model], bool]] = {
    **{name: lambda model: cloud_of(model).runs_script for name in TABLE if name.startswith("command")},
    "elector": lambda model: "elector" in model,
    "elector_tls": lambda model: model.get("elector", "").startswith("https://"),
    "fence_device": lambda model: "fence_agents" in model,
    "fencing_tag": lambda model: "instances" in model,
    "quorum_device": lambda model: engine_of(model).fences,
    "virtual_router_ids": lambda model: engine_of(model).has_virtual_routers,
}


def _node_id(model: Model, node: str) -> str:
    known = model["node_ids"][node]
    return "" if known == node else known


# The value of each setting that the model does not have under the setting's name, given the model and a node.
_READERS: Mapping[str, Callable[[Model, str], object]] = {
    "command_node_id": _node_id,
    "command_packages": lambda model, _node: model.get("packages", []),
    "command_timeout": lambda model, _node: model["cloud_settings"]["timeout"],
    "elector": lambda model, node: model.get("electors", {}).get(node, model["elector"]),
    "elector_tls": lambda model, node: model.get("elector_tls", {}).get(node, {}),
}


def entries_of(model: Model) -> list[ModelEntry]:
    """Return the entries of a model in its applied form. PODs without interfaces count as present."""
    vips = [*(vip for group in model["groups"] for vip in group["vips"]), *model.get("unattached", ())]
    subnets = [*model.get("routing", {}).get("subnets", ()), *model.get("unattached_subnets", ())]
    found = [
        _cluster(model),
        *(_node(model, node) for node in model.get("nodes", ())),
        *(_group(group) for group in model["groups"]),
        *(_vip(model, vip) for vip in vips),
        *_subnets(vips, subnets),
        *_networks(subnets),
        *(_service(service) for service in model.get("services", ())),
        *(_check(check) for check in model.get("checks", ())),
    ]
    for entry in found:
        for key in model.get("unknown", {}).get(entry.kind.name.lower(), ()):
            entry.values.pop(key, None)
    return found


def subnet_of(vip: ModelVip) -> str:
    """Return the subnet of a VIP in CIDR notation."""
    return str(ip_network((vip["address"], vip["prefix"]), strict=False))


def _settings(model: Model, node: str) -> dict[str, Any]:
    """Return the settings that each node may have for itself; without a node, all others."""
    values = {}
    masked = model.get("masked_settings", {})
    for name, row in TABLE.items():
        if name in _LISTS or row.per_node != bool(node) or (name in _APPLIES and not _APPLIES[name](model)):
            continue
        if name in _READERS:
            values[name] = _READERS[name](model, node)
        elif name in masked:
            values[name] = masked[name].get(node, row.default) if node else masked[name]
        else:
            values[name] = model.get(name, row.default)
    return values


def _cluster(model: Model) -> ModelEntry:
    order = [service["unit"] or service["name"] for service in model.get("services", ())]
    return ModelEntry(
        Kind.CLUSTER, "", "", {**_settings(model, ""), "router": model.get("router", False), "order": order}
    )


def _node(model: Model, node: str) -> ModelEntry:
    values = {**_settings(model, node), "address": model["addresses"][node]}
    if "instances" in model:
        values["instance"] = model["instances"][node]
    return ModelEntry(Kind.NODE, node, node, values)


def _group(group: Mapping[str, Any]) -> ModelEntry:
    return ModelEntry(Kind.GROUP, group["name"], group["name"], {"preferred_node": group.get("preferred_node")})


def _vip(model: Model, vip: ModelVip) -> ModelEntry:
    keys = ("name", "address", "prefix", "group", "interface", "id", "public_ip", "mtu", "subnet_id")
    values: dict[str, Any] = {key: vip.get(key) for key in keys}
    values |= {key: vip.get(key, []) for key in ("routes", "ports", "nsg_ids")}
    values |= {key: vip.get(key, {}) for key in ("tags", "defined_tags")}
    is_default = vip.get("display_name") == f"{model.get('cluster')}-{vip['name']}"
    values["display_name"] = None if is_default else vip.get("display_name")
    return ModelEntry(Kind.VIP, vip["address"], vip["name"], values)


def _subnets(vips: list[ModelVip], subnets: list[ModelSubnet]) -> Iterator[ModelEntry]:
    """Yield the VIPs' subnets. One VIP's `snat` or `isolated` affects all of its subnet."""
    places = {vip["address"]: subnet_of(vip) for vip in vips}
    values = {place: dict(IMPLIED[Kind.SUBNET]) for place in places.values()}
    for subnet in subnets:
        own = values[places[subnet["vip"]]]
        own["snat"] = subnet["vip"] if subnet["snat"] else own["snat"]
        own["isolated"] = subnet["isolated"] or own["isolated"]
    return (ModelEntry(Kind.SUBNET, place, place, own) for place, own in values.items())


def _networks(subnets: list[ModelSubnet]) -> Iterator[ModelEntry]:
    networks = networks_of(subnets)
    counts = Counter(network["name"] for _vip, network in networks)
    for vip, network in networks:
        values: dict[str, Any] = {"name": "", "destination": "", "VIP": vip, "via": None, "mapped_to": None}
        values |= {"inbound": ALL, "outbound": ALL, **network}
        name = network["name"]
        destination = network["destination"]
        title = name if counts[name] == 1 else f"{name} ({destination})"
        yield ModelEntry(Kind.NETWORK, f"{vip} {destination}", title, values)


def _service(service: Mapping[str, Any]) -> ModelEntry:
    values = {key: service.get(key) for key in losses.OF_SERVICE if key != "state"}
    values["may_run_twice"] = bool(values["may_run_twice"])
    return ModelEntry(Kind.SERVICE, service["unit"] or service["name"], service["name"], values)


def _check(check: Mapping[str, Any]) -> ModelEntry:
    return ModelEntry(Kind.CHECK, check["name"], check["name"], {key: check.get(key) for key in losses.OF_CHECK})
