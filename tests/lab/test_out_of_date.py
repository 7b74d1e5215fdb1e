# SPDX-License-Identifier: GPL-3.0-or-later
"""A standby is restored from a snapshot that lacks a new VIP, the split of a group and the renaming of another."""

import json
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

    before = lab.holders()
    assert "All is well" in two.run("site.yml").output
    assert lab.holders() == {**before, ADDED: two.holder}
