# SPDX-License-Identifier: GPL-3.0-or-later
"""The resources of the emulated OCI tenancy, as frozen dataclasses."""

from __future__ import annotations

from dataclasses import dataclass, field
from ipaddress import IPv4Address, IPv4Network, IPv6Address, IPv6Network
from typing import Literal, TypeVar

from lab.cloud.names import COMPARTMENT_ID
from lab.cloud.records import Tags, changed, new_etag, now
from lab.cloud.security import Memberships
from lab.topology import ocid

ADDRESSES_PER_VNIC = 65
"""The limit of private IPs per VNIC, including the primary one."""
IPV6_PER_VNIC = 32
VNICS_PER_INSTANCE = 8
"""The limit of a flexible shape with eight OCPUs."""

Action = Literal["START", "STOP", "SOFTSTOP", "RESET", "SOFTRESET"]
Lifetime = Literal["EPHEMERAL", "RESERVED"]
AttachmentState = Literal["ATTACHING", "ATTACHED", "DETACHING", "DETACHED"]


@dataclass(frozen=True)
class Instance:
    id: str
    name: str
    availability_domain: str
    lifecycle_state: str
    time_created: str
    fault_domain: str = "FAULT-DOMAIN-1"
    ssh_keys: str | None = None
    compartment_id: str = COMPARTMENT_ID
    defined_tags: Tags = field(default_factory=dict)
    etag: str = field(default_factory=new_etag)


@dataclass(frozen=True)
class Subnet:
    """A subnet. The API and the metadata service know its `further_cidrs`; the data plane does not."""

    id: str
    name: str
    cidr: IPv4Network
    gateway: IPv4Address
    ipv6: tuple[IPv6Network, ...]
    route_table_id: str
    security_list_ids: tuple[str, ...]
    time_created: str
    compartment_id: str = COMPARTMENT_ID
    prohibits_public_ips: bool = False
    further_cidrs: tuple[IPv4Network, ...] = ()
    etag: str = field(default_factory=new_etag)


@dataclass(frozen=True)
class Vnic:
    id: str
    instance_id: str
    instance: str
    interface: str
    index: int
    mac: str
    subnet_id: str
    address: IPv4Address
    availability_domain: str
    display_name: str
    time_created: str
    skip_source_dest_check: bool = False
    hostname_label: str | None = None
    route_table_id: str | None = None
    nsg_ids: Memberships = field(default_factory=dict)
    freeform_tags: Tags = field(default_factory=dict)
    defined_tags: Tags = field(default_factory=dict)
    etag: str = field(default_factory=new_etag)

    @property
    def is_primary(self) -> bool:
        return self.index == 0


@dataclass(frozen=True)
class VnicAttachment:
    id: str
    instance_id: str
    vnic_id: str
    subnet_id: str
    nic_index: int
    availability_domain: str
    time_created: str
    display_name: str | None = None
    lifecycle_state: AttachmentState = "ATTACHED"
    etag: str = field(default_factory=new_etag)


@dataclass(frozen=True, kw_only=True)
class Address:
    """A private IP or an IPv6 address. `vnic_id` is None for a reserved address that is not assigned."""

    id: str
    subnet_id: str
    vnic_id: str | None
    lifetime: Lifetime
    display_name: str
    time_created: str
    route_table_id: str | None = None
    prefix_length: int | None = None
    freeform_tags: Tags = field(default_factory=dict)
    defined_tags: Tags = field(default_factory=dict)
    etag: str = field(default_factory=new_etag)


@dataclass(frozen=True, kw_only=True)
class PrivateIp(Address):
    address: IPv4Address
    is_primary: bool = False
    availability_domain: str | None = None
    hostname_label: str | None = None


@dataclass(frozen=True, kw_only=True)
class Ipv6(Address):
    address: IPv6Address
    hostname: str | None = None


@dataclass(frozen=True)
class PublicIp:
    """A public IP; `private_ip_id` is None while it is assigned to nothing.

    It refers to the private IP's OCID, so it follows when that private IP moves.
    """

    id: str
    address: IPv4Address
    private_ip_id: str | None
    display_name: str
    time_created: str
    freeform_tags: Tags = field(default_factory=dict)
    defined_tags: Tags = field(default_factory=dict)
    lifetime: Lifetime = "RESERVED"
    compartment_id: str = COMPARTMENT_ID
    etag: str = field(default_factory=new_etag)


@dataclass(frozen=True)
class RouteRule:
    destination: IPv4Network
    network_entity_id: str
    description: str | None = None


@dataclass(frozen=True)
class Unbound:
    """A route from the topology file that is not active yet, because no private IP with the address `via` exists."""

    destination: IPv4Network
    via: IPv4Address


@dataclass(frozen=True)
class RouteTable:
    id: str
    subnet: str
    rules: tuple[RouteRule, ...]
    unbound: tuple[Unbound, ...]
    time_created: str
    etag: str = field(default_factory=new_etag)


AnyAddress = TypeVar("AnyAddress", PrivateIp, Ipv6)


def new_name(kind: str) -> str:
    return kind + now().translate({ord(c): None for c in "-:.TZ"})


def attachment_of(vnic: Vnic, state: AttachmentState, display_name: str | None = None) -> VnicAttachment:
    return VnicAttachment(
        ocid("vnicattachment", vnic.id),
        vnic.instance_id,
        vnic.id,
        vnic.subnet_id,
        vnic.index,
        vnic.availability_domain,
        vnic.time_created,
        display_name,
        state,
    )


def primary_of(vnic: Vnic) -> PrivateIp:
    return PrivateIp(
        id=ocid("privateip", vnic.id),
        subnet_id=vnic.subnet_id,
        vnic_id=vnic.id,
        address=vnic.address,
        is_primary=True,
        lifetime="EPHEMERAL",
        availability_domain=vnic.availability_domain,
        display_name=vnic.display_name,
        time_created=vnic.time_created,
    )


def bound(table: RouteTable, record: PrivateIp) -> RouteTable:
    """Return the route table with a real rule for each route that was waiting for this private IP to be created."""
    now = [u for u in table.unbound if u.via == record.address]
    if not now:
        return table
    rules = (*table.rules, *(RouteRule(u.destination, record.id) for u in now))
    return changed(table, rules=rules, unbound=tuple(u for u in table.unbound if u not in now))
