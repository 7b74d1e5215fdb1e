# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Plan the settings that keep NetworkManager and systemd-networkd from removing a node's VIPs."""

from __future__ import annotations

import posixpath
from collections.abc import Mapping
from typing import Any

from .._base.types import Model
from .bindings import configured_interfaces
from .config import with_former_groups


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

    Until then, keepalived tracks the interface of a removed VIP. If a reboot left that interface down, keepalived would
    stay in the state FAULT.
    """
    interfaces = configured_interfaces(model, node, fact["vnics"], retired(model, node, fact))
    return with_former_groups({**config, **interfaces}, former_groups(model, fact))


def has_leftovers(model: Model, node: str, fact: Mapping[str, Any]) -> bool:
    """Return whether the node needs a cleanup, because the inventory has removed VIPs, groups or interfaces."""
    wanted = {vip["address"] for group in model["groups"] for vip in group["vips"]}
    dropped = set(fact.get("vips", ())) - wanted
    return bool(dropped or model["absent"] or former_groups(model, fact) or retired(model, node, fact))


def plan(model: Model, node: str, fact: Mapping[str, Any], keep_retired: bool) -> dict[str, Any]:
    """Return the interfaces that network managers must ignore, and the drop-ins that protect VIPs on the others.

    :param keep_retired: whether interfaces of removed VIPs stay unmanaged, because the engine still serves those VIPs
    """
    unneeded = retired(model, node, fact)
    unmanaged = _configured(model, node, fact) | (unneeded if keep_retired else set())
    ours = [interface for interface in fact["vnics"] if interface["mac"] in unmanaged]
    foreign_files = [interface["network_file"] for interface in fact["vnics"] if interface["mac"] not in unmanaged]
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
