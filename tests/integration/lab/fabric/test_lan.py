# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab's plain network in namespaces: which hosts reach each other during each fault."""

from __future__ import annotations

import asyncio
import json
import os
import socket
import subprocess
import threading
from collections.abc import Iterator
from functools import partial

import pytest

from lab import answers, echo
from lab.fabric import lan, links, ns
from lab.fabric.view import Port
from lab.paths import NETNS
from lab.topology import load

pytestmark = pytest.mark.root
SHAPE = load("lan")
N1, N2 = "10.20.1.11", "10.20.1.12"


class Network:
    """The topology `lan`, whose nodes are namespaces with an echo server, like its clients."""

    def __init__(self, prefix: str) -> None:
        self._prefix = prefix
        self.fabric = lan.Lan(SHAPE, lambda *_: None)

    async def build(self) -> None:
        await self.fabric.build()
        for vnic in (v for i in SHAPE.instances for v in i.vnics):
            netns = NETNS / f"{self._prefix}-{vnic.instance}"
            subnet = SHAPE.subnet(vnic.subnet)
            port = Port(vnic.id, vnic.instance, vnic.interface, vnic.mac, vnic.address, vnic.subnet, True)
            await self.fabric.plug(port, netns)
            await asyncio.to_thread(links.configure, port, netns, subnet.cidr.prefixlen, subnet.gateway)

    def routes(self, kind: str) -> list[str]:
        """Return the destinations of the router's routes of this type."""
        argv = ["ip", "-json", "-n", f"{self._prefix}-router", "route", "show", "type", kind]
        return [route["dst"] for route in json.loads(subprocess.check_output(argv))]

    def udp(self, instance: str) -> socket.socket:
        return ns.socket_in(f"{self._prefix}-{instance}", socket.AF_INET, socket.SOCK_DGRAM)

    async def reached(self, *questions: tuple[str, str], seconds: float = 10) -> set[tuple[str, str]]:
        return set(await asyncio.to_thread(answers.hosts, questions, self.udp, seconds))

    async def lost(self, *questions: tuple[str, str]) -> set[tuple[str, str]]:
        return set(questions) - await self.reached(*questions, seconds=0.3)


@pytest.fixture
def network(monkeypatch: pytest.MonkeyPatch) -> Iterator[Network]:
    prefix = f"cvlan{os.getpid()}"
    instances = [i.name for i in SHAPE.instances]
    for name in ("router", *instances):
        ns.create(f"{prefix}-{name}")
    stop = threading.Event()
    servers = []
    try:
        uplink = ["link", "add", links.UPLINK, "type", "veth", "peer", "name", links.UPLINK_HOST]
        subprocess.run(["ip", "-n", f"{prefix}-router", *uplink], check=True)
        subprocess.run(["ip", "-n", f"{prefix}-router", "link", "set", links.UPLINK_HOST, "up"], check=True)
        monkeypatch.setattr(lan, "VCN_NETNS", f"{prefix}-router")
        network = Network(prefix)
        for name in instances:
            server = partial(echo.serve, echo.bind(network.udp(name)), name, stop)
            servers.append(threading.Thread(target=server))
            servers[-1].start()
        yield network
    finally:
        stop.set()
        for thread in servers:
            thread.join()
        for name in ("router", *instances):
            ns.delete(f"{prefix}-{name}")


async def test_each_fault_of_the_fabric_drops_only_the_paths_that_it_affects(network: Network) -> None:
    from_outside, from_beside, between = ("office", N1), ("neighbour", N1), ("n2", N1)
    everything = (from_outside, from_beside, between)

    await network.build()
    fabric = network.fabric
    assert await network.reached(*everything) == set(everything)

    await fabric.cut({("n1", "n2")}, cut=True)
    assert await network.lost(*everything) == {between}
    await fabric.cut({("n1", "n2")}, cut=False)

    await fabric.silence("n1", silent=True)
    assert await network.lost(*everything, ("office", N2)) == set(everything)
    await fabric.silence("n1", silent=False)

    await fabric.set_link("n1", "eth0", up=False)
    assert await network.lost(*everything, ("office", N2)) == set(everything)
    await fabric.set_link("n1", "eth0", up=True)
    assert await network.reached(*everything) == set(everything)
    fabric.close()


async def test_the_router_has_an_unreachable_route_for_link_local_addresses(network: Network) -> None:
    """The host may be in a cloud with a metadata service there. The test only reads the table and sends nothing."""
    await network.build()
    network.fabric.close()

    assert "169.254.0.0/16" in network.routes("unreachable")
