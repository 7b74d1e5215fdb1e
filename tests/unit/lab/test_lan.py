# SPDX-License-Identifier: GPL-3.0-or-later
"""How a lab without a cloud locates its floating addresses, on a fake network."""

from __future__ import annotations

from collections.abc import Sequence
from ipaddress import IPv4Address
from pathlib import Path
from typing import Any

import pytest

from lab import answers
from lab.cloud.faults import Fault, Faults
from lab.fabric import lan as fabric
from lab.lan import Lan
from lab.nodes import podman
from lab.topology import load

SHAPE = load("lan")
VIP = IPv4Address("10.20.1.50")
MACS = {node.name: node.vnics[0].mac for node in SHAPE.nodes}


class World:
    """A fake network.

    `has` maps a node to its addresses, and `hosts` maps a client to the node that answers its requests to the VIP.
    """

    def __init__(self, monkeypatch: pytest.MonkeyPatch) -> None:
        self.has = {n.name: {n.vnics[0].address, IPv4Address("127.0.0.1")} for n in SHAPE.nodes}
        self.hosts: dict[str, str] = {}
        self.events: list[dict[str, Any]] = []
        self._pids = {n.name: pid for pid, n in enumerate(SHAPE.nodes)}
        monkeypatch.setattr(fabric, "Lan", lambda _, on_arp: self._fabric(on_arp))
        monkeypatch.setattr(podman, "announce_links", lambda _: None)
        monkeypatch.setattr(answers, "configured", self._configured)
        monkeypatch.setattr(answers, "hosts", self._answers)
        self.site = Lan(SHAPE, Faults(), self)

    def _fabric(self, on_arp: fabric.OnArp) -> World:
        self.say = on_arp
        return self

    async def plug(self, *_: object) -> None:
        """Do nothing: the fake network has no links."""

    async def follow(self) -> None:
        """Do nothing: no interface is added after boot."""

    async def power(self, *_: object) -> None:
        """Do nothing: no test requests a power action."""

    def event(self, event: dict[str, Any]) -> None:
        self.events.append(event)

    def _configured(self, netns: Path) -> set[IPv4Address]:
        return next(self.has[name] for name, pid in self._pids.items() if podman.netns(pid) == netns)

    def _answers(self, questions: Sequence[tuple[str, str]], *_: object) -> dict[tuple[str, str], str]:
        return {(client, address): self.hosts[client] for client, address in questions if client in self.hosts}

    async def boot(self) -> None:
        for name, pid in self._pids.items():
            for port in self.site.ports(name):
                await self.site.plug(port, pid)

    async def holders(self) -> dict[str, str | None]:
        return {ip["address"]: ip["instance"] for ip in await self.site.floating()}


@pytest.fixture
def world(monkeypatch: pytest.MonkeyPatch) -> World:
    return World(monkeypatch)


@pytest.mark.parametrize(
    ("hosts", "holder"),
    [
        ({"neighbour": "n1", "office": "n1"}, "n1"),
        ({"neighbour": "n1", "office": "n2"}, None),
        ({"neighbour": "n1"}, None),
        ({}, None),
    ],
    ids=["all agree", "one has not heard of a move", "one gets no answer", "none does"],
)
async def test_an_address_has_a_holder_only_if_all_clients_reach_the_same_node(
    world: World, hosts: dict[str, str], holder: str | None
) -> None:
    world.has["n1"].add(VIP)
    world.hosts = hosts

    assert await world.holders() == {}
    await world.boot()
    assert await world.holders() == {str(VIP): holder}
    (found,) = await world.site.floating()
    assert found["vnic_id"] == (MACS[holder] if holder else None)
    assert found["answers"] == {"neighbour": None, "office": None, **hosts}


async def test_an_address_stays_listed_without_a_holder_while_its_last_node_is_off(world: World) -> None:
    world.has["n1"].add(VIP)

    await world.boot()
    await world.holders()
    world.site.set_state("n1", "STOPPED")
    assert await world.holders() == {str(VIP): None}
    world.has["n1"].remove(VIP)
    await world.boot()
    assert await world.holders() == {}


def test_an_arp_announcement_from_another_node_is_reported_as_a_move(world: World) -> None:
    stranger = "02:00:00:00:00:01"
    for at, mac in enumerate([MACS["n1"], MACS["n1"], MACS["n2"], stranger, MACS["n2"]]):
        world.say(VIP, mac, at)
    world.say(SHAPE.nodes[0].vnics[0].address, MACS["n1"], 9)

    assert [(e["private_ip_id"], e["port"], e["t"]) for e in world.events] == [
        (str(VIP), "cv-n1-eth0", 0),
        (str(VIP), "cv-n2-eth0", 2),
    ]


def test_a_lab_without_a_cloud_accepts_only_dns_faults(world: World) -> None:
    world.site.check(Fault("drop", service="dns"))
    for fault in (Fault("drop"), Fault("status", service="api", status=429), Fault("clock", shift_s=60)):
        with pytest.raises(ValueError, match="this lab has no cloud"):
            world.site.check(fault)
