# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""The implementations of released filters for OpenStack that the roles no longer use."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from ipaddress import ip_network
from typing import Any

from ....module_utils._peers import old_rules, peer_rules
from ..._base.problems import RefusalError
from ..._base.types import Model
from ..._clouds.openstack import CLOUD
from ..._engines import ENGINES, traffic_of
from ..._inventory.clusters import shared_addresses
from ..._model import complete
from .failures import NodeFacts, partial_model


def openstack_old_rules(rules: Iterable[Mapping[str, Any]], engine: str) -> list[dict[str, Any]]:
    """Return the option `rules` of `cloudvip.ha.openstack_security_group` that removes rules of other engines."""
    return old_rules(ENGINES[engine].traffic, rules)


def openstack_shared_addresses(hosts: Iterable[str], hostvars: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """List the addresses that two clusters of a run both want to use."""
    return shared_addresses(hosts, hostvars, "__openstack_planned", "vips")


def openstack_model(model: Model, ports: Mapping[str, Mapping[str, Any]]) -> Model:
    """Return the model of a cluster with its VIPs' Neutron ports and the revisions of its groups."""
    return complete(*CLOUD.of_vips(model, {"vips": ports}))


def openstack_requests(
    model: Model,
    vnics: NodeFacts,
    state: str | None = None,
    ports: Mapping[str, Mapping[str, Any]] | None = None,
) -> dict[str, Any]:
    """Return the options of the OpenStack modules for a cluster."""
    if state not in (None, "present", "absent"):
        raise RefusalError(f"state = {state!r}: expected present, absent or nothing")
    vips = [vip for group in model["groups"] for vip in group["vips"]] + list(model["absent"])
    vips = [vip for vip in vips if state in (None, vip["state"])]
    return {
        "vips": [_vip(model, vip, vnics) for vip in vips],
        "pairs": [_pair(vip, vnics) for vip in vips],
        "floating_ips": [_floating_ip(vip, ports or {}) for vip in vips if vip["public_ip"] is not None],
        "rules": peer_rules(traffic_of(model)),
        # The nodes' cluster traffic uses their first interface, so only that port joins the security group.
        "members": [_port(fact, fact["vnics"][0]) for fact in (vnics[node] for node in model["nodes"])],
    }


def openstack_needed(vips: object, cluster: str, engine: str, vnics: NodeFacts) -> dict[str, Any]:
    """Return `openstack_requests` for the reachable nodes only, when the full model cannot be built."""
    return openstack_requests(partial_model(vips, cluster, engine, vnics), vnics)


def _vip(model: Model, vip: Mapping[str, Any], facts: NodeFacts) -> dict[str, Any]:
    # A port that the user created keeps its name, unless the inventory sets a `display_name`.
    named = vip["display_name"] != f"{model['cluster']}-{vip['name']}"
    return {
        **_pair(vip, facts),
        "name": vip["name"],
        "display_name": vip["display_name"] if named else None,
        "tags": [f"{key}={value}" for key, value in vip["tags"].items()],
    }


def _pair(vip: Mapping[str, Any], facts: NodeFacts) -> dict[str, Any]:
    return {
        "address": vip["address"],
        "ports": [
            _port(facts[node], {"private_ip": binding["primary"], "mac": binding["mac"]})
            for node, binding in vip["bindings"].items()
        ],
        "state": vip["state"],
        "label": f"cloudvip_vips ({vip['name']}).address",
    }


def _floating_ip(vip: Mapping[str, Any], ports: Mapping[str, Mapping[str, Any]]) -> dict[str, Any]:
    port = ports.get(vip["address"], {})
    return {
        "name": vip["name"],
        "address": vip["address"],
        "port_id": port.get("id"),
        "subnet_id": port.get("subnet_id"),
        "state": "present" if vip["public_ip"] and vip["state"] == "present" else "absent",
        "label": f"cloudvip_vips ({vip['name']}).public_ip",
    }


def _port(fact: Mapping[str, Any], interface: Mapping[str, Any]) -> dict[str, Any]:
    """Return the instance ID, address and MAC address by which a module finds the Neutron port of an interface."""
    return {"instance_id": fact["instance_id"], "address": interface["private_ip"], "mac_address": interface["mac"]}


def openstack_unlisted_vips(ports: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """Return for each port a `cloudvip_vips` line with `state: absent`, with which the user can delete it."""
    return [
        f"- {{name: {port['name']}, address: {address!r}, prefix: {ip_network(port['cidr']).prefixlen}, state: absent}}"
        for address, port in ports.items()
    ]
