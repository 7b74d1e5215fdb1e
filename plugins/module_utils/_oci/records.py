# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""The objects of a virtual network, as the plans need them. A field that a response lacks is an `item.Unknown`."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from typing import Any, Literal

from .item import certain

Family = Literal["IPv4", "IPv6"]
# By namespace and key.
DefinedTags = Mapping[str, Mapping[str, str]]

PER_VNIC: Mapping[Family, int] = {"IPv4": 64, "IPv6": 32}
"""How many addresses a VNIC can hold, including its primary one."""

EPHEMERAL = "EPHEMERAL"
RESERVED = "RESERVED"


def family(address: str) -> Family:
    """Return the family of a valid address."""
    return "IPv6" if ":" in address else "IPv4"


def merged(found: DefinedTags, wanted: DefinedTags) -> DefinedTags:
    """Return the tags of an object with the wanted ones. It keeps its others, such as the tenancy's defaults."""
    # The cloud ignores the case of names, and answers with that of their definition.
    tags = {namespace: dict(keys) for namespace, keys in found.items()}
    for namespace, keys in wanted.items():
        own = tags.setdefault(_as_in(tags, namespace), {})
        own.update({_as_in(own, key): value for key, value in keys.items()})
    return tags


def _as_in(names: Iterable[str], name: str) -> str:
    return next((each for each in names if each.lower() == name.lower()), name)


@dataclass(frozen=True)
class PrivateIp:
    """A private IP object or an IPv6 object of the cloud.

    :param vnic_id: None while it is unassigned
    :param lifetime: None in regions without lifetimes, where all private IPs are ephemeral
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

    @property
    def family(self) -> Family:
        """Return the family of its address."""
        return family(self.address)

    def shown(self) -> dict[str, Any]:
        """Return it in the form in which the modules do."""
        keys = ("id", "subnet_id", "compartment_id", "vnic_id", "is_primary", "display_name")
        fields = {key: certain(getattr(self, key)) for key in keys}
        return {**fields, "lifetime": self.lifetime or EPHEMERAL, "tags": dict(self.tags)}


@dataclass(frozen=True)
class Subnet:
    """The VCN and compartment of a subnet, whether its VNICs can have public IPs, and its blocks of both families."""

    id: str
    vcn_id: str
    compartment_id: str
    prohibits_public_ips: bool = False
    cidrs: tuple[str, ...] = ()


@dataclass(frozen=True)
class Vnic:
    """A VNIC. With `skip_source_dest_check`, it can forward packets. `etag` guards a change against somebody else's."""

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


@dataclass(frozen=True)
class Route:
    """A rule of a route table, with its next hop."""

    table_id: str
    table: str
    destination: str
    network_entity_id: str
    description: str = ""

    def __str__(self) -> str:
        return f"the rule for {self.destination} of route table {self.table!r} ({self.table_id})"


@dataclass(frozen=True)
class Reference:
    """A reference to a private IP.

    :param id: the OCID of the route table or of the public IP
    :param name: the rule's destination, or the public IP's display name
    :param text: a description with both
    """

    id: str
    name: str
    text: str


@dataclass(frozen=True)
class Create:
    """Create an object at an address that has none.

    :param vnic_id: None for an unassigned one, which the cluster will assign
    :param fallback_vnic_id: its VNIC if the region turns out to reserve no private IPs; None if that is known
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
        """Return the family of its address."""
        return family(self.address)

    def unreserved(self) -> Create:
        """Return the same step for a region that cannot reserve private IPs, where an address needs a VNIC."""
        return replace(self, vnic_id=self.fallback_vnic_id, lifetime=EPHEMERAL, fallback_vnic_id=None)


@dataclass(frozen=True)
class PublicIp:
    """A public IP of the cloud. `private_ip_id` is the private IP that has it or is getting it."""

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
        """Return it in the form in which the modules do."""
        fields = {key: certain(getattr(self, key)) for key in ("id", "address", "private_ip_id", "display_name")}
        return {**fields, "tags": dict(self.tags)}
