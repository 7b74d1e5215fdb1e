# SPDX-License-Identifier: GPL-3.0-or-later
"""What only happens on ordinary hosts: interfaces share a MAC address, and two nodes can answer for one address."""

from __future__ import annotations

import contextlib
import json
import time
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from tests.lab.conftest import Asker, Lab, other, wait_until

pytestmark = pytest.mark.thorough
NODES = ("n1", "n2")
INSIDE, DMZ = "10.20.1.50", "10.20.3.50"
VIPS = [{"name": "inside", "address": f"{INSIDE}/24"}, {"name": "dmz", "address": f"{DMZ}/24"}]
# Less than a client needs to find out by itself that its neighbour has gone.
SECONDS = 15
# Stands in for Patroni: it answers with the status and the body in /run/answer.
ELECTOR = """
import http.server

class Question(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        status, _, body = open("/run/answer").read().partition(" ")
        self.send_response(int(status))
        self.end_headers()
        self.wfile.write(body.encode())

http.server.HTTPServer(("127.0.0.1", 8008), Question).serve_forever()
"""


class Hosts:
    """Two nodes whose eth1 is like a VLAN of eth0, and a client in each of the two networks."""

    def __init__(self, lab: Lab, clients: dict[str, Asker]) -> None:
        self.lab = lab
        self._clients = clients

    def share_mac(self, node: str) -> None:
        self.lab.sh(node, "ip link set eth1 address $(cat /sys/class/net/eth0/address)")

    def settings(self, engine: str) -> tuple[str, ...]:
        values = {"cloudvip_engine": engine, "cloudvip_vips": VIPS, "firewall_provider": "none"}
        return "inventory/lab-l2", "-e", json.dumps(values)

    def serving(self) -> str | None:
        """The node that answers both clients, if one does."""
        answers = {client.ask(address) for address, client in self._clients.items()}
        return answers.pop() if len(answers) == 1 else None

    def has(self, node: str, address: str) -> bool:
        return address in self.lab.addresses(node)

    def answer(self, node: str, answer: str) -> None:
        """Have the elector of a node run, and give this answer."""
        self.lab.sh(node, f"echo '{answer}' >/run/answer.new; mv /run/answer.new /run/answer")
        start = f"systemd-run --unit=elector --collect python3 -c '{ELECTOR}'"
        self.lab.sh(node, f"systemctl is-active elector || {start}")

    def hears(self, node: str, word: str, paused: bool = False) -> None:
        said = {"word": word, "heard": True, "paused": paused}
        read = "cat /run/cloudvip/elector.json"
        wait_until(f"{node} to hear {said}", lambda: json.loads(self.lab.sh(node, read)) == said)


@pytest.fixture(scope="module")
def hosts(lab: Lab) -> Iterator[Hosts]:
    lab.standing = ""
    lab.run("up", "--cloud", "none", "--topology", str(Path(__file__).with_name("two_networks.yml")))
    with contextlib.closing(Asker("neighbour")) as inside, contextlib.closing(Asker("dmzhost")) as dmz:
        hosts = Hosts(lab, {INSIDE: inside, DMZ: dmz})
        for node in NODES:
            hosts.share_mac(node)
        yield hosts


def test_an_elector_on_another_node_is_refused(hosts: Hosts) -> None:
    play = hosts.lab.play(*hosts.settings("external"), "-e", "cloudvip_elector=http://10.20.1.11:8008/primary")

    assert play.returncode != 0
    assert "this node does not have 10.20.1.11" in play.output
    assert [hosts.lab.sh(node, "ls /etc/cloudvip", check=False) for node in NODES] == ["", ""]


def test_a_node_whose_elector_has_stopped_gives_way_to_the_next_leader(
    hosts: Hosts, tell: Callable[[str], None]
) -> None:
    hosts.lab.converge(*hosts.settings("external"))
    for node in NODES:
        hosts.answer(node, "503")
    wait_until("doctor to say so", lambda: "no node leads" in hosts.lab.sh("n1", "cloudvip doctor", check=False))
    # Both ways, because the order of the names decides other contests.
    for old in NODES:
        new = other(old)
        hosts.answer(new, "503")
        hosts.answer(old, "200")
        wait_until(f"{old} to serve", lambda old=old: hosts.serving() == old)
        hosts.lab.sh(old, "systemctl stop elector")
        hosts.hears(old, "silent")
        assert hosts.serving() == old

        hosts.answer(new, "200")
        wait_until(f"{new} to claim", lambda new=new: hosts.has(new, INSIDE))
        began = time.monotonic()

        wait_until(f"{old} to let go", lambda old=old: not hosts.has(old, INSIDE), 5)
        tell(f"both nodes answered for {time.monotonic() - began:.1f} s")
        wait_until(f"{new} to serve", lambda new=new: hosts.serving() == new, SECONDS)


def test_the_leader_keeps_its_vips_while_a_paused_elector_is_stopped(hosts: Hosts) -> None:
    hosts.answer("n2", "503")
    hosts.answer("n1", '200 {"pause": true}')
    hosts.hears("n1", "this node", paused=True)
    wait_until("n1 to serve", lambda: hosts.serving() == "n1")

    hosts.lab.sh("n1", "systemctl stop elector")

    # The time itself matters: without a pause, the node lets go after 30 s.
    time.sleep(33)
    assert hosts.serving() == "n1"


@pytest.mark.parametrize("engine", ["pacemaker", "keepalived"])
def test_the_group_moves_when_the_vlan_of_its_holder_disappears(
    hosts: Hosts, engine: str, tell: Callable[[str], None]
) -> None:
    hosts.lab.converge(*hosts.settings(engine))
    old = wait_until("a holder", hosts.serving)
    began = time.monotonic()

    hosts.lab.sh(old, "ip netns add away; ip link set eth1 netns away")
    try:
        wait_until("the other node to serve", lambda: hosts.serving() == other(old), SECONDS)
        tell(f"{engine}: both VIPs answered again after {time.monotonic() - began:.1f} s")
        assert not hosts.has(old, DMZ)
    finally:
        hosts.lab.sh(old, "ip -n away link set eth1 netns 1; ip netns delete away; ip link set eth1 up")
        wait_until("its address", lambda: hosts.has(old, f"10.20.3.1{old[-1]}"))


def test_clients_in_both_networks_follow_a_power_cut(hosts: Hosts, tell: Callable[[str], None]) -> None:
    old = wait_until("a holder", hosts.serving)
    status = "cloudvip status --json"
    wait_until("a standby", lambda: json.loads(hosts.lab.sh(other(old), status, check=False))["would_take_over"])
    began = time.monotonic()

    hosts.lab.control.nemesis("kill", old)

    wait_until("the other node to serve", lambda: hosts.serving() == other(old), SECONDS)
    tell(f"both VIPs answered again after {time.monotonic() - began:.1f} s")
