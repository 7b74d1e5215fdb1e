# SPDX-License-Identifier: GPL-3.0-or-later
"""What the control plane tells the fabric: a plain picture of who is attached where, with no cloud vocabulary left."""

from __future__ import annotations

from dataclasses import dataclass
from ipaddress import IPv4Address, IPv4Network, IPv6Address, IPv6Network


@dataclass(frozen=True)
class Admission:
    """Packets that may pass a port. `peer` is their far end: a network, or the ports of these VNICs.

    `ports` are the destination's, and `icmp` is a type, or a type and a code. What is None or empty does not matter.
    """

    peer: IPv4Network | IPv6Network | frozenset[str]
    protocol: int | None = None
    ports: tuple[int, int] | None = None
    source_ports: tuple[int, int] | None = None
    icmp: tuple[int, ...] = ()
    stateless: bool = False

    @property
    def covers(self) -> int | None:
        """The version of IP of which the rule matches every packet, if there is one."""
        if isinstance(self.peer, frozenset) or self.peer.prefixlen or self.protocol is not None:
            return None
        return self.peer.version


ANYTHING = (Admission(IPv4Network("0.0.0.0/0")), Admission(IPv6Network("::/0")))


@dataclass(frozen=True)
class Port:
    """A VNIC: the fabric's end of an instance's interface.

    `admits` has the rules for ingress, and `sends` those for egress. Other packets pass only as tracked answers.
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
    """Whether ICMP errors about a connection get in without a rule."""


@dataclass(frozen=True)
class Floating:
    """A secondary private IP or an IPv6 address. `vnic_id` is None while it is reserved but not attached.

    Without an address, it is only the target of rules.
    """

    private_ip_id: str
    address: IPv4Address | IPv6Address | None
    vnic_id: str | None


@dataclass(frozen=True)
class Rule:
    """Traffic entering the fabric from `subnet` for `destination` goes to the holder of `private_ip_id`.

    An id that is no Floating of the view (deleted), or one that is not attached, is a black hole. Without an id,
    the traffic goes where it would without any rules.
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
    """The subnet from which alone it can be reached. Peerings are not transitive."""


@dataclass(frozen=True)
class View:
    subnets: tuple[SubnetView, ...]
    ports: tuple[Port, ...]
    floatings: tuple[Floating, ...]
    rules: tuple[Rule, ...]
