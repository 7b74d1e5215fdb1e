# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent distinguishes VRRP adverts that never arrive from those that its own firewall drops."""

from __future__ import annotations

import json
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.integration.agent.network import Network, network

# Sends the header of an advert for the virtual router 51, and the same for router 52 in another IP protocol.
MASTER = """
import socket, time
adverts, other = (socket.socket(socket.AF_INET, socket.SOCK_RAW, protocol) for protocol in (112, 113))
while True:
    adverts.sendto(bytes([0x31, 51, 100, 1, 0, 10, 0, 0]), ("10.0.0.2", 0))
    other.sendto(bytes([0x31, 52, 100, 1, 0, 10, 0, 0]), ("10.0.0.2", 0))
    print(flush=True)
    time.sleep(0.05)
"""
LISTENER = "import json; from cloudvip.engines.keepalived.adverts import listen; print(json.dumps(listen([51], 1)))"
DROP = "add table ip t; add chain ip t c { type filter hook input priority 0; }; add rule ip t c ip protocol 112 drop"
FROM_N1 = {"51": "10.0.0.1"}


@pytest.fixture
def net(tmp_path: Path) -> Iterator[Network]:
    """n1 is master, and n2 its peer."""
    with network(tmp_path) as machines:
        argv = machines.argv("n1", sys.executable, "-c", MASTER)
        with subprocess.Popen(argv, stdout=subprocess.PIPE) as master:
            assert master.stdout
            master.stdout.readline()
            yield machines
            master.kill()


def listen(net: Network, machine: str) -> list[dict[str, str]]:
    """Return the adverts that arrive at a machine, and those that pass its firewall."""
    done = net.run(machine, sys.executable, "-c", LISTENER)
    assert done.returncode == 0, done.stderr
    return list(json.loads(done.stdout))


def test_the_masters_adverts_reach_its_peer_and_no_other_machine(net: Network) -> None:
    assert listen(net, "n2")[1] == FROM_N1
    assert listen(net, "n3") == [{}, {}]


def test_vrrp_adverts_that_the_local_firewall_drops_are_seen_on_the_wire_but_not_counted_as_received(
    net: Network,
) -> None:
    assert net.run("n2", "nft", DROP).returncode == 0

    assert listen(net, "n2") == [FROM_N1, {}]
