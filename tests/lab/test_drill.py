# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook drill: it measures what the lab does, and pings nobody but the cluster."""

from __future__ import annotations

import os
import re
import signal
import subprocess
import time
from pathlib import Path

import pytest

from lab import paths
from tests.lab.conftest import BIN, ENVIRONMENT, ROOT, Lab, Play, wait_until
from tests.lab.inventories import as_host
from tests.lab.scene import Scene
from tests.lab.sites import ask
from tests.lab.turns import turn

pytestmark = pytest.mark.thorough
INVENTORY = "inventory/lab-pair"
# An IPv6 address and routes that no program would add again.
OWN_NETWORK = """
ip -6 address replace 2001:db8::5/64 dev ens3 nodad
ip -6 route replace 2001:db8:1::/48 via 2001:db8::1
ip route replace 198.51.100.0/24 via 10.10.1.1 table 12
"""
ROUTES = "ip route show table all | grep -v 'table local' | sort"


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


@pytest.fixture
def routed(two):
    """The pair, with a network configuration on the holder that a link loses. The controller uses that link too."""
    holder = two.holder
    two.lab.sh(holder, OWN_NETWORK)
    yield two
    two.lab.sh(holder, "ip -6 address flush to 2001:db8::5; ip -6 route flush 2001:db8:1::/48; ip route flush table 12")


@turn("link drill")
@pytest.mark.rotate("engine")
def test_the_holders_link_goes_down_and_comes_back_as_it_was(routed, tmp_path):
    old = routed.holder
    routes = routed.lab.sh(old, ROUTES)

    play = routed.run("playbooks/drill.yml", "-e", f"drill_kind=link drill_report={tmp_path}/drill.html")

    assert "All is well" in play.output
    assert f"ens3 of {old} went down" in (tmp_path / "drill.html").read_text()
    assert routed.lab.sh(old, ROUTES) == routes


@turn("link drill")
@pytest.mark.rotate("engine")
def test_the_link_comes_back_without_the_controller(routed, tmp_path):
    lab, old = routed.lab, routed.holder
    routes, log = lab.sh(old, ROUTES), tmp_path / "log"
    argv = [BIN / "ansible-playbook", "playbooks/drill.yml", "-i", routed.inventory, "-e", "drill_kind=link"]
    argv += ["-e", f"drill_report={tmp_path}/drill.html"]
    environment = {**ENVIRONMENT, "TMPDIR": str(tmp_path)}
    with (
        log.open("w") as output,
        subprocess.Popen(argv, cwd=ROOT, env=environment, stdout=output, stderr=output, start_new_session=True) as run,
    ):
        try:
            wait_until("the link down", lambda: run.poll() is not None or not lab.sh(old, "ip link show ens3 up"), 120)
            assert run.poll() is None, log.read_text()
        finally:
            if run.poll() is None:
                os.killpg(run.pid, signal.SIGKILL)
            # The probe job has left the process group, and ends without its control file.
            for control_file in tmp_path.glob("cloudvip-drill-*"):
                control_file.unlink()

    routed.wait_for_move(old, 25)
    wait_until("the restoration", lambda: "outcome=restored" in lab.sh(old, "journalctl -t cloudvip --since=-20s"), 60)

    assert lab.sh(old, ROUTES) == routes
    routed.wait_until_well()
    wait_until("an answer", lambda: ask("client", "10.10.1.50") == routed.holder)


@turn("drills of faults")
@pytest.mark.rotate("engine", "kind")
@pytest.mark.parametrize("kind", ["stop", "freeze", "reboot"])
def test_the_cluster_fails_over_in_a_drill_and_is_well_afterwards(two, kind, tmp_path):
    old = two.holder

    play = two.run("playbooks/drill.yml", "-e", f"drill_kind={kind} drill_report={tmp_path}/drill.html")

    assert "All is well" in play.output
    # After a thaw, both nodes run the group for a moment, and the engine may keep it on either one.
    headline = "The VIPs moved" if kind == "freeze" else f"The VIPs moved from {old} to "
    assert headline in (tmp_path / "drill.html").read_text()
