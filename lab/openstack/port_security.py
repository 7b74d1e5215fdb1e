# SPDX-License-Identifier: GPL-3.0-or-later
"""Translate Neutron's ports and security group rules into the port security that the emulated network enforces."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from ipaddress import IPv6Address, ip_network
from typing import Any

from lab.fabric.guard import Entry, Guard, Network, Source

_PROTOCOLS = {"icmp": 1, "tcp": 6, "udp": 17, "ah": 51, "icmpv6": 58, "ipv6-icmp": 58, "vrrp": 112}
_ANYWHERE = {"IPv4": ip_network("0.0.0.0/0"), "IPv6": ip_network("::/0")}


def guards(known: Mapping[str, Any], links: Mapping[str, str]) -> list[Guard]:
    """Return the port security of each link. A link without a Neutron port can neither send nor receive.

    :param known: Neutron's `ports` and security group `rules`, in the format of its API
    :param links: maps a port's MAC address to its link in the fabric
    """
    members = defaultdict[str, list[Network]](list)
    for port in known["ports"]:
        for group in port["security_groups"]:
            members[group] += [source.network for source in _sources(port)]
    entries = defaultdict[str, list[Entry]](list)
    for rule in known["rules"]:
        if rule["direction"] == "ingress":
            entries[rule["security_group_id"]].append(_entry(rule, members))
    ports = {port["mac_address"]: port for port in known["ports"]}
    return [
        Guard(
            link,
            port["port_security_enabled"],
            tuple(_sources(port)),
            tuple(entry for group in port["security_groups"] for entry in entries[group]),
        )
        if (port := ports.get(mac))
        else Guard(link)
        for mac, link in links.items()
    ]


def _sources(port: Mapping[str, Any]) -> Iterator[Source]:
    """Yield a port's allowed sources: its fixed IPs, its allowed address pairs and its link-local address."""
    mac = port["mac_address"]
    for fixed in port["fixed_ips"]:
        yield Source(mac, ip_network(fixed["ip_address"]))
    for pair in port["allowed_address_pairs"]:
        yield Source(pair["mac_address"], ip_network(pair["ip_address"], strict=False))
    yield Source(mac, ip_network(link_local(mac)))


def link_local(mac: str) -> IPv6Address:
    """Return the EUI-64 link-local address for a MAC address."""
    octets = bytes.fromhex(mac.replace(":", ""))
    identifier = bytes([octets[0] ^ 2]) + octets[1:3] + b"\xff\xfe" + octets[3:]
    return IPv6Address(b"\xfe\x80" + bytes(6) + identifier)


def _protocol_number(protocol: str | None) -> int | None:
    if protocol in _PROTOCOLS:
        return _PROTOCOLS[protocol]
    return int(protocol) if protocol else None


def _entry(rule: Mapping[str, Any], members: Mapping[str, Iterable[Network]]) -> Entry:
    protocol = rule["protocol"] and str(rule["protocol"])
    number = _protocol_number(protocol)
    version = _ANYWHERE[rule["ethertype"]].version
    if group := rule["remote_group_id"]:
        sources = tuple(n for n in members.get(group, ()) if n.version == version)
    else:
        prefix = rule["remote_ip_prefix"]
        sources = (ip_network(prefix, strict=False) if prefix else _ANYWHERE[rule["ethertype"]],)
    # Only use a rule's port range for TCP and UDP. For ICMP, Neutron stores the type and the code in those fields.
    low = rule["port_range_min"]
    high = rule["port_range_max"]
    return Entry(sources, number, (low, high) if low is not None and number in (6, 17) else None)
