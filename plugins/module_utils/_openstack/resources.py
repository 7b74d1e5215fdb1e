# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""The objects of Neutron, in the form that the plans need."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from ipaddress import ip_address, ip_network
from typing import Any, NamedTuple

from .._peers import SELF
from .._security_rules import Rule, number

# In such subnets, ports get addresses made from their MAC addresses, and no others.
_AUTOMATIC = ("slaac", "dhcpv6-stateless")


def canonical(address: str) -> str:
    """Return an address as Neutron returns it. Raises ValueError with what was expected."""
    try:
        return str(ip_address(address))
    except ValueError:
        raise ValueError("expected an IPv4 or IPv6 address without a prefix") from None


class Pair(NamedTuple):
    """An allowed address pair as Neutron has stored it: the address may be a range, in any spelling."""

    ip_address: str
    mac_address: str


@dataclass(frozen=True)
class Subnet:
    """A subnet. `automatic` tells that nobody can choose an address in it."""

    id: str
    network_id: str
    cidr: str
    gateway: str | None
    automatic: bool

    @classmethod
    def from_sdk(cls, found: Any) -> Subnet:
        """Read the SDK's object."""
        gateway = canonical(found.gateway_ip) if found.gateway_ip else None
        return cls(found.id, found.network_id, found.cidr, gateway, found.ipv6_address_mode in _AUTOMATIC)

    def __contains__(self, address: str) -> bool:
        return ip_address(address) in ip_network(self.cidr)


@dataclass(frozen=True)
class Port:
    """A port.

    :param addresses: its own addresses, with the IDs of their subnets
    :param revision: increases with each change; None if this cloud does not count them
    """

    id: str
    name: str
    network_id: str
    project_id: str
    mac_address: str
    addresses: Mapping[str, str]
    device_id: str = ""
    device_owner: str = ""
    description: str = ""
    tags: tuple[str, ...] = ()
    pairs: tuple[Pair, ...] = ()
    port_security: bool = True
    security_group_ids: tuple[str, ...] = ()
    revision: int | None = 0

    @classmethod
    def from_sdk(cls, found: Any) -> Port:
        """Read the SDK's object."""
        return cls(
            id=found.id,
            name=found.name or "",
            network_id=found.network_id,
            project_id=found.project_id,
            mac_address=found.mac_address,
            addresses={canonical(fixed["ip_address"]): fixed["subnet_id"] for fixed in found.fixed_ips},
            device_id=found.device_id or "",
            device_owner=found.device_owner or "",
            description=found.description or "",
            tags=tuple(found.tags or ()),
            pairs=tuple(Pair(p["ip_address"], p["mac_address"]) for p in found.allowed_address_pairs or ()),
            # Where it cannot be switched off, Neutron does not mention it.
            port_security=found.is_port_security_enabled is not False,
            security_group_ids=tuple(found.security_group_ids or ()),
            revision=found.revision_number,
        )

    def __str__(self) -> str:
        """Describe it for a message."""
        name = f"{self.name!r}, " if self.name else ""
        return f"port {self.id} ({name}{', '.join(self.addresses) or 'no address'}, network {self.network_id})"


@dataclass(frozen=True)
class FloatingIp:
    """A floating IP. `port_id` and `vip_address` tell to what it is assigned; they are None while it is unassigned."""

    id: str
    address: str
    network_id: str
    port_id: str | None
    vip_address: str | None = None
    description: str = ""
    tags: tuple[str, ...] = ()

    @classmethod
    def from_sdk(cls, found: Any) -> FloatingIp:
        """Read the SDK's object."""
        return cls(
            id=found.id,
            address=found.floating_ip_address,
            network_id=found.floating_network_id,
            port_id=found.port_id or None,
            vip_address=found.fixed_ip_address or None,
            description=found.description or "",
            tags=tuple(found.tags or ()),
        )


@dataclass(frozen=True)
class SecurityGroup:
    """A group, with its rules by ID."""

    id: str
    name: str
    rules: Mapping[str, Rule]
    description: str = ""
    tags: tuple[str, ...] = ()

    @classmethod
    def from_sdk(cls, found: Any) -> SecurityGroup:
        """Read the SDK's object."""
        rules = {rule["id"]: read_rule(rule) for rule in found.security_group_rules or ()}
        return cls(found.id, found.name, rules, found.description or "", tuple(found.tags or ()))


def read_rule(found: Mapping[str, Any]) -> Rule:
    """Read a rule of a group. The nodes of a cluster talk to each other over IPv4, so that goes without saying."""
    is_ipv6, group = found["ethertype"] == "IPv6", found["remote_group_id"] or found.get("remote_address_group_id")
    network = ip_network(found["remote_ip_prefix"] or ("::/0" if is_ipv6 else "0.0.0.0/0"), strict=False)
    low, high = found["port_range_min"], found["port_range_max"]
    return Rule(
        found["direction"],
        "all" if found["protocol"] in (None, "any", "0") else number(str(found["protocol"])),
        SELF if group == found["security_group_id"] else group or str(network),
        None if low is None else (int(low), int(low if high is None else high)),
        found["description"] or "",
        (("ethertype", "IPv6"),) if group and is_ipv6 else (),
    )


Tagged = Port | FloatingIp | SecurityGroup
