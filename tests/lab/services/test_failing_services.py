# SPDX-License-Identifier: GPL-3.0-or-later
"""An essential service is slow, hangs or crashes in a loop."""

import pytest

from lab import app
from tests.lab.services.story import SICK, WITH_APP
from tests.lab.support.cluster import FORGET_FAILURES
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on

pytestmark = on(*WITH_APP)
DROP_IN = "/etc/systemd/system/app.service.d/test.conf"
HANGING_UNIT = "printf '[Service]\\nType=oneshot\\nExecStart=sleep infinity\\n' >/run/systemd/system/hangs.service"


@pytest.fixture(autouse=True)
def _working_service(cluster):
    wait_for_service(cluster, cluster.holder)
    # Until then, systemd may retry for the whole start period.
    wait_until("the proof of the start", lambda: not cluster.status(cluster.holder)["defects"])
    yield
    cluster.everywhere(f"{app.MEND} {SICK}; {FORGET_FAILURES}; rm -f {DROP_IN}; systemctl daemon-reload")
    if cluster.engine == "pacemaker":
        # Pacemaker remembers a single failure for ten minutes, and a second one would move the group.
        cluster.sh("n1", "crm_resource --cleanup")


def amend_unit(cluster, node, lines):
    cluster.sh(node, f"printf '{lines}\\n' >{DROP_IN} && systemctl daemon-reload")


def wait_for_service(cluster, node, seconds=30):
    def serves():
        return cluster.holder == node and cluster.sh(node, app.ASK, check=False) == node

    wait_until(f"{node} to serve", serves, seconds)


@pytest.mark.causes_failures
@pytest.mark.parametrize("behaviour", ["crash-loop", "failing-start"])
def test_a_service_that_systemd_keeps_restarting_fails_over(cluster, behaviour):
    old, new = cluster.holder, cluster.standby

    cluster.sh(old, app.behave(behaviour))

    wait_for_service(cluster, new)
    assert cluster.status(old)["failed_services"] == ["app"]


def test_a_health_check_that_fails_during_a_slow_restart_moves_the_group(cluster):
    old, new = cluster.holder, cluster.standby
    cluster.sh(old, f"{app.behave('slow-start', 23)} && systemctl stop app")
    wait_until("the restart", lambda: cluster.command(old, "systemctl is-active app")[1] == "activating")

    cluster.sh(old, f"touch {SICK}")

    wait_for_service(cluster, new, 60)


@pytest.mark.causes_failures
def test_a_service_that_hangs_after_each_start_and_stops_slowly_fails_over(cluster):
    old, new = cluster.holder, cluster.standby

    cluster.sh(old, f"{app.behave('slow-stop', 50)} && {app.behave('hang')}")

    wait_for_service(cluster, new, 180)


@pytest.mark.causes_failures
@pytest.mark.parametrize(("command", "behaviour"), [("move", "failing-start"), ("maintenance on", "crash-loop")])
def test_the_group_returns_from_a_node_on_which_the_service_fails(cluster, command, behaviour):
    holder = cluster.holder
    cluster.sh(cluster.standby, app.behave(behaviour))

    status, output = cluster.command(holder, f"cloudvip {command}")

    assert (status, f"has failed, and {holder} serves it" in output) == (1, True), output
    wait_for_service(cluster, holder)
    status, output = cluster.command(holder, "cloudvip maintenance on")
    assert (status, "app has failed" in output) == (4, True), output


@pytest.mark.causes_failures
def test_a_service_that_dies_seconds_after_each_start_is_a_failed_start(cluster):
    holder, standby = cluster.holder, cluster.standby
    amend_unit(cluster, standby, "[Service]\\nRestart=no")
    cluster.sh(standby, app.behave("crash-loop", 15))

    cluster.command(holder, "cloudvip move")

    wait_for_service(cluster, holder, 90)
    wait_until("the standby to stop", lambda: "inactive" in cluster.command(standby, "systemctl is-active app")[1])
    assert "service app: has failed here" in cluster.command(standby, "cloudvip doctor --verbose")[1]


@pytest.mark.causes_failures
def test_the_group_returns_from_a_node_on_which_a_required_unit_hangs(cluster):
    holder, standby = cluster.holder, cluster.standby
    cluster.sh(standby, HANGING_UNIT)
    amend_unit(cluster, standby, "[Unit]\\nRequires=hangs.service\\nAfter=hangs.service")

    status, output = cluster.command(holder, "timeout 120 cloudvip move")

    cluster.sh(standby, "systemctl stop hangs")
    assert (status, f"has failed, and {holder} serves it" in output) == (1, True), output
    wait_for_service(cluster, holder)
    # In a cloud, a master that steps down keeps its claim until it is sure of a successor.
    wait_until("the standby's release", lambda: not cluster.status(standby)["groups"]["main"]["claimed"])
    assert "waits too long for another unit" in cluster.command(standby, "cloudvip doctor")[1]


@pytest.mark.causes_failures
@pytest.mark.parametrize(("restart", "seconds"), [("no", 60), ("always", 90)])
def test_a_service_that_has_failed_on_both_nodes_returns_when_one_is_repaired(cluster, restart, seconds):
    holder, standby = cluster.holder, cluster.standby
    for node in (standby, holder):
        amend_unit(cluster, node, f"[Service]\\nRestart={restart}")
        cluster.sh(node, app.behave("failing-start"))
    for node in (holder, standby):
        wait_until(f"a failure on {node}", lambda n=node: cluster.status(n).get("failed_services"), 90)

    # The worst case: the group has just returned to the broken holder, where systemd retries a unit with `Restart=`
    # for the whole start period.
    cluster.sh(standby, app.MEND)

    wait_for_service(cluster, standby, seconds)


def test_restarts_by_a_person_and_a_single_crash_move_nothing(cluster):
    holder = cluster.holder

    cluster.sh(holder, f"{app.behave('slow-start', 8)} && for _ in 1 2 3; do systemctl restart app; done")
    assert cluster.stays(15)
    cluster.sh(holder, app.CRASH)

    assert cluster.stays(25)
    wait_for_service(cluster, holder)
    cluster.wait_until_well()
