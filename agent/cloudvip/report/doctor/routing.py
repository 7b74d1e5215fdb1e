# SPDX-License-Identifier: GPL-3.0-or-later
"""Check the interfaces' addresses and policy routing, and that replies from a VIP leave through its interface."""

import json
from typing import Iterator, List, Sequence

from cloudvip.base.findings import PLAYBOOK, Finding, Level, defect, failure, ok, warning
from cloudvip.base.interfaces import (
    PRIORITY,
    InterfaceConfigurator,
    KernelState,
    VipInterface,
    differences,
    reply_table_differences,
    vip_interfaces,
    without_leftovers,
)
from cloudvip.base.mtu import Mtus
from cloudvip.base.netdev import Ip, NetdevError, find, link_faults
from cloudvip.report.doctor.node import ExaminedNode
from cloudvip.report.doctor.router import probe_failure

# Sample clients for route lookups. Documentation addresses are in no local subnet, so they are routed like external
# clients. There are two for each IP version, because a foreign route may divert one of them.
_OUTSIDE = {False: ("198.51.100.1", "203.0.113.1"), True: ("2001:db8:ffff:ffff::1", "3fff::1")}
_APPLY = "cloudvip interfaces apply"


def examine(node: ExaminedNode) -> Iterator[Finding]:
    """Report drift in the addresses, rules and tables that the agent configures; without any, check the reply paths."""
    # links.py reports an interface that is missing or down. No reply uses its rules and routes meanwhile.
    gone = set(link_faults(node.interfaces or None, node.vips))
    desired = [interface for interface in vip_interfaces(node.config.file) if gone.isdisjoint(interface.vips)]
    configured = [interface for interface in desired if interface.mtu or interface.vips]
    mtus = Mtus(node.config.file, node.mover.state)
    owns_interfaces = any(interface.mtu for interface in configured)
    subject = "own interfaces" if owns_interfaces else "answers of the VIPs"
    if configured or mtus.wanted:
        try:
            current = InterfaceConfigurator(node.mover.clock).read(desired)
            if gone:
                current = without_leftovers(desired, current)
            drift = _drift(subject, desired, current)
        except NetdevError as error:
            yield probe_failure(subject, error)
            return
        yield from drift
        yield from _mtu_drift(mtus, current)
        if not gone:
            yield from _reply_table_drift(subject, desired, current)
        if any(finding.level is Level.FAILURE for finding in drift):
            return
    misrouted = list(_misrouted(node))
    yield from misrouted
    if configured and not misrouted:
        tables = ", ".join(str(interface.table) for interface in configured)
        parts = "addresses, rules and tables" if owns_interfaces else "rules and tables"
        yield ok(subject, f"have their {parts} ({tables})")


def _drift(subject: str, desired: Sequence[VipInterface], current: KernelState) -> List[Finding]:
    """Return a failure for each difference from the desired interfaces, but only a warning for a leftover."""
    harmful = set(differences(desired, without_leftovers(desired, current)))
    return [
        # Temporary, because a systemd timer also runs `cloudvip interfaces apply`.
        failure(subject, text, _APPLY, temporary=True) if text in harmful else warning(subject, text, _APPLY)
        for text in differences(desired, current)
    ]


def _mtu_drift(mtus: Mtus, current: KernelState) -> Iterator[Finding]:
    for text in mtus.differences(current):
        yield defect("MTU", text, f"{_APPLY}; if it changes again, set the same MTU in the node's network manager")


def _reply_table_drift(subject: str, desired: Sequence[VipInterface], current: KernelState) -> Iterator[Finding]:
    # Only a warning: the node may have no such client, and a move would not be faster than the timer's repair.
    for text in reply_table_differences(desired, current):
        yield warning(subject, text, f"{_APPLY}; if that does not help, journalctl -u cloudvip-interfaces says why")


def _misrouted(node: ExaminedNode) -> Iterator[Finding]:
    """Report the VIPs whose replies to other networks would leave through the wrong interface.

    Only VIPs that are on this node can be checked: the kernel refuses a route lookup from an address that it lacks.
    """
    with_table = {address for interface in vip_interfaces(node.config.file) for address in interface.vips}
    if node.config.router:
        return
    for vip in node.vips:
        # Only clouds are known to drop such replies. Elsewhere, check only the VIPs that have their own routing table.
        if not node.config.exclusive and vip.address not in with_table:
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
    """Return the interface through which packets from `address` to `client` leave, or "" if there is no route."""
    try:
        (route,) = json.loads(Ip().query("-json", "route", "get", client, "from", address))
        return str(route["dev"])
    except (NetdevError, ValueError, KeyError, TypeError):
        return ""
