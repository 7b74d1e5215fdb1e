# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Decide what the firewall of a node has to let through."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..module_utils import _firewalld
from ..module_utils._peers import PCS
from ._agent.bindings import vip_interfaces
from ._engines import ENGINES, traffic_of
from ._types import Model


def plan(model: Model, node: str, states: Mapping[str, str], pcs: bool) -> dict[str, Any]:
    """Return the other nodes, what they send, and the interfaces on which the node forwards packets.

    :param states: the state of each engine's units on the node
    :param pcs: whether pcs commands the other nodes
    """
    # A previous engine counts while it still runs: until it stops, its nodes must hear each other.
    engines = [
        engine
        for name, engine in ENGINES.items()
        if name == model["engine"] or (engine.traffic and states.get(engine.units[0]) == "active")
    ]
    commands = [PCS] if pcs and any(engine.has_pcs for engine in engines) else []
    traffic = dict.fromkeys([*(each for engine in engines for each in engine.traffic), *traffic_of(model), *commands])
    services: list[dict[str, Any]] = [
        {"protocol": protocol, **({"ports": ports} if ports else {})} for protocol, ports, _ in traffic
    ]
    return {
        "peers": [model["addresses"][other] for other in model["nodes"] if other != node],
        "services": services,
        "interfaces": _routed(model, node) if model["router"] else [],
        "forwards_all": model["router"] and model.get("forwarding") != "routed",
        "has_previous_engine": len(engines) > 1,
    }


def _routed(model: Model, node: str) -> list[str]:
    """Return the interfaces with VIPs, and the first one if routes of the cloud may lead to what is behind that."""
    return sorted({*vip_interfaces(model, node), *([model["interfaces"][node]] if model.get("has_routes") else [])})


def rich_rules(policy: str) -> list[str]:
    """Return the rules of a firewalld policy's file in the language of firewall-cmd."""
    return list(_firewalld.read(policy).rules)
