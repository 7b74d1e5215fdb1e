# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Build the section `site` of config.json, which stores the applied settings, and compare it with a new model."""

from __future__ import annotations

import functools
import hashlib
import json
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from ...module_utils._sealed import sealed_checks
from ...module_utils._secrets import masked
from .._base.paths import AGENT, ROLES
from .._base.settings import TABLE
from .._base.types import Model, PortAtVip
from .._clouds import cloud_of
from .._model.networks import all_networks, known_as, mappings
from .._security.traffic import known_networks
from .bindings import vip_interfaces

# The settings that vips.yml refuses to change. The health checks are not in `site`, but in a file of their own.
_GUARDED = tuple(name for name, row in TABLE.items() if row.needs_site and name != "checks")
# Functions that return a node's value of a setting, if the model does not have that value under the setting's name.
_READERS: Mapping[str, Callable[[Mapping[str, Any], str], object]] = {
    "command_node_id": lambda values, node: values.get("node_ids", {}).get(node),
    "command_packages": lambda values, _node: values.get("packages"),
    "command_timeout": lambda values, _node: values.get("cloud_settings", {}).get("timeout"),
    "elector": lambda values, node: values.get("electors", {}).get(node, values.get("elector")),
    "elector_tls": lambda values, node: values.get("elector_tls", {}).get(node),
    "fence_device": lambda values, node: (
        {"agent": agent} if (agent := values.get("fence_agents", {}).get(node)) else None
    ),
}
# The model's keys that `site` stores unchanged.
_STORED = ("cluster", *_GUARDED, "node_ids", "packages", "cloud_settings", "electors", "fence_agents", "instances")


@functools.cache
def agent_fingerprint() -> str:
    """Return a fingerprint of the agent's sources and templates, which identifies the agent's version."""
    digest = hashlib.sha256()
    for path in (*sorted(AGENT.rglob("*.py")), *sorted((ROLES / "vip_agent/templates").glob("*.j2"))):
        digest.update(path.read_bytes())
    return digest.hexdigest()[:16]


def site(model: Model, node: str) -> dict[str, Any]:
    """Return the section `site` of a node's config.json: the applied settings, which later runs compare."""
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
        **({"services": service_digests(model)} if model.get("services") else {}),
        **({"has_routes": True} if model.get("has_routes") else {}),
        **({"log_drops": True} if model.get("log_drops") else {}),
        **({"behind": routing_summary(model)} if "routing" in model else {}),
        **({"ports": ports} if (ports := vip_ports(model)) else {}),
        **({"has_security_rules": True} if ports and cloud_of(model).has_ports else {}),
        **({"local_ports": local} if (local := model.get("routing", {}).get("local_ports")) else {}),
        **({"customers": customers} if (customers := customer_keys(model)) else {}),
        **({"former_owners": model["former_owners"]} if "former_owners" in model else {}),
        **({"mtus": mtus} if (mtus := vip_mtus(model)) else {}),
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


def customer_keys(model: Model) -> str:
    """Describe the networks that are mapped or filtered, in a line each. See `parse_customer_keys`.

    This is one text, because Ansible visits every value of the nodes' facts for every task.
    """
    lines = []
    for vip, each in all_networks(model):
        words = [f"mapped_to {each['mapped_to']}"] if "mapped_to" in each else []
        for key, rules in (("inbound", each.get("inbound")), ("outbound", each.get("outbound"))):
            words += [] if rules is None else [key, *(f"{key} {r['protocol']}/{r['ports']} {r['peer']}" for r in rules)]
        lines += [";".join([f"{vip} {each['destination']}", *words])] if words else []
    return "\n".join(lines)


def parse_customer_keys(text: str) -> dict[str, list[str]]:
    """Return by `VIP DESTINATION`: `mapped_to NETWORK`, each filter's key, and its `KEY PROTOCOL/PORTS PEER`."""
    return {place: words for place, *words in (line.split(";") for line in text.splitlines())}


