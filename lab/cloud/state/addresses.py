# SPDX-License-Identifier: GPL-3.0-or-later
"""The operations of the emulated OCI control plane on private IPs, IPv6 addresses and public IPs."""

from __future__ import annotations

import secrets
from collections.abc import Callable, Coroutine, Mapping
from dataclasses import dataclass, replace
from functools import partialmethod
from ipaddress import IPv4Address, IPv6Address
from typing import Any, Generic, Literal, TypeAlias, TypeVar

from lab.cloud.errors import ApiError, invalid, missing, not_found
from lab.cloud.names import COMPARTMENT_ID
from lab.cloud.records import Tags, added, changed, find, now, without
from lab.cloud.state.network import Network, State
from lab.cloud.state.objects import (
    ADDRESSES_PER_VNIC,
    IPV6_PER_VNIC,
    Address,
    AnyAddress,
    Ipv6,
    Lifetime,
    PrivateIp,
    PublicIp,
    Subnet,
    bound,
    new_name,
)
from lab.topology import PUBLIC_ADDRESSES, ocid

PUBLIC_IPS = 50
"""The region's limit of reserved public IPs."""
_NOT_RESERVED = "A private IP that is not assigned to a VNIC must have the lifetime RESERVED."


@dataclass(frozen=True)
class AddressKind(Generic[AnyAddress]):
    """The differences between private IPs and IPv6 addresses in the control plane.

    :param name: the resource type in OCIDs, and the prefix of generated display names
    :param record: the record's class
    :param records: the field of State that stores the records
    :param per_vnic: the limit per VNIC, including its primary address
    """

    name: str
    record: Callable[..., AnyAddress]
    records: Literal["private_ips", "ipv6s"]
    per_vnic: int


PRIVATE_IP = AddressKind("privateip", PrivateIp, "private_ips", ADDRESSES_PER_VNIC)
IPV6 = AddressKind("ipv6", Ipv6, "ipv6s", IPV6_PER_VNIC)

_Result = TypeVar("_Result")
_Method: TypeAlias = partialmethod[Coroutine[Any, Any, _Result]]


