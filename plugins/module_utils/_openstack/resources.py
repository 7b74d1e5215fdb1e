# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Records for Neutron's objects, as the planners use them."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass
from ipaddress import ip_address, ip_network
from typing import Any, NamedTuple

from .._cloud.ownership import CLUSTER_TAG
from .._peers import SELF
from .._response import ApiResponse
from .._security_rules import SecurityRule, protocol_number

# IPv6 address modes in which Neutron derives a port's address from its MAC address, and refuses a chosen address.
_AUTOMATIC = ("slaac", "dhcpv6-stateless")
BROUGHT = "cloudvip-brought"
# The fields that Neutron sends only if an API extension is enabled, with the extension's alias.
_EXTENSIONS = {
    "allowed_address_pairs": "allowed-address-pairs",
    "description": "standard-attr-description",
    "port_security_enabled": "port-security",
    "security_groups": "security-group",
    "tags": "standard-attr-tag",
}

# A function that returns whether Neutron has the API extension with the given alias.
HasExtension = Callable[[str], bool]


def canonical(address: str) -> str:
    """Return an address in the canonical form that Neutron uses. Raises ValueError if it is invalid."""
    try:
        return str(ip_address(address))
    except ValueError:
        raise ValueError("expected an IPv4 or IPv6 address without a prefix") from None


def _extended(found: ApiResponse, key: str, has: HasExtension, default: Any) -> Any:
    """Return a field that an API extension provides, or `default` without the extension. Raises ResponseFieldError."""
    return default if found.get(key) is None and not has(_EXTENSIONS[key]) else found[key]


def _text(found: ApiResponse, key: str, tags: Collection[str]) -> str:
    """Return an object's name or description. Null is read as "", except on a cluster's own objects, which set both."""
    is_own = BROUGHT not in tags and any(tag.startswith(f"{CLUSTER_TAG}=") for tag in tags)
    return str(found[key] if is_own else found.nullable(key) or "")


def _description(found: ApiResponse, has: HasExtension, tags: Collection[str]) -> str:
    return _text(found, "description", tags) if "description" in found or has(_EXTENSIONS["description"]) else ""


def _marks(found: ApiResponse, has: HasExtension) -> dict[str, Any]:
    """Return the description and the tags of an object."""
    tags = tuple(_extended(found, "tags", has, ()))
    return {"description": _description(found, has, tags), "tags": tags}


class Pair(NamedTuple):
    """An allowed address pair as Neutron stores it. `ip_address` may be a CIDR block, and is not normalised."""

    ip_address: str
    mac_address: str


@dataclass(frozen=True)
class NeutronSubnet:
    """A subnet. `automatic` means that Neutron derives its addresses by SLAAC, so a fixed IP cannot be chosen."""

    id: str
    network_id: str
    cidr: str
    gateway: str | None
    automatic: bool

    @classmethod
    def read(cls, found: ApiResponse) -> NeutronSubnet:
        """Parse a subnet from a Neutron response. Raises ResponseFieldError."""
        gateway = found.nullable("gateway_ip")
        cidr = found["cidr"]
        automatic = ":" in cidr and found.nullable("ipv6_address_mode") in _AUTOMATIC
        return cls(found["id"], found["network_id"], cidr, canonical(gateway) if gateway else None, automatic)

    def __contains__(self, address: str) -> bool:
        return ip_address(address) in ip_network(self.cidr)


@dataclass(frozen=True)
class NeutronPort:
    """A Neutron port.

    :param addresses: the subnet ID of each of the port's fixed IPs, by address
    :param revision: increases with each update; None if the cloud has no revision numbers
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
    def read(cls, found: ApiResponse, has: HasExtension) -> NeutronPort:
        """Parse a port from a Neutron response. Raises ResponseFieldError."""
        marks = _marks(found, has)
        pairs = _extended(found, "allowed_address_pairs", has, ())
        return cls(
            id=found["id"],
            name=_text(found, "name", marks["tags"]),
            network_id=found["network_id"],
            # Older Neutron releases call this field tenant_id.
            project_id=found.get("project_id") or found.get("tenant_id") or found["project_id"],
            mac_address=found["mac_address"],
            addresses={canonical(fixed["ip_address"]): fixed["subnet_id"] for fixed in found["fixed_ips"]},
            device_id=found["device_id"],
            device_owner=found["device_owner"],
            pairs=tuple(Pair(pair["ip_address"], pair["mac_address"]) for pair in pairs),
            # Without the port-security extension, port security is always on.
            port_security=_extended(found, "port_security_enabled", has, True),
            security_group_ids=tuple(_extended(found, "security_groups", has, ())),
            revision=found.get("revision_number"),
            **marks,
        )

    def __str__(self) -> str:
        name = f"{self.name!r}, " if self.name else ""
        return f"port {self.id} ({name}{', '.join(self.addresses) or 'no address'}, network {self.network_id})"


@dataclass(frozen=True)
class FloatingIp:
    """A floating IP. `port_id` and `vip_address` are its port and fixed IP, or None while it is unassigned."""

    id: str
    address: str
    network_id: str
    port_id: str | None
    vip_address: str | None = None
    description: str = ""
    tags: tuple[str, ...] = ()

    @classmethod
    def read(cls, found: ApiResponse, has: HasExtension) -> FloatingIp:
        """Parse a floating IP from a Neutron response. Raises ResponseFieldError."""
        is_assigned = found.nullable("port_id") or found.get("fixed_ip_address")
        return cls(
            id=found["id"],
            address=found["floating_ip_address"],
            network_id=found["floating_network_id"],
            port_id=found["port_id"] if is_assigned else None,
            vip_address=found["fixed_ip_address"] if is_assigned else None,
            **_marks(found, has),
        )


@dataclass(frozen=True)
class SecurityGroup:
    """A Neutron security group. `rules` is keyed by rule ID."""

    id: str
    name: str
    rules: Mapping[str, SecurityRule]
    description: str = ""
    tags: tuple[str, ...] = ()
    is_stateless: bool = False

    @classmethod
    def read(cls, found: ApiResponse, has: HasExtension) -> SecurityGroup:
        """Parse a security group from a Neutron response. Raises ResponseFieldError."""
        rules = {rule["id"]: read_rule(rule, has) for rule in found["security_group_rules"]}
        return cls(found["id"], found["name"], rules, **_marks(found, has), is_stateless=found.get("stateful") is False)


def read_rule(found: ApiResponse, has: HasExtension) -> SecurityRule:
    """Parse a security group rule, in which a null field means "any".

    If the peer is a group, the result is an IPv4 rule unless it has the extra field `ethertype`.
    """
    is_ipv6 = found["ethertype"] == "IPv6"
    group = found.nullable("remote_group_id") or found.get("remote_address_group_id")
    network = ip_network(found.nullable("remote_ip_prefix") or ("::/0" if is_ipv6 else "0.0.0.0/0"), strict=False)
    protocol, low, high = map(found.nullable, ("protocol", "port_range_min", "port_range_max"))
    return SecurityRule(
        found["direction"],
        "all" if protocol in (None, "any", "0") else protocol_number(str(protocol)),
        SELF if group == found["security_group_id"] else group or str(network),
        None if low is None else (int(low), int(low if high is None else high)),
        _description(found, has, ()),
        (("ethertype", "IPv6"),) if group and is_ipv6 else (),
    )


Tagged = NeutronPort | FloatingIp | SecurityGroup
