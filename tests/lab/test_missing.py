# SPDX-License-Identifier: GPL-3.0-or-later
"""A pair in Oracle Cloud in which somebody deletes one VIP, and later takes the other one away."""

import json
import re
import time

import pytest

from tests.lab.conftest import ENGINES, other, wait_until
from tests.lab.inventories import extra
from tests.lab.sites import ask
from tests.lab.turns import turn

pytestmark = [pytest.mark.thorough, turn("deleted VIP"), pytest.mark.rotate("engine")]
INVENTORY, HEALTHY, DELETED = "inventory/lab-pair", "10.10.1.50", "10.10.1.51"
VIPS = [{"name": "app", "address": HEALTHY, "prefix": 24}, {"name": "lost", "address": DELETED, "prefix": 24}]


def said(lab, node, command):
    return json.loads(lab.sh(node, f"cloudvip {command} --json", check=False) or "{}")


def operations(lab, node, since):
    """The claims and releases that have ended on a node since a time of day."""
    journal = lab.sh(node, f"journalctl --no-pager --identifier=cloudvip --since=@{since:.3f}")
    return re.findall(r"operation=(claim|release) group=main outcome=(?!started)(\w+)", journal)


def private_ip(lab, address):
    return next(each.id for each in lab.control.status().floating if each.address == address)


def events(lab, node, address=DELETED):
    return [each["event"] for each in said(lab, node, "history") if each.get("addresses") == address]


@pytest.mark.parametrize("engine", ENGINES)
def test_the_rest_fails_over_and_moves_the_playbook_restores_a_deleted_vip_and_the_audit_a_taken_one(lab, engine):
    lab.cluster("pair", INVENTORY, engine)
    lab.standing = ""
    cluster = (INVENTORY, *ENGINES[engine], *extra(cloudvip_vips=VIPS))
    lab.converge(*cluster, playbook="playbooks/vips.yml")
    first, began = lab.holders()[HEALTHY], time.time()
    second = other(first)
    lab.network().delete_private_ip(private_ip(lab, DELETED))

    lab.control.nemesis("kill", first)
    wait_until("a takeover", lambda: ask("client", HEALTHY) == second)
    lab.control.nemesis("start", first)
    wait_until("a standby", lambda: said(lab, first, "status").get("would_take_over"), 120)
    assert set(operations(lab, second, began)) == {("claim", "success")}
    assert wait_until("the history", lambda: events(lab, second), 90) == ["missing"]

    move = lab.play(*cluster, playbook="playbooks/move.yml")
    assert (lab.holders()[HEALTHY], move.returncode != 0) == (first, True), move.story
    assert f"cannot serve all clients of {DELETED}" in move.output

    began = time.time()
    assert "All is well" in lab.converge(*cluster).output
    assert ask("client", DELETED) == first
    assert operations(lab, first, began) == []
    wait_until("the history", lambda: events(lab, first)[-1:] == ["restored"], 90)

    lab.network().private_ip_vnic_detach(private_ip(lab, HEALTHY))
    wait_until("the audit to take the VIP back", lambda: events(lab, first, HEALTHY) == ["taken", "restored"], 90)
    wait_until("an answer", lambda: ask("client", HEALTHY) == first)
