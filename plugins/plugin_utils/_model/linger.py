# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Decide which VIP groups linger: after a planned move, the old holder briefly answers packets that still reach it."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from .._base.settings import Settings
from .._base.types import Model
from .._engines import engine_named


def linger_of(model: Model, settings: Settings) -> Model:
    """Return the model's keys `lingering` (group names) and `strict_arp` (node -> interfaces that need strict ARP).

    A group with services does not linger: its stopped service would refuse connections that clients would otherwise
    retry. Nor does any group if the engine cannot be told to move, since it cannot tell a planned stop from a lost
    election.
    """
    with_services = {service["group"] for service in model["services"]}
    is_possible = settings.linger and engine_named(settings.engine).control
    lingering = [group for group in model["groups"] if is_possible and group["name"] not in with_services]
    vips = [vip for group in lingering for vip in group["vips"] if not model["exclusive"] and ":" not in vip["address"]]
    strict_arp = {node: _interfaces(vips, node, (settings.facts or {}).get(node) or {}) for node in settings.nodes}
    return {"lingering": [group["name"] for group in lingering], "strict_arp": strict_arp}


def _interfaces(vips: Sequence[Mapping[str, Any]], node: str, fact: Mapping[str, Any]) -> list[str]:
    """Return the node's interfaces with these VIPs, except those that may have to answer ARP for other addresses."""
    needed = {vip["bindings"][node]["interface"] for vip in vips if node in vip["bindings"]}
    return sorted(
        needed - {interface["interface"] for interface in fact.get("vnics", ()) if interface.get("answers_for_others")}
    )
