# SPDX-License-Identifier: GPL-3.0-or-later
"""In the lab's plain network, clients learn of a moved address only from its announcement."""

from tests.lab.support.lab import wait_until
from tests.lab.support.traffic import announce, ask

VIP = "10.20.1.50"


def answers(address):
    """Return which node answers a client in the same subnet, and which one answers a client behind the gateway."""
    return [ask(client, address) for client in ("neighbour", "office")]


def test_clients_follow_an_address_only_when_its_move_is_announced(lab):
    lab.up("--preinstalled", "--cloud", "none")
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
