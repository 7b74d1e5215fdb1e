# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""The traffic that a node's firewall has to admit, as the firewall's modules get it."""

import re
from ipaddress import ip_address, ip_network
from typing import Any, Dict, List, Mapping, NamedTuple, Optional, Sequence

# The comments of cloudvip's rules begin with this.
MARK = "cloudvip"
VRRP_NUMBER = "112"
# The kinds of cloudvip's rules, and the hook of each.
PEERS = "peers"
TO_PEERS = "to_peers"
PORTS = "ports"
FORWARD = "forward"
HOOKS = {PEERS: "input", TO_PEERS: "output", PORTS: "input", FORWARD: "forward"}


class OpenPort(NamedTuple):
    """A protocol that the rules allow, and for TCP and UDP its ports, such as ``5405-5412``."""

    protocol: str
    ports: Optional[str]


class VipPort(NamedTuple):
    """A port or a range of ports that is open at one address. source: the clients' network; empty for everyone."""

    address: str
    protocol: str
    ports: str
    source: str

    def __str__(self) -> str:
        return f"port {self.ports}/{self.protocol} of the VIP {self.address} for {self.source or 'everyone'}"


class Openings(NamedTuple):
    """The desired firewall openings: the allowed peers and services, forwarding, and the ports of VIPs.

    :param interfaces: limits forwarding to IPv4 between these interfaces; if empty, all packets may be forwarded
    :param yields_forwarding: whether a chain gets no rule for forwarding if it forwards between `interfaces` already
    :param links: the interface of each VIP, as far as it is known
    :param previous_ports: the ports that an earlier run has opened; `previous_interfaces` likewise
    """

    peers: Sequence[str] = ()
    services: Sequence[OpenPort] = ()
    forward: bool = False
    interfaces: Sequence[str] = ()
    ports: Sequence[VipPort] = ()
    yields_forwarding: bool = False
    links: Mapping[str, str] = {}
    previous_ports: Sequence[VipPort] = ()
    previous_interfaces: Sequence[str] = ()


def for_trial(wanted: Openings) -> Dict[str, Any]:
    """Return the openings as the package `cloudvip_firewall_trial` gets them, each port with its text."""
    return {**wanted._asdict(), "ports": [(*port, str(port)) for port in wanted.ports]}


def openings(options: Mapping[str, Any]) -> Openings:
    """Return the openings that the options of the module packet_filter describe, in normal form. Raises ValueError."""
    previous = options.get("previous") or {}
    return Openings(
        [str(ip_address(peer)) for peer in options.get("peers", ())],
        [OpenPort(each["protocol"], each.get("ports")) for each in options.get("services", ())],
        options.get("forward", False),
        options.get("interfaces", ()),
        _ports(options.get("ports", ())),
        options.get("yields_forwarding", False),
        {str(ip_address(address)): name for address, name in options.get("links", {}).items()},
        _ports(previous.get("ports", ())),
        previous.get("interfaces", ()),
    )


def _ports(entries: Sequence[Mapping[str, str]]) -> List[VipPort]:
    found = []
    for port in (VipPort(**each) for each in entries):
        address = ip_address(port.address)
        source = ip_network(port.source)
        if address.version != source.version or not re.fullmatch(r"\d+(-\d+)?", port.ports):
            raise ValueError(f"ports: {dict(port._asdict())}: expected a port or a range, and one version of IP")
        found.append(port._replace(address=str(address), source=str(source) if source.prefixlen else ""))
    return list(dict.fromkeys(found))


def version_of(address: str) -> int:
    return 6 if ":" in address else 4
