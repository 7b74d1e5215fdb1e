# SPDX-License-Identifier: GPL-3.0-or-later
"""An ordinary network: a switch for each subnet, and a router that is the gateway of them all.

ARP alone decides which host has an address. The router and the clients use Linux's ordinary ARP cache.
"""

from __future__ import annotations

import asyncio
import itertools
import socket
import struct
import time
from collections.abc import Callable, Iterable, Iterator
from functools import partial
from importlib import resources
from ipaddress import IPv4Address
from pathlib import Path
from typing import Any

from pyroute2 import IPRoute

from lab.fabric import links, ns
from lab.fabric.nft import Nft
from lab.fabric.plan import port_name
from lab.fabric.view import Port
from lab.paths import VCN_NETNS
from lab.topology import Topology, mac

_MTU = 1500
_OWN_SUBNET_PREFERENCE = 50
_ROUTES_PREFERENCE = 51
_FIRST_TABLE = 1001
_MAIN = 254
_ETH_P_ARP = 0x0806
# Extracts the sender's MAC and IP address from an Ethernet frame with an ARP packet.
_ARP_SENDER = struct.Struct("!22x6s4s")

OnArp = Callable[[IPv4Address, str, int], None]
"""Callback for each ARP packet: the sender's IP address, its MAC address, and the time (monotonic ns)."""


def sender(frame: bytes) -> tuple[IPv4Address, str]:
    """Return the sender's IP address and MAC address of an ARP frame."""
    hardware, address = _ARP_SENDER.unpack_from(frame)
    return IPv4Address(address), hardware.hex(":")


class Lan:
    """The bridges and the router of a plain network, managed by one worker thread in the router's namespace."""

    def __init__(self, topology: Topology, on_arp: OnArp) -> None:
        self._subnets = topology.subnets
        self._switches = {s.name: f"switch{n}" for n, s in enumerate(topology.subnets)}
        self._ports = {
            i.name: {v.interface: port_name(i.name, v.interface) for v in i.vnics} for i in topology.instances
        }
        self._on_arp = on_arp
        self._silent: set[str] = set()  # instances whose traffic is dropped
        self._cut: set[tuple[str, str]] = set()  # (source, target) instances between which traffic is dropped
        self._arp_sockets: list[socket.socket] = []
        self._executor = ns.executor_in(VCN_NETNS, self._open)

    def _open(self) -> None:
        self._ip = IPRoute()
        self._nft = Nft()

    async def _run(self, function: Callable[..., Any], *args: Any) -> Any:
        return await asyncio.get_running_loop().run_in_executor(self._executor, function, *args)

    async def build(self) -> None:
        """Turn the empty network namespace into the router, and create a Linux bridge as the switch of each subnet."""
        await self._run(self._build)
        for arp_socket in self._arp_sockets:
            asyncio.get_running_loop().add_reader(arp_socket, partial(self._read_arp, arp_socket))

    def _build(self) -> None:
        for key, value in {"ip_forward": 1, "conf/all/rp_filter": 0, "conf/default/rp_filter": 0}.items():
            links.sysctl(f"ipv4/{key}", value)
        for subnet in self._subnets:
            switch = self._switches[subnet.name]
            self._ip.link(
                "add",
                ifname=switch,
                kind="bridge",
                address=mac(switch),
                mtu=_MTU,
                br_forward_delay=0,
                br_mcast_snooping=0,
            )
            index = links.index_of(self._ip, switch)
            self._ip.addr("add", index=index, address=str(subnet.gateway), prefixlen=subnet.cidr.prefixlen)
            self._ip.link("set", index=index, state="up")
            arp_socket = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(_ETH_P_ARP))
            arp_socket.bind((switch, _ETH_P_ARP))
            arp_socket.setblocking(False)
            self._arp_sockets.append(arp_socket)
        for table, subnet in enumerate(self._subnets, _FIRST_TABLE):
            if subnet.routes:
                switch = self._switches[subnet.name]
                own = {"dst": str(subnet.cidr), "table": _MAIN, "priority": _OWN_SUBNET_PREFERENCE}
                self._ip.rule("add", iifname=switch, **own)
                self._ip.rule("add", iifname=switch, table=table, priority=_ROUTES_PREFERENCE)
            for route in subnet.routes:
                self._ip.route("add", dst=str(route.destination), gateway=str(route.via), table=table)
        links.connect_uplink(self._ip)
        # Never forward link-local traffic: this machine may itself be in a cloud with a real metadata service.
        self._ip.route("add", dst="169.254.0.0/16", type="unreachable")
        self._nft.run(resources.files("lab.fabric").joinpath("lan.nft").read_text(encoding="utf-8"))

    async def serve_at(self, addresses: Iterable[str]) -> None:
        """Add these addresses to the router's loopback interface."""

        def work() -> None:
            for address in addresses:
                self._ip.addr("add", index=links.index_of(self._ip, "lo"), address=address, prefixlen=32)

        await self._run(work)

    async def filter(self, commands: str) -> None:
        """Run nftables commands in one transaction."""
        await self._run(self._nft.run, commands)

    def _read_arp(self, arp_socket: socket.socket) -> None:
        self._on_arp(*sender(arp_socket.recv(128)), time.monotonic_ns())

    # -- links ---------------------------------------------------------------------------------------------------------

    async def plug(self, port: Port, netns: Path) -> None:
        """Connect the instance in `netns` to its subnet's switch. Its interface is down and has no address."""

        def work() -> None:
            name = port_name(port.instance, port.interface)
            links.remove(self._ip, name)
            links.add(self._ip, port, netns, _MTU)
            switch = links.index_of(self._ip, self._switches[port.subnet])
            self._ip.link("set", index=links.index_of(self._ip, name), master=switch, state="up")

        await self._run(work)

    async def unplug(self, port: Port) -> None:
        await self._run(links.remove, self._ip, port_name(port.instance, port.interface))

    async def set_link(self, instance: str, interface: str, *, up: bool) -> None:
        def work() -> None:
            index = links.index_of(self._ip, self._ports[instance][interface])
            self._ip.link("set", index=index, state="up" if up else "down")

        await self._run(work)

    # -- fault injection -----------------------------------------------------------------------------------------------

    async def silence(self, instance: str, *, silent: bool) -> None:
        self._silent = self._silent | {instance} if silent else self._silent - {instance}
        await self._run(self._nft.run, "\n".join(self._faults()))

    async def cut(self, pairs: set[tuple[str, str]], *, cut: bool) -> None:
        self._cut = self._cut | pairs if cut else self._cut - pairs
        await self._run(self._nft.run, "\n".join(self._faults()))

    def _faults(self) -> Iterator[str]:
        """Yield the commands that refill the nftables sets of isolated ports and of partitioned pairs of ports."""
        yield from _fill("silent", ((port,) for i in self._silent for port in self._ports[i].values()))
        pairs = (itertools.product(self._ports[a].values(), self._ports[b].values()) for a, b in self._cut)
        yield from _fill("cut", itertools.chain.from_iterable(pairs))

    def close(self) -> None:
        for arp_socket in self._arp_sockets:
            asyncio.get_running_loop().remove_reader(arp_socket)
        self._executor.shutdown()


def _fill(name: str, members: Iterable[tuple[str, ...]]) -> Iterator[str]:
    yield f"flush set bridge cvl {name}"
    for member in sorted(members):
        ports = " . ".join(f'"{port}"' for port in member)
        yield f"add element bridge cvl {name} {{ {ports} }}"
