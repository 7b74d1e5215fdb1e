# SPDX-License-Identifier: GPL-3.0-or-later
"""The network state of the emulated OCI, and how changes of it are applied to the data plane."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from ipaddress import IPv6Address
from typing import Any, Protocol

from lab.cloud.iam import Iam
from lab.cloud.names import COMPARTMENT_ID, availability_domain
from lab.cloud.power import SlowPower
from lab.cloud.records import new_etag, now
from lab.cloud.security import Direction, Groups, SecurityList, admissions, listed
from lab.cloud.state.objects import (
    Action,
    Instance,
    Ipv6,
    PrivateIp,
    PublicIp,
    RouteTable,
    Subnet,
    Unbound,
    Vnic,
    VnicAttachment,
    attachment_of,
    bound,
    primary_of,
)
from lab.fabric.view import Admission, Floating, Port, Rule, SubnetView, View
from lab.topology import Topology, ocid


class Effects(Protocol):
    """The interface through which the emulated cloud API reconfigures the network and powers the nodes."""

    async def apply(self, view: View) -> None:
        """Configure the data plane according to `view`, and return when that has taken effect.

        An exception rolls the change back: `apply` is called again at once with the previous view, and has to cope with
        a partly applied change.
        """

    async def power(self, instance: str, action: Action) -> None:
        """Begin a power action. The outcome is reported by `Cloud.set_instance_state`."""

    async def reshape(self, topology: Topology) -> None:
        """Start booting the topology's new nodes, and remove the nodes that it no longer has."""


class NullEffects:
    """An implementation of Effects for tests, which only records the calls."""

    def __init__(self) -> None:
        self.views: list[View] = []
        self.actions: list[tuple[str, str]] = []

    async def apply(self, view: View) -> None:
        self.views.append(view)

    async def power(self, instance: str, action: Action) -> None:
        self.actions.append((instance, action))

    async def reshape(self, topology: Topology) -> None:
        self.actions += [(node.name, "EXIST") for node in topology.nodes]


@dataclass(frozen=True)
class State:
    vnics: Mapping[str, Vnic]
    private_ips: Mapping[str, PrivateIp]
    route_tables: Mapping[str, RouteTable]
    attachments: Mapping[str, VnicAttachment]
    ipv6s: Mapping[str, Ipv6] = field(default_factory=dict)
    public_ips: Mapping[str, PublicIp] = field(default_factory=dict)
    network_security_groups: Groups = field(default_factory=dict)


