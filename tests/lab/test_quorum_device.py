# SPDX-License-Identifier: GPL-3.0-or-later
"""A host outside of the clusters, whose vote lets only one of two nodes go on when they lose sight of each other."""

from __future__ import annotations

import functools
import json
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

import pytest

from lab.control import Control, Status
from tests.lab.conftest import Lab, wait_until
from tests.lab.last_node import RELEASES, force_the_last_node
from tests.lab.scene import Scene
from tests.lab.turns import turn

pytestmark = [pytest.mark.thorough, turn("quorum device")]
TOPOLOGY = str(Path(__file__).with_name("pairs.yml"))
INVENTORY = "inventory/lab-pair"
WITNESS = "witness"
DEVICE = ("-e", f"cloudvip_quorum_device={WITNESS}")
PAIR = ("n1", "n2")
HOSTS = {"ungrouped": {"hosts": {WITNESS: {"ansible_host": "10.10.1.15"}}}}


class Members(Control):
    """The lab as if one of its clusters was all that there is."""

    def __init__(self, nodes: Sequence[str]) -> None:
        super().__init__()
        self._nodes = nodes

    def status(self) -> Status:
        whole = super().status()
        own = replace(whole, nodes=tuple(node for node in whole.nodes if node.name in self._nodes))
        return replace(own, floating=tuple(ip for ip in whole.floating if own.holder(ip)))


def scene_of(nodes: Sequence[str]) -> Scene:
    lab = Lab()
    lab.control = Members(nodes)
    return Scene(lab)


@pytest.fixture(scope="module")
def hosts(tmp_path_factory: pytest.TempPathFactory) -> tuple[str, str]:
    """The options that add the witness to the inventory."""
    file = tmp_path_factory.mktemp("inventory") / "hosts.json"
    file.write_text(json.dumps(HOSTS))
    return "-i", str(file)


@pytest.fixture(scope="module")
def pair(lab: Lab, hosts: tuple[str, str]) -> Lab:
    """A cluster that has got the device while it served."""
    lab.down()
    lab.run("up", "--topology", TOPOLOGY, "--preinstalled")
    lab.converge(INVENTORY)
    unnoticed(lab, *hosts, *DEVICE)
    return lab


def unnoticed(lab: Lab, *options: str) -> None:
    """Run the playbook, and insist that the VIP stays and loses no packet."""
    with scene_of(PAIR) as scene:
        holder = scene.holder
        lab.converge(INVENTORY, *options)
        assert (scene.lost(), scene.holder) == ({}, holder)


def says(lab: Lab, node: str, text: str) -> bool:
    """Whether both commands that people ask say that on a node."""
    return all(text in lab.sh(node, f"cloudvip {command}", check=False) for command in ("status", "doctor --verbose"))


def cut(scene: Scene, node: str) -> None:
    """Cut a node off from the others, but not from the witness."""
    scene.hit("partition", node)
    scene.control.nemesis("heal", WITNESS)


def switched_off(scene: Scene) -> list[str]:
    return [str(event["node"]) for event in scene.events("power") if event["state"] == "STOPPED"]


def has_stopped(lab: Lab, node: str) -> bool:
    return "the cluster has no quorum" in lab.sh(node, "cloudvip status", check=False)


def test_a_second_run_changes_nothing_and_the_nodes_know_the_device(pair: Lab, hosts: tuple[str, str]) -> None:
    again = pair.converge(INVENTORY, *hosts, *DEVICE)

    assert set(again.changed.values()) == {0}, again.output
    for node in PAIR:
        assert says(pair, node, "one more node can be lost")


def test_in_a_split_the_holder_goes_on_and_the_other_node_stops(pair: Lab) -> None:
    with scene_of(PAIR) as scene:
        # A witness that does not know who serves prefers the first node.
        if scene.holder == "n1":
            scene.move("n2")
            scene.wait_for_takeover("n1")
    with scene_of(PAIR) as scene:
        cut(scene, "n2")
        wait_until("n1 to stop", functools.partial(has_stopped, pair, "n1"))
        assert not has_stopped(pair, "n2")
        assert (scene.lost(), scene.moves()) == ({}, [])


