# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a router has its routes and its table of nftables, and knows the holder's connections."""

import ipaddress
from typing import Iterator, Set

from cloudvip.base.findings import Finding, defect, failure, ok, warning
from cloudvip.base.netdev import NetdevError
from cloudvip.core.router import kernel, routes, rules
from cloudvip.core.router.settings import Routing, routing_of
from cloudvip.report.connections import connections, in_words, table_usage
from cloudvip.report.doctor.node import Node

_REPAIR = "cloudvip router apply; systemctl status cloudvip-router"
_NEARLY_FULL = 0.9


def examine(node: Node) -> Iterator[Finding]:
    """How the table and the routes differ from the configuration."""
    routing = routing_of(node.config)
    if not (routing.subnets or routing.sync or routing.aliases):
        return
    try:
        if not kernel.has_table(node.mover, routing, node.interfaces) or _missing(node, routing):
            # The services may be in the middle of a change.
            node.mover.clock.sleep(1.0)
            node.interfaces = node.mover.netdev.read()
        yield from _table(node, routing)
        yield from _routes(node, routing)
    except NetdevError as error:
        yield failure("routes", str(error), "install iproute2")


def examine_connections(node: Node) -> Iterator[Finding]:
    """Whether connections would survive, and have room. That keeps no node from taking over."""
    found = connections(node.mover, node.config)
    if found and found["problem"] and not found["catching_up"]:
        text = f"would not all survive a failover: {found['problem']}; {in_words(found, node.config.node)}"
        yield defect("connections", text, found["remedy"])
    elif found:
        yield ok("connections", in_words(found, node.config.node))
    usage = table_usage()
    if usage and usage >= _NEARLY_FULL:
        text = f"is {usage:.0%} full, and the kernel drops new connections when it is full"
        yield defect("table of connections", text, "raise net.netfilter.nf_conntrack_max, also in /etc/sysctl.d")


def _missing(node: Node, routing: Routing) -> Set[routes.Route]:
    return routes.wanted(routing, node.interfaces) - routes.read(node.mover.netdev)


def _table(node: Node, routing: Routing) -> Iterator[Finding]:
    if not kernel.has_table(node.mover, routing, node.interfaces):
        text = f"the table {rules.TABLE} of nftables is not as the configuration says"
        yield node.cannot_serve(node.routed, failure("SNAT and isolation", text, _REPAIR, temporary=True))
        return
    for vip in routing.translated:
        yield ok("SNAT", f"what is routed into {vip.interface} comes from {vip.address}")
    if routing.isolated:
        names = ", ".join(sorted({vip.interface for vip in routing.isolated}))
        yield ok("isolation", f"nothing from {names} is routed to any of these")


def _routes(node: Node, routing: Routing) -> Iterator[Finding]:
    names = {network.destination: network.name for subnet in routing.subnets for network in subnet.networks}
    wanted, present = routes.wanted(routing, node.interfaces), routes.read(node.mover.netdev)
    if wanted - present:
        first, *more = sorted(wanted - present)
        text = f"{names[first.destination]} has no route {first}" + (
            f", and {len(more)} more lack theirs" if more else ""
        )
        vips = (vip for name in {route.interface for route in wanted - present} for vip in node.on(name, node.routed))
        yield node.cannot_serve(vips, failure("routes", text, _REPAIR, temporary=True))
    elif names:
        yield ok("routes", f"to {len(names)} network{'s' if len(names) > 1 else ''}")
    for route in sorted(present - wanted)[:1]:
        yield warning("routes", f"{route} is no longer configured", _REPAIR)
    ours = {ipaddress.IPv4Network(route.destination): route for route in wanted}
    lengths = {network.prefixlen for network in ours}
    for other in sorted(routes.read(node.mover.netdev, ours=False)) if ours else ():
        inner = ipaddress.IPv4Network(other.destination)
        around = (ours.get(inner.supernet(new_prefix=length)) for length in lengths if length <= inner.prefixlen)
        for route in (route for route in around if route and route[1:] != other[1:]):
            text = f"the route {other} leads packets for {names[route.destination]} another way"
            yield warning("routes", text, f"if that is not meant: ip route delete {other.destination}")
