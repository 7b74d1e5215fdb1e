# SPDX-License-Identifier: GPL-3.0-or-later
"""drill.yml causes each kind of fault, measures the real outage, and refuses if its pings do not reach the cluster."""

import itertools
import os
import re
import signal
import subprocess
import time

import pytest

from lab import paths
from tests.lab.pair.story import BOTH, KEEPALIVED, PACEMAKER
from tests.lab.support.inventories import as_host, extra
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on
from tests.lab.support.traffic import ask

# An IPv6 address and routes that no program would add again.
OWN_NETWORK = """
ip -6 address replace 2001:db8::5/64 dev ens3 nodad
ip -6 route replace 2001:db8:1::/48 via 2001:db8::1
ip route replace 198.51.100.0/24 via 10.10.1.1 table 12
"""
ROUTES = "ip route show table all | grep -v 'table local' | sort"


@on(PACEMAKER)
def test_the_drill_moves_nothing_if_the_probers_pings_do_not_reach_the_holder(cluster, lab, tmp_path):
    """The test puts the VIP on the client's own loopback interface, so each ping gets an answer."""
    (vip,) = before = lab.holders()
    prober = as_host("client", tmp_path)
    own = ["ip", "-n", paths.client_netns("client"), "address"]
    subprocess.run([*own, "add", f"{vip}/32", "dev", "lo"], check=True)
    try:
        play = cluster.play(
            "playbooks/drill.yml", "-e", f"drill_report={tmp_path}/drill.html", *prober, "-e", "drill_prober=client"
        )
    finally:
        subprocess.run([*own, "delete", f"{vip}/32", "dev", "lo"], check=True)

    assert play.returncode != 0
    assert f"has seen no ping from client to {vip}" in " ".join(play.output.split())
    assert lab.holders() == before


@on(PACEMAKER)
@pytest.mark.timed
def test_the_drill_reports_the_outage_that_the_lab_measures(cluster, traffic, tmp_path):
    report = tmp_path / "drill.html"
    # Without lingering, a move has an outage that can be measured.
    cluster.run("site.yml", "-e", "cloudvip_linger=false")
    holder, began = cluster.holder, time.monotonic_ns()
    play = cluster.play("playbooks/drill.yml", "-e", f"drill_report={report}")
    assert play.returncode == 0, play.output
    assert cluster.holder != holder
    (seen,) = traffic.outages(began).values()

    found = re.search(rf"moved from {holder} to \w+, and clients got no answer for (\d+) ms", report.read_text())
    assert found, play.output
    assert int(found[1]) == pytest.approx(seen, abs=30)
    # The report gives the times of cloudvip's decisions relative to the move.
    assert re.search(r"<time>\d{1,5} ms</time> <b>\w+</b> <span>cloudvip</span>", report.read_text())
    cluster.wait_until_well()


@on(PACEMAKER)
def test_the_link_drill_restores_the_holders_routes(cluster, tmp_path):
    cluster.spoil()
    old = cluster.holder
    cluster.sh(old, OWN_NETWORK)
    routes = cluster.sh(old, ROUTES)

    play = cluster.run("playbooks/drill.yml", "-e", f"drill_kind=link drill_report={tmp_path}/drill.html")

    assert "All is well" in play.output
    assert f"ens3 of {old} went down" in (tmp_path / "drill.html").read_text()
    assert cluster.sh(old, ROUTES) == routes


@on(KEEPALIVED)
def test_the_link_drill_restores_the_link_although_the_controller_is_killed(cluster, tmp_path):
    cluster.spoil()
    old = cluster.holder
    cluster.sh(old, OWN_NETWORK)
    routes, log = cluster.sh(old, ROUTES), tmp_path / "log"
    options = extra(drill_kind="link", drill_report=f"{tmp_path}/drill.html")
    process = {"env": {"TMPDIR": str(tmp_path)}, "start_new_session": True}
    with (
        log.open("w") as output,
        cluster.start("playbooks/drill.yml", *options, stdout=output, stderr=output, **process) as run,
    ):
        try:
            wait_until(
                "the link down", lambda: run.poll() is not None or not cluster.sh(old, "ip link show ens3 up"), 120
            )
            assert run.poll() is None, log.read_text()
        finally:
            if run.poll() is None:
                os.killpg(run.pid, signal.SIGKILL)
            # The probe job has left the process group, and ends without its control file.
            for control_file in tmp_path.glob("cloudvip-drill-*"):
                control_file.unlink()

    cluster.wait_for_move(old, 25)
    wait_until(
        "the restoration", lambda: "outcome=restored" in cluster.sh(old, "journalctl -t cloudvip --since=-20s"), 60
    )

    assert cluster.sh(old, ROUTES) == routes
    cluster.wait_until_well()
    wait_until("an answer", lambda: ask("client", "10.10.1.50") == cluster.holder)


@pytest.mark.parametrize(("recipe", "kind"), [(KEEPALIVED, "reboot"), *itertools.product(BOTH, ("stop", "freeze"))])
def test_the_cluster_fails_over_in_a_drill_and_is_well_afterwards(cluster, tmp_path, kind):
    old = cluster.holder

    play = cluster.run("playbooks/drill.yml", "-e", f"drill_kind={kind} drill_report={tmp_path}/drill.html")

    assert "All is well" in play.output
    # After a thaw, both nodes run the group for a moment, and the engine may keep it on either one.
    headline = "The VIPs moved" if kind == "freeze" else f"The VIPs moved from {old} to "
    assert headline in (tmp_path / "drill.html").read_text()
