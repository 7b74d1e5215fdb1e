# SPDX-License-Identifier: GPL-3.0-or-later
"""The cloud `openstack`: a real network whose ports drop what a node may not send."""

from __future__ import annotations

import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.integration.agent.network import NODES, VIP, Network, mac, network

ADDRESS = {"n1": "10.0.0.1", "n2": "10.0.0.2"}
DROPPED = f"failure {VIP}: the network drops what eth0 sends from it"
# Makes the kernel send ARP requests for the address of n1.
ASKER = """
import socket, time
while True:
    socket.socket(socket.AF_INET, socket.SOCK_DGRAM).sendto(b".", ("10.0.0.1", 9))
    print(flush=True)
    time.sleep(0.05)
"""


@pytest.fixture
def net(tmp_path: Path) -> Iterator[Network]:
    with network(tmp_path) as machines:
        for node in NODES:
            machines.configure(node, "openstack")
            machines.permit(node, ADDRESS[node], VIP)
        # Fill the neighbour table, as the heartbeats of a running cluster do.
        machines.talk(ADDRESS["n2"], "n1")
        yield machines


def test_a_standby_shows_which_node_holds_the_vips_and_refuses_to_claim_them(net: Network) -> None:
    assert net.agent("n1", "start") == 0
    net.silence()

    assert net.cloudvip("n2", "status").stdout.count("held by n1") == 2
    refused = net.cloudvip("n2", "claim", "main")
    assert refused.returncode == 1
    assert "n1 has group main" in refused.stderr


def test_doctor_reports_a_vip_that_is_missing_from_the_allowed_address_pairs_of_the_nodes_port(net: Network) -> None:
    assert net.agent("n1", "start") == 0
    assert DROPPED not in net.cloudvip("n1", "doctor").stdout

    net.permit("n1", ADDRESS["n1"])

    done = net.cloudvip("n1", "doctor")
    assert done.returncode == 1
    assert DROPPED in done.stdout


def test_doctor_does_not_blame_the_address_pair_when_all_of_the_nodes_packets_are_dropped(net: Network) -> None:
    assert net.agent("n1", "start") == 0
    net.permit("n1", "192.0.2.1")
    net.run("n2", "sh", "-c", "ip neighbour flush all; sysctl net.ipv4.neigh.eth0.retrans_time_ms=100")

    with subprocess.Popen(net.argv("n2", sys.executable, "-c", ASKER), stdout=subprocess.PIPE) as asker:
        asker.stdout.readline()
        said = net.cloudvip("n1", "doctor").stdout
        asker.kill()

    assert DROPPED not in said


def test_a_peers_replies_to_a_thousand_vips_all_count_although_a_socket_buffers_fewer(net: Network) -> None:
    program = (
        "from cloudvip.clouds.l2.neighbours import answered\n"
        "vips = [f'10.0.{8 + n // 250}.{1 + n % 250}' for n in range(1000)]\n"
        f"print(len(answered('eth0', '{mac('n3')}', vips, '10.0.0.4', 5)))"
    )
    net.run("n4", "ip", "route", "add", "10.0.8.0/21", "dev", "eth0")

    assert net.run("n3", sys.executable, "-c", program).stdout == "1000\n"
