# SPDX-License-Identifier: GPL-3.0-or-later
"""The way from ocivip to our agent, as in docs/existing-pacemaker.md, and the cluster's life until the teardown."""

import re

import pytest

from tests.lab.existing.story import ACTIONS, DISK, NAMES, OWNERS, SECOND_VIP, VIP, documented, untouched
from tests.lab.support.engines import AGENT
from tests.lab.support.inventories import extra
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on_bare
from tests.lab.support.traffic import ask, without_loss

OUTAGE_SECONDS = 120


@pytest.fixture(autouse=True)
def _disk(lab):
    yield
    # The disk is in use until the nodes are gone.
    lab.down()
    lab.shell(f"losetup --associated {DISK} --noheadings --output NAME | xargs -r losetup --detach; rm -f {DISK}")


def wait_for_group_on(cluster, node):
    is_up = f"crm_resource --resource share --locate | grep -q {NAMES[node]} && mountpoint /srv"
    wait_until(f"the group on {node}", lambda: cluster.succeeds(node, is_up), 180)
    assert [ask("client", vip, 2) for vip in (VIP, SECOND_VIP)] == [node, node]


def wait_until_ready(cluster):
    wait_until("the nodes", lambda: all(cluster.status(node).get("would_take_over") for node in cluster.nodes), 180)
    both = "crm_resource --resource database-clone --locate | grep -c db- | grep -x 2"
    wait_until("the databases", lambda: cluster.succeeds("n1", both), 90)
    cluster.sh("n1", "crm_resource --wait")


def replace_ocivip(cluster):
    with untouched(cluster):
        output = cluster.converge().output
    create_vips, create_device = dict.fromkeys(re.findall(r"^  (pcs .*)", output, re.MULTILINE))
    swap, end_maintenance = documented("Replace ocivip or IPaddr2", "pcs")
    assert create_vips in swap
    actions = cluster.everywhere(ACTIONS)
    cluster.sh("n1", swap)
    status = cluster.sh("n1", "pcs status")
    assert re.search(rf"vips-main\s.*Started {NAMES[cluster.holder]}", status), status
    assert "ORPHANED" not in status
    cluster.sh("n1", f"{end_maintenance}crm_resource --wait")
    assert cluster.everywhere(ACTIONS) == actions
    assert "OCF_CHECK_LEVEL=10" in cluster.sh("n1", "pcs resource config vips-main")
    cluster.sh("n1", f"{create_device} && pcs property set stonith-enabled=true && crm_resource --wait")


def add_a_vip(cluster):
    cluster.vips.append({"name": "second", "address": SECOND_VIP, "prefix": 24})
    with untouched(cluster):
        summary = cluster.run("site.yml").output.rpartition("PLAY RECAP")[2]
        assert cluster.run("site.yml").changed == {"n1": 0, "n2": 0}
    assert summary.count("quorum, fencing and constraints") == 1
    assert "All is well" in summary
    assert ask("client", SECOND_VIP, 2) == cluster.holder


def fail_the_api(cluster):
    with untouched(cluster):
        cluster.fault("status", service="api", status=500)
        assert cluster.stays(OUTAGE_SECONDS)
        assert cluster.fault_hits() > 0
        cluster.heal()


def move_and_cut_the_power(cluster):
    old, new = cluster.holder, cluster.standby
    # The colocation draws the database's leader along.
    cluster.sh(old, f"pcs resource move files {NAMES[new]}")
    wait_for_group_on(cluster, new)
    wait_until_ready(cluster)
    cluster.control.nemesis("kill", new)
    wait_for_group_on(cluster, old)
    # The fence device switches the node on again.
    wait_until_ready(cluster)
    assert "the cluster started it here" in cluster.sh(old, "cloudvip history")


def tear_down(cluster):
    with untouched(cluster):
        refused = cluster.play("playbooks/teardown.yml", *extra(cloudvip_teardown=cluster.name))
    assert refused.returncode != 0
    assert not any(refused.changed.values())
    commands = re.search(r"First run: (.*)\. Nothing was touched", refused.output)[1]
    cluster.sh("n1", f"set -e; pcs property set stonith-enabled=false; {commands}; crm_resource --wait")
    # This is also the state of a user who backs out before the swap: another agent serves a VIP that a run has adopted.
    cluster.sh("n1", f"pcs resource create old IPaddr2 ip={VIP} cidr_netmask=24 --group files && crm_resource --wait")
    assert cluster.sh(cluster.holder, "cloudvip adopt") == "main: adopted\n"
    with untouched(cluster), without_loss(cluster, without=[SECOND_VIP]):
        cluster.tear_down()
    for node in cluster.nodes:
        cluster.sh(node, f"test ! -e {AGENT} && systemctl is-enabled pacemaker && test -s /etc/corosync/authkey")
    # The private IP that ocivip has created is the owner's.
    assert cluster.ids() == cluster.vip_ids


@on_bare(OWNERS)
def test_our_agent_replaces_ocivip_and_no_run_touches_the_owners_cluster(cluster):
    with without_loss(cluster):
        replace_ocivip(cluster)
        add_a_vip(cluster)
        fail_the_api(cluster)
    assert cluster.ids()[VIP] == cluster.vip_ids[VIP]
    move_and_cut_the_power(cluster)
    tear_down(cluster)
