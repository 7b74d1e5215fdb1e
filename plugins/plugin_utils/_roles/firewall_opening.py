# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Decide what the firewall of a node has to let through."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from typing import Any, NamedTuple

from ...module_utils import _firewalld
from ...module_utils._peers import PCS, Traffic
from .._agent.bindings import vip_interfaces
from .._base.types import Model
from .._engines import ENGINES, traffic_of


class Opening(NamedTuple):
    """What a firewall lets through. The role stores it on the node as JSON.

    :param services: the protocols and ports that are open to the peers
    :param interfaces: a router forwards between these, or between any with `forwards_all`
    """

    peers: Sequence[str] = ()
    services: Sequence[Mapping[str, str]] = ()
    router: bool = False
    interfaces: Sequence[str] = ()
    forwards_all: bool = False

    def union(self, other: Opening) -> Opening:
        """Return an opening that lets through what either does. It equals this one if the other adds nothing."""
        return Opening(
            [*self.peers, *(peer for peer in other.peers if peer not in self.peers)],
            [*self.services, *(service for service in other.services if service not in self.services)],
            self.router or other.router,
            sorted({*self.interfaces, *other.interfaces}),
            self.forwards_all or other.forwards_all,
        )


def plan(model: Model, node: str, states: Mapping[str, str], pcs: bool, kept: Opening | None = None) -> dict[str, Any]:
    """Return the fields of the node's `Opening`, also as `opening`, and whether the model alone needs less.

    :param states: the state of each engine's units on the node
    :param pcs: whether pcs commands the other nodes
    :param kept: what stays open, whether the model needs it or not
    """
    # A previous engine counts while it still runs: until it stops, its nodes must hear each other.
    engines = [
        engine
        for name, engine in ENGINES.items()
        if name == model["engine"] or (engine.traffic and states.get(engine.units[0]) == "active")
    ]
    commands = [PCS] if pcs and any(engine.has_pcs for engine in engines) else []
    wanted = Opening(
        [model["addresses"][other] for other in model["nodes"] if other != node],
        _services([*(each for engine in engines for each in engine.traffic), *traffic_of(model), *commands]),
        model["router"],
        _routed(model, node) if model["router"] else [],
        model["router"] and model.get("forwarding") != "routed",
    )
    opening = wanted.union(kept or wanted)
    return {
        **opening._asdict(),
        "opening": opening._asdict(),
        "has_previous_engine": len(engines) > 1,
        "closes_later": len(engines) > 1 or opening != wanted,
    }


def in_force(stored: str, fact: Mapping[str, Any], node: str) -> Opening:
    """Return what the firewall of a node lets through now.

    :param stored: the JSON of its `Opening`. Older versions have stored none
    :param fact: its `cloudvip_vnic`, with the settings that the node runs with
    """
    with suppress(ValueError, TypeError):
        return Opening(**json.loads(stored))
    site: Any = fact.get("site") or {}
    is_router = bool(site.get("router"))
    first = [fact["vnics"][0]["interface"]] if site.get("has_routes") else []
    return Opening(
        [address for name, address in site.get("addresses", {}).items() if name != node],
        _services(traffic_of(site)),
        is_router,
        [*site.get("interfaces", ()), *first] if is_router else [],
        is_router and site.get("forwarding") != "routed",
    )


def _services(traffic: Iterable[Traffic]) -> list[dict[str, str]]:
    return [
        {"protocol": protocol, **({"ports": ports} if ports else {})}
        for protocol, ports, _description in dict.fromkeys(traffic)
    ]


def _routed(model: Model, node: str) -> list[str]:
    """Return the interfaces with VIPs, and the first one if routes of the cloud may lead to what is behind that."""
    return sorted({*vip_interfaces(model, node), *([model["interfaces"][node]] if model.get("has_routes") else [])})


def rich_rules(policy: str) -> list[str]:
    """Return the rules of a firewalld policy's file in the language of firewall-cmd."""
    return list(_firewalld.read(policy).rules)
