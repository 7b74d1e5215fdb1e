# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Look up in the model which interface a node uses for each VIP."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Any

from .._base.types import Model
from .._clouds import cloud_of
from .._model.interfaces import Key, interfaces
from .._model.networks import all_networks, known_as


def bound_vips(group: Mapping[str, Any], node: str) -> list[tuple[Mapping[str, Any], Mapping[str, Any]]]:
    """Return (VIP, the node's interface for it) for a group's VIPs. Skip new PODs that have no interface yet."""
    return [(vip, vip["bindings"][node]) for vip in group["vips"] if node in vip["bindings"]]


def vip_interfaces(model: Model, node: str) -> list[str]:
    """Return the names of the node's interfaces that can carry VIPs."""
    return sorted({binding["interface"] for group in model["groups"] for _vip, binding in bound_vips(group, node)})


def interface_mtus(model: Model, node: str) -> dict[str, int]:
    """Map the node's own address on each interface whose VIPs have the key `mtu` to that MTU."""
    bound = (each for group in model["groups"] for each in bound_vips(group, node))
    return {binding["primary"]: vip["mtu"] for vip, binding in bound if "mtu" in vip}


def routed_networks(model: Model) -> list[str]:
    """Return the addresses by which the nodes know all VIPs' `networks`."""
    return [known_as(each) for _vip, each in all_networks(model)]


def configured_interfaces(
    model: Model, node: str, ports: Sequence[Mapping[str, Any]], kept: Collection[str] = ()
) -> dict[str, Any]:
    """Return the part of config.json that tells the agent how to configure the interfaces that carry VIPs.

    :param kept: the MAC addresses of interfaces that the agent keeps configuring although they have no VIP
    """
    vips: dict[Key, list[str]] = {
        (each["vnic_id"], each["interface"]): [] for each in ports if each["mac"] in kept and each["interface"]
    }
    routed: list[str] = []
    for group in model["groups"]:
        for vip, binding in bound_vips(group, node):
            routed += [route["destination"] for route in vip.get("routes", ())]
            vips.setdefault((binding["vnic_id"], binding["interface"]), []).append(vip["address"])
    found = interfaces(ports, vips, model["router"], cloud_of(model).has_ports, routed_networks(model), routed)
    mtus = interface_mtus(model, node)
    for own in (each for each in found["interfaces"] if each["address"] in mtus):
        # A later run reads `default_mtu` from the node, to go back to it.
        own.update(mtu=mtus[own["address"]], default_mtu=own["mtu"])
    return {**found, **({"mtus": mtus} if mtus else {}), "router": model["router"]}


def neighbours(model: Model, node: str) -> dict[str, dict[str, str]]:
    """Map the address of each of the node's VIP interfaces to the other nodes on that link: {address: interface ID}."""
    found: dict[str, dict[str, str]] = {}
    for group in model["groups"]:
        for vip, own in bound_vips(group, node):
            others = (binding for name, binding in vip["bindings"].items() if name != node)
            found.setdefault(own["primary"], {}).update((other["primary"], other["vnic_id"]) for other in others)
    return found
