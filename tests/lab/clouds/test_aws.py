# SPDX-License-Identifier: GPL-3.0-or-later
"""A NAT pair in two zones of AWS."""

import subprocess

import pytest

from lab import paths
from lab.connections import held
from lab.fabric.plan import port_name
from lab.probe import client_socket
from tests.lab.clouds.story import ELASTIC_IP, NAT, assert_assumptions_hold, assert_teardown_leaves_nothing
from tests.lab.support.cluster import other
from tests.lab.support.drills import move_without_a_gap
from tests.lab.support.lab import wait_until
from tests.lab.support.ports import assert_only_the_named_port_is_served, start_servers
from tests.lab.support.recipe import on
from tests.lab.support.traffic import ask


@on(NAT)
def test_a_nat_pair_keeps_its_open_tcp_port_and_its_connections_through_a_power_cut_and_a_planned_move(cluster):
    old = cluster.holder
    start_servers(cluster)
    assert_only_the_named_port_is_served("internet", ELASTIC_IP, old)
    with held(cluster.control.status().flows[0], 200) as connections:
        cluster.wait_for_connections(200)
        cluster.control.nemesis("kill", old)
        wait_until("a takeover", lambda: cluster.holder == other(old))
        after_the_cut = connections.survival()
        assert ask("internet", ELASTIC_IP) == other(old)
        assert_only_the_named_port_is_served("internet", ELASTIC_IP, other(old))
        cluster.control.nemesis("start", old)
        cluster.wait_for_connections(200)
        cluster.sh(other(old), "cloudvip move")
        wait_until("the move", lambda: cluster.holder == old)

        assert (after_the_cut.survived, connections.survival().survived) == (200, 200)


@on(NAT)
def test_a_planned_move_of_a_nat_pair_loses_no_probe_to_its_vip(cluster):
    # Packets through the pair need a route and an Elastic IP, which do not switch in the same instant.
    move_without_a_gap(cluster, ["vip"])


@on(NAT)
@pytest.mark.usefixtures("cluster")
def test_a_client_behind_the_nat_pair_learns_of_a_smaller_mtu_on_the_internet():
    narrow = ["ip", "-n", paths.VCN_NETNS, "link", "set", port_name("internet", "eth0"), "mtu", "1300"]
    subprocess.run(narrow, check=True)
    # The fabric also acts as the internet's router, so it has to accept its own ICMP error back from the NAT node.
    subprocess.run(["ip", "netns", "exec", paths.VCN_NETNS, "sysctl", "net.ipv4.conf.all.accept_local=1"], check=True)

    with client_socket("client") as client:
        client.settimeout(5)
        client.connect(("198.51.100.10", 7))
        client.send(bytes(1400))

        with pytest.raises(OSError, match="Message too long"):
            client.recv(1)


@on(NAT)
def test_a_nat_pair_is_idempotent_passes_the_drill_and_is_torn_down_completely(cluster, tmp_path):
    idle = cluster.run("site.yml")
    assert (set(idle.changed.values()), "All is well: each node" in idle.output) == ({0}, True), idle.output
    assert_assumptions_hold(cluster, "10.99.0.99", tmp_path)
    assert_teardown_leaves_nothing(cluster)
