# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Find the cloud's route tables that apply to a node's packets in place of its subnet's table."""

from __future__ import annotations

from collections.abc import Iterator

from .links import NodeInterface, RuleFinding, SecurityView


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


def _with_table(interface: NodeInterface) -> str:
    table = f"the route table {interface.route_table}" if interface.route_table else "its subnet's route table"
    return f"{interface} has {table}"
