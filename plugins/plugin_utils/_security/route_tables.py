# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Judge the cloud's route tables: those that apply in place of a subnet's, and the routes to mapped networks."""

from __future__ import annotations

from collections.abc import Iterator

from .admission import EGRESS
from .links import Link, NodeInterface, RuleFinding, SecurityView
from .traffic import ConnectionSet, between, covering
from .wording import listed


def own_tables(view: SecurityView, group: str) -> Iterator[RuleFinding]:
    """Yield the links of a group whose interfaces have different tables, and as untested the addresses with one."""
    for link in view.of_group(group):
        interfaces = link.interfaces.values()
        if len({each.route_table for each in interfaces}) > 1:
            text = f"a failover of group {group} changes its routing: {', '.join(map(_with_table, interfaces))}"
            yield RuleFinding(text, "give these interfaces the same route table, or none")
        names = {each.address: f"{each.node}'s address {each.address}" for each in interfaces}
        names |= {vip["address"]: f"VIP {vip['name']}" for vip in link.vips}
        for address in (address for address in names if address in view.route_tables):
            text = f"{names[address]} has a route table of its own, {view.route_tables[address]}"
            yield RuleFinding(text, "try as a client that it routes alike after a move", is_certain=False)


def inbound_routes(view: SecurityView) -> ConnectionSet:
    """Return the destinations that the inventory routes to the links without customers."""
    return covering(route for link in view.links if not link.networks for route in link.routes)


def unrouted_mappings(view: SecurityView) -> list[str]:
    """Return each `mapped_to` that needs a route and has none, although the inventory routes other networks."""
    routes = inbound_routes(view)
    if not routes & covering(network for link in view.links for network in link.known_networks):
        return []
    has_snat = any(link.has_snat for link in view.links if not link.networks)
    # Behind SNAT, only connections to a network need a route.
    needless = {network for link in view.links if has_snat for network in _without_inbound(link)}
    mapped = (known for link in view.links for known in link.mapped.values() if known not in needless)
    return [each for each in mapped if not between([each]) & routes]


def missing_routes(view: SecurityView) -> Iterator[RuleFinding]:
    """Yield a finding if `unrouted_mappings` has any network."""
    if unrouted := listed(unrouted_mappings(view)):
        text = f"no entry of `routes` leads {unrouted} to the routers, unlike the other customers' networks"
        yield RuleFinding(text, "give each `mapped_to` a route to the VIP that has the others', and run vips.yml")


def _without_inbound(link: Link) -> Iterator[str]:
    """Yield the networks of a link to which nobody may connect, as the other links know them."""
    names = (name for each in link.filters if each.direction == EGRESS and not each.rules for name in each.names)
    return (link.mapped.get(link.networks[name], "") for name in names)


def _with_table(interface: NodeInterface) -> str:
    table = f"the route table {interface.route_table}" if interface.route_table else "its subnet's route table"
    return f"{interface} has {table}"
