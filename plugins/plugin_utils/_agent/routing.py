# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""What one router needs to know: its routes, and the nodes with which it shares connections."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from ipaddress import IPv4Address, IPv4Network
from typing import Any

from ...module_utils._peers import CONNTRACKD_PORTS, COROSYNC, PCS
from .._base.types import Model
from .bindings import bound

Vnics = Sequence[Mapping[str, Any]]
# By its number: nft knows the name only from /etc/protocols.
_VRRP = {"protocol": "112"}


def peers(model: Model, node: str) -> list[dict[str, Any]]:
    """Return the nodes with which a node shares connections. Each has a port of its own, the same at both ends."""
    if not model.get("routing", {}).get("synced_group"):
        return []
    ports, own = CONNTRACKD_PORTS[1:], model["nodes"].index(node)
    return [
        {"name": other, "address": model["addresses"][other], "port": ports[(own + index) % len(ports)]}
        for index, other in enumerate(model["nodes"])
        if other != node
    ]


def _subnets(model: Model, node: str, vnics: Vnics) -> Iterator[tuple[dict[str, Any], str]]:
    """Yield each subnet with the router of each of its networks, and its interface."""
    gateways = {(vnic["vnic_id"], vnic["interface"]): vnic["virtual_router_ip"] for vnic in vnics}
    bindings = {vip["address"]: binding for group in model["groups"] for vip, binding in bound(group, node)}
    for subnet in model["routing"]["subnets"]:
        # In check mode, a new POD has no interface.
        if binding := bindings.get(subnet["vip"]):
            via = gateways[binding["vnic_id"], binding["interface"]]
            yield {**subnet, "networks": [{"via": via, **each} for each in subnet["networks"]]}, binding["interface"]


def of_node(model: Model, node: str, vnics: Vnics) -> dict[str, Any]:
    """Return the part `routing` of a node's configuration."""
    sync = {
        "group": model["routing"]["synced_group"],
        "address": model["addresses"][node],
        "peers": peers(model, node),
        "port": CONNTRACKD_PORTS[0],
        "last_port": CONNTRACKD_PORTS[-1],
    }
    subnets = [subnet for subnet, _interface in _subnets(model, node, vnics)]
    aliases = [
        {"vip": alias["vip"], "address": alias["addresses"][node], "inside": alias["inside"]}
        for alias in model["routing"].get("aliases", ())
        # Check mode does not know those of a new VIP.
        if node in alias["addresses"]
    ]
    return {
        "subnets": subnets,
        **({"aliases": aliases} if aliases else {}),
        **({"sync": sync} if sync["group"] else {}),
        "cluster": {
            "interface": model["interfaces"][node],
            "addresses": [address for address in model["addresses"].values() if ":" not in address],
            # Those of both engines, because they overlap when a cluster changes its engine.
            "traffic": [_VRRP, *({"protocol": each.protocol, "ports": each.ports} for each in (COROSYNC, PCS))],
        },
    }


def cut_off(model: Model, node: str, vnics: Vnics, needed: Iterable[Mapping[str, Any]]) -> list[str]:
    """Return the networks whose routes would lead the node another way to something that it needs.

    :param needed: the `paths` of the module `path_info`
    """
    ways = {
        (subnet["vip"], each["destination"]): (each["via"], interface)
        for subnet, interface in _subnets(model, node, vnics)
        for each in subnet["networks"]
    }
    return [
        f"The network {each['name']} = {each['destination']}: expected one without {path['address']}, which is "
        f"{path['what']}. {node} reaches it by {path['interface']} now, and the new route would cut it off"
        for subnet in model["routing"]["subnets"]
        for each in subnet["networks"]
        for destination in [IPv4Network(each["destination"])]
        for path in needed
        if IPv4Address(path["address"]) in destination
        and ways.get((subnet["vip"], each["destination"])) != (path["via"], path["interface"])
    ]
