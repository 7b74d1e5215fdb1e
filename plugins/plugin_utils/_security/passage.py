# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Follow one connection through the cloud's route tables and security rules, on its way to and from a node."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from ipaddress import ip_network
from typing import Any, NamedTuple

from ...module_utils._cloud.rule_sets import Rule
from ...module_utils._security_rules import protocol_number
from .admission import EGRESS, INGRESS, admitted, requests_of
from .links import Link, SecurityView
from .route_tables import unrouted_mappings
from .traffic import between
from .wording import advice, traffic_text, with_sets

# The key `arrival` or `departure` in the output of `cloudvip explain --json`.
Crossing = Mapping[str, Any]
_ROUTE = "cloud route"
_RULES = "cloud rules"


class Stage(NamedTuple):
    """One step of a connection.

    :param passes: None if that cannot be seen
    """

    name: str
    text: str
    passes: bool | None = True
    remedy: str = ""


class Passage:
    """The cloud's part of the connections of one node.

    :param lacks: the problems that the controller has found in the cloud
    """

    def __init__(self, view: SecurityView, lacks: Sequence[str], node: str, protocol: str) -> None:
        self._view = view
        self._lacks = lacks
        self._node = node
        self._protocol = protocol_number(protocol)

    def before(self, arrival: Crossing) -> Iterator[Stage]:
        """Yield the steps up to the node's interface."""
        return self._steps(arrival, INGRESS, far=arrival["source"], near=arrival["destination"])

    def after(self, departure: Crossing) -> Iterator[Stage]:
        """Yield the steps from the node's interface on, with the route that the answer needs."""
        return self._steps(departure, EGRESS, far=departure["destination"], near=departure["source"])

    def _steps(self, crossing: Crossing, direction: str, far: str, near: str) -> Iterator[Stage]:
        """Yield the steps at one interface. The address `far` is on its side, and `near` in or beyond the node."""
        name = crossing["interface"]
        known = (each for each in self._view.links if self._node in each.interfaces)
        links = [each for each in known if each.interfaces[self._node].name == name]
        if not links:
            yield Stage(_RULES, f"those of {name}, which has no VIP", None)
            return
        own = {links[0].interfaces[self._node].address, *(vip["address"] for each in links for vip in each.vips)}
        steps = [self._rules(links[0], direction, far, crossing["port"])]
        if near not in own:
            steps += [*self._address_pairs(links[0], near), self._route(links, near, direction)]
        yield from reversed(steps) if direction == INGRESS else steps

    def _rules(self, link: Link, direction: str, peer: str, port: int) -> Stage:
        interface = link.interfaces[self._node]
        rule = Rule(direction, self._protocol, str(ip_network(peer)), (port, port) if port else None)
        passing = admitted(interface.sets, direction)
        what = f"{traffic_text(rule)}, or its answers,"
        if requests_of(rule) & passing.surely:
            return Stage(_RULES, f"{interface.name} admits {traffic_text(rule)}")
        if requests_of(rule) & passing.possibly:
            text = f"whether {interface.name} refuses {what} as its rules name a group or cannot be read"
            return Stage(_RULES, text, None)
        remedy = advice(self._view, link, self._node, [rule])
        return Stage(_RULES, f"{traffic_text(rule)} is refused by {with_sets(interface)}", False, remedy)

    def _address_pairs(self, link: Link, address: str) -> Iterator[Stage]:
        interface = link.interfaces[self._node]
        if interface.address_pairs is not None and between([address]) - between(interface.address_pairs):
            remedy = "add its network to the allowed address pairs of that port on each node"
            yield Stage(_RULES, f"{interface} may send no packet from {address}", False, remedy)

    def _route(self, links: Sequence[Link], address: str, direction: str) -> Stage:
        """Judge the route that takes the packets for an address to the node."""
        what = address if direction == INGRESS else f"the answer for {address}"
        vip = links[0].vips[0]["name"] if links[0].vips else "the routers"
        routes = [each for link in links for each in link.routes if between([each]) & between([address])]
        for route in routes:
            if problems := [each for each in self._lacks if f" {route} in " in each]:
                text = f"the route that takes {what} to {vip} is missing or wrong: {problems[0]}"
                return Stage(_ROUTE, text, False, "run playbooks/vips.yml")
        if routes:
            return Stage(_ROUTE, f"{max(routes, key=lambda each: ip_network(each).prefixlen)} takes {what} to {vip}")
        if between([address]) & between(unrouted_mappings(self._view)):
            text = f"no entry of `routes` takes {what} to {vip}"
            return Stage(_ROUTE, text, False, f"add its network to the `routes` of {vip}, and run playbooks/vips.yml")
        return Stage(_ROUTE, f"whether a route of yours takes {what} to {vip}, as its `routes` do not", None)
