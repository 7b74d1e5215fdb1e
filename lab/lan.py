# SPDX-License-Identifier: GPL-3.0-or-later
"""A plain network, as in a data centre: no cloud API and no metadata service. Addresses move by ARP alone."""

from __future__ import annotations

import asyncio
import sys
from collections.abc import Mapping
from ipaddress import IPv4Address, IPv4Interface
from pathlib import Path
from typing import Any

from lab import answers, bmc, paths, resolver
from lab.cloud.faults import Fault, Faults
from lab.fabric import lan, links
from lab.fabric.plan import port_name
from lab.fabric.view import Port
from lab.nodes import installer, podman
from lab.probe import client_socket
from lab.site import Host, Service, State
from lab.topology import Instance, Subnet, Topology, VnicSpec

_PATIENCE_SECONDS = 1.0
"""How long to wait for a host's reply to a probe of its address, even on a busy machine."""


class Lan:
    def __init__(self, shape: Topology, faults: Faults, host: Host) -> None:
        self._shape = shape
        self._faults = faults
        self._host = host
        self.fabric = lan.Lan(shape, self._on_arp)
        self._own = {v.address: i.name for i in shape.instances for v in i.vnics}
        self._vnics = {v.mac: v for i in shape.instances for v in i.vnics}
        self._running: dict[str, int] = {}  # node -> the pid of its init
        self._said: dict[IPv4Address, str] = {}  # address -> the MAC address that last announced it
        self._known: set[IPv4Address] = set()

    def _on_arp(self, address: IPv4Address, mac: str, at: int) -> None:
        """Handle an ARP packet: log a VIP's move if it is announced from another MAC address than before."""
        if address in self._own or mac not in self._vnics or self._said.get(address) == mac:
            return
        self._said[address] = mac
        port = port_name(self._vnics[mac].instance, self._vnics[mac].interface)
        self._host.event({"kind": "moved", "private_ip_id": str(address), "port": port, "t": at, "announced": True})

    # -- lab.site.Site -------------------------------------------------------------------------------------------------

    async def start(self) -> None:
        await self.fabric.build()
        for client in self._shape.clients:
            netns = paths.NETNS / paths.client_netns(client.name)
            for port in self.ports(client.name):
                await self.fabric.plug(port, netns)
                subnet = self._shape.subnet(port.subnet)
                await asyncio.to_thread(links.configure, port, netns, subnet.cidr.prefixlen, subnet.gateway)

    async def services(self) -> list[Service]:
        return [*await self.name_servers(), await self._controllers()]

    async def name_servers(self) -> list[Service]:
        gateways = [str(s.gateway) for s in self._shape.subnets]
        identify = {str(address): name for address, name in self._own.items()}.get
        return await resolver.serve(self._shape, self._faults, identify, gateways, {})

    async def _controllers(self) -> Service:
        nodes = [node.name for node in self._shape.nodes]
        await self.fabric.serve_at(bmc.addresses(nodes).values())
        command = (sys.executable, "-m", bmc.__name__, *nodes)
        process = await asyncio.create_subprocess_exec("ip", "netns", "exec", paths.VCN_NETNS, *command)

        def end() -> None:
            if process.returncode is None:
                process.kill()

        return Service("the management controllers", process.wait(), end)

    def ports(self, instance: str) -> list[Port]:
        return [_port(vnic) for vnic in self._shape.instance(instance).vnics]

    def prepare(self, node: str, root: Path) -> None:
        machine = self._shape.instance(node)
        podman.set_name_server(root, str(self._shape.subnet(machine.vnics[0].subnet).gateway))
        installer.install(root, [self._static(machine, vnic) for vnic in machine.vnics])

    def _static(self, machine: Instance, vnic: VnicSpec) -> installer.Interface:
        subnet = self._shape.subnet(vnic.subnet)
        address = IPv4Interface((vnic.address, subnet.cidr.prefixlen))
        return installer.Interface(vnic.interface, address, subnet.gateway if vnic is machine.vnics[0] else None)

    async def plug(self, port: Port, pid: int) -> None:
        """Plug a node's interface. It stays down and without an address until the node's boot configures it."""
        self._running[port.instance] = pid
        await self.fabric.plug(port, podman.netns(pid))
        podman.announce_links(pid)

    async def floating(self) -> list[dict[str, Any]]:
        found = await asyncio.to_thread(self._find)
        # VIPs are discovered on the interfaces of running nodes. While any node is powered off, also keep listing the
        # VIPs that were found earlier, because that node may have held them.
        self._known = found if len(self._running) == len(self._shape.nodes) else self._known | found
        places = {a: s for a in sorted(self._known) for s in self._shape.subnets if a in s.cidr}
        questions = [(client, str(a)) for a, subnet in places.items() for client in self._probing_clients(subnet.name)]
        answered = await asyncio.to_thread(answers.hosts, questions, client_socket, _PATIENCE_SECONDS)
        return [
            _floating(
                address, subnet, {c: answered.get((c, a)) for c, a in questions if a == str(address)}, self._shape
            )
            for address, subnet in places.items()
        ]

    def _find(self) -> set[IPv4Address]:
        """Return the addresses on the running nodes' interfaces, except the topology's static ones."""
        return {
            a for pid in [*self._running.values()] for a in answers.configured(podman.netns(pid))
        } - self._own.keys()

    def _probing_clients(self, subnet: str) -> list[str]:
        """Return the clients that probe a subnet's VIPs: those in that subnet, and those in a subnet without nodes."""
        attached = {v.subnet for node in self._shape.nodes for v in node.vnics}
        places = {c.name: {v.subnet for v in c.vnics} for c in self._shape.clients}
        return [name for name, subnets in places.items() if subnet in subnets or not subnets & attached]

    def ids(self) -> list[tuple[str, str]]:
        return []

    def check(self, fault: Fault) -> None:
        if fault.service != "dns":
            raise ValueError(
                "this lab has no cloud (`lab up --cloud none`), and so no API that could fail: only its DNS can, "
                "with the service dns"
            )

    def set_state(self, node: str, state: State) -> None:
        if state == "STOPPED":
            self._running.pop(node, None)

    async def reset(self) -> None:
        self._known.clear()

    async def export(self) -> Any:
        return None

    async def load(self, _: Any) -> None:
        self._known.clear()


def _port(vnic: VnicSpec) -> Port:
    # In a plain network, the MAC address serves as the VNIC's ID.
    return Port(vnic.mac, vnic.instance, vnic.interface, vnic.mac, vnic.address, vnic.subnet, forwards=True)


def _floating(address: IPv4Address, subnet: Subnet, found: Mapping[str, str | None], shape: Topology) -> dict[str, Any]:
    """Describe a VIP for `lab status`.

    A node is only listed as its holder if that node answers the probes of all clients.
    """
    vnics = (v for n in shape.nodes for v in n.vnics if v.subnet == subnet.name and {n.name} == {*found.values()})
    vnic = next(vnics, None)
    return {
        "id": str(address),
        "address": str(address),
        "vnic_id": vnic.mac if vnic else None,
        "instance": vnic.instance if vnic else None,
        "subnet": str(subnet.cidr),
        "lifetime": None,
        "display_name": None,
        "answers": found,
    }
