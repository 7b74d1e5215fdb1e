# SPDX-License-Identifier: GPL-3.0-or-later
"""OpenStack's port security (anti-spoofing and ingress rules), as nftables commands for the table in guard.nft."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from importlib import resources
from ipaddress import IPv4Network, IPv6Network
from typing import TypeAlias

Network: TypeAlias = IPv4Network | IPv6Network
_PORTS = {6: "tcp", 17: "udp"}


@dataclass(frozen=True)
class Source:
    """An allowed source of a port: a MAC address together with an IP address or network."""

    mac: str
    network: Network


@dataclass(frozen=True)
class Entry:
    """An ingress rule: source networks, a protocol and a range of destination ports. None matches anything."""

    sources: tuple[Network, ...]
    protocol: int | None = None
    ports: tuple[int, int] | None = None


@dataclass(frozen=True)
class Guard:
    """The port security settings of one Neutron port, identified by its link's name.

    Without `secure`, all traffic passes.
    """

    link: str
    secure: bool = True
    sources: tuple[Source, ...] = ()
    entries: tuple[Entry, ...] = ()


def table() -> str:
    """Return the nftables commands that create the table."""
    return resources.files("lab.fabric").joinpath("guard.nft").read_text(encoding="utf-8")


def commands(guards: Iterable[Guard]) -> Iterator[str]:
    """Yield the nftables commands that replace the rules of these ports."""
    for guard in guards:
        for direction, verdict in (("sends", "jump"), ("takes", "goto")):
            chain = f"{guard.link}-{direction}"
            yield f"add chain bridge guard {chain}"
            yield f"flush chain bridge guard {chain}"
            if guard.secure:
                rules = _sends(guard.sources) if direction == "sends" else _takes(guard.entries)
                yield from (f"add rule bridge guard {chain} {rule}" for rule in rules)
            yield f'add element bridge guard {direction} {{ "{guard.link}" : {verdict} {chain} }}'


def _sends(sources: Iterable[Source]) -> Iterator[str]:
    ordered = sorted(sources, key=str)
    old, new = ([s for s in ordered if s.network.version == version] for version in (4, 6))
    for source in old:
        yield f"ether saddr {source.mac} arp saddr ip {source.network} return"
        yield f"ether saddr {source.mac} ip saddr {source.network} return"
    # Check a neighbour advertisement's target address, not its source. nft 1.0 has no name for that field.
    for network in dict.fromkeys(source.network for source in new):
        target = f"@th,64,128 & {int(network.netmask):#x} == {int(network.network_address):#x}"
        yield f"icmpv6 type nd-neighbor-advert {target} return"
    yield "icmpv6 type nd-neighbor-advert counter name spoofed drop"
    for source in new:
        yield f"ether saddr {source.mac} ip6 saddr {source.network} return"
    yield "counter name spoofed drop"


def _takes(entries: Iterable[Entry]) -> Iterator[str]:
    for entry in entries:
        what = ""
        if entry.ports:
            what = f" {_PORTS[entry.protocol or 0]} dport {entry.ports[0]}-{entry.ports[1]}"
        elif entry.protocol is not None:
            what = f" meta l4proto {entry.protocol}"
        yield from (f"{'ip' if n.version == 4 else 'ip6'} saddr {n}{what} accept" for n in entry.sources)
    yield "counter name refused drop"
