# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Decide which peers, ports and forwarding a node's firewall has to allow."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from typing import Any, NamedTuple, cast

from ...module_utils._peers import PCS, Traffic
from .._agent.bindings import vip_interfaces
from .._agent.site import vip_ports
from .._base.types import Model, PortAtVip
from .._engines import ENGINES, engine_of, traffic_of


class Opening(NamedTuple):
    """The traffic that a node's firewall allows. The role stores it on the node as JSON.

    :param services: the protocols and ports that are open to the peers
    :param interfaces: the interfaces between which a router forwards; with `forwards_all`, it forwards between any
    :param ports: the ports that are open to the clients of VIPs
    """

    peers: Sequence[str] = ()
    services: Sequence[Mapping[str, str]] = ()
    router: bool = False
    interfaces: Sequence[str] = ()
    forwards_all: bool = False
    ports: Sequence[PortAtVip] = ()

    def union(self, other: Opening) -> Opening:
        """Return an opening that allows the traffic of both. The result equals `self` if `other` adds nothing."""
        return Opening(
            [*self.peers, *(peer for peer in other.peers if peer not in self.peers)],
            [*self.services, *(service for service in other.services if service not in self.services)],
            self.router or other.router,
            sorted({*self.interfaces, *other.interfaces}),
            self.forwards_all or other.forwards_all,
            [*self.ports, *(port for port in other.ports if port not in self.ports)],
        )


def plan(model: Model, node: str, states: Mapping[str, str], pcs: bool, kept: Opening | None = None) -> dict[str, Any]:
    """Return the traffic to allow: the fields of an `Opening`, both as top-level keys and under `opening`.

    `needed` describes the incoming traffic in words.
    `closes_later` is true if the result includes traffic that the cleanup at the end of the run has to block again.

    :param states: the state of each engine's units on the node
    :param pcs: whether to open the port of pcsd, so that pcs can administer the other nodes
    :param kept: previously allowed traffic that stays allowed for now, even if the model no longer needs it
    """
    # Keep the ports of a previous engine open while it still runs, because its nodes need their heartbeats.
    # A foreign engine never replaces another, so the units that run beside it are the user's.
    may_replace = not engine_of(model).is_foreign
    engines = [
        engine
        for name, engine in ENGINES.items()
        if name == model["engine"] or (may_replace and engine.traffic and states.get(engine.units[0]) == "active")
    ]
    commands = [PCS] if pcs and any(engine.has_pcs for engine in engines) else []
    forwards = model["router"] and model.get("forwarding") != "own"
    wanted = Opening(
        [model["addresses"][other] for other in model["nodes"] if other != node],
        _services([*(each for engine in engines for each in engine.traffic), *traffic_of(model), *commands]),
        forwards,
        _routed(model, node) if forwards else [],
        forwards and model.get("forwarding") != "routed",
        vip_ports(model),
    )
    opening = wanted.union(kept or wanted)
    return {
        **opening._asdict(),
        "opening": {key: value for key, value in opening._asdict().items() if value or key != "ports"},
        "needed": _needed(model, opening),
        "has_previous_engine": len(engines) > 1,
        "closes_later": len(engines) > 1 or opening != wanted,
    }


def admitted(
    model: Model, node: str, opening: Mapping[str, Any], active: Opening, applied: Model | None
) -> dict[str, Any]:
    """Return the options of the module packet_filter for the fields of an `Opening`.

    :param active: the opening of the last run, and `applied` its model if the node has stored one
    """
    vips = [vip for group in model.get("groups", ()) for vip in group["vips"] if vip.get("ports")]
    bindings = {vip["address"]: vip.get("bindings", {}).get(node) for vip in vips}
    return {
        **_traffic(model, opening),
        "links": {address: binding["interface"] for address, binding in bindings.items() if binding},
        "previous": _traffic(applied or model, active._asdict()),
    }


def _traffic(model: Model, opening: Mapping[str, Any]) -> dict[str, Any]:
    return {
        **{key: opening[key] for key in ("peers", "services", "ports")},
        "forward": opening["router"],
        "interfaces": [] if opening["forwards_all"] else opening["interfaces"],
        "yields_forwarding": bool(model.get("yields_forwarding")) and not opening["forwards_all"],
    }


def plan_for_consent(model: Model) -> list[str]:
    """Return what a consent to untried rules names: all that the inventory opens to clients.

    The lines are the same on all nodes, and before and after new PODs have got their interfaces.
    """
    vips = [*(vip for group in model["groups"] for vip in group["vips"]), *model.get("unattached", ())]
    opened = ([vip["address"], vip.get("ports"), vip.get("routes")] for vip in vips)
    return [f"forwarding: {model.get('forwarding')}", *(json.dumps(each, sort_keys=True) for each in opened)]


def with_new_pods(model: Model, node: str) -> Model:
    """Return a model in which the PODs that are not attached yet have an interface, with a made-up name."""
    pods = [{**pod, "bindings": {node: {"interface": "new-pod"}}} for pod in model["unattached"]]
    is_router = model["forwarding"] != "none"
    return cast("Model", {**model, "router": is_router, "groups": [*model["groups"], {"vips": pods}]})


def former_interfaces(active: Opening, routed: Sequence[str], fact: Mapping[str, Any]) -> list[str]:
    """Return the interfaces that the role has put into firewalld's default zone, and that are no longer `routed`.

    Only those that cloudvip has configured count, because the zone of any other one may be the user's choice.
    """
    own = {each["interface"] for each in fact.get("vnics", ()) if each.get("owned")}
    return [name for name in active.interfaces if name in own and name not in routed]


def active_opening(stored: str, fact: Mapping[str, Any], node: str) -> Opening:
    """Return the `Opening` that a node's firewall has now.

    :param stored: the JSON of the node's `Opening`. Without one, it is derived from `fact`
    :param fact: the node's `cloudvip_vnic`, which includes its applied settings
    """
    with suppress(ValueError, TypeError):
        return Opening(**json.loads(stored))
    site: Any = fact.get("site") or {}
    is_router = bool(site.get("router")) and site.get("forwarding") != "own"
    first = [fact["vnics"][0]["interface"]] if site.get("has_routes") else []
    return Opening(
        [address for name, address in site.get("addresses", {}).items() if name != node],
        _services(traffic_of(site)),
        is_router,
        [*site.get("interfaces", ()), *first] if is_router else [],
        is_router and site.get("forwarding") != "routed",
        site.get("ports", ()),
    )


def _needed(model: Model, opening: Opening) -> str:
    """Describe the incoming traffic for a person who has to open another firewall. The text is equal on all nodes."""
    services = ", ".join(" ".join(service.values()) for service in opening.services)
    parts = [f"from the other nodes ({', '.join(model['addresses'].values())}): {services}"] if services else []
    parts += ["from {source} to {address}: {protocol} {ports}".format_map(port) for port in opening.ports]
    return "; ".join(parts)


def _services(traffic: Iterable[Traffic]) -> list[dict[str, str]]:
    return [
        {"protocol": protocol, **({"ports": ports} if ports else {})}
        for protocol, ports, _description in dict.fromkeys(traffic)
    ]


def _routed(model: Model, node: str) -> list[str]:
    """Return the interfaces to forward between: those with VIPs, and the first interface if VIPs have cloud routes."""
    return sorted({*vip_interfaces(model, node), *([model["interfaces"][node]] if model.get("has_routes") else [])})
