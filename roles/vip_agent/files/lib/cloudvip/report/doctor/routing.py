# SPDX-License-Identifier: GPL-3.0-or-later
"""What doctor looks at of the interfaces: their addresses and rules, and by which one the VIPs answer."""

import json
from typing import Iterator

from cloudvip.base.findings import PLAYBOOK, Finding, failure, ok
from cloudvip.base.interfaces import PRIORITY, Interfaces, differences, vip_interfaces
from cloudvip.base.netdev import Ip, NetdevError, find
from cloudvip.report.doctor.node import Node

# For examples in documentation, so in nobody's subnet: the way there is that to the clients outside.
_OUTSIDE = {False: "198.51.100.1", True: "2001:db8:ffff:ffff::1"}


def look(node: Node) -> Iterator[Finding]:
    """Whether the interfaces have what this node gives them, and whether that is enough."""
    desired = vip_interfaces(node.config.file)
    configured = [interface for interface in desired if interface.mtu or interface.vips]
    subject = "own interfaces" if any(interface.mtu for interface in configured) else "answers of the VIPs"
    try:
        current = Interfaces(node.mover.clock).read() if configured else None
        wrong = differences(desired, current) if current else []
    except NetdevError as error:
        wrong = [str(error)]
    for text in wrong:
        # A timer does it too.
        yield failure(subject, text, "cloudvip interfaces apply", temporary=True)
    if wrong:
        return
    astray = list(_astray(node))
    yield from astray
    if configured and not astray:
        tables = ", ".join(str(interface.table) for interface in configured)
        have = (
            "have their addresses, rules and tables" if subject == "own interfaces" else "have their rules and tables"
        )
        yield ok(subject, f"{have} ({tables})")


def _astray(node: Node) -> Iterator[Finding]:
    """The VIPs on this node whose answers to other networks leave by an interface that does not have them.

    The kernel knows no way from an address that is not here, so nothing is said of VIPs that are elsewhere.
    """
    ways = {address for interface in vip_interfaces(node.config.file) for address in interface.vips}
    for vip in [] if node.config.router else node.vips:
        # Only a cloud is known to drop them. Elsewhere it is a fault if the playbook has made a way of their own.
        if not node.config.exclusive and vip.address not in ways:
            continue
        interface = find(node.interfaces, vip)
        if interface is None or vip.address not in interface.addresses:
            continue
        try:
            (way,) = json.loads(Ip().ask("-json", "route", "get", _OUTSIDE[vip.ipv6], "from", vip.address))
            device = str(way["dev"])
        except (NetdevError, ValueError, KeyError, TypeError):
            # There is no way at all: the node speaks to the networks that it was told of, and to no others.
            continue
        if device != interface.name:
            text = f"leave by {device} and not by {interface.name}, so the network may drop what is for others"
            remedy = f"{PLAYBOOK}; if that does not help, `ip rule` shows what comes before {PRIORITY}"
            yield failure(f"answers of {vip.address}", text, remedy)
