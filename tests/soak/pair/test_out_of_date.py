# SPDX-License-Identifier: GPL-3.0-or-later
"""A standby has missed a change of the VIPs and of their groups."""

import json
import time

from tests.lab.pair.story import BOTH
from tests.lab.support.inventories import extra
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on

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


def miss_a_change(cluster, stale):
    """Change the VIPs while the other node holds all groups, and put this node's earlier files back."""
    usual = cluster.vips
    cluster.settings["cloudvip_vips"] = [*usual, *BEFORE]
    cluster.run("playbooks/vips.yml")
    if cluster.lab.holders()[RENAMED] == stale:
        cluster.sh(stale, "cloudvip move old")
    cluster.sh(stale, f"tar -C / --ignore-failed-read -cf /root/snapshot.tar {DISK}")
    cluster.settings["cloudvip_vips"] = [*usual, *AFTER]
    cluster.run("playbooks/vips.yml")
    cluster.sh(stale, "tar -C / -xf /root/snapshot.tar")


@on(*BOTH)
def test_a_standby_that_missed_a_configuration_change_takes_over_only_from_a_dead_holder(cluster, lab):
    cluster.spoil()
    current, stale = cluster.holder, cluster.standby
    miss_a_change(cluster, stale)
    since = time.monotonic_ns()
    cluster.reboot(stale)

    wait_until("the standby to know it", lambda: is_out_of_date(cluster, stale), 60)
    findings = json.loads(cluster.sh(stale, "cloudvip doctor --json", check=False))
    assert [(f["level"], f["remedy"]) for f in findings if f["kind"] == "out of date"] == [("failure", "run site.yml")]
    assert not is_out_of_date(cluster, current)
    for playbook, arguments in (("update", ["--check"]), ("move", extra(move_group="main", move_to=stale))):
        play = cluster.play(f"playbooks/{playbook}.yml", *arguments)
        assert (bool(play.returncode), "out of date" in play.output) == (True, True), play.failure
    assert [event for event in cluster.control.events(since) if event["kind"] == "moved"] == []
    assert cluster.carriers(ADDED, SPLIT, RENAMED) == [current]

    cluster.cut_the_power()
    wait_until("the VIP that has left the group", lambda: lab.holders()[SPLIT] == stale, 60)
    assert is_out_of_date(cluster, stale)
    cluster.control.nemesis("start", current)
    wait_until("the return of the VIPs", lambda: lab.holders()[SPLIT] == lab.holders()[RENAMED] == current, 120)
    wait_until("one node for each VIP", lambda: cluster.carriers(SPLIT, RENAMED) == [current])
    wait_until("the hand-over for the new VIP", lambda: lab.holders()[ADDED] == cluster.holder == current, 70)

    before = lab.holders()
    assert "All is well" in cluster.run("site.yml").output
    assert lab.holders() == before
