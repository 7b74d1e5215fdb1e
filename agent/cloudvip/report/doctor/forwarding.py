# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that a router forwards between its VIPs' interfaces: the sysctl settings, the routes and the firewall."""

from typing import Dict, Iterator, List

from cloudvip.base import process
from cloudvip.base.findings import Finding, Level, ok
from cloudvip.base.netdev import NetdevError, name_of, swap_dots_and_slashes, sysctl
from cloudvip.core.router.settings import Routing, routing_of
from cloudvip.report.doctor import paths, routed_traffic
from cloudvip.report.doctor.node import ExaminedNode
from cloudvip.report.doctor.routed_traffic import cut_off
from cloudvip.report.doctor.router import probe_failure

_SUBJECT = paths.SUBJECT
# Maps each routed interface to the interfaces to which it may forward packets.
_Partners = Dict[str, List[str]]


def examine(node: ExaminedNode) -> Iterator[Finding]:
    """Report the settings, routes and firewall rules that keep this router from forwarding."""
    routing = routing_of(node.config)
    partners = _partners(node, routing)
    if not partners:
        return
    found = list(_settings(node, partners))
    # With forwarding switched off, no packet would get as far as the routes or the rules.
    if found:
        yield from found
        return
    for step in (_routing, routed_traffic.examine):
        try:
            found += step(node, routing, partners)
        except (NetdevError, process.ProcessError) as error:
            found.append(probe_failure(_SUBJECT, error))
    yield from found or [ok(_SUBJECT, f"no rule drops the traffic between {', '.join(partners)}")]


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
        yield cut_off(node, off, text, "sysctl -w net.ipv4.ip_forward=1; grep -rs ip_forward /etc  # who did it?")
    elif off:
        settings = " ".join(f"net.ipv4.conf.{swap_dots_and_slashes(name)}.forwarding=1" for name in off)
        yield cut_off(node, off, f"is switched off on {', '.join(off)}", "sysctl -w " + settings)


def _routing(node: ExaminedNode, routing: Routing, partners: _Partners) -> Iterator[Finding]:
    for name, finding in paths.examine(node, routing, partners):
        is_defect = finding.level is Level.FAILURE
        yield cut_off(node, [name], finding.text, finding.remedy)._replace(temporary=True) if is_defect else finding