@pytest.mark.usefixtures("pair")
def test_when_the_holder_dies_the_other_node_takes_over() -> None:
    with scene_of(PAIR) as scene:
        old = scene.holder
        scene.hit("kill", old)
        scene.wait_for_takeover(old, 10)


def test_a_device_that_is_away_is_missed_but_the_vips_stay(pair: Lab) -> None:
    with scene_of(PAIR) as scene:
        scene.hit("kill", WITNESS)
        for node in PAIR:
            wait_until(f"{node} to miss it", functools.partial(says, pair, node, f"{WITNESS} does not answer"))
        scene.heal()
        for node in PAIR:
            wait_until(f"{node} to see it", functools.partial(says, pair, node, "one more node can be lost"), 60)
        assert (scene.lost(), scene.moves()) == ({}, [])


@pytest.mark.usefixtures("pair")
def test_force_makes_the_last_node_serve() -> None:
    with scene_of(PAIR) as scene:
        force_the_last_node(scene)


def test_a_forced_quorum_needs_no_device_and_outlasts_a_run(pair: Lab, hosts: tuple[str, str]) -> None:
    def run_without(dead: str) -> None:
        pair.converge(INVENTORY, *hosts, *DEVICE, "-e", f"cloudvip_absent_nodes={dead}", "-e", "pacemaker_token=2500")

    with scene_of(PAIR) as scene:
        try:
            force_the_last_node(scene, also_dead=[WITNESS], meanwhile=run_without)
        finally:
            pair.control.nemesis("start", WITNESS)
        for node in PAIR:
            wait_until(f"{node} to see it", functools.partial(says, pair, node, "one more node can be lost"), 60)


def test_a_run_keeps_the_vote_of_the_device_while_a_node_is_stopped(pair: Lab, hosts: tuple[str, str]) -> None:
    options = (*hosts, *DEVICE, "-e", "cloudvip_profile=balanced")
    with scene_of(PAIR) as scene:
        holder, (other,) = scene.holder, scene.others
        scene.sh(other, "cloudvip maintenance on && systemctl stop pacemaker corosync")
        # A new daemon stops the VIPs only if corosync has started with wait_for_all, and even then they linger.
        history = f"pidof corosync-qdevice; {RELEASES}"
        before = scene.sh(holder, history, check=False)

        play = pair.play(INVENTORY, *options)

        scene.sh(other, "cloudvip maintenance off")
        assert (scene.sh(holder, history, check=False), scene.lost(), play.returncode) == (before, {}, 0), play.story
    unnoticed(pair, *options)
    assert pair.sh(holder, "corosync-cmapctl -g totem.token").split()[-1] == "2000"


@pytest.mark.rotate(pool="changes")
def test_with_fencing_too_only_the_node_that_has_lost_the_vote_is_switched_off(
    pair: Lab, hosts: tuple[str, str]
) -> None:
    unnoticed(pair, *hosts, *DEVICE, "-e", "cloudvip_fencing=oci")

    with scene_of(PAIR) as scene:
        holder, (other,) = scene.holder, scene.others
        cut(scene, holder)
        wait_until(f"{other} off", lambda: switched_off(scene), 60)
        scene.heal()
        scene.well()
        assert (switched_off(scene), scene.holder) == ([other], holder)


@pytest.mark.rotate(pool="changes")
def test_the_next_run_without_it_removes_it(pair: Lab) -> None:
    # Its host may be gone from the inventory as well.
    unnoticed(pair)

    assert set(pair.converge(INVENTORY).changed.values()) == {0}
    for node in PAIR:
        assert says(pair, node, "one more node can be lost")
    with scene_of(PAIR) as scene:
        old = scene.holder
        scene.hit("kill", WITNESS)
        scene.hit("kill", old)
        scene.wait_for_takeover(old, 10)
