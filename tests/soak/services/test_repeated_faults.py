# SPDX-License-Identifier: GPL-3.0-or-later
"""Splits, failing checks and failing services, many times in a row."""

from tests.lab.pair.story import BOTH
from tests.lab.services.story import FENCED, SLOW_POWER_OFF, split
from tests.lab.support import engines
from tests.lab.support.cluster import FORGET_FAILURES, other
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on

BROKEN, SICK = "/run/broken", "/run/sick"
CHECK = {"name": "proxy", "type": "script", "command": f"/usr/bin/test ! -e {SICK}", "fall": 1, "rise": 1}
UNIT = f"[Service]\\nExecStartPre=/usr/bin/test ! -e {BROKEN}\\nExecStart=/usr/bin/sleep infinity\\n"


def install_unit(cluster):
    cluster.everywhere(f"printf '{UNIT}' >/etc/systemd/system/web.service; systemctl daemon-reload")


_SETTINGS = {"cloudvip_checks": [CHECK], "cloudvip_services": [{"name": "site", "unit": "web"}]}
BREAKABLE = [pair.then(f"{pair.name}-breakable", install_unit, **_SETTINGS) for pair in BOTH]


def runs_the_service(cluster, node):
    return cluster.command(node, "systemctl is-active web")[0] == 0


@on(FENCED)
def test_each_of_many_splits_fences_only_the_standby(cluster, request):
    for number in range(request.config.getoption("--splits")):
        # Each node is the holder in half of the splits, and the cloud is slow in half of them.
        if (holder := cluster.holder) != cluster.nodes[number % 2]:
            engines.move(cluster, other(holder))
            cluster.wait_for_move(holder, 30)
            cluster.heal()
            cluster.wait_until_well()
        cluster.everywhere(FORGET_FAILURES)
        cluster.begin()
        split(cluster, SLOW_POWER_OFF if number % 4 < 2 else 0)


@on(*BREAKABLE)
def test_every_failure_of_a_check_fails_over_and_flapping_is_reported(cluster):
    cluster.spoil()

    for _ in range(8):
        holder = cluster.holder
        wait_until("the claim", lambda n=holder: cluster.status(n)["groups"]["main"]["claimed"])
        with cluster.damaged(holder, f"touch {SICK}", f"rm {SICK}"):
            cluster.wait_for_move(holder, 70)

    assert "is flapping" in cluster.command(holder, "cloudvip doctor")[1]
    assert f"main is flapping on {holder}" in cluster.sh(holder, "cloudvip history")


@on(*BREAKABLE)
def test_a_service_that_fails_everywhere_moves_at_a_limited_rate_until_one_node_is_repaired(cluster):
    cluster.spoil()
    cluster.everywhere(f"touch {BROKEN}")
    first = cluster.holder

    cluster.sh(first, "systemctl kill --signal=KILL web")

    cluster.wait_for_move(first)
    wait_until("a pause between the moves", lambda: cluster.stays(25), 120)
    repaired = cluster.standby
    cluster.sh(repaired, f"rm {BROKEN}")
    wait_until("the service on the repaired node", lambda: runs_the_service(cluster, repaired), 70)
