# SPDX-License-Identifier: GPL-3.0-or-later
"""The limits and the off switches of docs/automatic-actions.md, on real engines."""

import json
import time

import pytest

from tests.lab.conftest import wait_until
from tests.lab.scene import FORGET_FAILURES

pytestmark = pytest.mark.thorough
OVERLOADED, BROKEN = "/run/overloaded", "/run/broken"
# While its file exists, the check fails on the node that has the VIPs.
CHECK = f"""/bin/sh -c '! test -e {OVERLOADED} || ! ip -oneline address show to 10.0.0.4 | grep -qv " lo "'"""
UNIT = f"[Service]\\nExecStartPre=/usr/bin/test ! -e {BROKEN}\\nExecStart=/usr/bin/sleep infinity\\n"
FRAGILE = {
    "cloudvip_checks": [{"name": "load", "type": "script", "command": CHECK}],
    "cloudvip_services": [{"name": "site", "unit": "web"}],
}
with_fencing = pytest.mark.parametrize("standing", ["pacemaker"], indirect=True)


def everywhere(three, command):
    for node in three.nodes:
        three.lab.sh(node, command, check=False)


def earlier(three, file, count):
    """Give every node a count of earlier failures, so that a test need not wait for them."""
    everywhere(three, f"echo '{json.dumps({'times': [time.time() - 1000] * count})}' >{file}")


def defects(three, node):
    return " ".join(defect["text"] for defect in three.status(node)["defects"])


def runs(three, node):
    return three.lab.sh(node, "systemctl is-active web", check=False).strip() == "active"


@pytest.fixture(scope="module")
def with_check_and_service(standing, request):
    standing.stand(request.config.getoption("--keep"))
    everywhere(standing, f"printf '{UNIT}' >/etc/systemd/system/web.service; systemctl daemon-reload")
    standing.settings.update(FRAGILE)
    try:
        standing.run("site.yml")
        yield standing
    finally:
        for name in FRAGILE:
            del standing.settings[name]
        standing.run("site.yml")
        everywhere(standing, "rm /etc/systemd/system/web.service; systemctl daemon-reload")


@pytest.fixture
def fragile(with_check_and_service):
    three = with_check_and_service
    three.wait_until_well()
    yield three
    everywhere(three, f"rm -f {OVERLOADED} {BROKEN} /run/cloudvip/gave-away-*; {FORGET_FAILURES}")
    everywhere(three, "systemctl reset-failed web; crm_resource --cleanup")


def test_a_check_that_fails_wherever_the_vips_are_stops_moving_them(fragile):
    earlier(fragile, "/run/cloudvip/damping-check-main.json", 2)
    first = fragile.holder

    everywhere(fragile, f"touch {OVERLOADED}")

    wait_until("a failover", lambda: fragile.holder != first, 60)
    for node in fragile.nodes:
        wait_until(f"the limit on {node}", lambda n=node: "check has failed 3 times" in str(fragile.status(n)), 120)
    wait_until("the verdict", lambda: "health check has failed 3 times" in defects(fragile, fragile.holder), 120)
    assert fragile.stays(25)
    assert fragile.lab.sh(fragile.holder, "journalctl -t cloudvip --since -5min --grep operation=damping")


def test_a_service_that_fails_everywhere_stops_moving_the_vips_and_a_dead_holder_still_fails_over(fragile):
    lab = fragile.lab
    earlier(fragile, "/run/cloudvip/damping-service-main.json", 2)
    everywhere(fragile, f"touch {BROKEN}")

    lab.sh(fragile.holder, "systemctl kill --signal=KILL web")

    for node in fragile.nodes:
        wait_until(f"the limit on {node}", lambda n=node: "service has failed 3 times" in str(fragile.status(n)), 120)
    wait_until("the verdict", lambda: "service has failed 3 times" in defects(fragile, fragile.holder), 60)
    # Let the ten minutes pass after which a standby may try again.
    holder = fragile.holder
    everywhere(fragile, "rm -f /run/cloudvip/gave-away-*")
    for node in fragile.standbys:
        lab.sh(node, f"crm_resource --cleanup --node {node}", check=False)
    assert fragile.stays(20)

    everywhere(fragile, f"test $(hostname) = {holder} || rm {BROKEN}; systemctl reset-failed web")
    with fragile.damaged(holder, f"systemctl stop {fragile.engine}", f"systemctl start {fragile.engine}"):
        wait_until("the service on a standby", lambda: fragile.holder != holder and runs(fragile, fragile.holder), 60)


def fence(three):
    """Freeze a standby, wait until the cluster has fenced it, and return whether it was left off."""
    lab, victim, since = three.lab, three.standby, int(time.time())
    lab.control.nemesis("freeze", victim)
    history = f"journalctl --since @{since} --unit pacemaker --grep 'Peer {victim} was terminated'"
    wait_until("the fencing", lambda: victim in lab.sh(three.holder, history, check=False), 120)
    is_off = lab.control.power(victim) == "STOPPED"
    if is_off:
        lab.control.nemesis("start", victim)
    three.wait_until_well()
    return is_off


@with_fencing
def test_a_node_that_keeps_hanging_is_restarted_three_times(three):
    try:
        for node in three.nodes:
            earlier(three, f"/var/lib/cloudvip/restarts-{node}.json", 2)
        assert not fence(three)
        for node in three.nodes:
            earlier(three, f"/var/lib/cloudvip/restarts-{node}.json", 3)
        assert fence(three)
    finally:
        everywhere(three, FORGET_FAILURES)


@with_fencing
def test_with_the_action_off_a_fenced_node_stays_off(three):
    setting = "crm_attribute --name stonith-action"
    with three.damaged(three.holder, f"{setting} --update off", f"{setting} --delete"):
        assert fence(three)


def test_stopping_the_shutdown_service_moves_nothing(three):
    with three.damaged(three.holder, "systemctl stop cloudvip-shutdown", "systemctl start cloudvip-shutdown"):
        assert three.stays(5)
