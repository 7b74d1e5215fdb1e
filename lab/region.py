# SPDX-License-Identifier: GPL-3.0-or-later
"""A lab in the emulated Oracle Cloud: connects the emulated API with the network that carries the packets."""

from __future__ import annotations

import asyncio
import time
from pathlib import Path
from typing import Any

from lab import paths, resolver, topology
from lab.cloud import gateway, pki
from lab.cloud.api import create_api
from lab.cloud.auth import Authenticator
from lab.cloud.faults import Fault, Faults
from lab.cloud.http import server
from lab.cloud.imds import create_imds
from lab.cloud.state import Cloud, Ipv6, PrivateIp
from lab.fabric.delayed_moves import DelayedMoves
from lab.fabric.kernel import Fabric
from lab.fabric.view import Port, View
from lab.listeners import web
from lab.nodes import podman
from lab.site import Host, PowerAction, Service, State


class Region:
    def __init__(self, shape: topology.Topology, faults: Faults, host: Host) -> None:
        self._shape = shape
        self._began_empty = not shape.subnets
        self._faults = faults
        self._host = host
        self.fabric = Fabric(self._moved)
        self._pki = pki.ensure(paths.STATE, shape)
        self.cloud = Cloud(shape, self, on_event=host.event)
        self._view = self.cloud.view()
        self._moves = DelayedMoves()
        self._turning: set[asyncio.Task[None]] = set()

    def _moved(self, private_ip_id: str, port: str, at: int) -> None:
        self._host.event({"kind": "moved", "private_ip_id": private_ip_id, "port": port, "t": at})

    # -- lab.cloud.state.Effects ---------------------------------------------------------------------------------------

    async def apply(self, view: View) -> None:
        delay = self._faults.turn_delay()
        now = time.monotonic()
        self._view = view
        self._moves.note(view, now + delay)
        await self._enforce(self._moves.in_effect(view, now))
        if delay:
            task = asyncio.create_task(self._turn(now + delay))
            self._turning.add(task)
            task.add_done_callback(self._turning.discard)
        await self._host.follow()

    async def _turn(self, at: float) -> None:
        await asyncio.sleep(at - time.monotonic())
        await self._enforce(self._moves.in_effect(self._view, max(at, time.monotonic())))

    async def _enforce(self, view: View) -> None:
        await self.fabric.apply(view, gateway.commands(self.cloud, is_internet=self._began_empty))

    async def reshape(self, shape: topology.Topology) -> None:
        self._shape = shape
        self._pki.instances.update(pki.ensure(paths.STATE, shape).instances)
        await self._host.reshape(shape)
        for subnet in self._view.subnets:
            await self.fabric.add_subnet(subnet)

    async def power(self, instance: str, action: PowerAction) -> None:
        await self._host.power(instance, action)

    # -- lab.site.Site -------------------------------------------------------------------------------------------------

    async def start(self) -> None:
        view = self.cloud.view()
        await self.fabric.build(view)
        await self._enforce(view)
        for client in self._shape.clients:
            for port in self.ports(client.name):
                await self._plug_configured(port, paths.NETNS / paths.client_netns(client.name))

    async def services(self) -> list[Service]:
        authenticator = Authenticator(self.cloud, self._pki)
        api = server(
            create_api(self.cloud, authenticator, self._faults, self.cloud.instance_at),
            self._pki.server_certificate_file,
            self._pki.server_key_file,
        )
        imds = server(create_imds(self.cloud, self._pki, self._faults, self.cloud.instance_at))
        domains = {topology.REALM_DOMAIN: topology.API_ADDRESS}
        return [
            web("the API", api, topology.API_ADDRESS, 443),
            web("the metadata service", imds, topology.METADATA_ADDRESS, 80),
            *await resolver.serve(
                self._shape, self._faults, self.cloud.instance_at, [topology.METADATA_ADDRESS], domains
            ),
        ]

    def ports(self, instance: str) -> list[Port]:
        return [p for p in self.cloud.view().ports if p.instance == instance]

    def prepare(self, node: str, root: Path) -> None:
        if (keys := self.cloud.instance_named(node).ssh_keys) is not None:
            (root / "home/opc/.ssh/authorized_keys").write_text(keys, encoding="utf-8")
        podman.set_name_server(root, topology.METADATA_ADDRESS)

    async def plug(self, port: Port, pid: int) -> None:
        """Plug a VNIC into a node.

        A secondary VNIC only gets its address if it is in the topology file and `bare_vnics` is off.
        """
        netns = podman.netns(pid)
        vnics = self._shape.instance(port.instance).vnics
        if port.vnic_id in (v.id for v in (vnics[:1] if self._shape.bare_vnics else vnics)):
            await self._plug_configured(port, netns)
        else:
            await self.fabric.plug_bare(port, netns)

    async def _plug_configured(self, port: Port, netns: Path) -> None:
        subnet = self._shape.subnet(port.subnet)
        primary = self._shape.instance(port.instance).vnics[0]
        await self.fabric.plug(
            port, netns, subnet.gateway, subnet.cidr.prefixlen, default_route=port.vnic_id == primary.id
        )

    async def floating(self) -> list[dict[str, Any]]:
        addresses: list[PrivateIp | Ipv6] = [p for p in self.cloud.private_ips.values() if not p.is_primary]
        addresses += self.cloud.ipv6s.values()
        return [
            {
                "id": p.id,
                "address": str(p.address),
                "vnic_id": p.vnic_id,
                "instance": self.cloud.vnics[p.vnic_id].instance if p.vnic_id else None,
                "subnet": str(self.cloud.subnets[p.subnet_id].cidr),
                "lifetime": p.lifetime,
                "display_name": p.display_name,
            }
            for p in addresses
        ]

    def ids(self) -> list[tuple[str, str]]:
        cloud = self.cloud
        found = {key: given["displayName"] for key, given in cloud.given.items()}
        found |= {each.id: each.name for each in cloud.subnets.values()}
        found |= {each.id: each.subnet for each in cloud.route_tables.values()}
        found |= {each.id: each.name for each in cloud.instances.values() if each.lifecycle_state != "TERMINATED"}
        found |= {each.id: each.name for each in cloud.network_security_groups.values()}
        found |= {each.id: str(each.address) for each in cloud.private_ips.values() if not each.is_primary}
        found |= {each.id: str(each.address) for each in cloud.ipv6s.values()}
        found |= {each.id: str(each.address) for each in cloud.public_ips.values()}
        found |= {each.id: each.name for each in cloud.iam.dynamic_groups.values()}
        found |= {each.id: each.name for each in cloud.iam.policies.values()}
        return sorted(found.items())

    def check(self, fault: Fault) -> None:
        if fault.effect == "stale_reads":
            raise ValueError("Only the reads of AWS can be stale")

    def set_state(self, node: str, state: State) -> None:
        self.cloud.set_instance_state(node, state)

    async def reset(self) -> None:
        await self.cloud.reset()

    async def export(self) -> dict[str, Any]:
        self.cloud.power.refuse_if_waiting()
        return self.cloud.export()

    async def load(self, exported: dict[str, Any]) -> None:
        await self.cloud.load(exported)
