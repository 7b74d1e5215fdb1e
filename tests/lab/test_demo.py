# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster of `make demo` is built, stays as it is in an idle run, and survives a power cut."""

import pytest

from tests.lab.conftest import wait_until
from tests.lab.test_failover import fails_over
from tests.lab.test_playbook import INVENTORY, NODES, VIPS, interfaces_with

pytestmark = pytest.mark.thorough


def test_every_vip_is_reserved_and_on_one_node_in_cloud_and_interface(cluster):
    holders = cluster.holders()

    assert set(holders) == {vip["address"] for vip in VIPS}
    (holder,) = set(holders.values())
    for address in holders:
        assert interfaces_with(cluster, address) == [holder]
    assert {p["lifetime"] for p in cluster.control.raw_status()["private_ips"]} == {"RESERVED"}


def test_the_firewall_is_up_on_every_node_and_closed_to_strangers(cluster, pod1):
    for node in NODES:
        assert "cloudvip-peers" in cluster.sh(node, "firewall-cmd --get-policies")
    cluster.sh("vr1", "systemd-run --unit=stranger python3 /usr/local/lib/lab/echo.py --port 5300")
    try:
        wait_until("the port to be open", lambda: cluster.sh("vr1", "ss -Hlun sport = 5300"))
        assert pod1.ask("10.0.0.5") == "vr1"
        assert pod1.ask("10.0.0.5", port=5300) is None
    finally:
        cluster.sh("vr1", "systemctl stop stranger")


def test_the_cluster_survives_a_power_cut_of_the_holder(cluster):
    fails_over(cluster, "kill")


def test_an_idle_run_changes_nothing_moves_nothing_and_prints_no_warning(cluster):
    holders = cluster.holders()

    play = cluster.converge(INVENTORY)

    assert play.changed == dict.fromkeys(NODES, 0), play.output
    assert cluster.holders() == holders
    assert "WARNING" not in play.output
