# SPDX-License-Identifier: GPL-3.0-or-later
"""Changing `cloudvip_engine` switches a running cluster to the other engine."""

from tests.lab.pair.story import BOTH, PACEMAKER
from tests.lab.support.inventories import extra
from tests.lab.support.recipe import builds, on, soak

LONGEST_OUTAGE_MS = 2_000


@builds(*BOTH)
def test_the_vip_is_served_during_the_switch(cluster, traffic):
    cluster.converge()

    cluster.wait_until_well()
    assert max(traffic.outages().values()) <= LONGEST_OUTAGE_MS


@on(*BOTH)
def test_a_run_that_is_forced_to_execute_every_task_on_a_converged_cluster_changes_nothing(cluster, traffic):
    again = cluster.run("site.yml", "-vv", *extra(__cloudvip_assume_drift=True))
    assert (traffic.lost(), cluster.moves()) == ({}, [])

    assert set(again.changed.values()) == {0}, again.output[-8000:]
    for role in ("node", "firewall", "vip_agent", cluster.engine):
        assert f"[cloudvip.ha.{role} : Converge | Record that this version of the role has run]" in again.output


@on(soak(PACEMAKER))
def test_a_switch_to_the_engine_external_and_back_keeps_the_vip_served(cluster, traffic):
    for engine in ("external", cluster.engine):
        cluster.settings |= {"cloudvip_engine": engine, "cloudvip_elector": ""}
        holder = cluster.holder

        cluster.run("site.yml")

        assert max(traffic.outages().values()) <= LONGEST_OUTAGE_MS
        assert engine != "external" or cluster.holder == holder
        again = cluster.run("site.yml")
        assert set(again.changed.values()) == {0}, again.output
    cluster.wait_until_well()
