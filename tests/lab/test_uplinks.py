# SPDX-License-Identifier: GPL-3.0-or-later
"""A VIP on a bridge with a guest's port, while the heartbeat uses another interface."""

from pathlib import Path

import pytest

from tests.lab.conftest import ENGINES, other, wait_until
from tests.lab.inventories import extra
from tests.lab.sites import NODES, ask
from tests.lab.turns import turn

pytestmark = [pytest.mark.thorough, turn("ordinary hosts"), pytest.mark.rotate("engine")]
VIP = "10.20.3.50"
BRIDGE = """
set -e
systemctl mask --now systemd-networkd.socket systemd-networkd systemd-networkd-wait-online
ip link add br0 up address 02:00:00:00:08:0{number} type bridge
ip netns add guest; ip link add veth0 up master br0 type veth peer name eth0 netns guest; ip -n guest link set eth0 up
ip address flush dev eth1; ip link set eth1 master br0; ip address add 10.20.3.1{number}/24 dev br0
"""


@pytest.mark.parametrize("engine", ENGINES)
def test_the_group_moves_when_the_uplink_fails_or_leaves_the_bridge(lab, engine):
    lab.down()
    lab.run("up", "--preinstalled", "--cloud", "none", "--topology", str(Path(__file__).with_name("two_networks.yml")))
    for node in NODES:
        lab.sh(node, BRIDGE.format(number=node[-1]))
    vips = [{"name": "web", "address": f"{VIP}/24"}]
    lab.converge("inventory/lab-l2", *extra(cloudvip_engine=engine, cloudvip_vips=vips, firewall_provider="none"))

    def fail_over(fault):
        old = wait_until("a holder", lambda: ask("dmzhost", VIP))
        lab.sh(old, f"ip link set eth1 {fault}")
        wait_until("the other node to serve", lambda: ask("dmzhost", VIP) == other(old))
        assert "failure br0: no uplink" in lab.sh(old, "! cloudvip doctor")
        lab.sh(old, "ip link set eth1 master br0 up")
        wait_until("a standby", lambda: lab.sh(old, "cloudvip doctor >/dev/null && echo well", check=False), 120)

    fail_over("down")
    fail_over("nomaster")
