# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules and counters of the routed networks: address mapping, the filter, and how much traffic each one has.

A packet finds its network in a hash table, so its cost does not grow with their number. With maps of ranges, 2,000
networks would cost a quarter of the throughput.
"""

import collections
import functools
import re
from ipaddress import IPv4Address
from typing import Dict, List, Mapping, Sequence, Tuple

from cloudvip.base import process
from cloudvip.base.netcopy.snapshot import OWN_TABLE
from cloudvip.base.netdev import Interface
from cloudvip.core.router.settings import ANYWHERE, Permit, RoutedNetwork, Routing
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

# The ends of a packet's connection, after the user's DNAT and before SNAT.
_CLIENT = "ct original ip saddr"
_SERVER = "ct reply ip saddr"
# For each direction: where the network's address is in a packet and in a connection, and where its peer's is.
_FIELDS = {"inbound": ("ip daddr", _SERVER, _CLIENT), "outbound": ("ip saddr", _CLIENT, _SERVER)}
CONNECTION_ENDS = {direction: end for direction, (_field, end, _peer) in _FIELDS.items()}
_RELATED_ERROR = "ct state related meta l4proto icmp"
_COUNTER = re.compile(r"counter (\S+) \{\s+packets (\d+) bytes (\d+)")
# The packets and the bytes of each counter, by its name.
Counters = Dict[str, Tuple[int, int]]


def add_rules(chains: Chains, routing: Routing, interfaces: Sequence[Interface]) -> None:
    """Add the rules and counters of all routed networks."""
    behind = tuple((interface_of(interfaces, subnet.vip), subnet.networks) for subnet in routing.subnets)
    for name, rules in _rules(behind).items():
        chains.setdefault(name, []).extend(rules)


def read_counters() -> Counters:
    """Raises ProcessError."""
    listed = process.run(["nft", "list", "counters", "table", *OWN_TABLE.split()]).decode("utf-8", "replace")
    return {name: (int(packets), int(size)) for name, packets, size in _COUNTER.findall(listed)}


def traffic(network: RoutedNetwork, counters: Counters) -> Dict[str, Dict[str, int]]:
    """Return a network's packets and bytes in each direction: forwarded, and dropped if it has a filter there."""
    return {
        direction: {
            prefix + unit: value
            for prefix in ("", "dropped_")
            for unit, value in zip(("packets", "bytes"), counters.get(_counter(prefix + direction, network), ()))
        }
        for direction in _FIELDS
    }


# The services ask in every round, and thousands of networks take a moment.
@functools.lru_cache(maxsize=1)
def _rules(behind: Tuple[Tuple[str, Tuple[RoutedNetwork, ...]], ...]) -> Chains:
    chains: Chains = collections.defaultdict(list)
    for interface in dict(behind):
        mapped = [network for name, each in behind for network in each if name == interface and network.is_mapped]
        if mapped:
            _map(chains, interface, mapped)
    networks = [network for _interface, each in behind for network in each]
    if not networks:
        return chains
    for direction, (field, _end, _peer) in _FIELDS.items():
        _filter(chains, direction, networks)
        chains["counting"] += [
            "counter name " + each for each in lookups(field, "map", _counters(chains, direction, networks))
        ]
    return chains


def _map(chains: Chains, interface: str, networks: Sequence[RoutedNetwork]) -> None:
    """Map the addresses without state: before connection tracking, and back after SNAT.

    So the kernel tracks and routes only the known addresses, which are unique, and conntrackd needs no zones.
    """
    arriving = {}
    errors = {}
    leaving = {}
    for network in networks:
        (own, _slash, length) = network.destination.partition("/")
        known = network.known_as.partition("/")[0]
        hosts = IPv4Address(0xFFFFFFFF >> int(length))
        # `goto` ends the lookups, in which the new address might be found again.
        arriving[network.destination] = "goto " + named_chain(
            chains, "map", [f"ip saddr set ip saddr & {hosts} | {known}"]
        )
        quoted = f"{int(IPv4Address(own))}/{length}"
        errors[quoted] = "jump " + named_chain(chains, "map_error", [requote(QUOTED_DESTINATION, own, known)])
        # `ct state` also enables connection tracking, so that fragments are reassembled before they are mapped. Linux
        # before 5.16 would damage them.
        back = [f"{_RELATED_ERROR} {requote(QUOTED_SOURCE, known, own)}", f"ip daddr set ip daddr & {hosts} | {own}"]
        leaving[network.known_as] = "goto " + named_chain(chains, "unmap", back)
    for chain, match, field, verdicts in (
        # An error may come from any router on the way, so only the address that it quotes tells its network.
        ("arriving", f"iifname {interface} {ICMP_ERROR}", QUOTED_DESTINATION, errors),
        ("arriving", f"iifname {interface}", "ip saddr", arriving),
        ("leaving", f"oifname {interface}", "ip daddr", leaving),
    ):
        chains[chain] += [f"{match} {lookup}" for lookup in lookups(field, "vmap", verdicts)]


def _filter(chains: Chains, direction: str, networks: Sequence[RoutedNetwork]) -> None:
    """Judge every packet by how its connection was opened, so that removing a permit ends the open connections too."""
    field, end, peer = _FIELDS[direction]
    filtered = [network for network in networks if getattr(network, direction) is not None]
    if not filtered:
        return
    accepted = {each.known_as: [_accept(permit, peer) for permit in getattr(each, direction)] for each in filtered}
    jumps = {known: "jump " + named_chain(chains, direction, rules) for known, rules in accepted.items() if rules}
    dropped = _counters(chains, "dropped_" + direction, filtered)
    chains[direction] += [
        f"{_RELATED_ERROR} accept",
        *lookups(end, "vmap", jumps),
        # A rule ends at a lookup that finds nothing, so these drop only the packets of the filtered networks.
        *(f"counter name {each} drop" for each in lookups(end, "map", dropped)),
        *(f"ct state invalid,untracked counter name {each} drop" for each in lookups(field, "map", dropped)),
    ]


def _accept(permit: Permit, peer: str) -> str:
    ports = f" ct reply proto-src {permit.ports}" if permit.ports else ""
    peers = f" {peer} {permit.peer}" if permit.peer != ANYWHERE else ""
    return f"meta l4proto {permit.protocol}{ports}{peers} accept"


def lookups(field: str, kind: str, values: Mapping[str, str]) -> List[str]:
    """Return the expressions that find the value of a field's network, one for each size of networks."""
    by_length: Dict[int, List[str]] = {}
    for network, value in values.items():
        first, _slash, length = network.partition("/")
        by_length.setdefault(int(length), []).append(f"{first} : {value}")
    masks = ((0xFFFFFFFF ^ 0xFFFFFFFF >> length, elements) for length, elements in sorted(by_length.items()))
    return [f"{field} & {mask:#x} {kind} {set_of(elements)}" for mask, elements in masks]


def named_chain(chains: Chains, purpose: str, rules: List[str]) -> str:
    """Add a chain that is named after its rules, and return the name. Networks with equal rules share one."""
    name = f"{purpose}_{digest(rules)}"
    chains["chain " + name] = rules
    return name


def _counters(chains: Chains, kind: str, networks: Sequence[RoutedNetwork]) -> Dict[str, str]:
    """Add a counter for each network, and return their quoted names by the networks' known addresses."""
    chains.update({"counter " + _counter(kind, network): [] for network in networks})
    return {network.known_as: f'"{_counter(kind, network)}"' for network in networks}


def _counter(kind: str, network: RoutedNetwork) -> str:
    return f"{kind}_{network.known_as.replace('/', '_')}"
