# SPDX-License-Identifier: GPL-3.0-or-later
"""Health checks with either engine: a node on which one fails holds no group, and when it passes nothing moves back."""

from __future__ import annotations

from typing import Any

import pytest

from tests.lab.conftest import ENGINES, Lab, wait_until
from tests.lab.inventories import extra
from tests.lab.scene import Scene

pytestmark = [pytest.mark.thorough, pytest.mark.rotate("engine")]
INVENTORY = "inventory/lab-pair"
CHECKS: list[dict[str, Any]] = [
    {"name": "line", "type": "tcp", "port": 8089},
    {"name": "page", "type": "http", "url": "http://127.0.0.1:8088/page"},
    {"name": "worker", "type": "process", "process": "worker"},
    {"name": "ready", "type": "script", "command": "/usr/bin/test -e /srv/ready"},
]
# What the checks ask about.
SERVICES = """
mkdir -p /srv/web && touch /srv/ready /srv/web/page && cp /usr/bin/sleep /usr/local/bin/worker
systemctl is-active web || systemd-run --unit=web python3 -m http.server 8088 --directory /srv/web
systemctl is-active line || systemd-run --unit=line python3 -m http.server 8089
systemctl is-active worker || systemd-run --unit=worker /usr/local/bin/worker infinity
"""
BREAK = {
    "line": "systemctl stop line",
    "page": "rm /srv/web/page",
    "worker": "systemctl stop worker",
    "ready": "rm /srv/ready",
}


@pytest.fixture(scope="module", params=ENGINES)
def engine(lab: Lab, request: pytest.FixtureRequest) -> str:
    """The engine of a pair that has got the checks while it ran, without a move or a lost packet."""
    lab.cluster("pair", INVENTORY, request.param)
    lab.standing = ""
    with Scene(lab) as scene:
        for node in scene.nodes:
            lab.sh(node, SERVICES)
        lab.converge(INVENTORY, *extra(cloudvip_engine=request.param, cloudvip_checks=CHECKS))
        scene.well()
        assert (scene.lost(), scene.moves()) == ({}, [])
    return str(request.param)


def test_a_failing_new_check_is_refused_and_the_next_run_changes_nothing(lab: Lab, engine: str) -> None:
    missing = {"name": "missing", "type": "tcp", "port": 8090}
    with Scene(lab) as scene:
        refused = lab.play(INVENTORY, *extra(cloudvip_engine=engine, cloudvip_checks=[*CHECKS, missing]))
        again = lab.converge(INVENTORY, *extra(cloudvip_engine=engine, cloudvip_checks=CHECKS))

        assert refused.returncode != 0
        assert f"missing fails on {scene.holder}: port 8090" in refused.output
        assert {*refused.changed.values(), *again.changed.values()} == {0}
        assert (scene.lost(), scene.moves()) == ({}, [])


@pytest.mark.usefixtures("engine")
@pytest.mark.rotate("check")
@pytest.mark.parametrize("check", BREAK)
def test_a_holder_on_which_a_check_fails_gives_the_group_to_the_other_node_for_good(lab: Lab, check: str) -> None:
    with Scene(lab) as scene:
        holder = scene.holder
        assert scene.sh(holder, "cloudvip check") == ""
        scene.sh(holder, BREAK[check])
        scene.wait_for_takeover(holder)
        assert check in scene.sh(holder, "cloudvip check 2>&1", check=False)
        scene.sh(holder, SERVICES)
        scene.well()
        scene.stays(5)


@pytest.mark.usefixtures("engine")
def test_while_a_check_fails_everywhere_nobody_serves_and_then_somebody_does(lab: Lab) -> None:
    with Scene(lab) as scene:
        for node in scene.nodes:
            scene.sh(node, BREAK["ready"])
        wait_until(
            "no node has the addresses", lambda: all(not scene.configured(n) & scene.vips.keys() for n in scene.nodes)
        )
        for node in scene.nodes:
            scene.sh(node, SERVICES)
