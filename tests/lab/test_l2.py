# SPDX-License-Identifier: GPL-3.0-or-later
"""A plain network: whoever answers has an address, and nobody learns of a move unless it is announced."""

import json
import socket
import struct

import pytest

from lab.fabric import ns
from tests.lab.conftest import ENGINES, wait_until
from tests.lab.sites import Pair, ask
from tests.lab.test_failover import check

pytestmark = pytest.mark.rotate("engine")
VIP, MORE = "10.20.1.50", "10.20.1.52"


def answers(address):
    """The nodes that answer a neighbour, and a client behind the gateway."""
    return [ask(client, address) for client in ("neighbour", "office")]


def announce(lab, node, vip):
    """Send a gratuitous ARP for a VIP from this node."""
    mac = bytes.fromhex(json.loads(lab.sh(node, "ip -json link show eth0"))[0]["address"].replace(":", ""))
    address = socket.inet_aton(vip)
    packet = struct.pack("!HHBBH", 1, 0x0800, 6, 4, 1) + mac + address + bytes(6) + address
    with ns.enter(lab.netns(node)), socket.socket(socket.AF_PACKET, socket.SOCK_RAW) as sender:
        sender.bind(("eth0", 0))
        sender.send(b"\xff" * 6 + mac + struct.pack("!H", 0x0806) + packet)


def test_clients_follow_an_address_only_when_its_move_is_announced(lab):
    lab.down()
    lab.run("up", "--preinstalled", "--cloud", "none")
    assert answers(VIP) == [None, None]
    lab.sh("n1", f"ip address add {VIP}/32 dev eth0")
    wait_until("answers from n1", lambda: answers(VIP) == ["n1", "n1"])
    assert lab.holders() == {VIP: "n1"}

    lab.sh("n1", f"ip address delete {VIP}/32 dev eth0")
    lab.sh("n2", f"ip address add {VIP}/32 dev eth0")
    assert answers(VIP) == [None, None]
    assert lab.holders() == {VIP: None}

    announce(lab, "n2", VIP)
    assert answers(VIP) == ["n2", "n2"]
    assert lab.holders() == {VIP: "n2"}


@pytest.fixture(scope="module", params=ENGINES)
def engine(request):
    return request.param


@pytest.fixture
def pair(lab, engine, tmp_path):
    return Pair(lab, tmp_path, "l2", engine).restore()


@pytest.mark.thorough
def test_a_planned_move_loses_no_packet(pair):
    pair.move()


@pytest.mark.thorough
@pytest.mark.rotate("fault")
@pytest.mark.parametrize("fault", ["freeze", "hang", "linkdown"])
def test_one_node_serves_all_clients_after_a_holder_has_failed_and_kept_its_addresses(pair, fault):
    check(pair.lab.drill(fault))


@pytest.mark.thorough
def test_one_node_serves_all_clients_after_a_split_in_which_both_have_answered(pair):
    check(pair.lab.drill("partition"))


@pytest.mark.thorough
def test_a_vip_is_added_without_a_loss_and_all_survive_a_power_cut(pair):
    pair.add({"name": "mail", "address": MORE, "prefix": 24})

    assert answers(MORE) == [pair.holder] * 2
    check(pair.lab.drill("kill"))
