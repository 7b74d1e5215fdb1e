# SPDX-License-Identifier: GPL-3.0-or-later
"""A user without sudo or ping sockets on the controller operates three nodes with keepalived."""

import re
import shutil
import subprocess

import pytest

from lab.probe import Probe, plan_targets
from tests.lab.lifecycle.story import SECOND_VIP, TRIO, VERBOSE, VIP, assert_is_as_before
from tests.lab.support.drills import slow_cloud
from tests.lab.support.inventories import copy_of_checkout, extra
from tests.lab.support.lab import Play
from tests.lab.support.recipe import builds, on
from tests.lab.support.traffic import Traffic, ask, without_a_gap
from tests.lab.support.unprivileged import ordinary_user
from tests.lab.support.web import SECRET

# The longest outage when a node hands its groups over. It is a fraction of a second unless the machine is busy.
HANDOVER_MS = 5_000


@pytest.fixture(autouse=True)
def user(cluster):
    """The user who runs the playbooks, with an inventory that asks for sudo on every host."""
    with ordinary_user() as user:
        copy_of_checkout(user.collection)
        cluster.inventory = shutil.copytree(cluster.inventory, user.directory / "inventory")
        with (cluster.inventory / "group_vars/all.yml").open("a") as variables:
            variables.write("ansible_become: true\n")
        subprocess.run(["chmod", "--recursive", "a+rX", user.collection, cluster.inventory], check=True)

        def launch(playbook, *arguments):
            done = user.run(
                "ansible-playbook", user.collection / playbook, "-i", cluster.inventory, *VERBOSE, *arguments
            )
            return Play(done.returncode, done.stdout + done.stderr)

        cluster.launch = launch
        yield user


@builds(TRIO)
def test_the_first_run_serves_the_vips(cluster):
    cluster.converge()

    assert {ask("client", VIP), ask("client", SECOND_VIP)} == {cluster.holder} != {None}


@on(TRIO)
def test_a_planned_move_in_a_slow_cloud_loses_no_packet(cluster):
    # keepalived would not choose the last standby by itself.
    target = cluster.standbys[-1]

    with slow_cloud(cluster), without_a_gap(cluster) as clients:
        cluster.run("playbooks/move.yml", *extra(move_to=target))
        clients.wait_for(target)


@on(TRIO)
def test_a_bug_report_has_the_nodes_and_a_failed_call_but_no_secret_and_no_address(cluster, user):
    # Only the controller makes this call.
    cluster.control.add_fault({"effect": "status", "status": 404, "method": "GET", "path": "/dynamicGroups"})
    cluster.run("playbooks/report.yml", "-v")

    report = (user.home / "cloudvip-report.txt").read_text()
    assert re.search(r"^controller: \w+: 404 \w+ \(request-id [0-9A-F]{32}", report, re.MULTILINE), report[:5000]
    assert "operation=claim group=main outcome=success" in report
    assert re.findall(r"===== Node (\w+): doctor", report) == cluster.nodes
    assert re.findall(rf"{SECRET}|10\.10\.1\.\d+|ocid1\.\S+\.\w{{20}}", report) == []


@on(TRIO)
def test_a_drill_by_a_user_without_ping_sockets_moves_the_vips_and_reports_it(cluster, user):
    holder = cluster.holder

    drill = cluster.run("playbooks/drill.yml")

    assert cluster.holder != holder
    assert "measured with /usr/bin/ping" in " ".join(drill.output.split())
    page = (user.home / "drill.html").read_text()
    assert (VIP in page, SECRET in page) == (True, False)


@on(TRIO)
def test_an_update_reboots_the_holder_and_keeps_the_run_lock_across_the_reboot(cluster):
    holder = cluster.holder
    cluster.sh(holder, "touch /run/reboot-required")
    # A node must have the cluster's lock again when its engine starts after the reboot.
    drop_ins = f"/etc/systemd/system/{cluster.engine}.service.d"
    copy = r"[Service]\nExecStartPre=-/bin/cp /run/cloudvip-run.lock /run/lock-at-start\n"
    cluster.sh(holder, f"mkdir -p {drop_ins} && printf '{copy}' > {drop_ins}/lock.conf && systemctl daemon-reload")
    targets = plan_targets(cluster.control.status())

    with Probe(targets) as probe:
        cluster.run("playbooks/update.yml")

    cluster.sh(holder, f"rm {drop_ins}/lock.conf && rmdir --ignore-fail-on-non-empty {drop_ins}")
    assert cluster.sh(holder, "systemctl daemon-reload; rm -v /run/lock-at-start", check=False)
    # One short move, and none back.
    assert cluster.holder != holder
    assert all(len(probe.measure(t).outages) <= 1 for t in targets)
    assert cluster.sh(holder, "ls /run/reboot-required", check=False) == ""
    cluster.sh(holder, "cloudvip doctor")


@on(TRIO)
def test_removing_a_node_and_then_the_cluster_leaves_the_hosts_as_they_were(cluster, lab):
    leaving = cluster.holder
    with Traffic(cluster) as traffic:
        removal = cluster.run("playbooks/remove_node.yml", *extra(cloudvip_removed_node=leaving))
    cluster.nodes.remove(leaving)
    del cluster.hosts[leaving]

    assert all(len(each.outages) <= 1 for each in traffic.measured().values())
    assert max(traffic.outages().values()) < HANDOVER_MS
    assert_is_as_before(cluster, leaving, removal)
    cluster.everywhere("cloudvip doctor")

    removal = cluster.tear_down()

    assert lab.holders() == {}
    for node in cluster.nodes:
        assert_is_as_before(cluster, node, removal)
