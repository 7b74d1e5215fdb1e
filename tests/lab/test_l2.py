# SPDX-License-Identifier: GPL-3.0-or-later
"""A plain network: whoever answers has an address, and nobody learns of a move unless it is announced."""

from __future__ import annotations

import contextlib
import json
import socket
import struct
import time
from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

import pytest

from lab.fabric import ns
from lab.probe import Probe, plan_targets
from tests.lab.conftest import ENGINES, Asker, Lab, Play, wait_until
from tests.lab.scene import Scene
from tests.lab.test_failover import check
from tests.lab.test_keepalived import CONSUMER

INVENTORY = "inventory/lab-l2"
VIP = "10.20.1.50"
LONGEST_MS = 5_000
CLIENTS = ("neighbour", "office")
VIPS = [{"name": "web", "address": VIP, "prefix": 24}, {"name": "db", "address": "10.20.1.51", "prefix": 24}]
MORE = {"name": "mail", "address": "10.20.1.52", "prefix": 24}


@pytest.fixture(scope="module")
def bare(lab: Lab) -> Lab:
    """Two bare nodes in a plain network."""
    lab.standing = ""
    lab.run("up", "--cloud", "none")
    lab.reset()
    return lab


@pytest.fixture
def clients() -> Iterator[list[Asker]]:
    """A neighbour of the nodes, and a client behind their gateway."""
    with contextlib.ExitStack() as stack:
        yield [stack.enter_context(contextlib.closing(Asker(name))) for name in CLIENTS]


def announce(lab: Lab, node: str, vip: str = VIP) -> None:
    """Tell everybody in the subnet that a VIP is on this node: a gratuitous ARP."""
    mac = bytes.fromhex(json.loads(lab.sh(node, "ip -json link show eth0"))[0]["address"].replace(":", ""))
    address = socket.inet_aton(vip)
    packet = struct.pack("!HHBBH", 1, 0x0800, 6, 4, 1) + mac + address + bytes(6) + address
    with ns.enter(lab.netns(node)), socket.socket(socket.AF_PACKET, socket.SOCK_RAW) as sender:
        sender.bind(("eth0", 0))
        sender.send(b"\xff" * 6 + mac + struct.pack("!H", 0x0806) + packet)


def test_clients_follow_an_address_only_when_its_move_is_announced(bare: Lab, clients: list[Asker]) -> None:
    def answers() -> list[str | None]:
        return [client.ask(VIP) for client in clients]

    assert answers() == [None, None]
    bare.sh("n1", f"ip address add {VIP}/32 dev eth0")
    wait_until("answers from n1", lambda: answers() == ["n1", "n1"])
    assert bare.holders() == {VIP: "n1"}

    bare.sh("n1", f"ip address delete {VIP}/32 dev eth0")
    bare.sh("n2", f"ip address add {VIP}/32 dev eth0")
    assert answers() == [None, None]
    assert bare.holders() == {VIP: None}

    announce(bare, "n2")
    assert answers() == ["n2", "n2"]
    assert bare.holders() == {VIP: "n2"}


def test_a_node_has_its_address_and_its_way_out_after_a_reboot(bare: Lab) -> None:
    bare.run("power", "cut", "n1")
    bare.run("power", "on", "n1")
    assert "via 10.20.1.1" in bare.sh("n1", "ip route show default")
    wait_until("the end of the boot", lambda: "running" in bare.sh("n1", "systemctl is-system-running", check=False))


@pytest.mark.parametrize("fault", [["--status", "429"], ["--service", "imds"], ["--effect", "clock", "--shift", "60"]])
def test_what_only_an_api_can_have_is_refused(bare: Lab, fault: list[str]) -> None:
    refused = bare.run("api", "add", *fault, check=False)
    assert refused.returncode != 0
    assert "has no cloud" in refused.stderr


class Cluster(NamedTuple):
    """The cluster of an inventory, with one of the engines."""

    lab: Lab
    inventory: str
    engine: str
    options: Sequence[str] = ()

    def converge(self, *arguments: str) -> Play:
        return self.lab.converge(self.inventory, *ENGINES[self.engine], *self.options, *arguments)

    def add(self, vip: Mapping[str, object], vips: Sequence[Mapping[str, object]], clients: Sequence[Asker]) -> None:
        """Add a VIP to those that the inventory has, which lose no packet."""
        targets = plan_targets(self.lab.control.status())
        assert {target.address for target in targets} == {vip["address"] for vip in vips}
        with Probe(targets) as probe:
            self.converge("-e", json.dumps({"cloudvip_vips": [*vips, vip]}))
        assert {target.name: lost for target in targets if (lost := probe.measure(target).lost)} == {}
        (holder,) = set(self.lab.holders().values())
        assert {client.ask(str(vip["address"])) for client in clients} == {holder}


@pytest.fixture(scope="module", params=list(ENGINES))
def cluster(bare: Lab, request: pytest.FixtureRequest) -> Cluster:
    bare.reset()
    cluster = Cluster(bare, INVENTORY, request.param)
    cluster.converge()
    return cluster


@pytest.mark.thorough
def test_a_vip_is_added_without_a_loss_and_all_survive_a_power_cut(cluster: Cluster, clients: list[Asker]) -> None:
    again = cluster.converge()
    assert again.changed == {"n1": 0, "n2": 0}, again.output

    cluster.add(MORE, VIPS, clients)
    check(cluster.lab.drill("kill"))


@pytest.mark.thorough
@pytest.mark.parametrize("kind", ["stop", "freeze", "hang", "linkdown", "partition", "move"])
def test_the_holder_fails_and_all_clients_find_the_vips_on_the_other_node(cluster: Cluster, kind: str) -> None:
    report = cluster.lab.drill(kind)
    check(report)
    assert {v["holder_moved"] for v in report["vips"]}.isdisjoint({v["holder_before"] for v in report["vips"]})


@pytest.mark.thorough
def test_a_node_whose_keepalived_has_just_started_takes_over_from_a_holder_that_is_slow_to_let_go(
    cluster: Cluster,
) -> None:
    if cluster.engine != "keepalived":
        pytest.skip("only keepalived starts so quickly")
    with Scene(cluster.lab) as scene:
        holder, (standby,) = scene.holder, scene.others
        scene.sh(standby, "systemctl stop keepalived")
        wait_until("its consumer to notice", lambda: "keepalived does not run" in scene.journal(standby, 5))
        scene.sh(standby, "systemctl start keepalived")
        began = time.monotonic_ns()
        slow = f"systemctl kill --signal={{}} {CONSUMER}"
        scene.sh(holder, f"{slow.format('STOP')}; systemctl stop keepalived")
        wait_until(f"{standby} to see that {holder} still answers", lambda: scene.vrrp(standby) == "FAULT")
        scene.sh(holder, slow.format("CONT"))
        assert scene.wait_for_takeover(holder) == standby
        scene.sh(holder, "systemctl start keepalived")
        scene.well()
        assert max(scene.outages(began).values()) < LONGEST_MS
