# SPDX-License-Identifier: GPL-3.0-or-later
"""A node holds no group whose health check fails there. A group returns only by failback."""

import time

import pytest

from tests.lab.pair.story import CHECKED_SERVICES, CHECKS, NEW_PAIR, PACEMAKER, VIP, WITH_CHECKS
from tests.lab.support.inventories import extra
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import builds, on, soak
from tests.lab.support.traffic import Traffic, without_a_gap

BREAK = {
    "line": "systemctl stop line",
    "page": "rm /srv/web/page",
    "worker": "systemctl stop worker",
    "ready": "rm /srv/ready",
}
FAILBACK_DELAY = 20
MAIL = "10.10.1.51"
MAIL_SERVER = r"printf '[Service]\nExecStart=/usr/bin/sleep infinity\n' >/etc/systemd/system/mail.service"
PROCESSES = "systemctl show --property MainPID cloudvip-health keepalived pacemaker"


@builds(*WITH_CHECKS)
def test_health_checks_are_added_without_a_move_or_a_lost_packet(cluster, traffic):
    cluster.converge()

    cluster.wait_until_well()
    assert (traffic.lost(), cluster.moves()) == ({}, [])


@on(soak(WITH_CHECKS[0]))
def test_a_failing_new_health_check_is_refused_and_the_next_run_changes_nothing(cluster, traffic):
    missing = {"name": "missing", "type": "tcp", "port": 8090}
    refused = cluster.play("site.yml", *extra(cloudvip_checks=[*CHECKS, missing]))
    again = cluster.run("site.yml")

    assert refused.returncode != 0
    assert f"missing fails on {cluster.holder}: port 8090" in refused.output
    assert {*refused.changed.values(), *again.changed.values()} == {0}
    assert (traffic.lost(), cluster.moves()) == ({}, [])


@on(*WITH_CHECKS)
@pytest.mark.parametrize("check", BREAK)
def test_a_failing_health_check_moves_the_vip_group_and_a_passing_one_does_not_move_it_back(cluster, check):
    holder = cluster.holder
    assert cluster.sh(holder, "cloudvip check") == ""
    cluster.sh(holder, BREAK[check])
    cluster.wait_for_move(holder, 30)
    assert check in cluster.sh(holder, "cloudvip check 2>&1", check=False)
    cluster.sh(holder, CHECKED_SERVICES)
    cluster.wait_until_well()
    assert cluster.stays(5)


@on(*WITH_CHECKS)
def test_no_node_serves_while_a_health_check_fails_everywhere(cluster):
    cluster.everywhere(BREAK["ready"])

    wait_until("no node to have the VIP", lambda: not cluster.carriers(VIP))
    cluster.everywhere(CHECKED_SERVICES)
    cluster.wait_until_well()


@on(NEW_PAIR, PACEMAKER)
def test_a_check_of_one_group_that_fails_everywhere_costs_another_group_no_packet(cluster):
    def mail_servers():
        return cluster.everywhere("systemctl show --property MainPID mail")

    cluster.everywhere(f"touch /srv/ready; {MAIL_SERVER}; systemctl daemon-reload")
    cluster.vips.append({"name": "mail", "address": f"{MAIL}/24", "group": "mail", "preferred_node": cluster.holder})
    cluster.settings["cloudvip_services"] = [{"name": "mail", "unit": "mail", "group": "mail"}]
    cluster.settings["cloudvip_checks"] = [{**CHECKS[-1], "group": "main"}]
    cluster.run("site.yml")
    holder, standby, servers = cluster.holder, cluster.standby, mail_servers()
    assert cluster.carriers(MAIL) == [holder]

    with Traffic(cluster, without=[VIP]) as mail:
        cluster.sh(holder, BREAK["ready"])
        cluster.wait_for_move(holder, 30)
        cluster.sh(standby, BREAK["ready"])
        wait_until("no node to have the VIP", lambda: not cluster.carriers(VIP))
        for node in cluster.nodes:
            assert {tuple(each["groups"]) for each in cluster.status(node)["reasons"]} == {("main",)}
        assert (mail.lost(), mail_servers()) == ({}, servers)

    cluster.sh(holder, "cloudvip move mail")
    assert cluster.lab.holders()[MAIL] == standby
    cluster.everywhere("touch /srv/ready")
    cluster.wait_until_well()


@on(soak(WITH_CHECKS[0]), WITH_CHECKS[1])
@pytest.mark.timed
def test_failback_loses_no_packet_and_is_held_back_by_maintenance_a_failing_check_or_a_manual_move(cluster):
    def wait_for_status(text):
        wait_until(text, lambda: text in str(cluster.status(standby)["groups"]["main"]["failback"]), 60)

    preferred, standby = cluster.holder, cluster.standby
    cluster.vips[0]["preferred_node"] = preferred
    cluster.settings["cloudvip_failback_delay"] = FAILBACK_DELAY
    before = cluster.everywhere(PROCESSES)
    cluster.run("site.yml")
    assert (cluster.everywhere(PROCESSES), cluster.holder) == (before, preferred)

    cluster.sh(preferred, "cloudvip maintenance on")
    wait_for_status(f"does not fail back to {preferred}")
    cluster.sh(preferred, "cloudvip maintenance off")
    wait_for_status(f"fails back to {preferred} in")

    with cluster.damaged(preferred, BREAK["ready"], CHECKED_SERVICES):
        wait_for_status(f"{preferred} is not ready")
    repaired = time.monotonic()
    with without_a_gap(cluster) as clients:
        assert cluster.wait_for_move(standby, 90) == preferred
        assert time.monotonic() - repaired >= FAILBACK_DELAY
        clients.wait_for(preferred)
    for node, event in ((standby, "released by"), (preferred, "moved to")):
        line = f"main {event} {node}: failback"
        wait_until(line, lambda n=node, wanted=line: wanted in cluster.sh(n, "cloudvip history"))

    cluster.sh(preferred, "cloudvip move main")
    wait_for_status(f"an administrator has moved it to {standby}")
