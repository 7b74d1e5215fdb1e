# SPDX-License-Identifier: GPL-3.0-or-later
"""A standby has missed a change of the VIPs, of their groups or of a virtual router ID."""

import json
import shlex
import time

import pytest

from tests.lab.conftest import wait_until
from tests.lab.inventories import extra
from tests.lab.turns import turn

pytestmark = [pytest.mark.thorough, pytest.mark.rotate("engine"), turn("out-of-date standby")]

ADDED, SPLIT, RENAMED = "10.10.1.51", "10.10.1.52", "10.10.1.53"
BEFORE = [{"name": "split", "address": f"{SPLIT}/24"}, {"name": "renamed", "address": f"{RENAMED}/24", "group": "old"}]
AFTER = [
    {"name": "added", "address": f"{ADDED}/24"},
    {"name": "split", "address": f"{SPLIT}/24", "group": "apart"},
    {"name": "renamed", "address": f"{RENAMED}/24", "group": "new"},
]
DISK = "etc/cloudvip etc/keepalived var/lib/cloudvip var/lib/cloudvip-record"
# Receives a peer's health message, and sends it back with the fields of the argument.
ECHO = """
import json, socket, sys
channel = socket.socket(socket.AF_INET, socket.SOCK_RAW, 112)
packet = b""
while b"cloudvip!" not in packet:
    packet, peer = channel.recvfrom(65535)
channel.sendto(packet[20:31] + json.dumps({**json.loads(packet[31:]), **json.loads(sys.argv[1])}).encode(), peer)
"""


def is_out_of_date(cluster, node):
    return "out of date" in {reason["kind"] for reason in cluster.status(node).get("reasons", ())}


def carriers(cluster, *addresses):
    """The nodes that have any of these addresses on an interface."""
    return [node for node in cluster.nodes if cluster.lab.addresses(node).intersection(addresses)]


def miss_a_change(two, stale):
    """Change the VIPs while the other node holds all groups, and put this node's earlier files back."""
    usual = two.settings["cloudvip_vips"]
    two.settings["cloudvip_vips"] = [*usual, *BEFORE]
    two.run("playbooks/vips.yml")
    if two.lab.holders()[RENAMED] == stale:
        two.lab.sh(stale, "cloudvip move old")
    two.lab.sh(stale, f"tar -C / --ignore-failed-read -cf /root/snapshot.tar {DISK}")
    two.settings["cloudvip_vips"] = [*usual, *AFTER]
    two.run("playbooks/vips.yml")
    two.lab.sh(stale, "tar -C / -xf /root/snapshot.tar")


def test_it_gets_no_vip_from_a_live_holder_serves_what_it_knows_after_a_power_cut_and_catches_up(two):
    two.spoil()
    lab, current, stale = two.lab, two.holder, two.standby
    miss_a_change(two, stale)
    since = time.monotonic_ns()
    two.reboot(stale)

    wait_until("the standby to know it", lambda: is_out_of_date(two, stale), 60)
    findings = json.loads(lab.sh(stale, "cloudvip doctor --json", check=False))
    assert [(f["level"], f["remedy"]) for f in findings if f["kind"] == "out of date"] == [("failure", "run site.yml")]
    assert not is_out_of_date(two, current)
    for playbook, arguments in (("update", ["--check"]), ("move", extra(move_group="main", move_to=stale))):
        play = two.play(f"playbooks/{playbook}.yml", *arguments)
        assert (bool(play.returncode), "out of date" in play.output) == (True, True), play.story
    assert [event for event in lab.control.events(since) if event["kind"] == "moved"] == []
    assert carriers(two, ADDED, SPLIT, RENAMED) == [current]

    two.cut_the_power()
    wait_until("the VIP that has left the group", lambda: lab.holders()[SPLIT] == stale, 60)
    assert is_out_of_date(two, stale)
    lab.control.nemesis("start", current)
    wait_until("the return of the VIPs", lambda: lab.holders()[SPLIT] == lab.holders()[RENAMED] == current, 120)
    wait_until("one node for each VIP", lambda: carriers(two, SPLIT, RENAMED) == [current])
    wait_until("the hand-over for the new VIP", lambda: lab.holders()[ADDED] == two.holder == current, 70)

    before = lab.holders()
    assert "All is well" in two.run("site.yml").output
    assert lab.holders() == before


@pytest.mark.parametrize("engine", ["keepalived"])
def test_with_an_old_router_id_it_takes_nothing_from_a_live_holder(two):
    two.spoil()
    lab, current, stale = two.lab, two.holder, two.standby
    lab.control.nemesis("kill", stale)
    two.settings["cloudvip_virtual_router_ids"] = {"main": 200}
    two.run("site.yml", *extra(cloudvip_absent_nodes=stale))
    since = time.monotonic_ns()

    lab.control.nemesis("start", stale)

    wait_until("its election", lambda: "outcome=master" in lab.sh(stale, "journalctl -b -t cloudvip", check=False), 60)
    assert (two.stays(15), two.holder) == (True, current)
    assert "All is well" in two.run("site.yml").output
    assert [event for event in lab.control.events(since) if event["kind"] == "moved"] == []


@pytest.mark.parametrize("engine", ["keepalived"])
def test_one_false_health_message_leaves_nothing_behind(two):
    two.spoil()
    lab, holder, standby = two.lab, two.holder, two.standby
    before = lab.sh(holder, "cloudvip history")
    generation = {"number": 2**53, "digest": "false", "vips": "false"}
    false = json.dumps({"generation": generation, "groups": {"other": ["10.10.1.50"]}, "held": ["other"]})

    with two.damaged(standby, "systemctl stop cloudvip-health", "systemctl start cloudvip-health"):
        lab.sh(standby, shlex.join(["python3", "-c", ECHO, false]))
        assert two.stays(8)

    assert (is_out_of_date(two, holder), lab.sh(holder, "cloudvip history")) == (False, before)
