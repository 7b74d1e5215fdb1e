# SPDX-License-Identifier: GPL-3.0-or-later
"""The cloud `none`: two nodes, a client and a foreign device on one real network."""

from __future__ import annotations

import json
import os
import signal
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.integration.agent.network import NODES, VIP, Network, mac, network
from tests.unit.agent.fakes import until

pytestmark = pytest.mark.slow
RUNNING, FAILED, STOPPED = 0, 1, 7


@pytest.fixture
def net(tmp_path: Path) -> Iterator[Network]:
    with network(tmp_path) as machines:
        yield machines


def both_hold(net: Network) -> None:
    """Start the group on both nodes, as after a split brain."""
    for node in NODES:
        assert net.agent(node, "start") == RUNNING


def test_a_holder_repeats_its_announcements_until_the_vip_group_is_released(net: Network) -> None:
    assert net.agent("n1", "start") == RUNNING
    # The resource agent has exited, so the one remaining process is the announcer in the background.
    assert len(net.announcers("n1")) == 1
    net.mistake("n2")

    until(lambda: net.neighbour() == "n1")

    assert net.agent("n1", "stop") == RUNNING
    until(lambda: net.announcers("n1") == [], seconds=1)


def test_the_announcer_exits_after_its_node_was_frozen(net: Network) -> None:
    assert net.agent("n1", "start") == RUNNING
    (process,) = net.announcers("n1")

    os.kill(process, signal.SIGSTOP)
    time.sleep(1.2)
    os.kill(process, signal.SIGCONT)

    until(lambda: net.announcers("n1") == [], seconds=1)


def test_the_new_holder_keeps_sending_gratuitous_arp_while_a_frozen_old_holder_answers_arp(net: Network) -> None:
    assert net.agent("n1", "start") == RUNNING
    net.silence()
    assert net.agent("n2", "start") == RUNNING

    # Without a second node that answers, the announcements would have ended after this time.
    time.sleep(6)
    net.mistake("n1")

    until(lambda: net.neighbour() == "n2")


@pytest.mark.parametrize("order", [("n1", "n2"), ("n2", "n1")])
def test_exactly_one_of_two_nodes_with_the_same_vip_releases_it(net: Network, order: tuple[str, str]) -> None:
    both_hold(net)
    net.silence()

    codes = [(node, net.audit(node)) for node in order * 2]

    assert [node for node in NODES if net.has(node)] == ["n1"]
    assert {code for node, code in codes if node == "n1"} == {RUNNING}
    assert ("n2", STOPPED) in codes
    assert f"{VIP}: n2 has it too, and must release it" in net.log("n1")
    assert "another node has" in net.log("n2")


def test_a_holder_keeps_the_vip_if_the_other_node_has_it_but_runs_no_cluster(net: Network) -> None:
    both_hold(net)
    net.silence()

    # Only n2 still runs audits.
    assert [net.audit("n2"), net.audit("n2")] == [RUNNING] * 2

    assert "n1 answers for it too, and does not announce it: does its cluster run?" in net.log("n2")
    net.mistake("n1")
    until(lambda: net.neighbour() == "n2")


def test_a_device_with_the_same_address_moves_nothing_and_is_reported(net: Network) -> None:
    net.run("n4", "ip", "address", "add", f"{VIP}/32", "dev", "eth0")
    text = f"{mac('n4')} answers for it, and is no node of this cluster"
    assert f"failure holder of {VIP}: {text}" in net.cloudvip("n1", "doctor").stdout

    assert net.agent("n1", "start") == RUNNING
    assert net.audit("n1") == RUNNING

    assert net.has("n1")
    assert text in net.log("n1")
    assert text in net.cloudvip("n1", "status").stdout
    assert net.cloudvip("n1", "audit").stdout == f"main: {VIP}: {text}\n"
    assert f"warning holder of {VIP}: {text}" in net.cloudvip("n1", "doctor").stdout


def test_the_monitor_restores_a_missing_address_unless_another_node_has_taken_it(net: Network) -> None:
    assert net.agent("n1", "start") == RUNNING
    lose = ("ip", "address", "delete", f"{VIP}/32", "dev", "eth0")
    net.run("n1", *lose)

    assert net.agent("n1", "monitor") == RUNNING
    assert net.has("n1")

    assert net.agent("n2", "start") == RUNNING
    net.run("n1", *lose)
    assert net.agent("n1", "monitor") == FAILED
    assert not net.has("n1")


