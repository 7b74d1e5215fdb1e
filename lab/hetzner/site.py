# SPDX-License-Identifier: GPL-3.0-or-later
"""Servers in the emulated Hetzner Cloud, and a network that delivers each floating IP only to its assigned server."""

from __future__ import annotations

import asyncio
import time
from pathlib import Path
from typing import Any

from pyroute2 import IPRoute

from lab import paths, resolver, topology
from lab.cloud.faults import Fault, Faults
from lab.cloud.http import server
from lab.fabric import links, ns
from lab.fabric.delayed_moves import DelayedMoves
from lab.fabric.kernel import Fabric
from lab.fabric.view import Floating, Port, SubnetView, View
from lab.hetzner.api import RateLimit, create_api
from lab.hetzner.project import Project
from lab.listeners import web
from lab.nodes import podman
from lab.site import Host, Service, State

# The real domain also resolves to the lab, so that a node without HCLOUD_ENDPOINT sends nothing to Hetzner.
_DOMAINS = dict.fromkeys(("hetzner.internal", "hetzner.cloud"), topology.API_ADDRESS)
_EFFECTS = ("latency", "status", "drop", "hang", "apply_then_fail", "slow_turn")


def _route(netns: Path, interface: str, gateway: str, destination: str) -> None:
    """Route a destination through a gateway that is in no subnet of the interface."""
    with ns.enter(netns), IPRoute() as inside:
        index = links.index_of(inside, interface)
        inside.route("add", dst=f"{gateway}/32", oif=index, scope="link")
        inside.route("add", dst=destination, gateway=gateway, oif=index)


class Hetzner:
    def __init__(self, shape: topology.Topology, faults: Faults, host: Host) -> None:
        self._shape = shape
        self._faults = faults
        self._host = host
        self.fabric = Fabric(
            lambda key, port, at: host.event({"kind": "moved", "private_ip_id": key, "port": port, "t": at})
        )
        self._project = Project(shape, self._deliver)
        self._limit = RateLimit()
        self._moves = DelayedMoves()
        self._ports = tuple(
            Port(vnic.mac, vnic.instance, vnic.interface, vnic.mac, vnic.address, vnic.subnet, forwards=False)
            for instance in shape.instances
            for vnic in instance.vnics
        )

    def _view(self) -> View:
        """Describe the servers and floating IPs for the emulated network.

        A floating IP goes to its server's first interface.
        """
        project = self._project
        floatings = tuple(
            Floating(str(key), project.addresses[key], project.servers[owner].vnics[0].mac)
            for key, owner in project.assigned.items()
        )
        subnets = tuple(SubnetView(subnet.name, subnet.cidr, subnet.gateway) for subnet in self._shape.subnets)
        return View(subnets, self._ports, floatings, ())

    async def _deliver(self) -> None:
        due = time.monotonic() + self._faults.turn_delay()
        self._moves.note(self._view(), due)
        await asyncio.sleep(due - time.monotonic())
        await self.fabric.apply(self._moves.in_effect(self._view(), max(due, time.monotonic())))

    async def _plug(self, port: Port, netns: Path) -> None:
        """Configure an interface as Hetzner's DHCP does: with a /32, and every neighbour behind the gateway."""
        subnet = self._shape.subnet(port.subnet)
        destination = "0.0.0.0/0" if port == self.ports(port.instance)[0] else str(subnet.cidr)
        await self.fabric.plug(port, netns, subnet.gateway, 32, default_route=False)
        await asyncio.to_thread(_route, netns, port.interface, str(subnet.gateway), destination)

    # -- lab.site.Site -------------------------------------------------------------------------------------------------

    async def start(self) -> None:
        await self.fabric.build(self._view())
        await self._deliver()
        for client in self._shape.clients:
            for port in self.ports(client.name):
                await self._plug(port, paths.NETNS / paths.client_netns(client.name))

    async def services(self) -> list[Service]:
        identify = {str(port.address): port.instance for port in self._ports}.get
        api = server(create_api(self._project, self._limit, self._faults, self._host.event, identify))
        return [
            web("the API", api, topology.API_ADDRESS, 80),
            *await resolver.serve(self._shape, self._faults, identify, [topology.METADATA_ADDRESS], _DOMAINS),
        ]

    def ports(self, instance: str) -> list[Port]:
        return [port for port in self._ports if port.instance == instance]

    def prepare(self, _: str, root: Path) -> None:
        podman.set_name_server(root, topology.METADATA_ADDRESS)

    async def plug(self, port: Port, pid: int) -> None:
        await self._plug(port, podman.netns(pid))

    async def floating(self) -> list[dict[str, Any]]:
        """Return the floating IPs that are assigned to a server.

        Unassigned ones do not answer, so must not be probed.
        """
        servers = self._project.servers
        return [
            {
                "id": str(key),
                "address": each["ip"],
                "vnic_id": servers[each["server"]].vnics[0].mac,
                "instance": servers[each["server"]].name,
                "subnet": f"{each['ip']}/32",
                "lifetime": None,
                "display_name": each["name"],
            }
            for key, each in self._project.describe_floating_ips().items()
            if each["server"]
        ]

    def ids(self) -> list[tuple[str, str]]:
        servers = [(str(key), each.name) for key, each in self._project.servers.items()]
        return servers + [(str(key), str(address)) for key, address in self._project.addresses.items()]

    def check(self, fault: Fault) -> None:
        if fault.service not in (None, "api", "dns") or fault.effect not in _EFFECTS:
            raise ValueError(f"Hetzner has the services api and dns, and the effects {', '.join(_EFFECTS)}")

    def set_state(self, node: str, state: State) -> None:
        """Do nothing: a server keeps its floating IPs while it is off."""

    async def reset(self) -> None:
        await self.load({})

    async def export(self) -> dict[int, int]:
        return dict(self._project.assigned)

    async def load(self, exported: dict[int, int]) -> None:
        self._project.load(exported)
        self._limit.refill()
        self._moves = DelayedMoves()
        await self._deliver()
