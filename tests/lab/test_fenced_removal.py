# SPDX-License-Identifier: GPL-3.0-or-later
"""A node leaves a cluster that fences. For a while, Pacemaker knows a node that corosync has forgotten."""

import pytest

from tests.lab.interruptions import KILLED, killing
from tests.lab.inventories import extra
from tests.lab.test_interruptions import Cluster

pytestmark = pytest.mark.thorough
REMOVAL = ("playbooks/remove_node.yml", *extra(cloudvip_removed_node="vr3"))


@pytest.fixture
def cluster(lab, tmp_path):
    lab.down()
    lab.run("up", "--topology", "customers")
    built = Cluster(lab, tmp_path, 3, "pacemaker")
    built.settings["cloudvip_fencing"] = "oci"
    built.run("site.yml")
    yield built
    lab.down()


def test_a_failover_in_the_middle_of_a_removal_does_not_fence_the_leaving_node(cluster, tmp_path):
    steps = tmp_path / "steps"
    cluster.lab.sh("vr3", "touch /run/same-boot")
    with killing(steps):
        while "Make all members read their corosync.conf" not in steps.read_text():
            play = cluster.play(*REMOVAL)
            assert play.returncode == KILLED, play.story

    # Twice, so that the coordinator dies too: a new one fences the nodes that it has not seen.
    cluster.survives_a_power_cut()
    cluster.survives_a_power_cut()
    with cluster.unnoticed():
        cluster.run(*REMOVAL)

    assert cluster.fences()
    assert cluster.lab.sh("vr3", "ls /run/same-boot", check=False)
