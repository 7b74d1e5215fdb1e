# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Build the section `site` of config.json: the cluster's settings that the agent and the roles read on a node."""

from __future__ import annotations

import functools
import hashlib
from collections.abc import Mapping
from typing import Any

from .._base.paths import AGENT, ROLES
from .._base.types import Model, PortAtVip
from .._clouds import cloud_of
from .._model.networks import all_networks, mappings
from .._security.traffic import known_networks
from .bindings import vip_interfaces

# The model's keys that `site` stores unchanged.
_STORED = (
    "cluster",
    "cloud",
    "engine",
    "profile",
    "linger",
    "give_way",
    "failback_delay",
    "sync_connections",
    "forwarding",
    "fencing",
    "fencing_tag",
    "fence_agents",
    "instances",
    "quorum_device",
)


@functools.cache
def agent_fingerprint() -> str:
    """Return a fingerprint of the agent's sources and templates, which identifies the agent's version."""
    digest = hashlib.sha256()
    for path in (*sorted(AGENT.rglob("*.py")), *sorted((ROLES / "vip_agent/templates").glob("*.j2"))):
        digest.update(path.read_bytes())
    return digest.hexdigest()[:16]


def site(model: Model, node: str) -> dict[str, Any]:
    """Return the section `site` of a node's config.json."""
    return {
        "program": agent_fingerprint(),
        **{key: value for key, value in model.items() if key in _STORED},
        "router": model["router"],
        "routing": "routing" in model,
        "addresses": dict(model.get("addresses", {})),
        "interfaces": vip_interfaces(model, node),
        "strict_arp": list(model.get("strict_arp", {}).get(node, ())),
        "members": dict(model.get("members", {})),
        "notify": bool(model.get("notify")),
        "units": [service["unit"] for service in model.get("services", ()) if service["unit"]],
        **({"agents": ocf_services(model)} if ocf_services(model) else {}),
        **({"tests": service_tests(model)} if service_tests(model) else {}),
        **({"files": files} if (files := _by_service(model, "files")) else {}),
        **({"has_routes": True} if model.get("has_routes") else {}),
        **({"ports": ports} if (ports := vip_ports(model)) else {}),
        **({"has_security_rules": True} if ports and cloud_of(model).has_ports else {}),
        **({"local_ports": local} if (local := model.get("routing", {}).get("local_ports")) else {}),
        **({"former_owners": model["former_owners"]} if "former_owners" in model else {}),
    }


def vip_mtus(model: Model) -> dict[str, int]:
    """Return the `mtu` of each VIP that has one, by the VIP's address."""
    return {vip["address"]: vip["mtu"] for group in model.get("groups", ()) for vip in group["vips"] if "mtu" in vip}


def vip_ports(model: Model) -> list[PortAtVip]:
    """Return the ports that all VIPs open, in an order that does not depend on the inventory's."""
    vips = [vip for group in model.get("groups", ()) for vip in group["vips"]]
    with_mappings = {address for address, network in all_networks(model) if "mapped_to" in network}
    mapping = [vip for vip in vips if vip["address"] in with_mappings]
    ports: list[PortAtVip] = []
    for vip in (vip for vip in vips if "ports" in vip):
        beside = {each["address"] for each in mapping if each["bindings"] == vip["bindings"]}
        mapped = mappings(model, beside) if beside else {}
        for port in vip["ports"]:
            # A router's firewall sees the clients in a mapped network by their new addresses.
            ports += [
                {"address": vip["address"], **port, "source": each} for each in known_networks(port["source"], mapped)
            ]
    return sorted(ports, key=lambda port: sorted(port.items()))


def ocf_services(model: Model) -> list[str]:
    """Return the names of the services that use an OCF resource agent instead of a systemd unit."""
    return [service["name"] for service in model.get("services", ()) if not service["unit"]]


def service_tests(model: Model) -> dict[str, str]:
    """Return the services' test commands, by the name of the unit, or of the service if it has an OCF agent."""
    return _by_service(model, "test")


def _by_service(model: Model, key: str) -> dict[str, Any]:
    return {each["unit"] or each["name"]: each[key] for each in model.get("services", ()) if key in each}


def former_names(model: Model, nodes: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """Return the other names under which the nodes run as a cluster, unless one of them has the model's name.

    A cluster cannot be renamed, so the callers refuse a run for which this returns a name.
    A single machine that comes from another cluster does not count.
    """
    sites = [fact.get("site") or {} for fact in nodes.values()]
    names = [
        each["cluster"] for each in sites if "cluster" in each and len(nodes.keys() & each.get("addresses", {})) > 1
    ]
    return [] if model["cluster"] in names else list(dict.fromkeys(names))
