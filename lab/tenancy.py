# SPDX-License-Identifier: GPL-3.0-or-later
"""A lab in OpenStack: an emulated layer-2 network that enforces the port security stored in a real Neutron."""

from __future__ import annotations

import asyncio
import json
from collections.abc import Mapping
from typing import Any

from lab import paths, topology
from lab.cloud.faults import Fault, Faults
from lab.cloud.http import server
from lab.fabric import guard
from lab.fabric.plan import port_name
from lab.lan import Lan
from lab.listeners import listen, served, web
from lab.nodes import podman
from lab.openstack import clouds, installation, port_security
from lab.openstack.compute import Compute, create_compute
from lab.openstack.metadata import Server, create_metadata
from lab.openstack.plane import Plane
from lab.openstack.process import url
from lab.openstack.provision import provision
from lab.site import Host, Service, State

IDENTITY_PORT = 5000
NETWORK_PORT = 9696
COMPUTE_PORT = 8774
# A snapshot of the lab's OpenStack: Keystone's and Neutron's databases, the servers by IP address, and the ports and
# security rules that Neutron last reported.
Exported = tuple[dict[str, bytes], dict[str, Server], Mapping[str, Any]]


class Tenancy(Lan):
    def __init__(self, shape: topology.Topology, faults: Faults, host: Host) -> None:
        super().__init__(shape, faults, host)
        self._links = {v.mac: port_name(v.instance, v.interface) for i in shape.instances for v in i.vnics}
        self._told: Mapping[str, Any] = {}  # Neutron's last report of its ports and rules

    # -- lab.site.Site -------------------------------------------------------------------------------------------------

    async def start(self) -> None:
        await super().start()
        await self.fabric.serve_at([topology.API_ADDRESS, topology.METADATA_ADDRESS])
        await self.fabric.filter(guard.table())
        socket = paths.RUN / "neutron.sock"
        self._listener = await asyncio.start_unix_server(self._on_neutron_report, socket)
        self._plane, self._servers = await asyncio.to_thread(self._begin, str(socket))
        self._first = await asyncio.to_thread(self._export)
        nodes = {node.name for node in self._shape.nodes}
        self._compute = Compute((s for s in self._servers.values() if s.name in nodes), self._host.power)
        self._compute.slow.delay = self._faults.power_delay

    async def services(self) -> list[Service]:
        metadata = server(create_metadata(self._servers, self._faults, self._host.event))
        compute = server(
            create_compute(self._compute, self._plane.gate.admit, self._faults, self._host.event, self._servers)
        )
        return [
            *await self.name_servers(),
            web("the metadata service", metadata, topology.METADATA_ADDRESS, 80),
            served("the compute API", compute, self._plane.compute),
            *(Service(n, podman.gone(p.process.pid), p.stop) for n, p in self._plane.processes.items()),
        ]

    def ids(self) -> list[tuple[str, str]]:
        return [(each.id, each.name) for each in self._servers.values()]

    def check(self, fault: Fault) -> None:
        if fault.service not in ("api", "dns", "imds") and fault.effect != "slow_power":
            raise ValueError(
                "Keystone and Neutron are the real ones: only Nova's API can fail (api), the metadata service (imds), "
                "and DNS (dns)"
            )

    def set_state(self, node: str, state: State) -> None:
        super().set_state(node, state)
        self._compute.set_state(node, state)

    async def reset(self) -> None:
        await self.load(self._first)

    async def export(self) -> Exported:
        self._compute.slow.refuse_if_waiting()
        return await asyncio.to_thread(self._export)

    def _export(self) -> Exported:
        return self._plane.dump(), dict(self._servers), self._told

    async def load(self, exported: Exported) -> None:
        databases, servers, told = exported
        await super().load(None)
        self._compute.slow.forget()
        await asyncio.to_thread(self._plane.load, databases)
        # Load the saved servers, because their port IDs differ from this lab's. Update the dictionary in place, because
        # the metadata service shares it.
        self._servers.update(servers)
        self._compute.know(server for server in servers.values() if self._shape.instance(server.name).is_node)
        await self._enforce(told)

    # -- reports from Neutron ------------------------------------------------------------------------------------------

    async def _on_neutron_report(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        """Enforce the ports and security rules that Neutron's driver has sent.

        Neutron waits for this, so a change is in force when its API responds.
        """
        await self._enforce(json.loads(await reader.read()))
        writer.close()

    async def _enforce(self, known: Mapping[str, Any]) -> None:
        self._told = known
        await self.fabric.filter("\n".join(guard.commands(port_security.guards(known, self._links))))

    # -- start-up ------------------------------------------------------------------------------------------------------

    def _begin(self, listener: str) -> tuple[Plane, dict[str, Server]]:
        """Start the control plane, and create the topology's networks and ports in it."""
        directory = paths.RUN / "openstack"
        directory.mkdir()
        identity, network, compute = (
            listen(topology.API_ADDRESS, port) for port in (IDENTITY_PORT, NETWORK_PORT, COMPUTE_PORT)
        )
        # The clouds.yaml has the same path and content in every lab, so that an inventory can refer to it.
        clouds.write(installation.home() / "clouds.yaml", url(identity))
        plane = Plane(directory, identity, network, compute, CLOUDVIP_LAB_LISTENER=listener)
        plane.wait()
        return plane, provision(plane, self._shape)
