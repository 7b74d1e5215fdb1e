# SPDX-License-Identifier: GPL-3.0-or-later
"""A service that follows a VIP group, its health check, and the notifications and history of its moves."""

import time

import pytest

from tests.lab.pair.story import VIP
from tests.lab.services.story import WITH_WEB
from tests.lab.support.lab import wait_until
from tests.lab.support.ports import fetch
from tests.lab.support.recipe import builds, on
from tests.lab.support.web import pid


@builds(*WITH_WEB)
def test_a_running_service_and_its_check_are_added_without_a_restart_or_a_lost_packet(cluster, traffic, hook):
    before = pid(cluster, cluster.holder)

    cluster.converge()

    assert (pid(cluster, cluster.holder), pid(cluster, cluster.standby)) == (before, 0)
    assert (traffic.lost(), cluster.moves(), hook.events) == ({}, [], [])
    assert fetch("client", VIP, 8088, "/page") == ""
    cluster.wait_until_well()


@on(*WITH_WEB)
def test_the_service_follows_a_power_cut_and_the_hook_and_the_history_get_each_event(cluster, hook):
    old, new = cluster.holder, cluster.standby
    # Only Pacemaker knows the cluster's members.
    expected = [f"lost {old}", f"moved {new}", f"returned {old}"] if cluster.engine == "pacemaker" else [f"moved {new}"]
    # The nodes still retry the notifications of their boot, when the web hook was not listening yet.
    began = time.time()

    cluster.hit("kill", old)
    wait_until("the service to follow", lambda: pid(cluster, new))
    wait_until("a client to get its page", lambda: fetch("client", VIP, 8088, "/page") == "")
    cluster.heal()
    cluster.wait_until_well()

    # The unit is enabled, but only the cluster may start it.
    assert pid(cluster, old) == 0
    wait_until("the notifications", lambda: len(hook.summaries(began)) >= len(expected))
    assert hook.summaries(began) == expected
    events = cluster.history(new)
    assert [f"{event['event']} {event.get('peer') or event['node']}" for event in events[-len(expected) :]] == expected


@on(*WITH_WEB)
@pytest.mark.causes_failures
def test_a_service_whose_check_fails_moves_with_its_vips_and_gets_time_to_start(cluster):
    old, new = cluster.holder, cluster.standby

    cluster.sh(old, "rm /srv/web/page")

    started = wait_until("the service to start on the other node", lambda: pid(cluster, new), 120)
    health = "cat /run/cloudvip/health-web.service.json"
    wait_until("its check to pass", lambda: '"passed": true' in cluster.sh(new, health, check=False))
    assert pid(cluster, new) == started
    cluster.wait_for_move(old, 30)
    wait_until("the service to stop on the first node", lambda: not pid(cluster, old))
    cluster.sh(old, "touch /srv/web/page")
    if cluster.engine == "pacemaker":
        cluster.sh(old, "crm_resource --cleanup")


@on(*WITH_WEB)
@pytest.mark.parametrize("how", ["restart {engine}", "reboot"], ids=["restart", "reboot"])
def test_an_engine_restart_or_a_reboot_moves_the_service_and_stops_its_partof_units(cluster, how):
    old, new = cluster.holder, cluster.standby
    cluster.sh(old, "systemd-run --unit part --property PartOf=web.service sleep infinity")

    cluster.sh(old, f"systemctl --no-block {how.format(engine=cluster.engine)}", check=False)

    wait_until("the service to follow", lambda: pid(cluster, new))
    units = "systemctl is-active web part"
    wait_until(
        "both units to stop", lambda: cluster.sh(old, units, check=False).split() == ["inactive", "inactive"], 60
    )
    cluster.wait_until_well()
    assert (cluster.holder, pid(cluster, old)) == (new, 0)


@on(*WITH_WEB)
def test_vips_can_be_served_by_hand_with_the_cluster_stopped_and_then_handed_back_without_an_outage(cluster, traffic):
    """The test follows the manual's emergency procedure."""
    old, new = cluster.holder, cluster.standby
    units = {"pacemaker": "pacemaker corosync", "keepalived": "keepalived cloudvip-vrrp"}[cluster.engine]

    for node in (new, old):
        cluster.sh(node, f"timeout 60 systemctl stop {units}")
    cluster.sh(old, "systemctl stop web && cloudvip release main")
    cluster.sh(new, "cloudvip claim main")
    cluster.sh(new, "mkdir -p /run/cloudvip/units; touch /run/cloudvip/units/web.service; systemctl start web")

    wait_until("the VIPs to answer", traffic.answers)
    wait_until("the service to answer", lambda: cluster.sh(new, "ss -Hltn sport = 8088"))
    started, since = pid(cluster, new), time.monotonic_ns()
    assert (cluster.holder, pid(cluster, old)) == (new, 0)

    if cluster.engine == "keepalived":
        cluster.sh(new, "cloudvip handover 60 && systemctl start keepalived")
        wait_until("a master", lambda: " 192.0.2." in cluster.sh(new, "ip address show lo"), 60)
    for node in cluster.nodes:
        cluster.sh(node, f"systemctl start --no-block {cluster.engine}")
    cluster.wait_until_well()

    assert (cluster.holder, pid(cluster, new), pid(cluster, old)) == (new, started, 0)
    assert set(traffic.outages(since).values()) == {0}


@on(*WITH_WEB)
def test_a_service_goes_only_with_state_absent_and_without_a_lost_packet(cluster, traffic):
    (service,), process = cluster.settings.pop("cloudvip_services"), pid(cluster, cluster.holder)
    refused = cluster.play("playbooks/vips.yml")
    assert "service site removed: unit web" in refused.output, refused.failure
    assert (set(refused.changed.values()), pid(cluster, cluster.holder)) == ({0}, process)

    del cluster.settings["cloudvip_notify"]
    cluster.settings["cloudvip_services"] = [{**service, "state": "absent"}]
    cluster.run("playbooks/vips.yml")

    # The unit was enabled before the cluster took control.
    assert set(cluster.everywhere("systemctl is-active web; systemctl is-enabled web")) == {"inactive\nenabled\n"}
    cluster.everywhere("test ! -e /etc/systemd/system/web.service.d/50-cloudvip.conf")
    assert traffic.lost() == {}
    cluster.wait_until_well()
