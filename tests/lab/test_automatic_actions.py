# SPDX-License-Identifier: GPL-3.0-or-later
"""The limits of docs/automatic-actions.md, on real engines. The unit tests of damping and fencing guard their logic."""

import json
import time

import pytest

from tests.lab.conftest import wait_until
from tests.lab.turns import turn

pytestmark = [pytest.mark.thorough, turn("automatic actions")]
OVERLOADED, BROKEN = "/run/overloaded", "/run/broken"
# While its file exists, the check fails on the node that has the VIP.
CHECK = f"""/bin/sh -c '! test -e {OVERLOADED} || ! ip -oneline address show to 10.10.1.50 | grep -qv " lo "'"""
UNIT = f"[Service]\\nExecStartPre=/usr/bin/test ! -e {BROKEN}\\nExecStart=/usr/bin/sleep infinity\\n"


def earlier(cluster, file, count):
    """Give every node a count of earlier failures, so that a test need not wait for them."""
    cluster.everywhere(f"echo '{json.dumps({'times': [time.time() - 1000] * count})}' >{file}")


def wait_for_the_limit(cluster, cause):
    """Wait until every node has reached its limit, and the holder reports that as a defect."""
    text = f"{cause} has failed 3 times"
    for node in cluster.nodes:
        wait_until(f"the limit on {node}", lambda n=node: text in str(cluster.status(n)), 120)
    wait_until("the defect", lambda: cluster.holder and text in str(cluster.status(cluster.holder)["defects"]), 120)


@pytest.mark.rotate(pool="limits")
@pytest.mark.rotate("engine")
def test_a_check_that_fails_wherever_the_vips_are_stops_moving_them(two):
    two.spoil()
    two.settings["cloudvip_checks"] = [{"name": "load", "type": "script", "command": CHECK}]
    two.run("site.yml")
    earlier(two, "/run/cloudvip/damping-check-main.json", 2)
    first = two.holder

    two.everywhere(f"touch {OVERLOADED}")

    two.wait_for_move(first)
    wait_for_the_limit(two, "health check")
    assert two.stays(25)
    assert two.lab.sh(two.holder, "journalctl --quiet --boot --identifier cloudvip --grep operation=damping")


@pytest.mark.rotate(pool="limits")
@pytest.mark.rotate("engine")
def test_a_service_that_fails_everywhere_stops_moving_the_vips_and_a_dead_holder_still_fails_over(two):
    two.spoil()
    two.everywhere(f"printf '{UNIT}' >/etc/systemd/system/web.service; systemctl daemon-reload")
    two.settings["cloudvip_services"] = [{"name": "site", "unit": "web"}]
    two.run("site.yml")
    earlier(two, "/run/cloudvip/damping-service-main.json", 2)
    two.everywhere(f"touch {BROKEN}")

    two.lab.sh(two.holder, "systemctl kill --signal=KILL web")

    wait_for_the_limit(two, "service")
    lab, holder, standby = two.lab, two.holder, two.standby
    # Simulate the end of the ten minutes after which a standby may try again.
    two.everywhere("rm -f /run/cloudvip/gave-away-*")
    lab.sh(standby, f"crm_resource --cleanup --node {standby}", check=False)
    assert two.stays(20)

    lab.sh(standby, f"rm {BROKEN}; systemctl reset-failed")
    lab.sh(holder, f"systemctl stop {two.engine}")
    two.wait_for_move(holder)
    wait_until("the service on the standby", lambda: two.command(standby, "systemctl is-active web")[0] == 0, 60)


@pytest.mark.rotate(pool="limits")
@pytest.mark.rotate("cause")
@pytest.mark.parametrize("cause", ["three restarts", "stonith-action"])
@pytest.mark.parametrize("engine", ["pacemaker"])
def test_a_fenced_node_stays_off(three, cause):
    three.spoil()
    lab, holder, victim = three.lab, three.holder, three.standby
    if cause == "stonith-action":
        lab.sh(holder, "crm_attribute --name stonith-action --update off")
    else:
        earlier(three, f"/var/lib/cloudvip/restarts-{victim}.json", 3)

    lab.control.nemesis("freeze", victim)

    history = f"journalctl --boot --unit pacemaker --grep 'Peer {victim} was terminated'"
    wait_until("the fencing", lambda: victim in lab.sh(holder, history, check=False), 120)
    assert lab.control.power(victim) == "STOPPED"
