# SPDX-License-Identifier: GPL-3.0-or-later
"""Each fault of a holder, once for each engine: the VIPs move to one other node, and nothing is stuck after healing."""

import re

import pytest

from tests.lab.conftest import wait_until
from tests.lab.inventories import as_host, extra
from tests.lab.scene import Scene

pytestmark = pytest.mark.thorough
FAULTS = {
    # test_demo.py cuts the power under Pacemaker, and its links have a test below. `make demo` drills the move.
    "pacemaker": ("stop", "freeze", "hang", "partition", "move"),
    "keepalived": ("kill", "stop", "freeze", "hang", "linkdown", "partition"),
}
# keepalived replaces a silent master after at most 1.2 s; the rest is the margin for a busy machine.
KEEPALIVED_TAKEOVER_MS = 5_000
with_keepalived = pytest.mark.parametrize("engine", ["keepalived"])


def check(report):
    """Assert that a drill went well. Its report covers the VIPs' ids, their interfaces and duplicate answers."""
    assert report["ok"], report["problems"]
    assert len({vip["holder_after"] for vip in report["vips"]}) == 1


def fails_over(lab, *drill):
    """Run a drill, assert that all VIPs have left the holder, and return the longest outage in ms."""
    report = lab.drill(*drill)
    check(report)
    assert report["node"] not in {vip["holder_moved"] for vip in report["vips"]}
    # Healing may cost packets too: when two masters meet, the one with the higher priority takes the group.
    return max(max(each["outage_ms"], each["healing_ms"]) for each in (*report["vips"], *report["flows"]))


@pytest.mark.parametrize("fault", FAULTS["pacemaker"])
def test_pacemaker_fails_over(cluster, fault):
    fails_over(cluster, fault)


@pytest.mark.rotate("interface")
@pytest.mark.parametrize("interface", ["ens3", "ens5", "ens6"])
def test_pacemaker_fails_over_when_any_link_goes_down(cluster, interface):
    fails_over(cluster, "linkdown", "--interface", interface)


def test_the_playbook_drill_measures_flows_through_the_holder_too(cluster, tmp_path):
    report = tmp_path / "drill.html"
    options = extra(drill_prober="pod1-client", drill_flows="10.0.0.42", drill_report=str(report))

    cluster.converge("inventory/lab", *as_host("pod1-client", tmp_path), *options, playbook="playbooks/drill.yml")

    assert re.search(
        r'<b>pod1-client →</b> <span>10.0.0.42</span></div><strong class="\w+">\d+ ms<', report.read_text()
    )


@with_keepalived
@pytest.mark.parametrize("fault", FAULTS["keepalived"])
def test_keepalived_fails_over(three, fault):
    assert fails_over(three.lab, fault) < KEEPALIVED_TAKEOVER_MS


@with_keepalived
def test_a_master_whose_interface_is_set_down_gives_up_the_vips_and_does_not_take_them_back(three):
    with Scene(three.lab) as scene:
        old = scene.holder
        # cloudvip configures the interface, so its timer would bring the link up again.
        units = "cloudvip-interfaces.timer cloudvip-interfaces.service"
        with three.damaged(old, f"systemctl stop {units}; ip link set ens5 down", f"systemctl start {units}"):
            new = scene.wait_for_takeover(old, 10)
            wait_until(f"{old} in state FAULT", lambda: scene.vrrp(old) == "FAULT", 10)
            wait_until(f"no VIP on {old}", lambda: scene.configured(old).isdisjoint(scene.vips), 10)
        wait_until(f"{old} in state BACKUP", lambda: scene.vrrp(old) == "BACKUP", 10)
        scene.stays(3)
        assert scene.holder == new
