# SPDX-License-Identifier: GPL-3.0-or-later
"""Generate the router's nftables table. It only drops and translates; the node's firewall filters all other packets."""

import re
from ipaddress import IPv4Address
from typing import Container, Sequence

from cloudvip.base.model import Vip
from cloudvip.base.netcopy.snapshot import OWN_TABLE
from cloudvip.base.netdev import Interface
from cloudvip.core.router import customers
from cloudvip.core.router.gate import MARK
from cloudvip.core.router.settings import Alias, ClusterTraffic, Routing, SyncSettings
from cloudvip.core.router.syntax import (
    ICMP_ERROR,
    QUOTED_DESTINATION,
    QUOTED_SOURCE,
    Chains,
    digest,
    interface_of,
    requote,
    set_of,
)

TABLE = OWN_TABLE
# Timeout of nft for the whole table. Thousands of networks take seconds, and many more on a fraction of a core.
SECONDS = 60.0
# Declaring the table first lets the deletion succeed if it does not exist. nft applies one input atomically.
DELETE = f"table {TABLE}\ndelete table {TABLE}\n"
# Each chain's hook and priority. Filtering and SNAT run before the standard priorities, or firewalld would reject
# packets that we drop, and masquerade packets that we translate.
_HOOKS = {
    # Before the priority of `raw`, whose rules would otherwise see a mapped source or not, by the order of loading.
    "arriving": ("filter hook prerouting", -310),
    "reverse_path": ("filter hook prerouting", -10),
    "marking": ("filter hook prerouting", 1000),
    "unmarking": ("filter hook forward", -1000),
    "unmarking_input": ("filter hook input", -1000),
    "marking_input": ("filter hook input", 1000),
    "input": ("filter hook input", -10),
    "forward": ("filter hook forward", -10),
    "outbound": ("filter hook forward", -9),
    "inbound": ("filter hook forward", -8),
    "clamping": ("filter hook forward", 900),
    "counting": ("filter hook forward", 1000),
    "postrouting": ("nat hook postrouting", 90),
    "untranslated": ("filter hook postrouting", 200),
    "leaving": ("filter hook postrouting", 300),
}
_LISTED_PART = re.compile(r"^\t((?:chain|counter|limit) \S+) \{", re.MULTILINE)
# Matches for a mid-stream TCP packet whose connection the kernel does not track.
_UNKNOWN = ("ct state new tcp flags & (syn | ack) != syn", "meta l4proto tcp ct state invalid")

# Matches a packet that the kernel is about to encrypt. The gate's policies transform nothing, and so do not count.
IPSEC_EXEMPTION = "rt ipsec exists return"


def chains_of(routing: Routing, interfaces: Sequence[Interface], isolated: Sequence[Vip], is_waiting: bool) -> Chains:
    """Return the parts of the nftables table, without empty base chains.

    isolated: the VIPs whose interfaces must not forward to each other.
    is_waiting: the previous holder's tracked connections may not all be committed yet.
    """
    chains: Chains = {name: [] for name in _HOOKS}
    if isolated:
        # Match by interface, not by address, to catch spoofed sources and networks that the inventory does not list.
        names = set_of(interface_of(interfaces, vip) for vip in isolated)
        chains["forward"].append(f"iifname {names} oifname {names} counter drop")
    # Mappings and filters find a network by its addresses, so a sender must not get past them with other ones.
    guarded = [*isolated, *routing.mapped_or_filtered]
    if guarded:
        _check_sources(chains, set_of(interface_of(interfaces, vip) for vip in guarded))
    if routing.translated:
        _translate(chains, routing, interfaces, is_waiting)
    for alias in routing.aliases:
        _translate_alias(chains, alias, interface_of(interfaces, alias.vip))
    # The cloud's rule for a VIP's port names no destination. It has not judged what an IPsec tunnel carries, and the
    # port of a container is forwarded after DNAT.
    chains["forward"] += [
        f"iifname {interface_of(interfaces, vip)} ip saddr {set_of(sources)} {protocol} dport {ports} "
        "ct direction original ct status & dnat == 0 meta ipsec missing counter drop"
        for vip, protocol, ports, sources in routing.local_ports
    ]
    customers.add_rules(chains, routing, interfaces)
    if routing.sync:
        _protect_conntrackd(chains, routing.sync, interfaces)
    if routing.cluster:
        _protect_cluster(chains, routing, routing.cluster, interfaces)
    return {name: rules for name, rules in chains.items() if rules or name not in _HOOKS}


