# SPDX-License-Identifier: GPL-3.0-or-later
"""A node leaves a cluster that fences. For a while, Pacemaker knows a node that corosync has forgotten."""

import pytest

from tests.lab.changes import leaving, restored
from tests.lab.interruptions import KILLED, interrupting
from tests.lab.turns import turn

pytestmark = [pytest.mark.thorough, turn("node removal with fencing")]


def test_a_failover_in_the_middle_of_a_removal_does_not_fence_the_leaving_node(lab, tmp_path):
    cluster = restored(lab, tmp_path, "pacemaker")
    leaving(cluster)
    lab.sh("vr3", "touch /run/same-boot")
    with interrupting(lambda step, **_: step.endswith("Make all members read their corosync.conf")):
        play = cluster.play(*cluster.call)
    assert play.returncode == KILLED, play.story

    # Twice, so that the coordinator dies too: a new one fences the nodes that it has not seen.
    cluster.survives_a_power_cut()
    cluster.survives_a_power_cut()
    cluster.finish()

    assert cluster.fences()
    assert lab.sh("vr3", "ls /run/same-boot", check=False)
