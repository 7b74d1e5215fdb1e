# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a router forwards between its VIPs' interfaces, by the kernel's settings, its routing and its firewall."""

from ipaddress import IPv4Network, ip_address
from itertools import product
from typing import Dict, Iterator, List, Sequence

from cloudvip.base import process
from cloudvip.base.findings import PLAYBOOK, Finding, failure, ok, warning
from cloudvip.base.netdev import LOOPBACK, NetdevError, dotted, name_of, sysctl
from cloudvip.base.packet_filter import Filter, Packet, lost
from cloudvip.core.router import gate
from cloudvip.core.router.routes import ways_out
from cloudvip.core.router.settings import Routing, routing_of
from cloudvip.report.doctor.node import Node
from cloudvip.report.verdict import NOT_FORWARDING

_SUBJECT = "forwarding"
_DOCKER = "DOCKER-USER"
_KEEP = "# and for the next boot, where these rules come from"
# For each interface through which packets are routed, those to which it may forward.
_Partners = Dict[str, List[str]]


def examine(node: Node) -> Iterator[Finding]:
    """Whether a router forwards, and what drops its traffic."""
    routing = routing_of(node.config)
    partners = _partners(node, routing)
    if not partners:
        return
    try:
        found = list(_settings(node, partners)) or list(_routing(node, routing, partners))
        found += _firewall(node, routing, partners)
    except (NetdevError, process.ProcessError) as error:
        found = [
            warning(
                _SUBJECT,
                f"the rules for routing or those of the firewall cannot be read: {error}",
                "try that command as root",
            )
        ]
    yield from found or [ok(_SUBJECT, f"no rule drops what goes between {', '.join(partners)}")]


def _partners(node: Node, routing: Routing) -> _Partners:
    names = {name_of(node.interfaces, vip) for vip in node.vips if not vip.ipv6}
    names &= {interface.name for interface in node.interfaces}
    isolated = {name_of(node.interfaces, vip) for vip in routing.isolated}
    routed = (name for name in sorted(names) if node.on(name, node.routed))
    return {name: sorted(names - (isolated if name in isolated else {name})) for name in routed}


def _cut_off(node: Node, names: Sequence[str], text: str, advice: str) -> Finding:
    vips = [vip for name in names for vip in node.on(name, node.routed)]
    return node.cannot_serve(vips, failure(_SUBJECT, text, advice)._replace(kind=NOT_FORWARDING))


def _settings(node: Node, partners: _Partners) -> Iterator[Finding]:
    off = [name for name in partners if sysctl(f"conf/{name}/forwarding") == "0"]
    if sysctl("ip_forward") != "1":
        text = "is switched off, although the playbook has switched it on"
        yield _cut_off(node, off, text, "sysctl -w net.ipv4.ip_forward=1; grep -rs ip_forward /etc  # who did it?")
    elif off:
        settings = " ".join(f"net.ipv4.conf.{dotted(name)}.forwarding=1" for name in off)
        yield _cut_off(node, off, f"is switched off on {', '.join(off)}", "sysctl -w " + settings)


def _routing(node: Node, routing: Routing, partners: _Partners) -> Iterator[Finding]:
    """Ask the kernel for the way to each subnet and each network behind it, and for the way back."""
    hosts = _hosts(node, routing)
    mark = " mark " + gate.MARK if gate.gated(node.mover.netdev) else ""
    # One of the first and the last host of a network is enough: a person may have blocked the other one.
    ways = {
        (name, network): [
            (other, peer, host) for other in others if hosts[other] for peer, host in product(_first(hosts[other]), own)
        ]
        for name, others in partners.items()
        for network, own in hosts[name].items()
    }
    answers = ways_out(
        question + mark
        for (name, _), each in ways.items()
        for other, peer, host in each
        for question in (f"{host} from {peer} iif {other}", f"{peer} from {host} iif {name}")
    )
    astray = {
        name: (network, each[0])
        for (name, network), each in ways.items()
        if each and all((answers.get((h, p)), answers.get((p, h))) != (name, other) for other, p, h in each)
    }
    for name, (network, (other, peer, host)) in astray.items():
        advice = f"ip rule; ip route get {host} from {peer} iif {other}; ip route get {peer} from {host} iif {name}"
        text = f"the kernel does not route between {other} and {network} on {name}"
        # A service of ours may be about to put a route back.
        yield _cut_off(node, [name], text, advice)._replace(temporary=True)