def exempt_ipsec(chains: Chains) -> Chains:
    """Return the chains without SNAT for IPsec. A translated packet would miss its policy, and leave in clear text."""
    return {
        name: [IPSEC_EXEMPTION, *rules] if name in ("postrouting", "untranslated") else rules
        for name, rules in chains.items()
    }


def clamping(routing: Routing, interfaces: Sequence[Interface]) -> Chains:
    """Return the chain that limits TCP's segments to the MTU of both routes. ICMP's errors often do not get through."""
    names = set_of(f'"{name}"' for name in routing.interface_names(interfaces))
    clamp = "tcp flags & (syn | rst) == syn tcp option maxseg size set rt mtu"
    return {"clamping": [f"meta nfproto ipv4 {way} {names} {clamp}" for way in ("iifname", "oifname")]}


def gate_chains(snat_addresses: Sequence[str]) -> Chains:
    """Return the chains that mark packets so that they pass the gate. The node's filter chains do not see the mark."""
    mark = f"meta mark 0 meta mark set {MARK}"
    unmark = f"meta mark {MARK} meta mark set 0"
    chains = {"marking": [f"meta nfproto ipv4 {mark}"], "unmarking": [unmark], "unmarking_input": [unmark]}
    if snat_addresses:
        # The kernel matches the gate's policies against the destination that a packet had before NAT.
        chains["marking_input"] = [f"ip daddr {set_of(snat_addresses)} {mark}", f"ct status snat,dnat {mark}"]
    return chains


def signature(chains: Chains) -> str:
    """Return a chain name with a hash of the rules. This empty chain distinguishes our table from a stale copy."""
    return "rules_" + digest(sorted(chains.items()))


def table(chains: Chains, kept: Container[str] = ()) -> str:
    """Return the table in nft's syntax, without the parts that are `kept`; empty if there are no rules."""
    lines = []
    # A flush disables the chains one by one in this order. `marking` goes first, so that the router fails closed.
    for name, rules in sorted(chains.items(), key=lambda chain: chain[0] != "marking"):
        if name in _HOOKS:
            hook, priority = _HOOKS[name]
            lines += [f"chain {name} {{", f"type {hook} priority {priority};", *rules, "}"]
        elif name not in kept:
            lines += [f"{name} {{", *rules, "}"]
    lines += [f"chain {signature(chains)} {{", "}"]
    body = "".join(f"  {line}\n" for line in lines)
    return f"table {TABLE} {{\n{body}}}\n" if chains else ""


def update(chains: Chains, listed: str) -> str:
    """Return the commands that turn an intact table of ours, as nft has listed it, into one with these chains.

    Counters keep counting, and the chains of unchanged networks, whose names follow from their rules, stay.
    """
    present = _LISTED_PART.findall(listed)
    # What refers to a chain or a counter has to go first: the base chains, and otherwise what was made later.
    unwanted = (part for part in reversed(present) if part not in chains)
    gone = sorted(unwanted, key=lambda part: part.split()[1] not in _HOOKS)
    lines = [f"delete {kind} {TABLE} {name}\n" for kind, name in map(str.split, gone)]
    return "".join(lines) + table(chains, set(present))


def _check_sources(chains: Chains, names: str) -> None:
    # Forward only from where a route leads back, be it ours or the user's. Before Linux 5.18, only prerouting can ask
    # that. ICMP errors come from any router on the way, and IPsec has checked the source of what it has decrypted.
    chains["reverse_path"] += [
        "meta nfproto ipv6 return",
        f"iifname != {names} return",
        f"{ICMP_ERROR} return",
        "meta ipsec exists return",
        "fib saddr . iif oif missing fib daddr type unicast counter drop",
    ]


