# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a router has its routes and its table of nftables, and knows the holder's connections."""

import ipaddress
from typing import Iterator

from cloudvip.base.findings import Finding, failure, ok, warning
from cloudvip.base.netdev import NetdevError
from cloudvip.core.router import kernel, routes, rules
from cloudvip.core.router.settings import Routing, routing_of
from cloudvip.report.connections import connections, in_words
from cloudvip.report.doctor.node import Node

_REPAIR = "cloudvip router apply; systemctl status cloudvip-router"


def examine(node: Node) -> Iterator[Finding]:
    """What differs from the configuration. Connections that are not shared keep no node from taking over."""
    routing = routing_of(node.config)
    if not (routing.subnets or routing.sync or routing.aliases):
        return
    try:
        todo = kernel.plan(node.mover, routing)
        if todo.lines():
            # The services may be in the middle of a change.
            node.mover.clock.sleep(1.0)
            todo = kernel.plan(node.mover, routing)
        yield from _table(routing, todo)
        yield from _routes(node, routing, todo)
    except NetdevError as error:
        yield failure("routes", str(error), "install iproute2")
    found = connections(node.mover, node.config)
    if found and found["problem"]:
        text = f"would not all survive a failover: {found['problem']}; {in_words(found, node.config.node)}"
        yield warning("connections", text, found["remedy"])
    elif found:
        yield ok("connections", in_words(found, node.config.node))


def _table(routing: Routing, todo: kernel.Plan) -> Iterator[Finding]:
    if todo.table is not None:
        text = f"the table {rules.TABLE} of nftables is not as the configuration says"
        yield failure("SNAT and isolation", text, _REPAIR, temporary=True)
        return
    for vip in (subnet.vip for subnet in routing.subnets if subnet.snat):
        yield ok("SNAT", f"what is routed into {vip.interface} comes from {vip.address}")
    if todo.isolated:
        names = ", ".join(sorted({vip.interface for vip in todo.isolated}))
        yield ok("isolation", f"nothing from {names} is routed to any of these")


def _routes(node: Node, routing: Routing, todo: kernel.Plan) -> Iterator[Finding]:
    names = {network.destination: network.name for subnet in routing.subnets for network in subnet.networks}
    if todo.missing:
        first, more = min(todo.missing), len(todo.missing) - 1
        text = f"{names[first.destination]} has no route {first}" + f", and {more} more lack theirs" * bool(more)
        yield failure("routes", text, _REPAIR, temporary=True)
    elif names:
        yield ok("routes", f"to {len(names)} network{'s' * (len(names) > 1)}")
    for route in sorted(todo.stale)[:1]:
        yield warning("routes", f"{route} is no longer configured", _REPAIR)
    ours = {ipaddress.IPv4Network(route.destination): route for route in routes.wanted(routing, node.interfaces)}
    lengths = {network.prefixlen for network in ours}
    for other in sorted(routes.read(node.mover.netdev, ours=False)) if ours else ():
        inner = ipaddress.IPv4Network(other.destination)
        around = (ours.get(inner.supernet(new_prefix=length)) for length in lengths if length <= inner.prefixlen)
        for route in (route for route in around if route and route[1:] != other[1:]):
            text = f"the route {other} leads packets for {names[route.destination]} another way"
            yield warning("routes", text, f"if that is not meant: ip route delete {other.destination}")
