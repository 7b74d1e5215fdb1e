# SPDX-License-Identifier: GPL-3.0-or-later
"""A quorum device outside of the cluster has a vote, so that only one node of a split pair keeps its quorum."""

import functools
import time

from tests.lab.lifecycle.story import WITH_DEVICE, WITNESS, cut_off, lacks_quorum
from tests.lab.support import engines
from tests.lab.support.lab import wait_until
from tests.lab.support.last_node import RELEASES, force_the_last_node
from tests.lab.support.recipe import builds, on, soak
from tests.lab.support.traffic import without_loss


def reports(cluster, node, text):
    """Return whether both status and doctor print this text on a node."""
    return all(text in cluster.command(node, f"cloudvip {command}")[1] for command in ("status", "doctor --verbose"))


def run_without_loss(cluster, **settings):
    cluster.settings |= settings
    with without_loss(cluster):
        cluster.run("site.yml")
    cluster.wait_until_well()


@builds(WITH_DEVICE)
def test_the_quorum_device_is_added_without_a_lost_packet(cluster):
    run_without_loss(cluster)


@on(WITH_DEVICE)
def test_a_second_run_changes_nothing_and_the_nodes_know_the_quorum_device(cluster):
    again = cluster.run("site.yml")

    assert set(again.changed.values()) == {0}, again.output
    for node in cluster.nodes:
        assert reports(cluster, node, "one more node can be lost")


@on(WITH_DEVICE)
def test_in_a_split_the_holder_keeps_the_quorum_and_the_standby_loses_it(cluster, traffic):
    # Without knowing the holder, the quorum device would prefer the first node. So the second one has to be the holder.
    if cluster.holder == "n1":
        engines.move(cluster, "n2")
        cluster.wait_for_move("n1", 30)
        cluster.heal()
        cluster.wait_until_well()
    cluster.since = traffic.since = time.monotonic_ns()

    cut_off(cluster, "n2")
    wait_until("n1 to stop", functools.partial(lacks_quorum, cluster, "n1"))
    assert not lacks_quorum(cluster, "n2")
    assert (traffic.lost(), cluster.moves()) == ({}, [])


@on(WITH_DEVICE)
def test_when_the_holder_dies_the_standby_takes_over(cluster):
    old = cluster.holder
    cluster.hit("kill", old)
    cluster.wait_for_move(old, 10)


@on(WITH_DEVICE)
def test_a_dead_quorum_device_is_reported_and_moves_nothing(cluster, traffic):
    cluster.hit("kill", WITNESS)
    for node in cluster.nodes:
        wait_until(f"{node} to miss it", functools.partial(reports, cluster, node, f"{WITNESS} does not answer"))
    cluster.heal()
    for node in cluster.nodes:
        wait_until(f"{node} to see it", functools.partial(reports, cluster, node, "one more node can be lost"), 60)
    assert (traffic.lost(), cluster.moves()) == ({}, [])


@on(WITH_DEVICE)
def test_maintenance_off_with_force_makes_the_last_living_node_serve(cluster):
    force_the_last_node(cluster)


@on(soak(WITH_DEVICE))
def test_a_forced_quorum_needs_no_quorum_device_and_survives_a_playbook_run(cluster):
    def run_without(dead: str) -> None:
        cluster.run("site.yml", "-e", f"cloudvip_absent_nodes={dead}", "-e", "pacemaker_token=2500")

    try:
        force_the_last_node(cluster, also_dead=[WITNESS], meanwhile=run_without)
    finally:
        cluster.control.nemesis("start", WITNESS)
    for node in cluster.nodes:
        wait_until(f"{node} to see it", functools.partial(reports, cluster, node, "one more node can be lost"), 60)


@on(WITH_DEVICE)
def test_a_run_keeps_the_vote_of_the_quorum_device_while_a_node_is_stopped(cluster, traffic):
    cluster.settings["cloudvip_profile"] = "balanced"
    holder, (standby,) = cluster.holder, cluster.standbys
    cluster.sh(standby, "cloudvip maintenance on && systemctl stop pacemaker corosync")
    # A restart of corosync-qdevice would not always lose packets: it stops the VIPs only with wait_for_all, and even
    # then they linger. So compare its PID and the releases too.
    history = f"pidof corosync-qdevice; {RELEASES}"
    before = cluster.sh(holder, history, check=False)

    play = cluster.play("site.yml")

    cluster.sh(standby, "cloudvip maintenance off")
    assert (cluster.sh(holder, history, check=False), traffic.lost(), play.returncode) == (before, {}, 0), play.failure
    run_without_loss(cluster)
    assert cluster.sh(holder, "corosync-cmapctl -g totem.token").split()[-1] == "2000"


@on(soak(WITH_DEVICE))
def test_with_fencing_too_only_the_node_that_has_lost_the_vote_is_switched_off(cluster):
    run_without_loss(cluster, cloudvip_fencing="oci")

    holder, (standby,) = cluster.holder, cluster.standbys
    cut_off(cluster, holder)
    wait_until(f"{standby} off", cluster.powered_off, 60)
    cluster.heal()
    cluster.wait_until_well()
    assert (cluster.powered_off(), cluster.holder) == ([standby], holder)


@on(soak(WITH_DEVICE))
def test_the_quorum_device_is_removed_and_the_pair_fails_over_without_it(cluster):
    # Its host may be gone from the inventory as well.
    (cluster.inventory / "witness.yml").unlink()
    cluster.settings["cloudvip_quorum_device"] = ""
    run_without_loss(cluster)

    assert set(cluster.run("site.yml").changed.values()) == {0}
    for node in cluster.nodes:
        assert reports(cluster, node, "one more node can be lost")
    old = cluster.holder
    cluster.hit("kill", WITNESS)
    cluster.hit("kill", old)
    cluster.wait_for_move(old, 10)