def _first(hosts: Dict[IPv4Network, List[str]]) -> List[str]:
    return next(iter(hosts.values()))


def _hosts(node: Node, routing: Routing) -> Dict[str, Dict[IPv4Network, List[str]]]:
    """For each interface, the subnets of its VIPs and the networks behind these, each with two other hosts in it."""
    ours = {vip.address for vip in node.vips}.union(*(interface.addresses for interface in node.interfaces))
    subnets = {
        IPv4Network((vip.address, vip.prefix), strict=False): vip
        for vip in node.vips
        if not vip.ipv6 and vip.prefix < 32
    }
    # A VIP may lie outside of the node's subnets, and two interfaces may share one.
    places = [(vip, net) for net, vip in subnets.items() if _attached(node, net) == [name_of(node.interfaces, vip)]]
    places += [(each.vip, IPv4Network(network.destination)) for each in routing.subnets for network in each.networks]
    found: Dict[str, Dict[IPv4Network, List[str]]] = {interface.name: {} for interface in node.interfaces}
    for vip, network in places:
        ends = (network[1], network[-2]) if network.num_addresses > 2 else (network[0],)
        hosts = [str(host) for host in ends if str(host) not in ours]
        found.setdefault(name_of(node.interfaces, vip), {}).update({network: hosts} if hosts else {})
    return found


def _attached(node: Node, subnet: IPv4Network) -> List[str]:
    """The interfaces that have an address with this subnet."""
    return [
        interface.name
        for interface in node.interfaces
        if any(
            subnet.prefixlen in prefixes and ip_address(own) in subnet for own, prefixes in interface.addresses.items()
        )
    ]


def _firewall(node: Node, routing: Routing, partners: _Partners) -> Iterator[Finding]:
    """An interface from and to which nothing passes is cut off. Less than that, somebody may have wanted."""
    ways = {name: _packets(node, routing, name, others) for name, others in partners.items()}
    dropped = lost({packet for packets in ways.values() for packet in packets})
    names = sorted({*partners, *(other for others in partners.values() for other in others)})
    cut_off = [name for name, packets in ways.items() if all(packet in dropped for packet in packets)]
    apart = [packet for packet in sorted(dropped) if packet[0] < packet[1] and Packet(packet[1], packet[0]) in dropped]
    if cut_off:
        chain = dropped[ways[cut_off[0]][0]]
        text = f"all that is routed through {' and '.join(cut_off)} is dropped by {chain}"
        yield _cut_off(node, cut_off, text, remedy(chain, names))
    for packet in () if cut_off else apart:
        text = f"all that goes between {packet.incoming} and {packet.outgoing} is dropped by {dropped[packet]}"
        yield warning(_SUBJECT, text, remedy(dropped[packet], packet[:2]))


def _packets(node: Node, routing: Routing, name: str, others: Sequence[str]) -> List[Packet]:
    """The packets of which at least one has to pass for an interface to be of any use."""
    if others:
        return [packet for other in others for packet in (Packet(name, other), Packet(other, name))]
    every = [interface.name for interface in node.interfaces if interface.name != LOOPBACK]
    # A NAT gateway with one interface sends its clients' packets back out of it.
    is_gateway = bool(node.on(name, (alias.vip for alias in routing.aliases)))
    return [Packet(name, other) for other in ([name] if is_gateway else every)]


def remedy(chain: Filter, interfaces: Sequence[str]) -> str:
    """What lets all pass between these interfaces."""
    if "ufw-before-forward" in chain.chains:
        return f"{PLAYBOOK}; with firewall_provider = none: ufw route allow in on ONE out on OTHER"
    if chain.table == "inet firewalld":
        return f"{PLAYBOOK}; with firewall_provider = none, add a policy to firewalld that lets them through"
    if chain.program == "nft":
        names = ", ".join(interfaces)
        rule = f"iifname {{ {names} }} oifname {{ {names} }} accept"
        return f"nft 'insert rule {chain.table} {chain.chain} {rule}'; {_KEEP}"
    names = " ".join(interfaces)
    # Docker leaves this one to its users. It drops only if it has switched forwarding on itself, and at the next boot
    # the kernel's settings come first.
    docker = _DOCKER in chain.chains
    rule = f"{chain.program} -t {chain.table} -I {_DOCKER if docker else chain.chain} -i $i -o $o -j ACCEPT"
    command = f"for i in {names}; do for o in {names}; do {rule}; done; done"
    return command if docker else f"{command}; {_KEEP}"
