# SPDX-License-Identifier: GPL-3.0-or-later
"""Examine the interfaces' addresses and routing rules, and by which interface the VIPs answer."""

import json
from typing import Iterator

from cloudvip.base.findings import PLAYBOOK, Finding, failure, ok
from cloudvip.base.interfaces import PRIORITY, Interfaces, differences, vip_interfaces
from cloudvip.base.netdev import Ip, NetdevError, find
from cloudvip.report.doctor.node import Node
from cloudvip.report.doctor.router import unanswered

# Addresses for documentation are in no local subnet, so they are routed like outside clients. There are two, because
# somebody's route may divert one of their networks.
_OUTSIDE = {False: ("198.51.100.1", "203.0.113.1"), True: ("2001:db8:ffff:ffff::1", "3fff::1")}


def examine(node: Node) -> Iterator[Finding]:
    """Whether the interfaces have what this node gives them, and whether that is enough."""
    desired = vip_interfaces(node.config.file)
    configured = [interface for interface in desired if interface.mtu or interface.vips]
    subject = "own interfaces" if any(interface.mtu for interface in configured) else "answers of the VIPs"
    try:
        current = Interfaces(node.mover.clock).read() if configured else None
        wrong = differences(desired, current) if current else []
    except NetdevError as error:
        yield unanswered(subject, error)
        return
    for text in wrong:
        # A timer does it too.
        yield failure(subject, text, "cloudvip interfaces apply", temporary=True)
    if wrong:
        return
    astray = list(_misrouted(node))
    yield from astray
    if configured and not astray:
        tables = ", ".join(str(interface.table) for interface in configured)
        have = (
            "have their addresses, rules and tables" if subject == "own interfaces" else "have their rules and tables"
        )
        yield ok(subject, f"{have} ({tables})")


def _misrouted(node: Node) -> Iterator[Finding]:
    """The VIPs on this node whose answers to other networks leave by an interface that does not have them.

    The kernel has no route from an address that is not here, so nothing is said of VIPs that are elsewhere.
    """
    ways = {address for interface in vip_interfaces(node.config.file) for address in interface.vips}
    for vip in [] if node.config.router else node.vips:
        # Only a cloud is known to drop them. Elsewhere it is a fault if the playbook has given them a routing table.
        if not node.config.exclusive and vip.address not in ways:
            continue
        interface = find(node.interfaces, vip)
        if interface is None or vip.address not in interface.addresses:
            continue
        client, other_client = _OUTSIDE[vip.ipv6]
        device = _device(client, vip.address)
        if device not in ("", interface.name) and _device(other_client, vip.address) not in ("", interface.name):
            text = f"leave by {device} and not by {interface.name}, so the network may drop replies to other subnets"
            remedy = f"{PLAYBOOK}; if that does not help, `ip rule` shows what comes before {PRIORITY}"
            yield failure(f"answers of {vip.address}", text, remedy)


def _device(client: str, address: str) -> str:
    """The interface by which an address answers a client; empty if there is none, as without a default route."""
    try:
        (way,) = json.loads(Ip().ask("-json", "route", "get", client, "from", address))
        return str(way["dev"])
    except (NetdevError, ValueError, KeyError, TypeError):
        return ""
