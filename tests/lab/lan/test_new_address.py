# SPDX-License-Identifier: GPL-3.0-or-later
"""A node gets another address, by the manual's procedure or unannounced."""

import time

import pytest

from tests.lab.lan.story import IPMI, KEEPALIVED, PACEMAKER, WEB, move_to, readdress, sole_holder
from tests.lab.support.interruptions import KILLED, interrupting
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on, soak
from tests.lab.support.traffic import Traffic, without_loss

# Longer than the engines need to take over, and than the 10 s for which a standby waits before it fences.
WATCHED = 15
IS_UP = "systemctl is-active --quiet ssh && ip route show default"


def lasts(condition):
    """Return whether a condition stays true for WATCHED seconds."""
    end = time.monotonic() + WATCHED
    while (is_true := condition()) and time.monotonic() < end:
        time.sleep(0.1)
    return is_true


def has_vip(cluster, node):
    return WEB in cluster.sh(node, "ip address show eth0", check=False)


@pytest.fixture(autouse=True)
def _held_by_n2(cluster):
    """The standby n1 has the higher VRRP priority, and the name that wins if both nodes answer."""
    move_to(cluster, "n2")


@on(PACEMAKER, soak(KEEPALIVED))
def test_the_manuals_procedure_changes_the_holders_address_without_a_lost_packet(cluster):
    with Traffic(cluster) as traffic:
        cluster.sh("n2", "cloudvip maintenance on --reason 'new address'")
        if cluster.engine == "pacemaker":
            cluster.sh("n2", f"systemctl stop {cluster.units}")
        readdress(cluster, "n2")
        cluster.run("site.yml")
        cluster.sh("n2", "cloudvip maintenance off")
        cluster.wait_until_well()

    assert traffic.lost() == {}
    move_to(cluster, "n2")


@on(soak(KEEPALIVED))
def test_a_standby_whose_address_has_changed_takes_no_vip_and_a_run_adopts_the_new_address(cluster):
    with without_loss(cluster):
        old, new = readdress(cluster, "n1")
        assert lasts(lambda: not has_vip(cluster, "n1"))
        reasons, doctor = cluster.status("n1")["reasons"], cluster.sh("n1", "! cloudvip doctor")
        run = cluster.run("site.yml")

    assert cluster.holder == "n2"
    assert [(reason["kind"], f"from {old} to {new}" in reason["text"]) for reason in reasons] == [("address", True)]
    assert "Change the address of a node" in " ".join(doctor.split())
    assert "networkctl" not in doctor
    assert f"address of node n1 changed from {old} to {new}" in " ".join(run.output.split())
    assert cluster.run("site.yml").changed == {"n1": 0, "n2": 0}
    move_to(cluster, "n1")


@on(soak(KEEPALIVED))
def test_a_changed_node_address_leaves_one_holder_and_does_not_prevent_a_takeover(cluster):
    move_to(cluster, "n1")
    readdress(cluster, "n1")
    wait_until(
        "one lasting holder", lambda: (node := sole_holder(cluster)) and lasts(lambda: sole_holder(cluster) == node), 60
    )
    readdress(cluster, "n1")
    move_to(cluster, "n2")

    readdress(cluster, "n1")
    wait_until("n1 to notice", lambda: not cluster.status("n1")["would_take_over"])
    cluster.sh("n2", f"systemctl stop {cluster.units}")
    wait_until("n1 to serve", lambda: sole_holder(cluster) == "n1", 60)
    refused = cluster.play("site.yml")
    assert "as it holds the VIP group main" in " ".join(refused.output.split()), refused.failure
    assert set(refused.changed.values()) == {0}


@on(soak(PACEMAKER))
def test_a_run_that_adopts_a_nodes_new_ip_address_can_be_killed_after_each_phase_without_packet_loss(cluster):
    steps, killed_after = [], set()

    def should_kill(step, boundary):
        assert not has_vip(cluster, "n1"), step
        steps.append(step)
        if boundary and any(steps) and boundary not in killed_after:
            killed_after.add(boundary)
            steps.clear()
        return not steps

    with without_loss(cluster), interrupting(should_kill):
        readdress(cluster, "n1")
        while (play := cluster.play("site.yml")).returncode == KILLED:
            assert sole_holder(cluster) == "n2"

    assert (play.returncode, bool(killed_after)) == (0, True), play.failure
    move_to(cluster, "n1")


@on(soak(PACEMAKER))
def test_only_the_node_whose_address_has_changed_is_fenced_and_the_next_run_fences_no_node(cluster):
    cluster.settings.update(
        cloudvip_fencing="devices", cloudvip_fence_device={"agent": "fence_ipmilan", "options": IPMI}
    )
    cluster.run("site.yml")

    with without_loss(cluster):
        readdress(cluster, "n1")
        assert lasts(lambda: not has_vip(cluster, "n1"))
        wait_until("n1 to be back", lambda: cluster.powered_off() and cluster.sh("n1", IS_UP, check=False), 90)
        cluster.run("site.yml")

    assert cluster.powered_off() == ["n1"]
    move_to(cluster, "n1")
