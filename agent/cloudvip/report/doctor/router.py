# SPDX-License-Identifier: GPL-3.0-or-later
"""Check a router's routes, its nftables table and its connection sync."""

import contextlib
from typing import Callable, Iterator

from cloudvip.base.clock import Deadline
from cloudvip.base.findings import Finding, defect, failure, ok, warning
from cloudvip.base.netdev import NetdevError, swap_dots_and_slashes, sysctl
from cloudvip.base.process import ProcessError
from cloudvip.core.router import gate, ipsec, kernel, routes, rules
from cloudvip.core.router.settings import Routing, routing_of
from cloudvip.report.connections import connections, describe_counts, table_usage
from cloudvip.report.doctor.node import ExaminedNode
from cloudvip.report.verdict import UNKNOWN

_REPAIR = "cloudvip router apply; systemctl status cloudvip-router"
# The count of a full conntrack table wavers just below the limit, because entries expire.
_NEARLY_FULL = 0.9
_FULL = 0.99
_TABLE = "SNAT and isolation"
# Seconds. A table with thousands of customers takes several to load.
_LONGEST_REPAIR = 10.0


def probe_failure(subject: str, reason: object) -> Finding:
    """Return a failure of kind UNKNOWN for a probe that timed out or could not run, and so proves no defect."""
    remedy = "look again; if it lasts, try that command as root, and see whether the node is overloaded"
    return failure(subject, f"unknown: {reason}", remedy, temporary=True)._replace(kind=UNKNOWN)


def examine(node: ExaminedNode) -> Iterator[Finding]:
    routing = routing_of(node.config)
    # Without the interfaces, which could not be read, the expected rules and routes are unknown.
    if not (routing.subnets or routing.sync or routing.aliases) or not node.interfaces:
        return
    for subject, step in ((_TABLE, _table), ("routes", _routes)):
        try:
            found = list(step(node, routing))
        except (NetdevError, ProcessError) as error:
            found = [probe_failure(subject, error)]
        yield from found


def _persists(node: ExaminedNode, is_wrong: Callable[[], object]) -> bool:
    """Return whether `is_wrong()` holds now, and still holds after a `router apply` in progress has ended."""
    if not is_wrong():
        return False
    node.mover.clock.sleep(1.0)
    with contextlib.suppress(OSError):
        kernel.await_apply(node.mover, Deadline(node.mover.clock, node.at_most(_LONGEST_REPAIR)))
    node.interfaces = node.mover.netdev.read()
    return bool(is_wrong())


def examine_connections(node: ExaminedNode) -> Iterator[Finding]:
    """Check connection sync. Its problems are defects, which prevent no takeover."""
    found = connections(node.mover, node.config)
    if found and found["unknown"]:
        yield probe_failure("connections", found["problem"])
    elif found and found["problem"] and not found["catching_up"]:
        text = f"would not all survive a failover: {found['problem']}; {describe_counts(found, node.config.node)}"
        yield defect("connections", text, found["remedy"])
    elif found:
        yield ok("connections", describe_counts(found, node.config.node))


def examine_capacity(node: ExaminedNode) -> Iterator[Finding]:
    """Report a conntrack table that is nearly full as a defect, and a standby router's full one as a failure.

    A holder does not give way: its load would fill the next node's table too, and a move can end every connection.
    """
    usage = table_usage()
    if not usage or usage < _NEARLY_FULL:
        return
    subject = "table of connections"
    remedy = "raise net.netfilter.nf_conntrack_max, also in /etc/sysctl.d"
    text = f"is {usage:.0%} full, and the kernel drops new connections when it is full"
    if usage >= _FULL and node.routed_vips and not any(map(node.state.has_claim, node.config.routed)):
        yield node.cannot_serve(node.routed_vips, failure(subject, text, remedy, temporary=True))
    else:
        yield defect(subject, text, remedy)


def _table(node: ExaminedNode, routing: Routing) -> Iterator[Finding]:
    if _persists(node, lambda: not kernel.has_table(node.mover, routing, node.interfaces)):
        text = f"the table {rules.TABLE} of nftables is not as the configuration says"
        yield node.cannot_serve(node.routed_vips, failure(_TABLE, text, _REPAIR, temporary=True))
        return
    for vip in routing.translated:
        yield ok("SNAT", f"traffic routed into {vip.interface} gets the source address {vip.address}")
    if routing.translated and not kernel.exempts_ipsec(node.mover) and ipsec.read(node.mover.netdev):
        text = "also applies to traffic for IPsec tunnels, which then misses its policy and leaves in clear text"
        yield warning("SNAT", text, "cloudvip router apply; if that does not help, boot Linux 4.20 or newer")
    if routing.isolated:
        names = ", ".join(sorted({vip.interface for vip in routing.isolated}))
        yield ok("isolation", f"nothing is routed from one of {names} to another")
    mapped, filtered = (sum(getattr(each, key) for each in routing.networks) for key in ("is_mapped", "is_filtered"))
    if mapped or filtered:
        yield ok("networks", f"{mapped} of {len(routing.networks)} mapped to other addresses, and {filtered} filtered")
    if routing.is_gated:
        yield from _gate(node, routing)


def _gate(node: ExaminedNode, routing: Routing) -> Iterator[Finding]:
    """Check the XFRM policies that make the router stop forwarding if its nftables table is flushed."""
    text = "would be bypassed after a flush of the rules: "
    if _persists(node, lambda: gate.policies(routing.snat_addresses) - gate.read(node.mover.netdev)):
        yield warning(_TABLE, text + "the router's XFRM policies are missing", _REPAIR)
    for setting in (f"conf/{name}/disable_policy" for name in ("all", *routing.interface_names(node.interfaces))):
        if sysctl(setting) == "1":
            key = "net.ipv4." + swap_dots_and_slashes(setting)
            yield warning(_TABLE, f"{text}{key} is set", f"sysctl -w {key}=0, and the same in /etc/sysctl.d")


def _routes(node: ExaminedNode, routing: Routing) -> Iterator[Finding]:
    names = {network.known_as: network.name for network in routing.networks}
    wanted = routes.wanted(routing, node.interfaces)
    present = routes.read(node.mover.netdev)
    # Each read walks all routes of the kernel, so read again only if a change may be in progress.
    if _persists(node, lambda: wanted - present):
        wanted = routes.wanted(routing, node.interfaces)
        present = routes.read(node.mover.netdev)
    if wanted - present:
        first, *more = sorted(wanted - present)
        text = f"{names[first.destination]} has no route {first}" + (
            f", and {len(more)} more routes are missing" if more else ""
        )
        vips = (
            vip
            for name in {route.interface for route in wanted - present}
            for vip in node.vips_on(name, node.routed_vips)
        )
        yield node.cannot_serve(vips, failure("routes", text, _REPAIR, temporary=True))
    elif names:
        yield ok("routes", f"to {len(names)} network{'s' if len(names) > 1 else ''}")
    for route in sorted(present - wanted)[:1]:
        yield warning("routes", f"{route} is no longer configured", _REPAIR)
