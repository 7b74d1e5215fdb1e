# SPDX-License-Identifier: GPL-3.0-or-later
"""The nodes of a running cluster get the next Debian, one after the other, as docs/operations.md says.

In between the cluster has a node of each: Pacemaker 2.0 and 2.1, keepalived 2.1 and 2.2, Python 3.9 and 3.11.
"""

from __future__ import annotations

import json
import time

import pytest

from tests.lab.conftest import ENGINES, Lab, wait_until
from tests.lab.scene import Scene

# Two upgrades of a whole distribution, one after the other.
pytestmark = pytest.mark.long

INVENTORY = "inventory/lab-pair"
OLD, NEW = "bullseye", "bookworm"
# An orderly handover, and what a power cut may cost.
HANDOVER_MS, TAKEOVER_MS = 5_000, 15_000
BOOT_SECONDS = 120
# These commands follow the start of the maintenance, so that no script of a package starts the engine.
LEAVING = {"pacemaker": ("systemctl disable --now pacemaker corosync",), "keepalived": ()}
_APT = "DEBIAN_FRONTEND=noninteractive apt-get --yes -o Dpkg::Options::=--force-confold"
UPGRADE = (
    f"sed -i s/{OLD}/{NEW}/ /etc/apt/sources.list",
    "apt-get update",
    f"{_APT} full-upgrade",
    f"{_APT} autoremove",
)
NOTHING_LEFT = "0 upgraded, 0 newly installed, 0 to remove and 0 not upgraded."


def upgrade(scene: Scene, engine: str, node: str) -> None:
    """Upgrade one node: only its groups move, once, and all answers but for that moment."""
    held = scene.holder == node
    began = time.monotonic_ns()
    scene.sh(node, "cloudvip maintenance on")
    if held:
        scene.wait_for_takeover(node)
        wait_until("an answer from every target", scene.answers)
    wait_until(f"no VIP on {node}", lambda: scene.configured(node).isdisjoint(scene.vips))
    outages = scene.outages(began)
    assert max(outages.values()) < HANDOVER_MS, outages
    assert len(scene.moves(began)) == (len(scene.vips) if held else 0)

    scene.since = time.monotonic_ns()
    for command in (*LEAVING[engine], *UPGRADE):
        scene.sh(node, command)
    reboot(scene, node)
    assert scene.sh(node, ". /etc/os-release && echo $VERSION_CODENAME").strip() == NEW
    assert scene.sh(node, "dpkg --audit") == ""
    assert NOTHING_LEFT in scene.sh(node, "apt-get --simulate full-upgrade")
    findings = json.loads(scene.sh(node, "cloudvip doctor --json", check=False))
    assert {finding["subject"] for finding in findings if finding["level"] == "failure"} == {"cluster"}, findings
    scene.sh(node, "cloudvip maintenance off")
    scene.well()
    scene.sh(node, "cloudvip doctor --wait 60")
    assert scene.moves() == []
    assert scene.lost() == {}


def reboot(scene: Scene, node: str) -> None:
    """Have a node reboot, and wait until it is up."""
    init = "cut -d' ' -f22 /proc/1/stat"
    before = scene.sh(node, init)
    scene.sh(node, "systemctl reboot", check=False)
    wait_until(f"{node} booted", lambda: scene.sh(node, init, check=False) not in ("", before), BOOT_SECONDS)
    # Some units are degraded in a container whatever the release.
    up = "systemctl is-system-running | grep --line-regexp 'running\\|degraded'"
    wait_until(f"{node} up", lambda: scene.sh(node, up, check=False), BOOT_SECONDS)


def change_holders(scene: Scene, old: str, new: str) -> None:
    """With a node of each release: a move to the new one, which then dies. `old` has the group before and after.

    Not the other way round: while no old node is left, Pacemaker takes in none any more.
    """
    scene.move()
    scene.wait_for_takeover(old)
    scene.settle()
    scene.well()
    assert scene.holder == new
    began = time.monotonic_ns()
    scene.hit("kill", new)
    scene.wait_for_takeover(new)
    wait_until("an answer from every target", scene.answers)
    scene.heal()
    scene.well()
    assert scene.holder == old
    outages = scene.outages(began)
    assert max(outages.values()) < TAKEOVER_MS, outages


@pytest.mark.parametrize("engine", ENGINES)
def test_a_cluster_gets_the_next_debian_node_by_node_and_keeps_its_vips(lab: Lab, engine: str) -> None:
    lab.down()
    lab.up("pair", OLD)
    lab.converge(INVENTORY, *ENGINES[engine])
    with Scene(lab) as scene:
        last = scene.holder
        (first,) = scene.others
        upgrade(scene, engine, first)
        change_holders(scene, last, first)
        upgrade(scene, engine, last)
        assert scene.holder == first

        scene.since = time.monotonic_ns()
        lab.converge(INVENTORY, *ENGINES[engine])
        scene.well()
        assert scene.moves() == []
        assert scene.lost() == {}
        again = lab.converge(INVENTORY, *ENGINES[engine])
        assert set(again.changed.values()) == {0}, again.output
        scene.hit("kill", first)
        scene.wait_for_takeover(first)
