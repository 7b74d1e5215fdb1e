# SPDX-License-Identifier: GPL-3.0-or-later
"""Both standbys are restored from a snapshot that lacks a change. The tests are one story, and need their order."""

import json
import time

import pytest

from tests.lab.conftest import wait_until
from tests.lab.inventories import extra
from tests.lab.routers import EVERYTHING

pytestmark = pytest.mark.thorough

ADDED, SPLIT, RENAMED = "172.20.136.137", "172.20.136.138", "172.20.136.139"
BEFORE = [{"name": "split", "address": f"{SPLIT}/28"}, {"name": "renamed", "address": f"{RENAMED}/28", "group": "old"}]
AFTER = [
    {"name": "added", "address": f"{ADDED}/28"},
    {"name": "split", "address": f"{SPLIT}/28", "group": "apart"},
    {"name": "renamed", "address": f"{RENAMED}/28", "group": "new"},
]
SNAPSHOT = "/root/snapshot.tar"
DISK = "etc/cloudvip etc/keepalived var/lib/cloudvip var/lib/cloudvip-record"


def restore(cluster, node):
    lab = cluster.lab
    lab.sh(node, f"tar -C / -xf {SNAPSHOT} && rm {SNAPSHOT} && touch /run/before && systemctl reboot", check=False)
    wait_until(f"{node} to boot", lambda: lab.sh(node, "test -e /run/before || echo booted", check=False), 120)
    started = f"systemctl is-active --quiet {cluster.engine} && echo started"
    wait_until(f"the engine on {node}", lambda: lab.sh(node, started, check=False), 120)
    # With Pacemaker, the next reboot must leave a quorum.
    wait_until(f"{node} to be heard", lambda: not cluster.status(cluster.current)["unheard"], 120)


def kinds(cluster, node):
    return {reason["kind"] for reason in cluster.status(node).get("reasons", ())}


def carriers(cluster, address):
    return [node for node in cluster.nodes if address in cluster.lab.addresses(node)]


def moves(cluster, since):
    return [event for event in cluster.lab.control.events(since) if event["kind"] == "moved"]


@pytest.fixture(scope="module")
def stale(standing, request):
    """The routers. `current` is the only node that has the change, and it holds all groups."""
    standing.stand(request.config.getoption("--keep"))
    lab, usual = standing.lab, standing.settings["cloudvip_vips"]
    standing.current, standing.restored = standing.holder, standing.standbys
    try:
        standing.settings["cloudvip_vips"] = [*usual, *BEFORE]
        standing.run("playbooks/vips.yml")
        if lab.holders()[RENAMED] != standing.current:
            standing.run("playbooks/move.yml", *extra(move_group="old", move_to=standing.current))
        for node in standing.restored:
            lab.sh(node, f"tar -C / --ignore-failed-read -cf {SNAPSHOT} {DISK}")
        standing.settings["cloudvip_vips"] = [*usual, *AFTER]
        standing.run("playbooks/vips.yml")
        standing.since = time.monotonic_ns()
        for node in standing.restored:
            restore(standing, node)
        yield standing
    finally:
        lab.control.nemesis("start", standing.current)
        standing.settings["cloudvip_vips"] = [*usual, *({**vip, "state": "absent"} for vip in AFTER)]
        try:
            standing.run("site.yml")
        finally:
            standing.settings["cloudvip_vips"] = usual


def test_the_nodes_know_that_they_are_out_of_date(stale):
    for node in stale.restored:
        wait_until(f"{node} to know it", lambda n=node: "out of date" in kinds(stale, n))
        findings = json.loads(stale.lab.sh(node, "cloudvip doctor --json", check=False))

        assert [(f["level"], f["remedy"]) for f in findings if f["kind"] == "out of date"] == [
            ("failure", "run site.yml")
        ]
    assert "out of date" not in kinds(stale, stale.current)


def test_they_take_nothing_from_the_healthy_holder(stale):
    assert stale.stays(10)
    assert moves(stale, stale.since) == []
    assert [carriers(stale, address) for address in (ADDED, SPLIT, RENAMED)] == [[stale.current]] * 3


def test_an_update_is_refused(stale):
    play = stale.play("playbooks/update.yml", "--check")

    assert play.returncode != 0
    assert "out of date" in play.output, play.story


def test_no_planned_move_goes_to_them(stale):
    play = stale.play("playbooks/move.yml", *extra(move_group="main", move_to=stale.restored[0]))

    assert (stale.holder, carriers(stale, SPLIT)) == (stale.current, [stale.current])
    assert play.returncode != 0
    assert "out of date" in play.output, play.story


def test_in_a_real_failure_they_serve_what_they_know_and_no_vip_stays_on_two_nodes(stale):
    lab = stale.lab
    lab.control.nemesis("kill", stale.current)
    wait_until("a takeover", lambda: stale.holder in stale.restored, 90)
    wait_until("the VIP that has left the group", lambda: lab.holders()[SPLIT] == stale.holder, 60)

    assert stale.reached() == EVERYTHING
    assert all("out of date" in kinds(stale, node) for node in stale.restored)

    lab.control.nemesis("start", stale.current)
    wait_until("its return", lambda: {lab.holders()[address] for address in (SPLIT, RENAMED)} == {stale.current}, 120)
    wait_until("one node for each VIP", lambda: carriers(stale, SPLIT) == carriers(stale, RENAMED) == [stale.current])


def test_the_playbook_brings_them_up_to_date_and_moves_nothing(stale):
    before = stale.lab.holders()

    play = stale.run("site.yml")

    assert "All is well" in play.output, play.story
    assert stale.lab.holders() == {**before, ADDED: stale.holder}
