# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that each VIP's interface exists, has a carrier and its own address, and a suitable reverse-path filter."""

from typing import Iterator, List, Optional

from cloudvip.base.findings import PLAYBOOK, Finding, Level, failure, ok, warning
from cloudvip.base.interfaces import vip_interfaces
from cloudvip.base.model import Vip
from cloudvip.base.netdev import Entry, NetdevError, find, sysctl
from cloudvip.base.process import TimedOutError
from cloudvip.base.uplinks import UPLINKS
from cloudvip.core.address import ADDRESS, LostAddress, lost_address, lost_heartbeat
from cloudvip.engines.engine import is_active
from cloudvip.report.doctor.node import ExaminedNode
from cloudvip.report.doctor.router import probe_failure


def examine(node: ExaminedNode) -> Iterator[Finding]:
    """Store the node's interfaces in `node.interfaces`, and report the problems of those that carry VIPs."""
    try:
        node.interfaces = node.mover.netdev.read()
    except NetdevError as error:
        is_slow = isinstance(error.__cause__, TimedOutError)
        yield probe_failure("interfaces", error) if is_slow else failure("interfaces", str(error), "install iproute2")
        return
    yield from examine_address(node)
    changed = changed_address(node)
    lost = lost_heartbeat(node.config, node.interfaces) if node.config.has_heartbeat_link and not changed else ""
    if lost:
        # The engine reports the failure, that it does not hear its peers. This names the cause.
        yield warning("heartbeat link", lost, "check its cable and the other end, and see ip address")
    for vip in node.by_interface.values():
        if changed and changed.old == _own_address(node, vip):
            continue
        problems = list(_interface(node, vip))
        yield from problems
        if not problems:
            interface = find(node.interfaces, vip)
            name = interface.name if interface else vip.interface
            yield ok(name, f"has {vip.primary or vip.mac} and a carrier")


def _interface(node: ExaminedNode, vip: Vip) -> Iterator[Finding]:
    interface = find(node.interfaces, vip)
    name = interface.name if interface else vip.interface
    vips = node.vips_on(name, node.vips)
    own = _own_address(node, vip)
    if interface is None:
        node.detached.add(vip.interface)
        yield node.cannot_serve(vips, failure(name, vip.missing_interface, f"attach it, or {PLAYBOOK}"))
        return
    if interface.uplink_lost:
        remedy = f"see bridge link; if the uplink was removed on purpose: rm {node.mover.state.path(UPLINKS)}"
        yield node.cannot_serve(vips, failure(name, "no uplink: no physical link below it is up", remedy))
    elif not interface.carrier:
        yield node.cannot_serve(vips, failure(name, "no carrier", f"ip link set {name} up; is it attached?"))
    elif own and not any(own in each.addresses for each in node.interfaces):
        text = f"has lost the node's own address {own}, and its routes with it"
        yield node.cannot_serve(vips, failure(name, text, _restore_command(node, name, own), temporary=True))
    if name != vip.interface:
        yield warning(name, f"was called {vip.interface} when it was configured", PLAYBOOK)
    # The kernel uses the higher of the global and the interface's rp_filter value; 1 is strict.
    if len(_nics(node)) != 1 and max(sysctl(f"conf/{scope}/rp_filter") for scope in ("all", name)) == "1":
        text = "strict reverse-path check: a packet is dropped if the route to its sender uses another interface"
        key = f"net.ipv4.conf.{name.replace('.', '/')}.rp_filter"
        yield warning(name, text, f"sysctl -w {key}=2, and the same in /etc/sysctl.d")


def _own_address(node: ExaminedNode, vip: Vip) -> str:
    """Return the node's own address on a VIP's interface, or "" if the configuration has none."""
    return vip.primary or next((nic["private_ip"] for nic in _nics(node) if nic["mac"].lower() == vip.mac), "")


def _nics(node: ExaminedNode) -> List[Entry]:
    """Return the node's interfaces as the last run has found them."""
    return list(node.config.site.get("members", {}).get(node.config.node, {}).get("vnics", ()))


def _restore_command(node: ExaminedNode, name: str, own: str) -> str:
    """Return the command that restores an interface's address, for the network manager that this node uses."""
    if any(each.mtu and each.address == own for each in vip_interfaces(node.config.file)):
        return "cloudvip interfaces apply"
    if is_active("NetworkManager.service"):
        return f"nmcli device connect {name}"
    if is_active("systemd-networkd.service"):
        return f"networkctl reconfigure {name}"
    return f"ifdown {name}; ifup {name}"


def changed_address(node: ExaminedNode) -> Optional[LostAddress]:
    """Return the node's old and new address if its own address was replaced, and is not only gone."""
    lost = lost_address(node.config, node.interfaces)
    return lost if lost and lost.new else None


def examine_address(node: ExaminedNode) -> Iterator[Finding]:
    """Report a changed node address as a failure. The remedy is to restore it or to update the inventory."""
    lost = changed_address(node)
    if lost:
        remedy = (
            f"give {lost.interface} the address {lost.old} back, and the node returns by itself; or put {lost.new} "
            "into the inventory in place of the old one, and run site.yml (docs/operations.md, 'Change the address "
            "of a node')"
        )
        if lost.may_be_clone:
            # The original may still have the old address.
            remedy = (
                f"put {lost.new} into the inventory, as a new node or in place of one that is off, and run site.yml "
                f"(docs/operations.md, 'Clone a node'). If this is {node.config.node} itself, replace its old address "
                "in the inventory, and run site.yml ('Change the address of a node')"
            )
        yield Finding(Level.FAILURE, ADDRESS, f"{lost}, so it does not hear the other nodes", remedy, kind=ADDRESS)
