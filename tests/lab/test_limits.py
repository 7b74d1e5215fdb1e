# SPDX-License-Identifier: GPL-3.0-or-later
"""A pair in a plain network with as many VIPs, services and health checks as the manual allows."""

import contextlib
import ipaddress
import json
import subprocess
import time
from pathlib import Path

import pytest

from lab import paths
from tests.lab.conftest import ENGINES, Asker, wait_until
from tests.lab.turns import turn

# Timed, because the health checks of the two nodes need much of the machine: beside another lab, they time out.
pytestmark = [pytest.mark.thorough, pytest.mark.timed, turn("limits")]
NODES = ("n1", "n2")
SUBNET = ipaddress.ip_network("10.30.0.0/22")
ADDRESSES = [str(SUBNET[20 + number]) for number in range(1000)]
UNITS = [f"job{number}" for number in range(64)]
VARIABLES = {
    "cloudvip_vips": [{"name": f"vip{n}", "address": f"{address}/22"} for n, address in enumerate(ADDRESSES)],
    "cloudvip_services": [{"name": unit, "unit": unit} for unit in UNITS],
    # With keepalived, each check starts Python. At the default interval, that would take more than a core.
    "cloudvip_checks": [{"name": f"ssh{number}", "type": "tcp", "port": 22, "interval": 10} for number in range(32)],
}
FURNISH = """
set -e
for unit in {units}; do printf '[Service]\\nExecStart=sleep infinity\\n' >/etc/systemd/system/$unit.service; done
echo Address=10.30.0.1{number}/22 >>/etc/systemd/network/eth0.network
ip address add 10.30.0.1{number}/22 dev eth0
"""


@pytest.fixture
def client(lab):
    lab.down()
    lab.run("up", "--preinstalled", "--cloud", "none", "--topology", str(Path(__file__).with_name("two_networks.yml")))
    for node in NODES:
        lab.sh(node, FURNISH.format(units=" ".join(UNITS), number=node[-1]))
    netns = paths.client_netns("neighbour")
    subprocess.run(["ip", "-n", netns, "address", "add", "10.30.0.2/22", "dev", "eth0"], check=True)
    with contextlib.closing(Asker("neighbour")) as asker:
        yield asker


@pytest.mark.rotate("engine")
@pytest.mark.parametrize("engine", ENGINES)
def test_the_longest_lists_are_served_and_survive_a_power_cut(lab, client, engine, tmp_path, tell):
    def answers(node):
        # Not all of them: the kernel has one table of 1024 neighbours for the whole lab.
        return all(client.ask(address) == node for address in (*ADDRESSES[::25], ADDRESSES[-1]))

    def has_everything(node):
        addresses = {word.partition("/")[0] for word in lab.sh(node, "ip -brief address").split()}
        states = lab.sh(node, f"systemctl is-active {' '.join(UNITS)}", check=False).split()
        return addresses >= set(ADDRESSES) and set(states) == {"active"}

    (tmp_path / "variables.json").write_text(json.dumps({**VARIABLES, "cloudvip_engine": engine}))
    arguments = ("inventory/lab-l2", "-e", f"@{tmp_path}/variables.json")

    assert "All is well" in lab.converge(*arguments).output
    assert set(lab.converge(*arguments).changed.values()) == {0}
    (holder,) = filter(has_everything, NODES)
    (standby,) = set(NODES) - {holder}
    assert answers(holder)

    lab.control.nemesis("kill", holder)
    began = time.monotonic()

    wait_until("the standby to answer", lambda: answers(standby), 120)
    answered = time.monotonic() - began
    wait_until("all services to run", lambda: has_everything(standby), 120)
    tell(f"{engine}: the VIPs answer after {answered:.1f} s, all services run after {time.monotonic() - began:.1f} s")
