# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""The traffic that a node's firewall has to admit, as the firewall's modules get it."""

import re
from ipaddress import ip_address, ip_network
from typing import Any, Dict, Iterable, List, Mapping, NamedTuple, Optional, Sequence, Tuple

# The comments of cloudvip's rules begin with this.
MARK = "cloudvip"
VRRP_NUMBER = "112"
EVERYONE = {4: "0.0.0.0/0", 6: "::/0"}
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

    @property
    def limits(self) -> Tuple[int, int]:
        """The first and the last port."""
        first, _dash, last = self.ports.partition("-")
        return int(first), int(last or first)

    def overlap(self, other: "VipPort") -> Optional["VipPort"]:
        """Return the traffic that both ports admit, if there is any."""
        if (self.address, self.protocol) != (other.address, other.protocol):
            return None
        first = max(self.limits[0], other.limits[0])
        last = min(self.limits[1], other.limits[1])
        networks = [ip_network(each.source) for each in (self, other) if each.source]
        if first > last or (networks and not networks[0].overlaps(networks[-1])):
            return None
        source = str(max(networks, key=lambda network: network.prefixlen)) if networks else ""
        return self._replace(ports=f"{first}-{last}" if first < last else str(first), source=source)

    def is_within(self, others: Iterable["VipPort"]) -> bool:
        """Return whether one of some ports admits all that this one does."""
        return self.overlap(self) in map(self.overlap, others)


class Openings(NamedTuple):
    """The desired firewall openings: the allowed peers and services, forwarding, and the ports of VIPs.

    :param interfaces: limits forwarding to IPv4 between these interfaces; if empty, all packets may be forwarded
    :param yields_forwarding: whether a chain gets no rule for forwarding if it forwards between `interfaces` already
    :param links: the interface of each VIP, as far as it is known
    :param previous: the openings of the previous run, if there was one
    :param add_untried: whether the user has consented to rules that could not be tried
    """

    peers: Sequence[str] = ()
    services: Sequence[OpenPort] = ()
    forward: bool = False
    interfaces: Sequence[str] = ()
    ports: Sequence[VipPort] = ()
    yields_forwarding: bool = False
    links: Mapping[str, str] = {}
    previous: Optional["Openings"] = None
    add_untried: bool = False

    @property
    def before(self) -> "Openings":
        """The openings of the previous run; empty before the first one."""
        return self.previous or Openings()

    @property
    def has_known_forwarding(self) -> bool:
        """Whether the previous run has decided on this forwarding. It has not if it was to yield, and this is not."""
        is_now_written = self.before.yields_forwarding and not self.yields_forwarding
        return self.before.forwards_between(self.interfaces) and not is_now_written

    def forwards_between(self, interfaces: Sequence[str]) -> bool:
        """Return whether the forwarding includes that between some interfaces; without any, that of all packets."""
        includes_them = bool(interfaces) and set(interfaces) <= set(self.interfaces)
        return self.forward and (includes_them or not self.interfaces)


def for_trial(wanted: Openings) -> Dict[str, Any]:
    """Return the openings as the package `cloudvip_firewall_trial` gets them, each port with its text."""
    return {**wanted._asdict(), "ports": [(*port, str(port)) for port in wanted.ports]}


def openings(options: Mapping[str, Any]) -> Openings:
    """Return the openings that the options of the module packet_filter describe, in normal form. Raises ValueError."""
    return Openings(
        [str(ip_address(peer)) for peer in options.get("peers", ())],
        [OpenPort(each["protocol"], each.get("ports")) for each in options.get("services", ())],
        options.get("forward", False),
        options.get("interfaces", ()),
        _ports(options.get("ports", ())),
        options.get("yields_forwarding", False),
        {str(ip_address(address)): name for address, name in options.get("links", {}).items()},
        openings(options["previous"]) if options.get("previous") else None,
        options.get("add_untried", False),
    )


def _ports(entries: Sequence[Mapping[str, str]]) -> List[VipPort]:
    return list(dict.fromkeys(normal_port(VipPort(**each)) for each in entries))


def normal_port(port: VipPort) -> VipPort:
    """Return a port in the form in which ports can be compared. Raises ValueError."""
    address = ip_address(port.address)
    source = ip_network(port.source or EVERYONE[address.version])
    if address.version != source.version or not re.fullmatch(r"\d+(-\d+)?", port.ports):
        raise ValueError(f"ports: {dict(port._asdict())}: expected a port or a range, and one version of IP")
    return port._replace(address=str(address), source=str(source) if source.prefixlen else "")


def version_of(address: str) -> int:
    return 6 if ":" in address else 4
