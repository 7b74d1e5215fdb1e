# SPDX-License-Identifier: GPL-3.0-or-later
"""Create and delete subnets, route tables, security lists and instances, and update the lab's topology to match."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace
from ipaddress import IPv4Network

from lab import topology
from lab.cloud.errors import ApiError, invalid
from lab.cloud.records import added, changed, find, now, without
from lab.cloud.security import LISTS_PER_SUBNET, SecurityList
from lab.cloud.state.objects import Instance, RouteTable, Subnet, Vnic, attachment_of, primary_of
from lab.cloud.state.vnics import Vnics


def refuse_in_use(key: str, users: list[str]) -> None:
    """Raise ApiError 409 if the resource `key`, which is to be deleted, is still in use by any resource in `users`."""
    if users:
        raise ApiError(409, "Conflict", f"{key} cannot be deleted while {users[0]} refers to it.")


class Building(Vnics):
    # Whether the tenancy has the limit imds-disable-v1, which refuses a launch with version 1 of the metadata service.
    refuses_legacy_imds = True

    def add_route_table(self, key: str, name: str) -> None:
        table = RouteTable(key, name, (), (), now())
        self._state = replace(self._state, route_tables=added(self.route_tables, table))

    async def delete_route_table(self, key: str) -> None:
        refuse_in_use(key, [s.id for s in self.subnets.values() if s.route_table_id == key])
        self._state = replace(self._state, route_tables=without(self.route_tables, key))

    async def put_security_list(self, record: SecurityList) -> None:
        self.security_lists[record.id] = record
        await self._commit(self._state)

    async def delete_security_list(self, key: str) -> None:
        refuse_in_use(key, [s.id for s in self.subnets.values() if key in s.security_list_ids])
        del self.security_lists[key]

    def _lists(self, list_ids: Sequence[str]) -> tuple[str, ...]:
        if not 1 <= len(list_ids) <= LISTS_PER_SUBNET:
            raise invalid(f"A subnet has from 1 to {LISTS_PER_SUBNET} security lists.")
        return tuple(find(self.security_lists, key).id for key in list_ids)

    async def set_security_lists(self, subnet: Subnet, list_ids: Sequence[str]) -> None:
        self.subnets[subnet.id] = changed(subnet, security_list_ids=self._lists(list_ids))
        await self._commit(self._state)

    async def add_subnet(
        self, name: str, cidr: IPv4Network, table_id: str, list_ids: Sequence[str], *, private: bool
    ) -> None:
        if any(cidr.overlaps(s.cidr) for s in self.subnets.values()):
            raise invalid(f"The CIDR {cidr} overlaps that of another subnet.")
        table = find(self.route_tables, table_id)
        lists = self._lists(list_ids)
        shape = topology.Subnet(name, cidr, (), (), ())
        self.subnets[shape.id] = Subnet(
            shape.id, name, cidr, shape.gateway, (), table.id, lists, now(), prohibits_public_ips=private
        )
        await self._reshape(replace(self.topology, subnets=(*self.topology.subnets, shape)))

    async def delete_subnet(self, key: str) -> None:
        refuse_in_use(key, [p.id for p in self.private_ips.values() if p.subnet_id == key])
        del self.subnets[key]
        await self._reshape(replace(self.topology, subnets=tuple(s for s in self.topology.subnets if s.id != key)))

    async def launch(self, instance: Instance, subnet_id: str, address: str | None, *, public: bool) -> None:
        name = instance.name
        domain = instance.availability_domain
        subnet = find(self.subnets, subnet_id)
        if not re.fullmatch(r"[a-z][a-z0-9-]{0,30}", name):
            raise invalid(f"The lab takes the displayName {name!r} for a host name, which it is not.")
        spec = topology.VnicSpec("ens3", subnet.name, self._address(subnet, address), name)
        vnic = Vnic(
            spec.id, instance.id, name, spec.interface, 0, spec.mac, subnet.id, spec.address, domain, name, now()
        )
        self.instances[instance.id] = instance
        self._state = replace(
            self._state,
            vnics=added(self.vnics, vnic),
            private_ips=added(self.private_ips, primary_of(vnic)),
            attachments=added(self.attachments, attachment_of(vnic, "ATTACHED")),
        )
        node = topology.Instance(name, domain[domain.rindex("AD-") :], True, (spec,))
        await self._reshape(replace(self.topology, instances=(*self.topology.instances, node)))
        if public:
            await self.create_public_ip(primary_of(vnic).id, lifetime="EPHEMERAL")

    async def delete_instance(self, key: str) -> None:
        """Terminate an instance, and remove its machine and its ephemeral public IP."""
        await self.terminate(find(self.instances, key).name)
        kept = (p for p in self.public_ips.values() if p.lifetime == "RESERVED" or p.private_ip_id in self.private_ips)
        self._state = replace(self._state, public_ips=added({}, *kept))
        await self._reshape(replace(self.topology, instances=tuple(i for i in self.topology.instances if i.id != key)))

    async def _reshape(self, shape: topology.Topology) -> None:
        self.topology = shape
        await self._commit(self._state)
        await self.effects.reshape(self.topology)
