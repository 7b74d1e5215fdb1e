# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook drill: it measures what the lab does, and pings nobody but the cluster."""

from __future__ import annotations

import re
import subprocess
import time
from pathlib import Path

import pytest

from lab import paths
from tests.lab.conftest import Lab, Play
from tests.lab.inventories import as_host
from tests.lab.scene import Scene
from tests.lab.turns import turn

pytestmark = pytest.mark.thorough
INVENTORY = "inventory/lab-pair"


@pytest.fixture
def pair(lab: Lab) -> Lab:
    lab.cluster("pair", INVENTORY)
    return lab


def drill(pair: Lab, report: Path, *options: str) -> Play:
    return pair.play(INVENTORY, "-e", f"drill_report={report}", *options, playbook="playbooks/drill.yml")


def test_nothing_is_moved_for_a_prober_that_reaches_somebody_else(pair: Lab, tmp_path: Path) -> None:
    """The client has the VIP itself here, and so gets an answer to each ping."""
    (vip,) = before = pair.holders()
    prober = as_host("client", tmp_path)
    own = ["ip", "-n", paths.client_netns("client"), "address"]
    subprocess.run([*own, "add", f"{vip}/32", "dev", "lo"], check=True)
    try:
        play = drill(pair, tmp_path / "drill.html", *prober, "-e", "drill_prober=client")
    finally:
        subprocess.run([*own, "delete", f"{vip}/32", "dev", "lo"], check=True)

    assert play.returncode != 0
    assert f"has seen no ping from client to {vip}" in " ".join(play.output.split())
    assert pair.holders() == before


@turn("drill's measurement")
@pytest.mark.timed
def test_the_drill_reports_the_outage_that_the_lab_measures(pair: Lab, tmp_path: Path) -> None:
    report = tmp_path / "drill.html"
    # So that there is an outage to measure.
    pair.standing = ""
    pair.converge(INVENTORY, "-e", "cloudvip_linger=false")
    with Scene(pair) as scene:
        holder, began = scene.holder, time.monotonic_ns()
        play = drill(pair, report)
        assert play.returncode == 0, play.output
        assert scene.holder != holder
        (seen,) = scene.outages(began).values()

    found = re.search(rf"moved from {holder} to \w+, and clients got no answer for (\d+) ms", report.read_text())
    assert found, play.output
    assert int(found[1]) == pytest.approx(seen, abs=30)
    # The times of the decisions are those since the move.
    assert re.search(r"<time>\d{1,5} ms</time> <b>\w+</b> <span>cloudvip</span>", report.read_text())
