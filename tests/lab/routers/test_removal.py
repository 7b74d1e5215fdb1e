# SPDX-License-Identifier: GPL-3.0-or-later
"""A node that may still have a disk leaves its cluster only when it is known to be off."""

import re

from lab.topology import ocid
from tests.lab.routers.story import PACEMAKER
from tests.lab.services.story import DISK, DISK_STATE
from tests.lab.support.inventories import extra
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on


def hang_the_holder_of_a_disk(cluster):
    """Freeze the holder, which the cloud then fails to switch off."""
    hung, others = cluster.holder, cluster.standbys
    wait_until("the disk", lambda: cluster.succeeds(hung, f"test -e {DISK_STATE}"))
    cluster.fault("slow_power", delay_s=3600)
    cluster.control.nemesis("freeze", hung)
    wait_until("the loss", lambda: f"{hung}: UNCLEAN" in cluster.sh(others[0], "crm_mon --one-shot"), 60)
    return hung, others


def disk_users(cluster, nodes):
    return [node for node in nodes if cluster.succeeds(node, f"test -e {DISK_STATE}")]


@on(PACEMAKER)
def test_the_hung_holder_of_a_disk_is_removed_only_by_following_the_refusal(cluster):
    cluster.settings["cloudvip_services"] = [DISK]
    cluster.run("site.yml")
    hung, others = hang_the_holder_of_a_disk(cluster)

    removal = cluster.play("playbooks/remove_node.yml", *extra(cloudvip_removed_node=hung))
    line = cluster.hosts.pop(hung)
    deletion = cluster.play("site.yml", *extra(cloudvip_former_nodes=hung))
    cluster.hosts[hung] = line

    assert disk_users(cluster, others) == []
    for play in (removal, deletion):
        assert (play.returncode != 0, any(play.changed.values())) == (True, False), play.failure
        remedy = re.search(rf"run on (\w+): (stonith_admin --confirm {hung})", play.output)
        assert remedy, play.failure

    # The user terminates the instance, so that no fencing can succeed any more.
    for node in others:
        cluster.fault("status", service="api", path=f"/instances/{ocid('instance', hung)}", status=404, node=node)
    cluster.control.nemesis("kill", hung)
    assert disk_users(cluster, others) == []
    cluster.sh(*remedy.groups())
    # Pacemaker first lets the fencing that is under way end: 150 s for each of the other nodes.
    wait_until("the disk on another node", lambda: len(disk_users(cluster, others)) == 1, 330)
    # A mistake in a list that the removal need not change does not stop it.
    cluster.settings["cloudvip_services"] = [{**DISK, "parameters": {}}]
    removed = cluster.run("playbooks/remove_node.yml", *extra(cloudvip_removed_node=hung))
    assert "This run keeps cloudvip_services as the nodes have it" in removed.output
    assert len(disk_users(cluster, others)) == 1
    assert hung not in cluster.sh(others[0], "crm_node --list")
