# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Records for OCI's network objects, as the planners use them. A field missing from a response is an `item.Unknown`."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, Literal

from .item import require_known

Family = Literal["IPv4", "IPv6"]
# Defined tags: the values by namespace, then by key.
DefinedTags = Mapping[str, Mapping[str, str]]

PER_VNIC: Mapping[Family, int] = {"IPv4": 65, "IPv6": 32}
"""How many addresses a VNIC can hold, including its primary one."""
GROUPS_PER_VNIC = 5

EPHEMERAL = "EPHEMERAL"
RESERVED = "RESERVED"


def family(address: str) -> Family:
    """Return "IPv4" or "IPv6" for a valid address."""
    return "IPv6" if ":" in address else "IPv4"


def merged(found: DefinedTags, wanted: DefinedTags) -> DefinedTags:
    """Return the defined tags `found`, updated with `wanted`. Other tags, such as the tenancy's defaults, are kept."""
    # OCI treats namespaces and keys as case-insensitive, and returns them as spelled in the tag's definition.
    tags = {namespace: dict(keys) for namespace, keys in found.items()}
    for namespace, keys in wanted.items():
        own = tags.setdefault(_as_in(tags, namespace), {})
        own.update({_as_in(own, key): value for key, value in keys.items()})
    return tags


def _as_in(names: Iterable[str], name: str) -> str:
    return next((each for each in names if each.lower() == name.lower()), name)


@dataclass(frozen=True)
class PrivateIpRecord:
    """An OCI private IP or IPv6 object.

    :param vnic_id: None while the address is unassigned
    :param lifetime: None in regions without reserved private IPs, where all private IPs are ephemeral
    :param prefix_length: of the range of addresses that begins at `address`; None for a single address
    :param route_table_id: the route table that replaces the VNIC's and the subnet's, if any
    """

    id: str
    address: str
    subnet_id: str
    vnic_id: str | None
    is_primary: bool
    lifetime: str | None
    display_name: str
    tags: Mapping[str, str] = field(default_factory=dict)
    compartment_id: str | None = None
    defined_tags: DefinedTags = field(default_factory=dict)
    prefix_length: int | None = None
    route_table_id: str | None = None

    @property
    def family(self) -> Family:
        return family(self.address)

    def shown(self) -> dict[str, Any]:
        """Return the private IP in the format of the modules' results."""
        keys = ("id", "subnet_id", "compartment_id", "vnic_id", "is_primary", "display_name")
        fields = {key: require_known(getattr(self, key)) for key in keys}
        return {**fields, "lifetime": self.lifetime or EPHEMERAL, "tags": dict(self.tags)}


@dataclass(frozen=True)
class OciSubnet:
    """A subnet. `cidrs` has both its IPv4 and its IPv6 blocks."""

    id: str
    vcn_id: str
    compartment_id: str
    prohibits_public_ips: bool = False
    cidrs: tuple[str, ...] = ()
    security_list_ids: Sequence[str] = ()
    name: str = ""
    route_table_id: str | None = None


@dataclass(frozen=True)
class Vnic:
    """A VNIC. `skip_source_dest_check` lets it forward packets; `etag` makes a write fail after a concurrent change."""

    id: str
    subnet_id: str
    display_name: str
    skip_source_dest_check: bool
    compartment_id: str
    mac_address: str
    private_ip: str | None
    is_primary: bool
    tags: Mapping[str, str]
    group_ids: tuple[str, ...]
    etag: str | None = field(compare=False)
    route_table_id: str | None = field(default=None, kw_only=True)


@dataclass(frozen=True)
class ListedRouteRule:
    """A route rule. `table` is the route table's display name, and `network_entity_id` is the next hop."""

    table_id: str
    table: str
    destination: str
    network_entity_id: str
    description: str = ""

    def __str__(self) -> str:
        return f"the rule for {self.destination} of route table {self.table!r} ({self.table_id})"


@dataclass(frozen=True)
class Reference:
    """A route rule or a public IP that points at a private IP.

    :param id: the OCID of the route table or of the public IP
    :param name: the rule's destination, or the public IP's display name
    :param text: a description of the rule or the public IP, for messages
    """

    id: str
    name: str
    text: str


@dataclass(frozen=True)
class NewPrivateIp:
    """The parameters for creating a private IP.

    :param vnic_id: None creates it unassigned; a node assigns it later
    :param fallback_vnic_id: the VNIC to use if the region turns out not to support reserved private IPs; None if there
        is no need to fall back
    """

    subnet_id: str
    address: str
    vnic_id: str | None
    lifetime: str
    display_name: str | None
    tags: Mapping[str, str]
    fallback_vnic_id: str | None
    defined_tags: DefinedTags = field(default_factory=dict)

    @property
    def family(self) -> Family:
        return family(self.address)

    def unreserved(self) -> NewPrivateIp:
        """Return the parameters for a region without reserved private IPs: ephemeral, and on the fallback VNIC."""
        return replace(self, vnic_id=self.fallback_vnic_id, lifetime=EPHEMERAL, fallback_vnic_id=None)


@dataclass(frozen=True)
class PublicIp:
    """A public IP. `private_ip_id` is the private IP that it is assigned to, or is being assigned to."""

    id: str
    address: str
    private_ip_id: str | None
    lifetime: str
    lifecycle_state: str
    display_name: str
    tags: Mapping[str, str] = field(default_factory=dict)
    defined_tags: DefinedTags = field(default_factory=dict)

    def __str__(self) -> str:
        return f"{self.address} ({self.id})"

    def shown(self) -> dict[str, Any]:
        """Return the public IP in the format of the modules' results."""
        fields = {key: require_known(getattr(self, key)) for key in ("id", "address", "private_ip_id", "display_name")}
        return {**fields, "tags": dict(self.tags)}
