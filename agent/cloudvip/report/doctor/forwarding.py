# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that a router forwards between its VIPs' interfaces: the sysctl settings, the routes and the firewall."""

import os
from typing import Dict, Iterator, List, Sequence

from cloudvip.base import process
from cloudvip.base.findings import OWN_RULE, PLAYBOOK, Finding, Level, failure, ok, untested, warning
from cloudvip.base.netdev import LOOPBACK, NetdevError, name_of, swap_dots_and_slashes, sysctl
from cloudvip.base.packet_filter import DOCKER_USER, BaseChain, NotUnderstoodError, Packet, Ruleset
from cloudvip.core.router.settings import Routing, routing_of
from cloudvip.report.doctor import paths
from cloudvip.report.doctor.node import ExaminedNode
from cloudvip.report.doctor.router import probe_failure
from cloudvip.report.verdict import NOT_FORWARDING

_SUBJECT = paths.SUBJECT
_FIREWALLD = "inet firewalld"
# This file exists if the playbook manages firewalld.
_FIREWALLD_POLICY = "/etc/firewalld/policies/cloudvip-peers.xml"
_KEEP = "# and for the next boot, where these rules come from"
# Maps each routed interface to the interfaces to which it may forward packets.
_Partners = Dict[str, List[str]]


def examine(node: ExaminedNode) -> Iterator[Finding]:
    """Report the settings, routes and firewall rules that keep this router from forwarding."""
    routing = routing_of(node.config)
    partners = _partners(node, routing)
    if not partners:
        return
    found = list(_settings(node, partners))
    # With forwarding switched off every route lookup fails, so skip the routing check.
    for step in (_firewall,) if found else (_routing, _firewall):
        try:
            found += step(node, routing, partners)
        except NotUnderstoodError as error:
            found.append(warning(_SUBJECT, f"the firewall is not examined: {error}", "nft list ruleset; iptables-save"))
        except (NetdevError, process.ProcessError) as error:
            found.append(probe_failure(_SUBJECT, error))
    yield from found or [ok(_SUBJECT, f"no rule drops the traffic between {', '.join(partners)}")]


def _partners(node: ExaminedNode, routing: Routing) -> _Partners:
    names = {name_of(node.interfaces, vip) for vip in node.vips if not vip.ipv6}
    names &= {interface.name for interface in node.interfaces}
    isolated = {name_of(node.interfaces, vip) for vip in routing.isolated}
    routed = (name for name in sorted(names) if node.vips_on(name, node.routed_vips))
    return {name: sorted(names - (isolated if name in isolated else {name})) for name in routed}


def _cut_off(node: ExaminedNode, names: Sequence[str], text: str, advice: str) -> Finding:
    vips = [vip for name in names for vip in node.vips_on(name, node.routed_vips)]
    return node.cannot_serve(vips, failure(_SUBJECT, text, advice)._replace(kind=NOT_FORWARDING))


def _settings(node: ExaminedNode, partners: _Partners) -> Iterator[Finding]:
    off = [name for name in partners if sysctl(f"conf/{name}/forwarding") == "0"]
    if sysctl("ip_forward") != "1":
        text = "is switched off, although the playbook has switched it on"
        yield _cut_off(node, off, text, "sysctl -w net.ipv4.ip_forward=1; grep -rs ip_forward /etc  # who did it?")
    elif off:
        settings = " ".join(f"net.ipv4.conf.{swap_dots_and_slashes(name)}.forwarding=1" for name in off)
        yield _cut_off(node, off, f"is switched off on {', '.join(off)}", "sysctl -w " + settings)


def _routing(node: ExaminedNode, routing: Routing, partners: _Partners) -> Iterator[Finding]:
    for name, finding in paths.examine(node, routing, partners):
        is_defect = finding.level is Level.FAILURE
        yield _cut_off(node, [name], finding.text, finding.remedy)._replace(temporary=True) if is_defect else finding


def _firewall(node: ExaminedNode, routing: Routing, partners: _Partners) -> Iterator[Finding]:
    """Report a failure if the firewall drops all forwarded traffic of an interface.

    A partial block may be intended, and gives only a warning, unless the firewall has lost track of an interface.
    """
    test_packets = {name: _packets(node, routing, name, others) for name, others in partners.items()}
    ruleset = Ruleset()
    dropped = ruleset.dropped_packets({packet for packets in test_packets.values() for packet in packets})
    names = sorted({*partners, *(other for others in partners.values() for other in others)})
    cut_off = [name for name, packets in test_packets.items() if all(packet in dropped for packet in packets)]
    blocked_pairs = [
        packet for packet in sorted(dropped) if packet[0] < packet[1] and Packet(packet[1], packet[0]) in dropped
    ]
    unknown = list(_renamed(node, ruleset, dropped)) or list(_without_zone(node, ruleset, dropped))
    yield from unknown
    if cut_off and not unknown:
        chain = dropped[test_packets[cut_off[0]][0]]
        text = f"all traffic routed through {' and '.join(cut_off)} is dropped by {chain}"
        yield _cut_off(node, cut_off, text, remedy(chain, names))
    for packet in () if cut_off or unknown else blocked_pairs:
        text = f"all traffic between {packet.incoming} and {packet.outgoing} is dropped by {dropped[packet]}"
        yield warning(_SUBJECT, text, remedy(dropped[packet], packet[:2]))
    if not node.only_failures:
        yield from _quarantines(ruleset, paths.served_networks(node, routing), partners)


