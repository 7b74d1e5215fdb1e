# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs that have nothing to do, fail in their trial, or are killed at each step."""

import pytest

from tests.lab.routers.changes import FAILING_TRIAL, additions, leaving
from tests.lab.routers.invariants import Change
from tests.lab.routers.story import ALLOWED_PATHS, BOTH, KEEPALIVED, PACEMAKER, reachable
from tests.lab.support.interruptions import KILLED, interrupting, killing
from tests.lab.support.inventories import extra
from tests.lab.support.recipe import on


@on(*BOTH)
def test_a_run_on_unchanged_routers_ends_early_without_running_the_vip_agent_role(cluster):
    idle = cluster.run("site.yml", "-v")

    # The role's trial of the health checks belongs to the preflight, which every run goes through.
    preflight, after_preflight = idle.output.split("drift on the node")
    assert preflight.count("cloudvip.ha.vip_agent :") == preflight.count("cloudvip.ha.vip_agent : Try |")
    assert "cloudvip.ha.vip_agent :" not in after_preflight, after_preflight[:9000]


@on(KEEPALIVED)
def test_a_run_whose_new_configuration_fails_its_pre_install_test_ends_at_once_and_keeps_customers_isolated(cluster):
    plain = [{**each, "networks": [], "snat": False, "isolated": False} for each in cluster.vips]
    without = extra(cloudvip_vips=plain, cloudvip_sync_connections=False)

    with Change(cluster).harmless():
        failed = cluster.play("site.yml", *without, *FAILING_TRIAL)

    assert "Nothing was switched" in failed.output
    assert "of at most" not in failed.output
    assert reachable() == ALLOWED_PATHS


@on(KEEPALIVED)
@pytest.mark.long
@pytest.mark.timeout(3600)
def test_the_routers_still_fail_over_after_a_playbook_run_is_killed_at_any_step(cluster, tmp_path):
    """Each run goes one step further than the previous one."""
    change, steps = additions(cluster), tmp_path / "steps"

    while True:
        with change.harmless(), killing(steps):
            play = cluster.play("site.yml")
        if play.returncode != KILLED:
            break
        change.survives_a_power_cut()

    assert play.returncode == 0, play.failure


@on(PACEMAKER)
def test_a_failover_in_the_middle_of_a_removal_does_not_fence_the_leaving_node(cluster):
    change = leaving(cluster)
    cluster.sh("vr3", "touch /run/same-boot")
    with interrupting(lambda step, **_: step.endswith("Make all members read their corosync.conf")):
        play = cluster.play(*change.call)
    assert play.returncode == KILLED, play.failure

    # Twice, so that the coordinator dies too: a new one fences the nodes that it has not seen.
    change.survives_a_power_cut()
    change.survives_a_power_cut()
    change.finish()

    assert change.fences()
    assert cluster.sh("vr3", "ls /run/same-boot", check=False)
