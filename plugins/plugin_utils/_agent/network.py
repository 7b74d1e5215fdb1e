# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Divide a node's interfaces between cloudvip and the network managers, which must not remove the VIPs."""

from __future__ import annotations

import posixpath
from collections.abc import Iterator, Mapping
from typing import Any

from .._base.types import Model
from .._engines import engine_of
from .bindings import configured_interfaces, routed_networks, vip_interfaces
from .config import with_former_groups
from .plan import removed_units


def _configured(model: Model, node: str, fact: Mapping[str, Any]) -> set[str]:
    return {interface["mac"] for interface in configured_interfaces(model, node, fact["vnics"])["interfaces"]}


def retired(model: Model, node: str, fact: Mapping[str, Any]) -> set[str]:
    """Return the MAC addresses of the interfaces that cloudvip has configured, and that no VIP needs any more.

    :param fact: the node's ``cloudvip_vnic`` fact
    """
    return {interface["mac"] for interface in fact["vnics"] if interface["owned"]} - _configured(model, node, fact)


def new_interfaces(model: Model, node: str, fact: Mapping[str, Any]) -> list[str]:
    """Return the interfaces that cloudvip starts to configure in this run, on a node that is already set up."""
    macs = _configured(model, node, fact) if fact.get("site") else set()
    return [each["interface"] for each in fact["vnics"] if each["mac"] in macs and not each["owned"]]


def loses_zones(model: Model, node: str, fact: Mapping[str, Any]) -> bool:
    """Return whether a router takes an interface from NetworkManager, which then removes it from firewalld's zone."""
    if not model["router"] or "NetworkManager" not in fact["network_managers"]:
        return False
    return bool(_configured(model, node, fact) - {each["mac"] for each in fact["vnics"] if each["owned"]})


def taken_over(model: Model, node: str, fact: Mapping[str, Any]) -> list[str]:
    """Return the interfaces that have their address already, and that cloudvip starts to configure in this run."""
    found = [each for each in fact.get("vnics", ()) if each.get("transient") or each.get("needs_ocid")]
    return [each["interface"] for each in found if not each["owned"] and each["mac"] in _configured(model, node, fact)]


def _secondary_ips(model: Model, interface: Mapping[str, Any]) -> list[str]:
    vips = {vip["address"] for group in model["groups"] for vip in group["vips"]}
    return [address for address in interface.get("further_addresses", ()) if address not in vips]


def needs_ocid(model: Model, node: str, fact: Mapping[str, Any]) -> bool:
    """Return whether the node has an address that only Oracle's daemon `ocid` could restore after a reboot."""
    return any(
        _secondary_ips(model, each)
        or (
            (each.get("needs_ocid") or each.get("transient"))
            and not each["owned"]
            and each["mac"] not in _configured(model, node, fact)
        )
        for each in fact.get("vnics", ())
    )


def reboot_warnings(model: Model, node: str, fact: Mapping[str, Any]) -> Iterator[str]:
    """Yield a warning for each interface of the cluster that would lose an address or a route at a reboot."""
    for index, interface in enumerate(fact.get("vnics", ())):
        name = interface["interface"]
        is_needed = not index or name in (model["interfaces"][node], *vip_interfaces(model, node))
        if not (interface.get("transient") and is_needed):
            continue
        is_ours = interface["mac"] in _configured(model, node, fact)
        addresses = ([] if is_ours else [interface["private_ip"]]) + _secondary_ips(model, interface)
        lost = [] if interface.get("needs_ocid") else [f"the address {address}" for address in addresses]
        declared = {network.removesuffix("/32") for network in routed_networks(model)}
        lost += [f"the route to {each}" for each in interface.get("transient_routes", ()) if each not in declared]
        remedy = (
            "cloudvip restores only the primary address, the VIPs and the routes to their `networks`."
            if is_ours
            else "Put the interface into the configuration that the node's network manager applies at boot."
        )
        if lost:
            yield f"After a reboot, {name} of {node} would lack {', '.join(lost)}. {remedy}"


def former_groups(model: Model, fact: Mapping[str, Any]) -> dict[str, list[str]]:
    """Return, for each VIP group on the node, the addresses that the inventory has removed from that group.

    For a renamed group, these are all of its addresses.
    """
    wanted = {group["name"]: {vip["address"] for vip in group["vips"]} for group in model["groups"]}
    return {
        name: left
        for name, had in fact.get("site", {}).get("groups", {}).items()
        if (left := [address for address in had if address not in wanted.get(name, ())])
    }


def until_released(config: Mapping[str, Any], model: Model, node: str, fact: Mapping[str, Any]) -> dict[str, Any]:
    """Return a transitional config.json that keeps the removed groups and interfaces until the engine is updated.

    Until then, the holder's claim has the removed VIPs. If one lost its interface, the group would go to another node.
    """
    interfaces = configured_interfaces(model, node, fact["vnics"], retired(model, node, fact))
    return with_former_groups({**config, **interfaces}, former_groups(model, fact))


def has_leftovers(model: Model, node: str, fact: Mapping[str, Any]) -> bool:
    """Return whether the node needs a cleanup, because the inventory has removed VIPs, groups or services."""
    wanted = {vip["address"] for group in model["groups"] for vip in group["vips"]}
    dropped = set(fact.get("vips", ())) - wanted or removed_units(model, fact)
    return bool(dropped or model["absent"] or former_groups(model, fact) or retired(model, node, fact))


def plan(model: Model, node: str, fact: Mapping[str, Any], keep_retired: bool) -> dict[str, Any]:
    """Return the interfaces that network managers must ignore, and the drop-ins that protect VIPs on the others.

    :param keep_retired: whether interfaces of removed VIPs stay unmanaged, because the engine still serves those VIPs
    """
    unneeded = retired(model, node, fact)
    unmanaged = _configured(model, node, fact) | (unneeded if keep_retired else set())
    ours = [interface for interface in fact["vnics"] if interface["mac"] in unmanaged]
    foreign_files = [interface["network_file"] for interface in fact["vnics"] if interface["mac"] not in unmanaged]
    # A drop-in needs a restart of systemd-networkd, which disturbs the routes of an owner's resources.
    foreign_files = [] if engine_of(model).is_foreign else foreign_files
    return {
        "unmanaged": sorted(unmanaged),
        # NetworkManager matches only the permanent MAC address, so list interfaces with another MAC by name.
        "unmanaged_names": [own["interface"] for own in ours if own["interface"] and not own["permanent"]],
        "managers": list(fact["network_managers"]) if unmanaged else [],
        "drop_ins": [
            f"/etc/systemd/network/{posixpath.basename(file)}.d/90-cloudvip.conf" for file in foreign_files if file
        ],
        "has_retired": bool(unneeded),
    }
