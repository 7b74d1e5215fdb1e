# SPDX-License-Identifier: GPL-3.0-or-later
"""Translate a port's cloud security rules into nftables chains for security.nft.

A packet passes if a stateless rule matches, if it is a reply in a connection that this port has tracked, or if a
stateful rule matches. Only a stateful match starts tracking, and stateless rules are checked first, so they take
precedence.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from lab.fabric.view import Admission, Port

_TRANSPORTS: Mapping[int | None, str] = {6: "tcp", 17: "udp"}
_FAMILIES = {4: "ip", 6: "ip6"}


class Chains(NamedTuple):
    """The nftables rules for a port's ingress and egress. An empty chain lets everything pass."""

    ingress: tuple[str, ...] = ()
    egress: tuple[str, ...] = ()


OPEN = Chains()


class _Direction(NamedTuple):
    """The nftables expressions that differ between ingress and egress rules.

    They match the local port, the remote port and the remote address; `track` is the statement for connection tracking.
    """

    port: str
    far_port: str
    far_address: str
    track: str


_INGRESS = _Direction("oifname", "iifname", "saddr", "goto track_ingress")
_EGRESS = _Direction("iifname", "oifname", "daddr", "meta mark set 1 return")


def chains(port: Port, names: Mapping[str, str], *, has_ipv6: bool) -> Chains:
    """Return the nftables ingress and egress chains for a port's security rules.

    `names` maps VNIC IDs to link names.
    """
    versions = {4, 6} if has_ipv6 else {4}
    if all(versions <= {rule.covers for rule in rules} for rules in (port.admits, port.sends)):
        return OPEN
    errors = ("ct state related return",) if port.admits_errors else ()
    return Chains((*errors, *_rules(port.admits, _INGRESS, names)), tuple(_rules(port.sends, _EGRESS, names)))


def commands(link: str, wanted: Chains) -> Iterator[str]:
    """Yield the nftables commands that replace a link's chains with `wanted`."""
    for direction, rules in wanted._asdict().items():
        chain = f"{link}-{direction}"
        yield f"add chain inet cvl {chain}"
        yield f"flush chain inet cvl {chain}"
        yield from (f"add rule inet cvl {chain} {rule}" for rule in rules)
        yield f'add element inet cvl {direction}_of {{ "{link}" : jump {chain} }}'


def _rules(admissions: tuple[Admission, ...], direction: _Direction, names: Mapping[str, str]) -> Iterator[str]:
    # A rule that refers to a security group without members matches nothing.
    matches = [(" ".join(_match(each, direction, names)), each.stateless) for each in admissions if each.peer]
    yield from (f"{match} return" for match, stateless in matches if stateless)
    yield from (f"{match} return" for match in _answers(direction.port))
    yield from (f"{match} {direction.track}" for match, stateless in matches if not stateless)
    yield "counter name refused drop"


def _answers(port: str) -> Iterator[str]:
    for version, family, icmp in ((4, "ip", "icmp"), (6, "ip6", "icmpv6")):
        back = f"{port} . {family} daddr . {family} saddr"
        yield from (f"{back} . {name} dport . {name} sport @{name}{version}" for name in _TRANSPORTS.values())
        for kind in (f"{icmp} type echo-reply", "meta l4proto != { 1, 6, 17, 58 }"):
            yield f"{kind} {back} . meta l4proto @other{version}"


def _match(rule: Admission, direction: _Direction, names: Mapping[str, str]) -> Iterator[str]:
    if isinstance(rule.peer, frozenset):
        # Match a group's VNICs by their links, so that the rule needs no update when their addresses change.
        yield f"{direction.far_port} {{ {', '.join(sorted(names[vnic] for vnic in rule.peer))} }}"
    elif rule.peer.prefixlen:
        yield f"{_FAMILIES[rule.peer.version]} {direction.far_address} {rule.peer}"
    else:
        yield f"meta nfproto ipv{rule.peer.version}"
    if rule.protocol is not None:
        yield f"meta l4proto {rule.protocol}"
    for end, ports in (("sport", rule.source_ports), ("dport", rule.ports)):
        if ports:
            yield f"{_TRANSPORTS[rule.protocol]} {end} {ports[0]}-{ports[1]}"
    # Match ICMP's type and code as the first two bytes: nftables rejects the named fields together with an IPv6
    # address.
    yield from (f"@th,{8 * index},8 {value}" for index, value in enumerate(rule.icmp))
