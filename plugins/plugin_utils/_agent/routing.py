# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Build a router's part of config.json: its routes, and its peers for connection sync."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from ipaddress import IPv4Address, IPv4Network
from typing import Any

from ...module_utils._peers import CONNTRACKD_PORTS, COROSYNC, PCS
from .._base.types import Model
from .._model.networks import all_networks, known_as, networks_of
from .bindings import bound_vips

InterfaceFacts = Sequence[Mapping[str, Any]]
# VRRP by its protocol number, because nft can resolve the name only if /etc/protocols exists.
_VRRP = {"protocol": "112"}


def peers(model: Model, node: str) -> list[dict[str, Any]]:
    """Return the node's conntrackd peers. Each pair of nodes uses its own port, the same at both ends."""
    if not model.get("routing", {}).get("synced_group"):
        return []
    ports = CONNTRACKD_PORTS[1:]
    own = model["nodes"].index(node)
    return [
        {"name": other, "address": model["addresses"][other], "port": ports[(own + index) % len(ports)]}
        for index, other in enumerate(model["nodes"])
        if other != node
    ]


def _subnets(model: Model, node: str, ports: InterfaceFacts) -> Iterator[tuple[dict[str, Any], str]]:
    """Yield (subnet, the node's interface in it). A network without `via` gets the subnet's gateway as next hop."""
    gateways = {(port["vnic_id"], port["interface"]): port["virtual_router_ip"] for port in ports}
    bindings = {vip["address"]: binding for group in model["groups"] for vip, binding in bound_vips(group, node)}
    for subnet in model["routing"]["subnets"]:
        # In check mode, a new POD has no interface.
        if binding := bindings.get(subnet["vip"]):
            via = gateways[binding["vnic_id"], binding["interface"]]
            networks = [{"via": via, **each} for _vip, each in networks_of([subnet])]
            yield {**subnet, "networks": networks}, binding["interface"]


def node_routing(model: Model, node: str, ports: InterfaceFacts) -> dict[str, Any]:
    """Return the section `routing` of a node's config.json."""
    sync = {
        "group": model["routing"]["synced_group"],
        "address": model["addresses"][node],
        "peers": peers(model, node),
        "port": CONNTRACKD_PORTS[0],
        "last_port": CONNTRACKD_PORTS[-1],
    }
    subnets = [subnet for subnet, _interface in _subnets(model, node, ports)]
    aliases = [
        {"vip": alias["vip"], "address": alias["addresses"][node], "inside": alias["inside"]}
        for alias in model["routing"].get("aliases", ())
        # In check mode, the alias addresses of a new VIP do not exist yet.
        if node in alias["addresses"]
    ]
    return {
        "subnets": subnets,
        **({"aliases": aliases} if aliases else {}),
        **({"local_ports": local} if (local := model["routing"].get("local_ports")) else {}),
        **({"sync": sync} if sync["group"] else {}),
        **({"log_drops": True} if model.get("log_drops") else {}),
        "cluster": {
            "interface": model["interfaces"][node],
            "addresses": [address for address in model["addresses"].values() if ":" not in address],
            # Include the traffic of both engines, because both run during an engine change.
            "traffic": [_VRRP, *({"protocol": each.protocol, "ports": each.ports} for each in (COROSYNC, PCS))],
        },
    }


def diverted_route_problems(
    model: Model, node: str, ports: InterfaceFacts, needed: Iterable[Mapping[str, Any]]
) -> list[str]:
    """Return an error for each network whose route would divert the node's traffic to an address that it needs.

    :param needed: the current routes to the controller, the name servers and the cloud's API, from `path_info`
    """
    hops = {
        (subnet["vip"], each["destination"]): (each["via"], interface)
        for subnet, interface in _subnets(model, node, ports)
        for each in subnet["networks"]
    }
    paths = [(IPv4Address(path["address"]), path) for path in needed]
    problems = []
    for vip, each in all_networks(model):
        via, interface = hops.get((vip, each["destination"]), (None, None))
        real = IPv4Network(each["destination"])
        known = IPv4Network(known_as(each))
        for address, path in paths:
            is_diverted = address in known and (known != real or (via, interface) != (path["via"], path["interface"]))
            # The answers that arrive from a mapped network get other addresses.
            if is_diverted or (known != real and address in real and interface == path["interface"]):
                problems.append(
                    f"The network {each['name']} = {known if is_diverted else real}: expected one without {address}, "
                    f"which is {path['what']}. {node} reaches it by {path['interface']} now, and the new "
                    f"{'route' if is_diverted else 'mapping'} would cut it off"
                )
    return problems