class Addresses(Network):
    async def create_address(
        self,
        kind: AddressKind[AnyAddress],
        *,
        vnic_id: str | None = None,
        subnet_id: str | None = None,
        address: str | None = None,
        prefix: str | None = None,
        lifetime: Lifetime | None = None,
        display_name: str | None = None,
        **fields: Any,
    ) -> AnyAddress:
        """Create a secondary address on a VNIC, or a reserved one in a subnet. Without `address`, pick a free one.

        `prefix` selects one of the subnet's IPv6 prefixes. `fields` are further fields of the record.
        """
        subnet, lifetime = self._place(vnic_id, subnet_id, lifetime)
        if vnic_id:
            self._check_room(kind, vnic_id)
        chosen = self._ipv6_address(subnet, address, prefix) if kind is IPV6 else self._address(subnet, address)
        record = kind.record(
            id=ocid(kind.name, f"{chosen}/{secrets.token_hex(8)}"),
            subnet_id=subnet.id,
            vnic_id=vnic_id,
            address=chosen,
            lifetime=lifetime,
            display_name=display_name or new_name(kind.name),
            time_created=now(),
            **fields,
        )
        await self._put(kind, record)
        return record

    def addresses(self, kind: AddressKind[AnyAddress]) -> Mapping[str, AnyAddress]:
        records: Mapping[str, AnyAddress] = getattr(self._state, kind.records)
        return records

    def _with(self, kind: AddressKind[Any], records: Mapping[str, Any]) -> State:
        changes: dict[str, Any] = {kind.records: records}
        return replace(self._state, **changes)

    async def _put(self, kind: AddressKind[AnyAddress], record: AnyAddress) -> None:
        state = self._with(kind, added(self.addresses(kind), record))
        if isinstance(record, PrivateIp):
            state = replace(state, route_tables={k: bound(t, record) for k, t in state.route_tables.items()})
        await self._commit(state)

    def _place(self, vnic_id: str | None, subnet_id: str | None, lifetime: Lifetime | None) -> tuple[Subnet, Lifetime]:
        """Return the subnet and the lifetime of a new address. Raises ApiError."""
        if vnic_id is None and subnet_id is None:
            raise missing("This request is missing one of the following arguments: subnetId, vnicId, vlanId.")
        vnic = None if vnic_id is None else find(self._state.vnics, vnic_id)
        subnet = self.subnets.get(vnic.subnet_id if vnic else str(subnet_id))
        if subnet is None:
            raise not_found()
        if subnet_id is not None and subnet_id != subnet.id:
            raise invalid(f"The VNIC {vnic_id} is not in the subnet {subnet_id}.")
        lifetime = lifetime or ("EPHEMERAL" if vnic else "RESERVED")
        if vnic is None and lifetime != "RESERVED":
            raise invalid(_NOT_RESERVED)
        return subnet, lifetime

    def _check_room(self, kind: AddressKind[Any], vnic_id: str) -> None:
        if sum(r.vnic_id == vnic_id for r in self.addresses(kind).values()) >= kind.per_vnic:
            message = f"The VNIC {vnic_id} has the maximum number of addresses ({kind.per_vnic})."
            raise ApiError(400, "LimitExceeded", message)

    def _check_move(self, kind: AddressKind[AnyAddress], record: AnyAddress, changes: Mapping[str, Any]) -> None:
        vnic_id = changes.get("vnic_id", record.vnic_id)
        if vnic_id is not None and vnic_id != record.vnic_id:
            if find(self._state.vnics, vnic_id).subnet_id != record.subnet_id:
                raise invalid(f"The VNIC {vnic_id} is not in the subnet {record.subnet_id} of the private IP.")
            self._check_room(kind, vnic_id)
        if vnic_id is None and changes.get("lifetime") == "EPHEMERAL":
            raise invalid(_NOT_RESERVED)

    def _address(self, subnet: Subnet, wanted: str | None) -> IPv4Address:
        used = {p.address for p in self._state.private_ips.values() if p.subnet_id == subnet.id}
        # A subnet's first two addresses and its last one belong to the cloud.
        first = subnet.gateway + 1
        last = subnet.cidr.broadcast_address - 1
        if wanted is None:
            candidates = (IPv4Address(n) for n in range(int(first), int(last) + 1))
            free = next((a for a in candidates if a not in used), None)
            if free is None:
                raise ApiError(400, "LimitExceeded", f"The subnet {subnet.id} has no free private IP.")
            return free
        try:
            address = IPv4Address(wanted)
        except ValueError as error:
            raise invalid(f"{wanted!r} is not an IPv4 address.") from error
        if not any(block[1] < address < block[-1] for block in (subnet.cidr, *subnet.further_cidrs)):
            raise invalid(f"The private IP {address} is not an available address of the subnet's CIDR {subnet.cidr}.")
        if address in used:
            raise ApiError(409, "Conflict", f"The private IP {address} is already in use in the subnet {subnet.id}.")
        return address

    def _ipv6_address(self, subnet: Subnet, wanted: str | None, prefix: str | None) -> IPv6Address:
        if not subnet.ipv6:
            raise invalid(f"The subnet {subnet.id} is not enabled for IPv6.")
        if prefix is None and len(subnet.ipv6) > 1:
            raise missing(f"The attribute ipv6SubnetCidr is missing: the subnet {subnet.id} has several prefixes.")
        network = next((n for n in subnet.ipv6 if prefix in (None, str(n))), None)
        if network is None:
            raise invalid(f"{prefix} is no prefix of the subnet {subnet.id}.")
        if wanted is None:
            return network[secrets.randbits(64)]
        try:
            address = IPv6Address(wanted)
        except ValueError as error:
            raise invalid(f"{wanted!r} is not an IPv6 address.") from error
        if address not in network:
            raise invalid(f"The IPv6 {address} is not in the subnet's prefix {network}.")
        if any(p.address == address for p in self._state.ipv6s.values()):
            raise ApiError(409, "Conflict", f"The IPv6 {address} is already in use in the subnet {subnet.id}.")
        return address

    def _secondary(self, kind: AddressKind[AnyAddress], key: str, if_match: str | None, verb: str) -> AnyAddress:
        record = find(self.addresses(kind), key, if_match)
        if isinstance(record, PrivateIp) and record.is_primary:
            raise invalid(f"The private IP {record.id} is the primary one of its VNIC and cannot be {verb}.")
        return record

    async def update_address(
        self, kind: AddressKind[AnyAddress], key: str, changes: Mapping[str, Any], if_match: str | None = None
    ) -> AnyAddress:
        """Update the record's fields in `changes`. A new `vnic_id` moves the address to another VNIC of its subnet."""
        record = self._secondary(kind, key, if_match, "updated")
        self._check_move(kind, record, changes)
        record = changed(record, **changes)
        await self._put(kind, record)
        return record

    async def detach_address(self, kind: AddressKind[AnyAddress], key: str, if_match: str | None = None) -> AnyAddress:
        """Unassign a reserved address from its VNIC, without deleting it."""
        record = self._secondary(kind, key, if_match, "detached")
        _check_detach(record)
        record = changed(record, vnic_id=None)
        await self._put(kind, record)
        return record

    async def delete_address(self, kind: AddressKind[Any], key: str, if_match: str | None = None) -> None:
        """Unassign and delete an address. Route rules that point at it remain, and drop their packets."""
        record = self._secondary(kind, key, if_match, "deleted")
        await self._commit(self._with(kind, without(self.addresses(kind), record.id)))
        orphans = [changed(p, private_ip_id=None) for p in self.public_ips.values() if p.private_ip_id == record.id]
        self._state = replace(self._state, public_ips=added(self._state.public_ips, *orphans))

    create_private_ip: _Method[PrivateIp] = partialmethod(create_address, PRIVATE_IP)
    update_private_ip: _Method[PrivateIp] = partialmethod(update_address, PRIVATE_IP)
    detach_private_ip: _Method[PrivateIp] = partialmethod(detach_address, PRIVATE_IP)
    delete_private_ip: _Method[None] = partialmethod(delete_address, PRIVATE_IP)
    create_ipv6: _Method[Ipv6] = partialmethod(create_address, IPV6)
    update_ipv6: _Method[Ipv6] = partialmethod(update_address, IPV6)
    detach_ipv6: _Method[Ipv6] = partialmethod(detach_address, IPV6)
    delete_ipv6: _Method[None] = partialmethod(delete_address, IPV6)

    async def create_public_ip(
        self,
        private_ip_id: str | None = None,
        display_name: str | None = None,
        freeform_tags: Tags | None = None,
        defined_tags: Tags | None = None,
        lifetime: Lifetime = "RESERVED",
        compartment_id: str = COMPARTMENT_ID,
    ) -> PublicIp:
        """Create a public IP with the next free address.

        It is only ephemeral if it is created by an instance's launch.
        """
        self._check_assignment(private_ip_id)
        used = {p.address for p in self.public_ips.values()}
        if len(used) >= PUBLIC_IPS:
            raise ApiError(400, "LimitExceeded", f"The region has the maximum number of public IPs ({PUBLIC_IPS}).")
        address = next(a for a in PUBLIC_ADDRESSES.hosts() if a not in used)
        record = PublicIp(
            ocid("publicip", f"{address}/{secrets.token_hex(8)}"),
            address,
            private_ip_id,
            display_name or new_name("publicip"),
            now(),
            freeform_tags or {},
            defined_tags or {},
            lifetime,
            compartment_id,
        )
        await self._set_public_ips(added(self._state.public_ips, record))
        return record

    def _check_assignment(self, private_ip_id: str | None) -> None:
        if private_ip_id is None:
            return
        subnet = self.subnets[find(self._state.private_ips, private_ip_id).subnet_id]
        if subnet.prohibits_public_ips:
            # Oracle documents neither the code nor the message of this error.
            raise invalid(f"The subnet {subnet.id} of the private IP {private_ip_id} prohibits public IPs.")
        if any(p.private_ip_id == private_ip_id for p in self.public_ips.values()):
            raise ApiError(409, "Conflict", f"The private IP {private_ip_id} already has a public IP.")

    async def update_public_ip(
        self, public_ip_id: str, changes: Mapping[str, Any], if_match: str | None = None
    ) -> PublicIp:
        """Update the PublicIp fields in `changes`. Setting `private_ip_id` to None unassigns the public IP."""
        record = find(self._state.public_ips, public_ip_id, if_match)
        if changes.get("private_ip_id") != record.private_ip_id:
            self._check_assignment(changes.get("private_ip_id"))
        record = changed(record, **changes)
        await self._set_public_ips(added(self._state.public_ips, record))
        return record

    async def delete_public_ip(self, public_ip_id: str, if_match: str | None = None) -> None:
        """Unassign and delete a public IP. Raises ApiError: 404 if it is missing, 412 for a wrong ETag."""
        record = find(self._state.public_ips, public_ip_id, if_match)
        await self._set_public_ips(without(self._state.public_ips, record.id))

    async def _set_public_ips(self, records: Mapping[str, PublicIp]) -> None:
        self._state = replace(self._state, public_ips=records)
        # Without an internet gateway, public IPs have no effect on the data plane.
        if self.gateway_id:
            await self._commit(self._state)


def _check_detach(record: Address) -> None:
    if record.lifetime != "RESERVED":
        raise invalid(f"The private IP {record.id} is ephemeral; only a reserved one can be detached.")
    if record.vnic_id is None:
        raise invalid(f"The private IP {record.id} is not assigned to a VNIC.")
