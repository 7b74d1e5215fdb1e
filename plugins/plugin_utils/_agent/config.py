# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""The filters of the role ``vip_agent``. Their documentation is in files beside this one.

As in vip_model.py, only the filters that need slow modules import them.
"""

from __future__ import annotations

import functools
import hashlib
from collections.abc import Mapping, Sequence
from typing import Any

from ...module_utils._secrets import masked
from .._clouds import CLOUDS, cloud_name
from .._clouds.oci.requests import oci_model
from .._model.interfaces import interfaces
from .._model.notify import parse_hooks
from .._model.settings import VARIABLES
from .._paths import ROLES
from .._problems import Problems, RefusalError


def _completed(
    model: Mapping[str, Any], private_ips: Mapping[str, Mapping[str, Any]] | None, predicted: bool
) -> Mapping[str, Any]:
    """Return the model with the VIPs' private IPs, which the caller may also pass separately."""
    if private_ips is None:
        return model

    return oci_model(model, private_ips, predicted)


def vip_revisions(
    model: Mapping[str, Any], private_ips: Mapping[str, Mapping[str, Any]] | None = None, predicted: bool = False
) -> dict[str, str]:
    """Return a fingerprint of each group's addresses and objects, which is the same for every node."""
    return {group["name"]: group["revision"] for group in _completed(model, private_ips, predicted)["groups"]}


def _bound(group: Mapping[str, Any], node: str) -> list[tuple[Mapping[str, Any], Mapping[str, Any]]]:
    """Return the VIPs of a group, each with the node's interface. Leave out new PODs in check mode, which have none."""
    return [(vip, vip["bindings"][node]) for vip in group["vips"] if node in vip["bindings"]]