def _translate(chains: Chains, routing: Routing, interfaces: Sequence[Interface], is_waiting: bool) -> None:
    names = set_of(interface_of(interfaces, vip) for vip in routing.translated)
    exemptions = ["fib saddr type local return"]
    others = routing.other_networks(interfaces)
    if others:
        exemptions.append(f"ip saddr {set_of(map(str, others))} return")
    if routing.own_address:
        # Never translate the node's own address. It is briefly not local while NetworkManager activates its interface;
        # one VRRP advert translated then would make conntrack translate all later ones, and leave two masters.
        exemptions += [f"ip {field} {routing.own_address} return" for field in ("saddr", "daddr")]
    # Random ports keep a new connection from taking the port of a connection that is not synchronized yet.
    ports = " fully-random" if routing.sync else ""
    chains["postrouting"] += exemptions
    chains["postrouting"] += [
        f"oifname {interface_of(interfaces, vip)} counter snat ip to {vip.address}{ports}" for vip in routing.translated
    ]
    # Drop packets that would leave without SNAT: invalid ones, and flows that began before their route or this table.
    chains["untranslated"] += [
        "meta nfproto ipv6 return",
        f"oifname != {names} return",
        "ct status snat return",
        "ct direction reply return",
        *exemptions,
        "ct state invalid drop",
        "ct direction original counter drop",
    ]
    if routing.sync and is_waiting:
        # Drop packets of connections that are not committed yet. The sender then retransmits instead of getting a
        # reset.
        addresses = set_of(vip.address for vip in routing.translated)
        chains["forward"] += [f"meta nfproto ipv4 oifname {names} {match} counter drop" for match in _UNKNOWN]
        chains["input"] += [f"ip daddr {addresses} {match} counter drop" for match in _UNKNOWN]


def _translate_alias(chains: Chains, alias: Alias, interface: str) -> None:
    """Add stateless NAT between a VIP and its alias, so that the conntrack entries are the same on all nodes."""
    vip = alias.vip.address
    leaving = f"oifname {interface} ip daddr != {set_of(alias.inside)}"
    for chain, match, field, quoted, old, new in (
        ("arriving", f"iifname {interface}", "daddr", QUOTED_SOURCE, alias.address, vip),
        ("leaving", leaving, "saddr", QUOTED_DESTINATION, vip, alias.address),
    ):
        # Also rewrite the address in the packet that an ICMP error, such as "fragmentation needed", quotes.
        error = f"{ICMP_ERROR} {quoted} {int(IPv4Address(old))} {requote(quoted, old, new)}"
        chains[chain] += [f"{match} ip {field} {old} {error}", f"{match} ip {field} {old} ip {field} set {new}"]


def _protect_conntrackd(chains: Chains, sync: SyncSettings, interfaces: Sequence[Interface]) -> None:
    """Let only the peers reach conntrackd, which has no authentication. A customer could spoof a node's address."""
    ports = f"udp dport {sync.port}-{sync.last_port}"
    peers = set_of(address for _peer, address in sync.peers)
    # The `ct state` match also enables connection tracking, which is off until some rule needs it.
    chains["input"] += [
        f'iifname "{interface.name}" ip saddr {peers} {ports} ct state != invalid accept'
        for interface in interfaces
        if sync.address in interface.addresses
    ]
    chains["input"].append(f"ip daddr {sync.address} {ports} counter drop")
    chains["forward"].append(f"ip daddr {peers} {ports} counter drop")


def _protect_cluster(
    chains: Chains, routing: Routing, cluster: ClusterTraffic, interfaces: Sequence[Interface]
) -> None:
    """Block the engine's ports for customers and the internet. Firewalls trust a node's address on any interface."""
    nodes = set_of(cluster.addresses)
    pods = [interface_of(interfaces, each.vip) for each in routing.subnets if each.vip.interface != cluster.interface]
    for protocol, ports in cluster.traffic:
        match = f"{protocol} dport {ports}" if ports else f"meta l4proto {protocol}"
        chains["forward"].append(f"ip saddr {nodes} ip daddr {nodes} {match} counter drop")
        if pods:
            chains["input"].append(f"iifname {set_of(pods)} ip saddr {nodes} {match} counter drop")
            # Drop any source address: a masquerading firewall would forward the packet with this node's address.
            chains["forward"].append(f"iifname {set_of(pods)} ip daddr {nodes} {match} counter drop")
        for alias in routing.aliases:
            internet = f"iifname {interface_of(interfaces, alias.vip)} ip saddr != {set_of(alias.inside)}"
            chains["input"].append(f"{internet} {match} ct direction original counter drop")
