# SPDX-License-Identifier: GPL-3.0-or-later
"""A broken holder fails over, whatever else is wrong with the nodes or the cloud. The vendor's packets decide."""

import pytest

from lab import app, defects
from tests.lab.routers.faults import MARGIN, TURN, assert_served, cut_link, with_defect
from tests.lab.routers.story import KEEPALIVED, OF_POD2, UNFENCED
from tests.lab.support.engines import claims_of
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on
from tests.lab.support.traffic import Traffic

pytestmark = on(KEEPALIVED, UNFENCED)
APP_VIP = "10.0.0.44"


def test_a_lost_link_fails_over_to_a_standby_whose_health_service_is_stopped(cluster):
    holder, standbys = cluster.holder, cluster.standbys
    with with_defect(cluster, standbys, defects.STOPPED_HEALTH_SERVICE):
        cut_link(cluster, holder)

        assert_served(cluster.vip_ids, standbys, TURN + MARGIN)


@pytest.mark.parametrize("full", ["holder", "standbys"])
def test_a_lost_link_fails_over_although_run_is_full(cluster, full):
    holder, standbys = cluster.holder, cluster.standbys
    with with_defect(cluster, [holder] if full == "holder" else standbys, defects.FULL_RUN):
        cut_link(cluster, holder)

        assert_served(cluster.vip_ids, standbys, TURN + MARGIN)


def test_a_lost_link_costs_the_other_vips_no_packet_if_no_standby_takes_over(cluster):
    holder, (dead, resting) = cluster.holder, cluster.standbys
    # Pacemaker would lose its quorum with a second dead node.
    with cluster.damaged(resting, "cloudvip maintenance on", "cloudvip maintenance off --force"):
        cluster.hit("kill", dead)
        with Traffic(cluster, without=OF_POD2) as traffic:
            cut_link(cluster, holder)

            # Long enough for the holder's first try, and for a planned move after its grace period.
            assert cluster.stays(40)
            assert traffic.lost() == {}
        cluster.heal()
        assert_served(cluster.vip_ids, [holder], TURN)


@pytest.mark.causes_failures
def test_a_dead_holder_is_replaced_although_each_call_of_the_api_takes_ten_seconds(cluster):
    holder, standbys = cluster.holder, cluster.standbys
    cluster.fault("latency", service="api", latency_ms=10_000)

    cluster.hit("kill", holder)

    assert_served(cluster.vip_ids, standbys, 2 * TURN + MARGIN)


@pytest.mark.causes_failures
def test_standbys_that_the_cloud_refuses_take_turns_until_it_accepts_the_one_that_waits(cluster):
    def refuse(node):
        cluster.fault("status", status=404, service="api", method="PUT", node=node)

    cluster.spoil()
    holder, standbys = cluster.holder, cluster.standbys
    for node in standbys:
        refuse(node)
    cluster.control.nemesis("kill", holder)
    wait_until("each standby's claim", lambda: all(claims_of(cluster, node, None) for node in standbys), TURN + MARGIN)
    # Outlast the claims that are under way, which end after 15 s without success.
    assert cluster.stays(20)
    *_, latest = (event["instance"] for event in cluster.events("api") if event["method"] == "PUT")

    cluster.control.clear_faults()
    refuse(latest)

    # The turn of the refused node may have just begun, and one of the other node may have just failed.
    assert_served(cluster.vip_ids, standbys, 2 * TURN + MARGIN)


@pytest.mark.causes_failures
def test_a_holder_that_serves_nothing_fails_over_to_a_standby_on_which_the_service_has_once_failed(cluster):
    # While a part of a group is served, the old failure may keep the group where it is. This one has a single link.
    cluster.everywhere(app.INSTALL)
    cluster.vips.append({"name": "app", "address": f"{APP_VIP}/28", "group": "app"})
    cluster.settings["cloudvip_services"] = [{"name": "app", "unit": "app", "group": "app", "check": app.CHECK}]
    cluster.settings["cloudvip_sync_connections"] = False
    cluster.run("site.yml")
    holder = cluster.lab.holders()[APP_VIP]
    standby, third = (node for node in cluster.nodes if node != holder)
    cluster.sh(third, "cloudvip maintenance on")
    with cluster.damaged(standby, app.behave("failing-start"), app.MEND):
        _, output = cluster.command(holder, "cloudvip move app --force")
        # systemd repeats the start for a minute before it counts as failed.
        wait_until(f"a failed start after: {output}", lambda: cluster.status(standby).get("has_failed_before"), 90)
        assert_served([APP_VIP], [holder], TURN + MARGIN)
    wait_until(f"the service on {holder}", lambda: cluster.sh(holder, app.ASK, check=False) == holder, TURN)

    cut_link(cluster, holder)

    assert_served([APP_VIP], [standby], TURN + MARGIN)
    wait_until(f"the service on {standby}", lambda: cluster.sh(standby, app.ASK, check=False) == standby)
