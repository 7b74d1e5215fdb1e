# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that the network accepts packets from the VIPs that this node holds. Anti-spoofing filters may drop them."""

import contextlib
import json
from typing import Callable, Dict, Iterator, List, Tuple

from cloudvip.base.findings import Finding, failure
from cloudvip.base.model import LINGER, Presence
from cloudvip.base.netdev import Interface, Ip, NetdevError, find, places
from cloudvip.clouds.driver import NodeView
from cloudvip.clouds.l2.neighbours import answered

_SECONDS = 1.0
# Extra seconds to allow for the old holder's linger, which `cloudvip move` may extend this long after the claim.
_LATE = 5.0


def examine(node: NodeView, own_address: Callable[[Interface], str], now: float) -> Iterator[Finding]:
    """Yield a failure for each held VIP whose ARP requests the network drops.

    VIPs that are elsewhere are not tested, because an ARP request from them would divert their traffic to this node.
    """
    held: Dict[str, List[str]] = {}
    # Skip recently claimed VIPs: the old holder ignores ARP requests from an address that still lingers there.
    claims = filter(None, map(node.state.claim, node.config.lingering))
    fresh = {address for claim in claims for address, at in claim.since.items() if now < at + LINGER + _LATE}
    for vip in node.vips:
        interface = find(node.interfaces, vip)
        holder = node.locations[vip.address]
        is_sole_holder = holder.presence is Presence.HERE and not holder.rival
        if (
            is_sole_holder
            and vip.address not in fresh
            and not vip.ipv6
            and interface
            and vip.address in interface.addresses
            # The peers then have a copy too, and ignore ARP requests from an address of their own.
            and not places(node.interfaces, vip, is_copy=True)
        ):
            held.setdefault(interface.name, []).append(vip.address)
    for interface in node.interfaces:
        for address in _dropped(own_address(interface), node, interface, held.get(interface.name, [])):
            text = f"the network drops what {interface.name} sends from it, but not what it sends from its own address"
            remedy = "permit it; in OpenStack, the port needs it as an allowed address pair, which the playbook adds"
            yield failure(address, text, remedy, temporary=True)


def _dropped(own: str, node: NodeView, interface: Interface, vips: List[str]) -> List[str]:
    """Return the VIPs whose ARP requests a peer does not answer, although it answers those from the address `own`."""
    peers, others = _neighbours(node, interface) if vips else ([], [])
    with contextlib.suppress(OSError):
        for neighbour in peers:
            replied = answered(interface.name, interface.mac, [own, *vips], neighbour, _SECONDS)
            if own in replied:
                silent = [address for address in vips if address not in replied]
                # The peer alone may have a copy of the VIP, so ask another machine too.
                if silent and others:
                    replied = answered(interface.name, interface.mac, silent, others[0], _SECONDS)
                return [address for address in silent if address not in replied]
    return []


def _neighbours(node: NodeView, interface: Interface) -> Tuple[List[str], List[str]]:
    """Return the addresses of the other nodes, and of other machines, in the interface's ARP cache.

    Cluster traffic keeps the nodes there. Machines that are known to be reachable come first.
    """
    try:
        entries = json.loads(Ip().query("-json", "-4", "neighbour", "show", "dev", interface.name) or "[]")
        entries.sort(key=lambda entry: "REACHABLE" not in entry.get("state", ()))
        macs = {entry["dst"]: entry["lladdr"] for entry in entries if "lladdr" in entry}
    except (NetdevError, ValueError, KeyError, TypeError, AttributeError):
        return [], []
    found = [address for address in macs if address not in node.locations]
    return [a for a in found if macs[a] in node.config.nodes], [a for a in found if macs[a] not in node.config.nodes]
