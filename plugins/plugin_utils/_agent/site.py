# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Build the section `site` of config.json, which stores the applied settings, and compare it with a new model."""

from __future__ import annotations

import functools
import hashlib
import json
from collections.abc import Mapping
from typing import Any

from ...module_utils._secrets import masked
from .._base.paths import ROLES
from .._base.types import Model, PortAtVip
from .._model.settings import VARIABLES
from .bindings import vip_interfaces

# The model's keys that `site_changes` does not compare as settings. Every other key can be applied only by site.yml, so
# vips.yml refuses to change a new setting until it is listed here.
_NOT_SITE_SETTINGS = (
    # vips.yml can apply changes of these keys.
    *("groups", "absent", "router", "routing", "services", "notify", "members", "lingering", "strict_arp"),
    # These keys are compared separately, or are derived from other keys.
    *("nodes", "addresses", "checks", "exclusive", "routed_groups", "has_routes", "pace"),
    # Interface names are facts of the nodes, and may change at a reboot.
    "interfaces",
)
# The keys that the section `site` stores in addition to the settings.
_EXTRA_KEYS = ("program", "units", "behind", "agents", "tests", "files", "generations", "ports")


def _site_settings(values: Mapping[str, Any]) -> dict[str, Any]:
    """Return the settings that only site.yml can apply, from a model or from a node's stored section `site`."""
    return {key: value for key, value in values.items() if key not in (*_NOT_SITE_SETTINGS, *_EXTRA_KEYS)}


@functools.cache
def agent_fingerprint() -> str:
    """Return a fingerprint of the agent's sources and templates, which identifies the agent's version."""
    role = ROLES / "vip_agent"
    digest = hashlib.sha256()
    for part in ("files/lib", "templates"):
        for path in sorted((role / part).rglob("*")):
            if path.is_file() and "__pycache__" not in path.parts:
                digest.update(path.read_bytes())
    return digest.hexdigest()[:16]


def site(model: Model, node: str) -> dict[str, Any]:
    """Return the section `site` of a node's config.json: the applied settings, which later runs compare."""
    return {
        "program": agent_fingerprint(),
        **_site_settings(model),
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
        **({"behind": routing_summary(model)} if "routing" in model else {}),
        **({"ports": ports} if (ports := vip_ports(model)) else {}),
    }


def vip_ports(model: Model) -> list[PortAtVip]:
    """Return the ports that all VIPs open, in an order that does not depend on the inventory's."""
    vips = (vip for group in model.get("groups", ()) for vip in group["vips"])
    ports: list[PortAtVip] = [{"address": vip["address"], **port} for vip in vips for port in vip.get("ports", ())]
    return sorted(ports, key=lambda port: sorted(port.items()))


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
        "places": [f"{each['name']} {subnet['vip']}" for subnet in subnets for each in subnet["networks"]],
        "networks": [f"{each['destination']} of {each['name']}" for subnet in subnets for each in subnet["networks"]],
        **{key: [subnet["vip"] for subnet in subnets if subnet[key]] for key in ("snat", "isolated")},
    }


def site_changes(model: Model, nodes: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """Describe each difference between the inventory and the nodes that only site.yml can apply."""
    changes = []
    for name in model["nodes"]:
        known = nodes[name].get("site") or {}
        if not known:
            changes.append(f"{name} is new, or an earlier version of the playbook has configured it")
            continue
        # Ignore keys that another version of the agent did not store. The version itself is reported below.
        keys = {
            **_site_settings(known),
            **(_site_settings(model) if known.get("program") == agent_fingerprint() else {}),
        }
        changes += [
            _change(name, key, model.get(key), known.get(key)) for key in keys if known.get(key) != model.get(key)
        ]
        if known["addresses"] != model["addresses"]:
            changes.append(f"the nodes are {_named(model['addresses'])}, and {name} knows {_named(known['addresses'])}")
        if known.get("program") != agent_fingerprint():
            changes.append(f"{name} has the program of another version of this playbook")
        if model["checks"] != nodes[name].get("health_checks", {}).get("checks", []):
            changes.append(f"cloudvip_checks differs from the checks of {name}")
    return changes


def _change(node: str, key: str, wanted: object, known: object) -> str:
    name = f"cloudvip_{key}" if key in VARIABLES else key
    return f"{name} = {masked(name, wanted)!r}: on {node}, the cluster runs with {masked(name, known)!r}"


def _named(addresses: Mapping[str, str]) -> str:
    return ", ".join(f"{name} ({address})" for name, address in addresses.items())