def ocf_services(model: Model) -> list[str]:
    """Return the names of the services that use an OCF resource agent instead of a systemd unit."""
    return [service["name"] for service in model.get("services", ()) if not service["unit"]]


def service_tests(model: Model) -> dict[str, str]:
    """Return the services' test commands, by the name of the unit, or of the service if it has an OCF agent."""
    return _by_service(model, "test")


def _by_service(model: Model, key: str) -> dict[str, Any]:
    return {each["unit"] or each["name"]: each[key] for each in model.get("services", ()) if key in each}


def service_digests(model: Model) -> list[dict[str, str]]:
    """Return each service's `id`, and a digest of each of its keys, so that a later run can name the changes."""
    return [
        {"id": each["unit"] or each["name"]}
        | {key: hashlib.sha256(json.dumps(each[key], sort_keys=True).encode()).hexdigest()[:8] for key in each}
        for each in model.get("services", ())
    ]


def routing_summary(model: Model) -> dict[str, list[str]]:
    """Summarize the routing for later comparison: the routed networks, and the VIPs with SNAT or isolation."""
    subnets = model.get("routing", {}).get("subnets", ())
    return {
        "places": [f"{each['name']} {vip}" for vip, each in all_networks(model)],
        "networks": [f"{known_as(each)} of {each['name']}" for _vip, each in all_networks(model)],
        **{key: [subnet["vip"] for subnet in subnets if subnet[key]] for key in ("snat", "isolated")},
    }


def former_names(model: Model, nodes: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """Return the other names under which the nodes run as a cluster, unless one of them has the model's name.

    A single machine that comes from another cluster does not count.
    """
    sites = [fact.get("site") or {} for fact in nodes.values()]
    names = [
        each["cluster"] for each in sites if "cluster" in each and len(nodes.keys() & each.get("addresses", {})) > 1
    ]
    return [] if model["cluster"] in names else list(dict.fromkeys(names))


def site_changes(model: Model, nodes: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """Describe each difference between the inventory and the nodes that only site.yml can apply."""
    changes = []
    for name in model["nodes"]:
        known = nodes[name].get("site") or {}
        if not known:
            changes.append(f"{name} is new, or has not stored its settings")
            continue
        changes += _changed_settings(model, known, name)
        if known["addresses"] != model["addresses"]:
            changes.append(f"the nodes are {_named(model['addresses'])}, and {name} knows {_named(known['addresses'])}")
        changes += [
            f"{node} is another instance than the one that {name} would fence"
            for node, instance in model.get("instances", {}).items()
            if known.get("instances", {}).get(node, instance) != instance
        ]
        if known.get("program") != agent_fingerprint():
            changes.append(f"{name} has the program of another version of this playbook")
        if sealed_checks(model["checks"]) != sealed_checks(nodes[name].get("health_checks", {}).get("checks", [])):
            changes.append(f"cloudvip_checks differs from the checks of {name}")
    return changes


def _changed_settings(model: Model, known: Mapping[str, Any], node: str) -> Iterator[str]:
    """Yield a line for each variable whose value differs from the one in `known`, a node's section `site`."""
    for name in ("cluster", *_GUARDED):
        wanted, applied = _value(name, model, node), _value(name, known, node)
        # Another version of cloudvip may not have stored the setting, so a missing value is unknown.
        if applied is None and known.get("program") != agent_fingerprint():
            continue
        default = TABLE[name].default if name in TABLE else None
        wanted, applied = (default if value is None else value for value in (wanted, applied))
        if wanted != applied:
            variable = f"cloudvip_{name}"
            new, old = masked(variable, wanted), masked(variable, applied)
            yield f"{variable} = {new!r}: on {node}, the cluster runs with {old!r}"


def _value(name: str, values: Mapping[str, Any], node: str) -> object:
    return _READERS[name](values, node) if name in _READERS else values.get(name)


def _named(addresses: Mapping[str, str]) -> str:
    return ", ".join(f"{name} ({address})" for name, address in addresses.items())
