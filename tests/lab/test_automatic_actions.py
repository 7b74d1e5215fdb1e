# SPDX-License-Identifier: GPL-3.0-or-later
"""The recoveries of docs/automatic-actions.md, on real engines."""

import json
import time

import pytest

from tests.lab.conftest import wait_until
from tests.lab.turns import turn

pytestmark = [pytest.mark.thorough, turn("automatic actions")]
BROKEN = "/run/broken"
CHECK = f"/usr/bin/test ! -e {BROKEN}"
UNIT = f"[Service]\\nExecStartPre=/usr/bin/test ! -e {BROKEN}\\nExecStart=/usr/bin/sleep infinity\\n"


def runs_the_service(cluster, node):
    return cluster.command(node, "systemctl is-active web")[0] == 0


@pytest.mark.rotate(pool="limits")
@pytest.mark.rotate("engine")
def test_every_failure_of_a_check_fails_over_and_flapping_is_reported(two):
    two.spoil()
    two.settings["cloudvip_checks"] = [{"name": "proxy", "type": "script", "command": CHECK, "fall": 1, "rise": 1}]
    two.run("site.yml")

    for _ in range(8):
        holder = two.holder
        wait_until("the claim", lambda n=holder: two.status(n)["groups"]["main"]["claimed"])
        with two.damaged(holder, f"touch {BROKEN}", f"rm {BROKEN}"):
            two.wait_for_move(holder, 70)

    assert "is flapping" in two.command(holder, "cloudvip doctor")[1]
    assert f"main is flapping on {holder}" in two.lab.sh(holder, "cloudvip history")


@pytest.mark.rotate(pool="limits")
@pytest.mark.rotate("engine")
def test_a_service_that_fails_everywhere_moves_the_vips_slowly_and_the_first_repaired_node_gets_them(two):
    two.spoil()
    two.everywhere(f"printf '{UNIT}' >/etc/systemd/system/web.service; systemctl daemon-reload")
    two.settings["cloudvip_services"] = [{"name": "site", "unit": "web"}]
    two.run("site.yml")
    two.everywhere(f"touch {BROKEN}")
    first = two.holder

    two.lab.sh(first, "systemctl kill --signal=KILL web")

    two.wait_for_move(first)
    wait_until("a pause between the moves", lambda: two.stays(25), 120)
    repaired = two.standby
    two.lab.sh(repaired, f"rm {BROKEN}")
    wait_until("the service on the repaired node", lambda: runs_the_service(two, repaired), 70)


@pytest.mark.rotate(pool="limits")
@pytest.mark.parametrize("engine", ["keepalived"])
def test_a_standby_takes_over_although_a_killed_move_had_it_stand_aside(two):
    two.spoil()
    holder, standby = two.holder, two.standby
    two.lab.sh(standby, "systemd-run --unit aside --service-type forking cloudvip move main --stand-aside")
    two.lab.sh(standby, "systemctl kill --signal=KILL aside")

    two.lab.control.nemesis("kill", holder)

    assert two.wait_for_move(holder, 30) == standby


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
        restarts = json.dumps({"times": [time.time() - 1000] * 3})
        three.everywhere(f"echo '{restarts}' >/var/lib/cloudvip/restarts-{victim}.json")

    lab.control.nemesis("freeze", victim)

    history = f"journalctl --boot --unit pacemaker --grep 'Peer {victim} was terminated'"
    wait_until("the fencing", lambda: victim in lab.sh(holder, history, check=False), 120)
    assert lab.control.power(victim) == "STOPPED"
