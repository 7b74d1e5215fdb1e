# SPDX-License-Identifier: GPL-3.0-or-later
"""A cloud-neutral description of subnets, ports, floating addresses and routes, which the emulated network applies."""

from __future__ import annotations

from dataclasses import dataclass
from ipaddress import IPv4Address, IPv4Network, IPv6Address, IPv6Network


@dataclass(frozen=True)
class Admission:
    """A security rule that allows packets through a port. `peer` is the remote end: a network, or a set of VNIC IDs.

    `ports` are the destination ports, and `icmp` is a type, or a type and a code. None or empty matches anything.
    """

    peer: IPv4Network | IPv6Network | frozenset[str]
    protocol: int | None = None
    ports: tuple[int, int] | None = None
    source_ports: tuple[int, int] | None = None
    icmp: tuple[int, ...] = ()
    stateless: bool = False

    @property
    def covers(self) -> int | None:
        """The IP version (4 or 6) if the rule matches all packets of that version, otherwise None."""
        if isinstance(self.peer, frozenset) or self.peer.prefixlen or self.protocol is not None:
            return None
        return self.peer.version


ANYTHING = (Admission(IPv4Network("0.0.0.0/0")), Admission(IPv6Network("::/0")))


@dataclass(frozen=True)
class Port:
    """A VNIC, as a port of the emulated network.

    `admits` has the ingress security rules, and `sends` the egress rules. Other packets only pass as replies in a
    tracked connection.
    """

    vnic_id: str
    instance: str
    interface: str
    mac: str
    address: IPv4Address
    subnet: str
    forwards: bool
    """skipSourceDestCheck: the instance may send and receive packets that are not its own."""
    admits: tuple[Admission, ...] = ANYTHING
    sends: tuple[Admission, ...] = ANYTHING
    ipv6: IPv6Address | None = None
    admits_errors: bool = False
    """Whether ICMP errors about an existing connection are let in even if no security rule allows them."""


@dataclass(frozen=True)
class Floating:
    """A secondary private IP or an IPv6 address. `vnic_id` is None while it is reserved but not attached.

    An entry without an address only serves as the target of route rules.
    """

    private_ip_id: str
    address: IPv4Address | IPv6Address | None
    vnic_id: str | None


@dataclass(frozen=True)
class Rule:
    """Traffic entering the fabric from `subnet` for `destination` goes to the holder of `private_ip_id`.

    The rule drops the traffic if that private IP is not in the view (deleted) or not attached. Without a
    `private_ip_id`, the traffic is routed as if there were no rules.
    """

    subnet: str
    destination: IPv4Network
    private_ip_id: str | None


@dataclass(frozen=True)
class SubnetView:
    name: str
    cidr: IPv4Network
    gateway: IPv4Address
    ipv6: IPv6Network | None = None
    behind: str | None = None
    """If set, only this other subnet can reach this one. That emulates a VCN peering, which is not transitive."""


@dataclass(frozen=True)
class View:
    subnets: tuple[SubnetView, ...]
    ports: tuple[Port, ...]
    floatings: tuple[Floating, ...]
    rules: tuple[Rule, ...]
