# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Find the VIPs that a node can have, and its interfaces for them."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Any

from .._base.types import Model
from .._clouds import cloud_of
from .._model.interfaces import Key, interfaces


def bound(group: Mapping[str, Any], node: str) -> list[tuple[Mapping[str, Any], Mapping[str, Any]]]:
    """Return the VIPs of a group, each with the node's interface. Leave out new PODs in check mode, which have none."""
    return [(vip, vip["bindings"][node]) for vip in group["vips"] if node in vip["bindings"]]


def vip_interfaces(model: Model, node: str) -> list[str]:
    """Return the interfaces on which a node can have VIPs."""
    return sorted({binding["interface"] for group in model["groups"] for _vip, binding in bound(group, node)})


def configured_interfaces(
    model: Model, node: str, vnics: Sequence[Mapping[str, Any]], kept: Collection[str] = ()
) -> dict[str, Any]:
    """Return how the node's program configures the interfaces for the VIPs of the model.

    :param kept: the MAC addresses of interfaces that it goes on configuring without a VIP
    """
    vips: dict[Key, list[str]] = {
        (each["vnic_id"], each["interface"]): [] for each in vnics if each["mac"] in kept and each["interface"]
    }
    for group in model["groups"]:
        for vip, binding in bound(group, node):
            vips.setdefault((binding["vnic_id"], binding["interface"]), []).append(vip["address"])
    return {**interfaces(vnics, vips, model["router"], cloud_of(model).has_ports), "router": model["router"]}


def neighbours(model: Model, node: str) -> dict[str, dict[str, str]]:
    """Return the other nodes' interfaces on the link of each of a node's own, by the addresses of both."""
    found: dict[str, dict[str, str]] = {}
    for group in model["groups"]:
        for vip, own in bound(group, node):
            others = (binding for name, binding in vip["bindings"].items() if name != node)
            found.setdefault(own["primary"], {}).update((other["primary"], other["vnic_id"]) for other in others)
    return found
