# SPDX-License-Identifier: GPL-3.0-or-later
"""A running cluster gets another engine by one setting."""

import time

import pytest

from tests.lab.inventories import extra
from tests.lab.scene import Scene
from tests.lab.turns import turn

pytestmark = [pytest.mark.thorough, pytest.mark.timed, turn("engine switch")]
INVENTORY = "inventory/lab-pair"
LONGEST_MS = 2_000


@pytest.mark.rotate("engines")
@pytest.mark.parametrize(
    "engines",
    [
        ("pacemaker", "keepalived"),
        ("keepalived", "pacemaker"),
        ("pacemaker", "external", "pacemaker"),
        ("keepalived", "external", "keepalived"),
    ],
    ids="-".join,
)
def test_a_cluster_changes_its_engine_and_keeps_its_vips(lab, engines):
    first, *later = engines
    lab.cluster("pair", INVENTORY, first)
    lab.standing = ""
    with Scene(lab) as scene:
        for engine in later:
            options = extra(cloudvip_engine=engine, cloudvip_elector="")
            holder, began = scene.holder, time.monotonic_ns()

            lab.converge(INVENTORY, *options)

            assert max(scene.outages(began).values()) <= LONGEST_MS
            assert engine != "external" or scene.holder == holder
            again = lab.converge(INVENTORY, *options)
            assert set(again.changed.values()) == {0}, again.output
