# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab's Oracle Cloud with its real fabric, and namespaces in place of instances."""

from __future__ import annotations

import contextlib
import json
import os
import select
import socket
import struct
import subprocess
import time
from collections.abc import Collection, Iterator
from pathlib import Path
from typing import Any, NamedTuple

import oci
import pytest

from lab import topology
from lab.cloud.state import NullEffects
from lab.cloud.testing import Running, running
from lab.fabric import kernel, links, ns
from lab.fabric.view import View
from lab.paths import NETNS

# Each host has its own subnet of the same name, which initially admits all traffic.
HOSTS = {"near": "10.1.0.10", "a": "10.1.1.10", "b": "10.1.2.10", "c": "10.2.0.10"}
SHAPE = topology.parse(
    {
        "name": "filtered",
        "cidrs": ["10.0.0.0/8"],
        "subnets": {
            name: {"cidr": address.removesuffix(".10") + ".0/24", "ipv6": f"2001:db8:0:{number}::/64"}
            for number, (name, address) in enumerate(HOSTS.items())
        },
        "nodes": {},
        "clients": {name: {"vnics": {"eth0": {"subnet": name, "address": address}}} for name, address in HOSTS.items()},
    }
)
_TRACKING = [f"{protocol}{version}" for protocol in ("tcp", "udp", "other") for version in (4, 6)]
# A connection that is closed with a reset leaves its ports free.
_RESET = struct.pack("ii", 1, 0)


class Connection(NamedTuple):
    """A connection to try.

    No port may be both a client's and a server's, or one connection would look like the answer to another.
    """

    client: str
    server: str
    protocol: int = socket.IPPROTO_TCP
    port: int = 80
    client_port: int = 50000
    version: int = 4


class _Effects(NullEffects):
    def __init__(self, fabric: kernel.Fabric) -> None:
        super().__init__()
        self._fabric = fabric

    async def apply(self, view: View) -> None:
        await self._fabric.apply(view)


class Vcn:
    """The running VCN with sockets in its hosts. `network` is the administrator's client of the API."""

    def __init__(self, lab: Running, prefix: str) -> None:
        self.lab = lab
        self.network = oci.core.VirtualNetworkClient(lab.sdk_config, service_endpoint=lab.url)
        self._prefix = prefix
        self._ports = {port.instance: port for port in lab.cloud.view().ports}

    def address(self, host: str, version: int = 4) -> str:
        return str(self._ports[host].address if version == 4 else self._ports[host].ipv6)

    def vnic(self, host: str) -> str:
        return self._ports[host].vnic_id

    def socket(self, host: str, kind: int, protocol: int = 0, version: int = 4) -> socket.socket:
        family = socket.AF_INET if version == 4 else socket.AF_INET6
        return ns.socket_in(f"{self._prefix}-{host}", family, kind, protocol)

    def _nft(self, command: str) -> bytes:
        with ns.enter(f"{self._prefix}-vcn"):
            return subprocess.check_output(["nft", "--json", command])

    def refused(self) -> int:
        """Return how many packets the security rules have dropped."""
        return int(json.loads(self._nft("list counter inet cvl refused"))["nftables"][-1]["counter"]["packets"])

    def forget(self) -> None:
        """Flush the tracked connections of all VNICs."""
        self._nft("; ".join(f"flush set inet cvl {name}" for name in _TRACKING))

    def served(self, connections: Collection[Connection], *, tracked: bool = True) -> set[Connection]:
        """Return the connections whose TCP handshake succeeds, or whose UDP request is answered.

        :param tracked: False flushes the tracked connections between the UDP requests and their answers
        """
        self.forget()
        with contextlib.ExitStack() as stack:
            servers: dict[Any, socket.socket] = {}
            clients: dict[Connection, socket.socket] = {}
            for each in connections:
                if (key := (each.server, each.protocol, each.port, each.version)) not in servers:
                    servers[key] = stack.enter_context(self._bound(each, each.server, each.port))
                    if each.protocol == socket.IPPROTO_TCP:
                        servers[key].listen()
                clients[each] = stack.enter_context(self._bound(each, each.client, each.client_port))

            before = self.refused()
            for each, client in clients.items():
                client.connect_ex((self.address(each.server, each.version), each.port))
                if each.protocol == socket.IPPROTO_UDP:
                    client.send(b"request")
            arrived = self._arrivals(servers.values(), len(clients), before)

            if not tracked:
                self.forget()
            before = self.refused()
            requests = [(server, peer) for server, peer in arrived if server.type == socket.SOCK_DGRAM]
            for server, peer in requests:
                server.sendto(b"answer", peer)
            askers = [client for client in clients.values() if client.type == socket.SOCK_DGRAM]
            ends = {(end.type, end.getsockname(), peer) for end, peer in arrived if end.type == socket.SOCK_STREAM}
            ends |= {(end.type, peer, end.getsockname()) for end, peer in self._arrivals(askers, len(requests), before)}
            return {
                each
                for each, client in clients.items()
                for server in [servers[each.server, each.protocol, each.port, each.version]]
                if (client.type, server.getsockname(), client.getsockname()) in ends
            }

    def _bound(self, connection: Connection, host: str, port: int) -> Any:
        kind = socket.SOCK_STREAM if connection.protocol == socket.IPPROTO_TCP else socket.SOCK_DGRAM
        end = self.socket(host, kind, version=connection.version)
        end.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        end.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, _RESET)
        end.setblocking(False)
        end.bind((self.address(host, connection.version), port))
        return end

    def _arrivals(self, ends: Collection[Any], count: int, refused_before: int) -> list[tuple[Any, Any]]:
        """Wait until each of `count` attempts has arrived or was dropped. Return the arrivals' sockets and senders."""
        arrived, deadline = [], time.monotonic() + 10
        with contextlib.ExitStack() as accepted:
            while True:
                refused = self.refused() - refused_before
                while ready := select.select(list(ends), [], [], 0)[0]:
                    for end in ready:
                        taken, peer = end.accept() if end.type == socket.SOCK_STREAM else end.recvfrom(100)
                        if isinstance(taken, socket.socket):
                            accepted.enter_context(taken)
                        arrived.append((end, peer))
                if len(arrived) + refused >= count:
                    return arrived
                assert time.monotonic() < deadline, f"of {count}, {len(arrived)} arrived and {refused} were refused"


@contextlib.contextmanager
def filtering(keys: Path) -> Iterator[Vcn]:
    """Build the VCN in namespaces that have no link to this machine."""
    prefix = f"cvsec{os.getpid()}"
    with contextlib.ExitStack() as stack:
        for name in ("vcn", *HOSTS):
            ns.create(f"{prefix}-{name}")
            stack.callback(ns.delete, f"{prefix}-{name}")
        uplink = ["link", "add", links.UPLINK, "type", "veth", "peer", "name", links.UPLINK_HOST]
        subprocess.run(["ip", "-n", f"{prefix}-vcn", *uplink], check=True)
        stack.enter_context(pytest.MonkeyPatch.context()).setattr(kernel, "VCN_NETNS", f"{prefix}-vcn")
        fabric = kernel.Fabric(lambda *_: None)
        lab = stack.enter_context(running(SHAPE, keys, effects=_Effects(fabric)))
        stack.callback(lab.call, fabric.close)
        view = lab.cloud.view()
        lab.do(fabric.build(view))
        lab.do(fabric.apply(view))
        for port in view.ports:
            gateway = SHAPE.subnet(port.subnet).gateway
            lab.do(fabric.plug(port, NETNS / f"{prefix}-{port.instance}", gateway, 24, default_route=True))
        yield Vcn(lab, prefix)