def _interfaces(model: Mapping[str, Any], node: str, vnics: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    """Return how the node's mover configures the interfaces for the VIPs of the model."""
    vips: dict[str, list[str]] = {}
    for group in model["groups"]:
        for vip, binding in _bound(group, node):
            vips.setdefault(binding["vnic_id"], []).append(vip["address"])
    return {**interfaces(vnics, vips, model["router"]), "router": model["router"]}


def agent_config(
    model: Mapping[str, Any],
    node: str,
    vnics: Sequence[Mapping[str, Any]],
    private_ips: Mapping[str, Mapping[str, Any]] | None = None,
    oci: Mapping[str, Any] | None = None,
    predicted: bool = False,
) -> dict[str, Any]:
    """Return the content of a node's ``/etc/cloudvip/config.json``."""
    if node not in model["nodes"]:
        raise RefusalError(f"node {node!r}: expected one of the model's nodes, {model['nodes']}")
    model = _completed(model, private_ips, predicted)
    cloud = cloud_name(model.get("cloud"))
    try:
        groups = _groups(model, node, cloud)
    except ValueError as error:
        raise RefusalError(str(error)) from error
    return {
        "version": 1,
        "cluster": model.get("cluster"),
        "node": node,
        "cloud": cloud,
        # The settings that the node needs to reach the cloud, if there is one.
        **({cloud: settings} if (settings := {**(oci or {}), **_fencing(model)}) else {}),
        **_interfaces(model, node, vnics),
        "groups": groups,
        **({"services": services} if (services := _services(model)) else {}),
        **({"elector": model["elector"]} if "elector" in model else {}),
        "site": _site(model, node),
        # Write it for both engines: a node gets this file before the previous engine has stopped.
        "vrrp": {group["name"]: group["virtual_router_id"] for group in model["groups"]},
        # Names for messages, because the cloud knows the holder of a VIP only by its interface.
        "nodes": {
            binding["vnic_id"]: name
            for group in model["groups"]
            for vip in group["vips"]
            for name, binding in vip["bindings"].items()
        },
    }


def _services(model: Mapping[str, Any]) -> dict[str, list[dict[str, Any]]]:
    """Return the units that follow each VIP group, in their order. With keepalived, the node's program runs them."""
    found: dict[str, list[dict[str, Any]]] = {}
    for service in model.get("services", ()):
        if service["unit"]:
            found.setdefault(service["group"], []).append({key: service[key] for key in ("unit", "essential")})
    return found


def notify_hooks(value: object) -> list[dict[str, Any]]:
    """Return the hooks of ``cloudvip_notify``, for the nodes. The model was refused if they cannot be used."""
    return parse_hooks(value, None, Problems())


def _fencing(model: Mapping[str, Any]) -> dict[str, Any]:
    """Return what a node needs to know to fence the others: the instance of each."""
    return {"instances": model["instances"]} if "instances" in model else {}


# The keys of the model that are no settings for `site_changes` to compare. Every other key is one that only the site
# playbook applies, so vips.yml refuses a change of a new setting until it is listed here.
_NOT_OF_SITE = (
    # vips.yml applies these.
    *("groups", "absent", "router", "services", "notify", "members"),
    # These are compared in a way of their own, or follow from others.
    *("nodes", "addresses", "checks", "exclusive"),
    # These are facts of the nodes, which they may change at a boot.
    "interfaces",
)
# What `_site` notes beside the settings.
_NOTED = ("program", "units")


def _of_site(values: Mapping[str, Any]) -> dict[str, Any]:
    """Return the settings that only the site playbook applies, of a model or of what a node has noted."""
    return {key: value for key, value in values.items() if key not in (*_NOT_OF_SITE, *_NOTED)}


def vip_interfaces(model: Mapping[str, Any], node: str) -> list[str]:
    """Return the interfaces on which a node can have VIPs."""
    return sorted({binding["interface"] for group in model["groups"] for _, binding in _bound(group, node)})


@functools.cache
def program() -> str:
    """Return a fingerprint of the program that the role installs."""
    role = ROLES / "vip_agent"
    digest = hashlib.sha256()
    for part in ("files/lib", "files/system", "templates"):
        for path in sorted((role / part).rglob("*")):
            if path.is_file() and "__pycache__" not in path.parts:
                digest.update(path.read_bytes())
    return digest.hexdigest()[:16]


def _site(model: Mapping[str, Any], node: str) -> dict[str, Any]:
    """Return what the site playbook has configured beyond the VIPs, for `site_changes`."""
    return {
        "program": program(),
        **_of_site(model),
        "router": model["router"],
        "addresses": dict(model.get("addresses", {})),
        "interfaces": vip_interfaces(model, node),
        "members": dict(model.get("members", {})),
        "notify": bool(model.get("notify")),
        "units": [service["unit"] for service in model.get("services", ()) if service["unit"]],
    }


def site_changes(model: Mapping[str, Any], nodes: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """Return what a cluster's inventory asks for that only the site playbook can do."""
    changes = []
    for name in model["nodes"]:
        known = nodes[name].get("site") or {}
        if not known:
            changes.append(f"{name} is new, or an earlier version of the playbook has configured it")
            continue
        # What another version has not noted is no difference; that it is another version is said below.
        keys = {**_of_site(known), **(_of_site(model) if known.get("program") == program() else {})}
        changes += [
            _change(name, key, model.get(key), known.get(key)) for key in keys if known.get(key) != model.get(key)
        ]
        if known["addresses"] != model["addresses"]:
            changes.append(f"the nodes are {_named(model['addresses'])}, and {name} knows {_named(known['addresses'])}")
        if known.get("program") != program():
            changes.append(f"{name} has the program of another version of this playbook")
        if model["checks"] != nodes[name].get("health_checks", {}).get("checks", []):
            changes.append(f"cloudvip_checks differs from the checks of {name}")
    return changes


def _change(node: str, key: str, wanted: object, known: object) -> str:
    name = f"cloudvip_{key}" if key in VARIABLES else key
    return f"{name} = {masked(name, wanted)!r}: on {node}, the cluster runs with {masked(name, known)!r}"


def _named(addresses: Mapping[str, str]) -> str:
    return ", ".join(f"{name} ({address})" for name, address in addresses.items())


def _groups(model: Mapping[str, Any], node: str, cloud: str) -> dict[str, Any]:
    """Return the VIP groups, as one node serves them."""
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
                    **on_node(vip, binding),
                }
                for vip, binding in _bound(group, node)
            ],
        }
        for group in model["groups"]
    }
