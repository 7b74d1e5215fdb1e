# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that a router forwards between its VIPs' interfaces: the sysctl settings, the routes and the firewall."""

from typing import AbstractSet, Dict, Iterator, List

from cloudvip.base import process
from cloudvip.base.findings import Finding, Level, ok
from cloudvip.base.fitness import DROPS_ROUTED, Loss
from cloudvip.base.netdev import NetdevError, name_of, swap_dots_and_slashes, sysctl
from cloudvip.core.router.settings import Routing, routing_of
from cloudvip.report.doctor import kernel_settings, paths, routed_traffic
from cloudvip.report.doctor.node import ExaminedNode
from cloudvip.report.doctor.routed_traffic import cut_off
from cloudvip.report.doctor.router import probe_failure

_SUBJECT = paths.SUBJECT
# Maps each routed interface to the interfaces to which it may forward packets.
_Partners = Dict[str, List[str]]


def examine(node: ExaminedNode) -> Iterator[Finding]:
    """Report the settings and routes that keep this router from forwarding."""
    routing = routing_of(node.config)
    partners = _partners(node, routing)
    if not partners:
        return
    try:
        # With forwarding switched off, no packet would get as far as the routes or the rules.
        yield from list(_settings(node, partners)) or list(_routing(node, routing, partners))
    except (NetdevError, process.ProcessError) as error:
        yield probe_failure(_SUBJECT, error)


def examine_interfaces(node: ExaminedNode) -> Iterator[Finding]:
    """Report the firewall rules that keep this router from forwarding through an interface."""
    routing = routing_of(node.config)
    partners = _partners(node, routing)
    if partners and not any(_settings(node, partners)):
        found = routed_traffic.examine_interfaces(node, routing, partners)
        yield from found or [ok(_SUBJECT, f"no rule drops the traffic between {', '.join(partners)}")]


def examine_networks(node: ExaminedNode) -> Iterator[Finding]:
    """Report the firewall rules that drop the traffic of single networks, through interfaces that forward at all."""
    routing = routing_of(node.config)
    dropping = (vip for vip in node.routed_vips if Loss(vip.address, DROPS_ROUTED) in node.firewall_losses)
    partners = _without(_partners(node, routing), {name_of(node.interfaces, vip) for vip in dropping})
    if partners and routing.networks and not any(_settings(node, partners)):
        yield from routed_traffic.examine_networks(node, routing, partners)


def _without(partners: _Partners, broken: AbstractSet[str]) -> _Partners:
    """Return the partners without some interfaces, and without those that forward only to these."""
    remaining = {}
    for name, others in partners.items():
        working = [other for other in others if other not in broken]
        if name not in broken and (working or not others):
            remaining[name] = working
    return remaining


def _partners(node: ExaminedNode, routing: Routing) -> _Partners:
    names = {name_of(node.interfaces, vip) for vip in node.vips if not vip.ipv6}
    names &= {interface.name for interface in node.interfaces}
    isolated = {name_of(node.interfaces, vip) for vip in routing.isolated}
    routed = (name for name in sorted(names) if node.vips_on(name, node.routed_vips))
    return {name: sorted(names - (isolated if name in isolated else {name})) for name in routed}


def _settings(node: ExaminedNode, partners: _Partners) -> Iterator[Finding]:
    off = [name for name in partners if sysctl(f"conf/{name}/forwarding") == "0"]
    if sysctl("ip_forward") != "1":
        text = "is switched off, although the playbook has switched it on"
        remedy = kernel_settings.command(["net.ipv4.ip_forward=1"], node.has_routing)
        yield cut_off(node, off, text, remedy + "; grep -rs ip_forward /etc  # who did it?")
    elif off:
        settings = [f"net.ipv4.conf.{swap_dots_and_slashes(name)}.forwarding=1" for name in off]
        remedy = kernel_settings.command(settings, node.has_routing)
        yield cut_off(node, off, f"is switched off on {', '.join(off)}", remedy)


def _routing(node: ExaminedNode, routing: Routing, partners: _Partners) -> Iterator[Finding]:
    for name, finding in paths.examine(node, routing, partners):
        is_defect = finding.level is Level.FAILURE
        yield cut_off(node, [name], finding.text, finding.remedy)._replace(temporary=True) if is_defect else finding