class Network:
    def __init__(
        self, topology: Topology, effects: Effects, on_event: Callable[[dict[str, Any]], None] | None = None
    ) -> None:
        self.topology = topology
        self.reserved_private_ips = True
        self.effects = effects
        self.on_event = on_event or (lambda _event: None)
        self._lock = asyncio.Lock()
        self._asked = self._in_force = self._undone = 0
        self._failure = Exception()
        self._created = now()
        self.iam = Iam()
        self.power = SlowPower()
        self.vcn_id = ocid("vcn", topology.name) if topology.subnets else ""
        self.gateway_id = ""
        # The request body with which a client has created each network object or instance, by OCID.
        self.given: dict[str, dict[str, Any]] = {}
        self.vcn_etag = new_etag()
        self.subnets = self._fresh_subnets()
        self.security_lists = self._fresh_lists()
        self.instances: dict[str, Instance] = {
            i.id: Instance(i.id, i.name, availability_domain(i.availability_domain), "RUNNING", self._created)
            for i in topology.instances
        }
        self._state = self._network = self._fresh()

    def _fresh_subnets(self) -> dict[str, Subnet]:
        return {
            s.id: Subnet(
                s.id,
                s.name,
                s.cidr,
                s.gateway,
                () if s.ipv6 is None else (s.ipv6,),
                ocid("routetable", s.name),
                (ocid("securitylist", s.name),),
                self._created,
            )
            for s in self.topology.subnets
        }

    def _fresh_lists(self) -> dict[str, SecurityList]:
        lists = (
            SecurityList(ocid("securitylist", s.name), s.name, listed(s), self._created) for s in self.topology.subnets
        )
        return {each.id: each for each in lists}

    def _fresh(self) -> State:
        subnet_ids = {s.name: s.id for s in self.subnets.values()}
        vnics: dict[str, Vnic] = {}
        private_ips: dict[str, PrivateIp] = {}
        for instance in self.topology.instances:
            domain = availability_domain(instance.availability_domain)
            for index, spec in enumerate(instance.vnics):
                name = instance.name if index == 0 else f"{instance.name}-{spec.interface}"
                vnics[spec.id] = Vnic(
                    spec.id,
                    instance.id,
                    instance.name,
                    spec.interface,
                    index,
                    spec.mac,
                    subnet_ids[spec.subnet],
                    spec.address,
                    domain,
                    name,
                    self._created,
                )
                primary = primary_of(vnics[spec.id])
                private_ips[primary.id] = primary
        tables = {}
        for subnet in self.topology.subnets:
            table = RouteTable(
                ocid("routetable", subnet.name),
                subnet.name,
                (),
                tuple(Unbound(r.destination, r.via) for r in subnet.routes),
                self._created,
            )
            for record in private_ips.values():
                table = bound(table, record)
            tables[table.id] = table
        attachments = (attachment_of(v, "ATTACHED") for v in vnics.values())
        return State(vnics, private_ips, tables, {a.id: a for a in attachments})

    # ---- reading ----

    @property
    def vnics(self) -> Mapping[str, Vnic]:
        return self._state.vnics

    @property
    def attachments(self) -> Mapping[str, VnicAttachment]:
        return self._state.attachments

    @property
    def private_ips(self) -> Mapping[str, PrivateIp]:
        return self._state.private_ips

    @property
    def ipv6s(self) -> Mapping[str, Ipv6]:
        return self._state.ipv6s

    @property
    def public_ips(self) -> Mapping[str, PublicIp]:
        return self._state.public_ips

    @property
    def route_tables(self) -> Mapping[str, RouteTable]:
        return self._state.route_tables

    @property
    def network_security_groups(self) -> Groups:
        return self._state.network_security_groups

    @property
    def time_created(self) -> str:
        return self._created

    def compartment_of(self, subnet_id: str | None) -> str:
        """Return the compartment of a subnet, its VNICs and their addresses; COMPARTMENT_ID for an unknown subnet.

        Oracle's documentation states that IPv6 addresses are in their subnet's compartment. Its policies for Kubernetes
        imply the same for private IPs.
        """
        subnet = self.subnets.get(subnet_id or "")
        return COMPARTMENT_ID if subnet is None else subnet.compartment_id

    def instance_named(self, name: str) -> Instance:
        """Return the instance with this name. Raises KeyError."""
        return self.instances[self.topology.instance(name).id]

    def instance_at(self, address: str) -> str | None:
        """The name of the instance that the cloud delivers this address to, if any."""
        for record in self._state.private_ips.values():
            if str(record.address) == address and record.vnic_id is not None:
                return self._state.vnics[record.vnic_id].instance
        return None

    def view(self) -> View:
        """Return the data plane's configuration for the current state."""
        names = {s.id: s.name for s in self.subnets.values()}
        behind = {s.name: s.behind for s in self.topology.subnets}
        floating: list[PrivateIp | Ipv6] = [
            *(p for p in self._state.private_ips.values() if not p.is_primary),
            *self._state.ipv6s.values(),
        ]
        return View(
            tuple(
                SubnetView(s.name, s.cidr, s.gateway, next(iter(s.ipv6), None), behind.get(s.name))
                for s in self.subnets.values()
            ),
            tuple(
                Port(
                    v.id,
                    v.instance,
                    v.interface,
                    v.mac,
                    v.address,
                    names[v.subnet_id],
                    v.skip_source_dest_check,
                    self._admitted(v, "INGRESS"),
                    self._admitted(v, "EGRESS"),
                    self._client_ipv6(v),
                )
                for v in self._state.vnics.values()
            ),
            tuple(Floating(p.id, p.address, p.vnic_id) for p in floating),
            tuple(
                Rule(s.name, r.destination, None if r.network_entity_id == self.gateway_id else r.network_entity_id)
                for s in self.subnets.values()
                for r in self._state.route_tables[s.route_table_id].rules
            ),
        )

    def _client_ipv6(self, vnic: Vnic) -> IPv6Address | None:
        """Return the IPv6 address of a test client's VNIC, or None for a node or an IPv4-only subnet.

        The API hides it.
        """
        prefixes = self.subnets[vnic.subnet_id].ipv6
        is_client = not self.topology.instance(vnic.instance).is_node
        return prefixes[0][int(vnic.address)] if prefixes and is_client else None

    def _admitted(self, vnic: Vnic, direction: Direction) -> tuple[Admission, ...]:
        rules = [r for key in self.subnets[vnic.subnet_id].security_list_ids for r in self.security_lists[key].rules]
        for group_id in vnic.nsg_ids:
            rules += self._state.network_security_groups[group_id].rules
        return admissions(rules, direction, {v.id: v.nsg_ids for v in self._state.vnics.values()})

    async def _commit(self, state: State) -> None:
        """Store `state`, and return when the data plane has applied it.

        Changes that arrive while a batch is being applied form the next batch, so a burst of moves needs only a few. If
        a batch fails, all pending changes are rolled back, in the data plane too, and their requests fail.
        """
        self._state = state
        self._asked += 1
        mine = self._asked
        async with self._lock:
            if mine <= self._in_force:
                return
            if mine <= self._undone:
                raise self._failure
            asked = self._asked
            network = self._state
            try:
                await self.effects.apply(self.view())
            except Exception as error:
                self._undone = self._asked
                self._failure = error
                self._state = replace(
                    self._state,
                    vnics=self._network.vnics,
                    private_ips=self._network.private_ips,
                    ipv6s=self._network.ipv6s,
                    route_tables=self._network.route_tables,
                    network_security_groups=self._network.network_security_groups,
                    attachments=self._network.attachments,
                )
                await self.effects.apply(self.view())
                raise
            self._in_force = asked
            self._network = network