def _renamed(node: ExaminedNode, ruleset: Ruleset, dropped: Dict[Packet, BaseChain]) -> Iterator[Finding]:
    """Report the interfaces whose traffic the firewall drops only because they have a new name."""
    old_names = {name_of(node.interfaces, vip): vip.interface for vip in node.by_interface.values()}
    before = {p: Packet(old_names.get(p.incoming, p.incoming), old_names.get(p.outgoing, p.outgoing)) for p in dropped}
    intended = ruleset.dropped_packets(before.values())
    for name, old in sorted(old_names.items()):
        chains = [chain for packet, chain in dropped.items() if name in packet[:2] and before[packet] not in intended]
        if chains and name != old:
            text = f"traffic routed through {name} is dropped by {chains[0]}, which knows the interface as {old}"
            yield _cut_off(node, [name], text, f"{PLAYBOOK}; in firewall rules of your own, replace {old} with {name}")


def _without_zone(node: ExaminedNode, ruleset: Ruleset, dropped: Dict[Packet, BaseChain]) -> Iterator[Finding]:
    """Report the interfaces that are in no zone of firewalld, although the playbook has put each into one."""
    closed = {packet.outgoing for packet, chain in dropped.items() if chain.table == _FIREWALLD}
    for name in sorted(closed) if os.path.exists(_FIREWALLD_POLICY) else ():
        if node.vips_on(name, node.routed_vips) and not ruleset.names_interface(_FIREWALLD, name):
            yield _cut_off(
                node, [name], f"firewalld rejects new connections into {name}, which is in no zone", PLAYBOOK
            )


def _quarantines(ruleset: Ruleset, places: Sequence[paths.ServedNetwork], partners: _Partners) -> Iterator[Finding]:
    """Warn of the firewall's rules that drop everything from or to a routed network, or a part of one."""
    for name, others in partners.items():
        tests = [(Packet(name, other), "source") for other in others]
        tests += [(Packet(other, name), "destination") for other in others]
        here = {place.network: place for place in places if place.interface == name}
        for served, (network, chain) in ruleset.blocks(tests, list(here)).items():
            yield paths.override_warning(here[served], f"a rule for {network} in {chain},")._replace(kind=OWN_RULE)
    for name in ruleset.unread_sets:
        text = f"the blocklist {name}, which nft did not list in time, was not searched for routed addresses"
        yield untested(_SUBJECT, text, f"nft list set {name}")


def _packets(node: ExaminedNode, routing: Routing, name: str, others: Sequence[str]) -> List[Packet]:
    """Return test packets for interface `name`. If the firewall drops them all, the interface is cut off."""
    if others:
        return [packet for other in others for packet in (Packet(name, other), Packet(other, name))]
    every = [interface.name for interface in node.interfaces if interface.name != LOOPBACK]
    # A NAT gateway with one interface sends its clients' packets back out of it.
    is_gateway = bool(node.vips_on(name, (alias.vip for alias in routing.aliases)))
    return [Packet(name, other) for other in ([name] if is_gateway else every)]


def remedy(chain: BaseChain, interfaces: Sequence[str]) -> str:
    """Return the command or advice that makes a firewall chain accept all traffic between these interfaces."""
    if "ufw-before-forward" in chain.chains:
        return f"{PLAYBOOK}; with firewall_provider = none: ufw route allow in on ONE out on OTHER"
    if chain.table == _FIREWALLD:
        return f"{PLAYBOOK}; with firewall_provider = none, add a policy to firewalld that lets them through"
    if chain.program == "nft":
        names = ", ".join(interfaces)
        rule = f"iifname {{ {names} }} oifname {{ {names} }} accept"
        return f"nft 'insert rule {chain.table} {chain.chain} {rule}'; {_KEEP}"
    names = " ".join(interfaces)
    # DOCKER-USER is the chain that Docker reserves for user rules. The rule need not be made persistent: Docker sets a
    # DROP policy only if it enables forwarding itself, and at the next boot our sysctl settings do that first.
    docker = DOCKER_USER in chain.chains
    rule = f"{chain.program} -t {chain.table} -I {DOCKER_USER if docker else chain.chain} -i $i -o $o -j ACCEPT"
    command = f"for i in {names}; do for o in {names}; do {rule}; done; done"
    return command if docker else f"{command}; {_KEEP}"