def test_both_nodes_know_the_holder_and_a_manual_claim_of_a_held_vip_group_is_refused(net: Network) -> None:
    assert net.agent("n1", "start") == RUNNING
    assert "held by n1" in net.cloudvip("n2", "status").stdout
    assert net.cloudvip("n1", "audit").stdout == "main: as it should be, held by this node\n"
    assert net.cloudvip("n2", "audit").stdout == "main: as it should be, not held by this node\n"
    assert net.cloudvip("n1", "token", "refresh", "--due").returncode == 0

    done = net.cloudvip("n2", "claim", "main")
    assert (done.returncode, "n1 has group main" in done.stderr, net.has("n2")) == (1, True, False)

    assert net.cloudvip("n1", "release", "main").returncode == 0
    assert net.cloudvip("n2", "claim", "main").returncode == 0


def test_doctor_accepts_another_programs_ip_address_and_a_default_route_on_an_interface_without_vips(
    net: Network,
) -> None:
    assert net.agent("n1", "start") == RUNNING
    # An address of another program, and a default route by an interface that no VIP is on.
    net.run("n1", "ip", "address", "add", "10.0.0.77/32", "dev", "eth0")
    net.run("n1", "ip", "link", "add", "eth1", "type", "veth", "peer", "name", "away")
    net.run("n1", "ip", "link", "set", "eth1", "up")
    net.run("n1", "ip", "address", "add", "192.0.2.1/24", "dev", "eth1")
    assert net.run("n1", "ip", "route", "add", "default", "via", "192.0.2.254").returncode == 0

    done = net.cloudvip("n1", "doctor")

    assert done.returncode == 0, done.stdout
    assert "answers" not in done.stdout
    assert "stale" not in done.stdout


def test_a_node_without_cap_net_raw_serves_and_logs_that_it_cannot_announce(net: Network) -> None:
    bound = ("setpriv", "--bounding-set=-net_raw")

    assert net.agent("n1", "start", *bound) == RUNNING
    assert net.audit("n1", *bound) == RUNNING

    assert "its VIPs cannot be announced: [Errno 1] Operation not permitted" in net.log("n1")
    assert "the neighbours cannot be asked: [Errno 1] Operation not permitted" in net.log("n1")


def test_a_standby_sees_who_has_each_of_a_thousand_vips(net: Network) -> None:
    for node in NODES:
        file = net.directory / node / "config.json"
        config = json.loads(file.read_text())
        vips = config["groups"]["main"]["vips"]
        vips[:] = [{**vips[0], "name": f"v{n}", "address": f"10.0.{8 + n // 250}.{1 + n % 250}"} for n in range(1000)]
        file.write_text(json.dumps(config))
    assert net.agent("n1", "start") == RUNNING
    net.silence()

    assert net.cloudvip("n2", "status").stdout.count("held by n1") == 1000


def readdress(net: Network, node: str, new: str) -> None:
    """Replace the address at which the other node knows this one."""
    file, old = net.directory / node / "config.json", f"10.0.0.{node[1:]}"
    vnic = {"private_ip": old, "subnet_cidr": "10.0.0.0/24", "interface": "eth0", "mac": mac(node)}
    site = {"addresses": {node: old}, "members": {node: {"vnics": [vnic]}}}
    file.write_text(json.dumps({**json.loads(file.read_text()), "node": node, "site": site}))
    net.run(node, "ip", "address", "delete", f"{old}/24", "dev", "eth0")
    if new:
        net.run(node, "ip", "address", "add", new, "dev", "eth0")


@pytest.mark.parametrize("new", ["10.0.0.21/24", ""])
def test_a_standby_whose_own_ip_address_has_changed_claims_vips_only_if_no_other_node_serves_them(
    net: Network, new: str
) -> None:
    assert net.agent("n2", "start") == RUNNING
    readdress(net, "n1", new)

    assert (net.agent("n1", "start"), net.has("n1")) == (FAILED, False)

    net.agent("n2", "stop")
    assert (net.agent("n1", "start"), net.has("n1")) == (RUNNING, True)


def test_a_holder_whose_own_address_has_changed_releases_the_vip_once_another_node_has_it(net: Network) -> None:
    assert net.agent("n1", "start") == RUNNING
    readdress(net, "n1", "10.0.0.21/24")
    assert net.agent("n1", "monitor") == RUNNING

    assert net.agent("n2", "start") == RUNNING

    assert (net.agent("n1", "monitor"), net.has("n1"), net.audit("n2")) == (STOPPED, False, RUNNING)
