# SPDX-License-Identifier: GPL-3.0-or-later
"""After a planned stop, the old holder keeps answering (lingering). Tested with a real kernel on a plain network."""

import json
import sys
from operator import methodcaller

import pytest

from tests.integration.agent.clouds.test_l2 import FAILED, RUNNING, STOPPED
from tests.integration.agent.network import NODES, VIP, VIP6, network
from tests.unit.agent.fakes import until

STRICT_ARP = "cd /proc/sys/net/ipv4/conf/eth0; echo 1 >arp_ignore; echo 2 >arp_announce"
# Tries to connect to a closed port. A ConnectionRefusedError shows that a host has the address.
KNOCK = "import socket, sys; socket.setdefaulttimeout(0.5); socket.create_connection((sys.argv[1], 9))"


def configure(net, node, change):
    file = net.directory / node / "config.json"
    config = json.loads(file.read_text())
    change(config)
    file.write_text(json.dumps(config))


@pytest.fixture
def net(tmp_path):
    """n1 holds the group."""
    with network(tmp_path) as machines:
        for node in NODES:
            configure(machines, node, methodcaller("update", lingering=["main"], node=node))
            assert machines.run(node, "sh", "-ec", STRICT_ARP).returncode == 0
        assert machines.agent("n1", "start") == RUNNING
        yield machines
        machines.silence()


def places(net, node="n1"):
    """Map each VIP on the node to its interface, and to whether it expires within 30 s."""
    links = json.loads(net.run(node, "ip", "-json", "address").stdout)
    found = [(a["local"], link["ifname"], a["valid_life_time"]) for link in links for a in link["addr_info"]]
    return {address: (name, 0 < life <= 30) for address, name, life in found if address in (VIP, VIP6)}


LINGERING = {VIP: ("lo", True), VIP6: ("lo", True)}


def answers(net, address):
    return "ConnectionRefusedError" in net.run("n3", sys.executable, "-c", KNOCK, address).stderr


def test_the_old_holder_answers_a_client_until_the_new_holder_announces_the_vip(net):
    assert all(answers(net, address) for address in LINGERING)

    assert net.agent("n1", "stop") == RUNNING
    assert places(net) == LINGERING
    assert all(answers(net, address) for address in LINGERING)
    assert net.agent("n1", "monitor") == STOPPED

    assert net.agent("n2", "start") == RUNNING
    until(lambda: [net.neighbour(address) for address in LINGERING] == ["n2", "n2"])


def test_a_lingering_node_answers_no_arp_or_neighbour_solicitation_for_the_vip(net):
    net.agent("n1", "stop")
    net.run("n3", "ip", "neigh", "flush", "all")

    assert not any(answers(net, address) for address in LINGERING)
    assert "held by nobody" in net.cloudvip("n2", "status").stdout


def test_status_and_metrics_show_a_lingering_vip_group_and_doctor_finds_no_fault(net):
    net.agent("n1", "stop")
    net.agent("n2", "start")
    net.talk("10.0.0.1", "n2")

    assert "main lingers for another" in net.cloudvip("n1", "status").stdout
    assert net.cloudvip("n1", "status").stdout.count("held by n2") == 2
    assert 'cloudvip_group_lingering{vip_cluster="",group="main"} 1' in net.cloudvip("n1", "metrics").stdout
    assert net.cloudvip("n1", "adopt").stdout == ""
    for node in NODES:
        findings = json.loads(net.cloudvip(node, "doctor", "--json").stdout)
        assert [f for f in findings if f["level"] != "ok" and VIP in f["subject"]] == []


def test_the_old_holder_keeps_answering_after_a_second_stop_and_ceases_with_cloudvip_release(net):
    net.agent("n1", "stop")
    net.agent("n1", "stop")
    assert places(net) == LINGERING

    assert net.cloudvip("n1", "release", "main").returncode == 0

    assert places(net) == {}
    net.agent("n1", "stop")
    assert places(net) == {}


def test_a_new_claim_moves_lingering_vips_from_loopback_back_to_their_interface_without_an_expiry(net):
    net.agent("n1", "stop")

    assert net.agent("n1", "start") == RUNNING

    assert places(net) == dict.fromkeys(LINGERING, ("eth0", False))
    assert "lingers" not in net.cloudvip("n1", "status").stdout


def test_a_node_whose_monitor_has_failed_does_not_linger(net):
    configure(net, "n1", methodcaller("update", site={"addresses": {"n1": "10.0.0.1", "n2": "10.0.0.2"}}))
    net.run("n1", "ip", "link", "set", "eth0", "down")
    assert net.agent("n1", "monitor") == FAILED
    net.run("n1", "ip", "link", "set", "eth0", "up")
    assert net.agent("n1", "monitor") == RUNNING

    net.agent("n1", "stop")

    assert places(net) == {}


def remove_ipv4(config):
    del config["groups"]["main"]["vips"][0]


@pytest.mark.parametrize("is_first", [True, False], ids=["before the stop", "while it lingers"])
@pytest.mark.parametrize(
    ("change", "left"),
    [
        (remove_ipv4, {VIP6}),
        (lambda config: config.update(lingering=[]), set()),
        (lambda config: config.update(groups={}), set()),
    ],
    ids=["a removed VIP", "a new service", "a removed group"],
)
def test_the_old_holder_drops_a_vip_once_the_configuration_removes_it_or_disables_lingering(
    net, change, left, is_first
):
    if not is_first:
        net.agent("n1", "stop")
    configure(net, "n1", change)

    assert (net.agent("n1", "stop") if is_first else net.cloudvip("n1", "apply").returncode) == 0

    assert set(places(net)) == left


@pytest.mark.parametrize("setting", ["arp_ignore", "arp_announce"])
def test_ipv4_does_not_linger_without_strict_arp_settings_and_doctor_warns_of_the_gap(net, setting):
    net.run("n1", "sh", "-c", f"echo 0 >/proc/sys/net/ipv4/conf/eth0/{setting}")

    net.agent("n1", "stop")

    assert set(places(net)) == {VIP6}
    assert "a planned move has a gap" in net.cloudvip("n1", "doctor").stdout
