# SPDX-License-Identifier: GPL-3.0-or-later
"""Our table of nftables. It only drops and translates: the node's firewall decides about all other packets."""

from ipaddress import IPv4Address
from typing import Dict, Iterable, List, Sequence

from cloudvip.base.model import Vip
from cloudvip.base.netdev import Interface, find
from cloudvip.base.packet_filter import OWN_TABLE
from cloudvip.core.router.settings import Alias, Routing, Sync

TABLE = OWN_TABLE
# It also works if there is no such table. nft does all of one input in one step.
DELETE = f"table {TABLE}\ndelete table {TABLE}\n"
# Before the usual priorities: firewalld would answer a packet that we drop, and masquerade one that we translate.
_HOOKS = {
    "arriving": "filter hook prerouting priority -300",
    "input": "filter hook input priority -10",
    "forward": "filter hook forward priority -10",
    "postrouting": "nat hook postrouting priority 90",
    "leaving": "filter hook postrouting priority 300",
}
# The bit at which an ICMP error has the source address of the packet that it quotes.
_QUOTED_SOURCE = 160
# A TCP packet of a connection that the kernel does not know.
_UNKNOWN = ("ct state new tcp flags & (syn | ack) != syn", "meta l4proto tcp ct state invalid")


def table(routing: Routing, interfaces: Sequence[Interface], isolated: Sequence[Vip], is_waiting: bool) -> str:
    """The table as nft reads it; empty if no rule is needed.

    isolated: the VIPs whose interfaces are. is_waiting: the connections of the last holder may be yet to come.
    """
    chains: Dict[str, List[str]] = {name: [] for name in _HOOKS}
    if isolated:
        # By interface, so that no forged source address gets through, and none that the inventory does not list.
        names = _set(_name(interfaces, vip) for vip in isolated)
        chains["forward"].append(f"iifname {names} oifname {names} counter drop")
    translated = [subnet.vip for subnet in routing.subnets if subnet.snat]
    if translated:
        others = [str(network) for network in routing.other_networks(interfaces)]
        chains["postrouting"] += ["fib saddr type local return", *[f"ip saddr {_set(others)} return"] * bool(others)]
        if routing.own:
            # The address is not local while NetworkManager brings its interface up. One advert translated in that
            # moment would have the kernel translate all later ones, and both nodes would stay master.
            chains["postrouting"] += [f"ip {field} {routing.own} return" for field in ("saddr", "daddr")]
        # Random ports keep a new connection from taking the port of one that is yet to come.
        chains["postrouting"] += [
            f"oifname {_name(interfaces, vip)} counter snat ip to {vip.address}{' fully-random' * bool(routing.sync)}"
            for vip in translated
        ]
    for alias in routing.aliases:
        _rename(chains, alias, _name(interfaces, alias.vip))
    if routing.sync:
        _protect(chains, routing.sync, interfaces)
    if routing.sync and translated and is_waiting:
        # It would be answered with a reset. If it is dropped, its sender tries again.
        names, addresses = _set(_name(interfaces, vip) for vip in translated), _set(vip.address for vip in translated)
        chains["forward"] += [f"meta nfproto ipv4 oifname {names} {match} counter drop" for match in _UNKNOWN]
        chains["input"] += [f"ip daddr {addresses} {match} counter drop" for match in _UNKNOWN]
    body = "".join(
        f"  chain {name} {{\n    type {_HOOKS[name]};\n" + "".join(f"    {rule}\n" for rule in rules) + "  }\n"
        for name, rules in chains.items()
        if rules
    )
    return body and f"table {TABLE} {{\n{body}}}\n"


def _rename(chains: Dict[str, List[str]], alias: Alias, interface: str) -> None:
    """Swap the VIP and its alias where the kernel tracks no connections, so that these are the same on all nodes."""
    vip, leaving = alias.vip.address, f"oifname {interface} ip daddr != {_set(alias.inside)}"
    for chain, match, field, bit, old, new in (
        ("arriving", f"iifname {interface}", "daddr", _QUOTED_SOURCE, alias.address, vip),
        ("leaving", leaving, "saddr", _QUOTED_SOURCE + 32, vip, alias.address),
    ):
        # An ICMP error, such as "fragmentation needed", quotes the packet that has caused it. nft does not correct its
        # checksum, so an unused field makes up for the difference.
        before, after = int(IPv4Address(old)), int(IPv4Address(new))
        error = f"icmp type {{ destination-unreachable, time-exceeded }} @th,32,16 0 @th,{bit},32 {before}"
        quote = f"@th,{bit},32 set {after} @th,32,16 set {(before - after) % 0xFFFF}"
        chains[chain] += [f"{match} ip {field} {old} {error} {quote}", f"{match} ip {field} {old} ip {field} set {new}"]


def _protect(chains: Dict[str, List[str]], sync: Sync, interfaces: Sequence[Interface]) -> None:
    """conntrackd believes whoever reaches its port, and a customer can forge the address of a node."""
    ports, peers = f"udp dport {sync.port}-{sync.last_port}", _set(address for _, address in sync.peers)
    # Without a rule about connections, the kernel would track none.
    chains["input"] += [
        f'iifname "{interface.name}" ip saddr {peers} {ports} ct state != invalid accept'
        for interface in interfaces
        if sync.address in interface.addresses
    ]
    chains["input"].append(f"ip daddr {sync.address} {ports} counter drop")
    chains["forward"].append(f"ip daddr {peers} {ports} counter drop")


def _name(interfaces: Sequence[Interface], vip: Vip) -> str:
    interface = find(interfaces, vip)
    return f'"{interface.name if interface else vip.interface}"'


def _set(elements: Iterable[str]) -> str:
    return "{ " + ", ".join(sorted(set(elements))) + " }"
