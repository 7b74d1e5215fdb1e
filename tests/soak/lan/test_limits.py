# SPDX-License-Identifier: GPL-3.0-or-later
"""A pair with as many VIPs, services and health checks as the manual allows."""

import ipaddress
import subprocess
import time

import pytest

from lab import paths
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import Recipe, on_bare
from tests.lab.support.traffic import ask

# The two nodes' health checks need much of the CPU, and time out while another lab runs.
pytestmark = pytest.mark.timed
SUBNET = ipaddress.ip_network("10.30.0.0/22")
ADDRESSES = [str(SUBNET[20 + number]) for number in range(1000)]
UNITS = [f"job{number}" for number in range(64)]
VARIABLES = {
    "cloudvip_vips": [{"name": f"vip{n}", "address": f"{address}/22"} for n, address in enumerate(ADDRESSES)],
    "cloudvip_services": [{"name": unit, "unit": unit} for unit in UNITS],
    # With keepalived, each check starts Python. At the default interval, that would take more than a core.
    "cloudvip_checks": [{"name": f"ssh{number}", "type": "tcp", "port": 22, "interval": 10} for number in range(32)],
}
PREPARE_HOST = """
set -e
for unit in {units}; do printf '[Service]\\nExecStart=sleep infinity\\n' >/etc/systemd/system/$unit.service; done
echo Address=10.30.0.1{number}/22 >>/etc/systemd/network/eth0.network
ip address add 10.30.0.1{number}/22 dev eth0
"""


def prepare_hosts(cluster):
    for node in cluster.nodes:
        cluster.sh(node, PREPARE_HOST.format(units=" ".join(UNITS), number=node[-1]))
    netns = paths.client_netns("neighbour")
    subprocess.run(["ip", "-n", netns, "address", "add", "10.30.0.2/22", "dev", "eth0"], check=True)


LARGEST = [
    Recipe(
        engine, "lab-l2", "--cloud none --preinstalled", {**VARIABLES, "cloudvip_engine": engine}, prepare=prepare_hosts
    )
    for engine in ("pacemaker", "keepalived")
]


@on_bare(*LARGEST)
def test_the_maximum_of_vips_services_and_checks_is_served_and_survives_a_power_cut(cluster, show):
    def answers(node):
        # Ask only a sample of the VIPs: the kernel has one table of 1024 neighbours for the whole lab.
        return all(ask("neighbour", address) == node for address in (*ADDRESSES[::25], ADDRESSES[-1]))

    def has_everything(node):
        addresses = {word.partition("/")[0] for word in cluster.sh(node, "ip -brief address").split()}
        states = cluster.sh(node, f"systemctl is-active {' '.join(UNITS)}", check=False).split()
        return addresses >= set(ADDRESSES) and set(states) == {"active"}

    assert "All is well" in cluster.run("site.yml").output
    assert set(cluster.run("site.yml").changed.values()) == {0}
    (holder,) = filter(has_everything, cluster.nodes)
    (standby,) = set(cluster.nodes) - {holder}
    assert answers(holder)

    cluster.control.nemesis("kill", holder)
    began = time.monotonic()

    wait_until("the standby to answer", lambda: answers(standby), 120)
    answered = time.monotonic() - began
    wait_until("all services to run", lambda: has_everything(standby), 120)
    show(f"{cluster.engine}: VIPs after {answered:.1f} s, services after {time.monotonic() - began:.1f} s")
