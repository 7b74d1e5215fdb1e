# SPDX-License-Identifier: GPL-3.0-or-later
"""Two nodes that switch each other off over the cloud's API, and a service that must never run on both."""

from __future__ import annotations

import functools
import re
import time
from collections.abc import Callable

import pytest

from tests.lab.conftest import Lab, wait_until
from tests.lab.inventories import extra
from tests.lab.last_node import FORCE
from tests.lab.scene import Scene
from tests.lab.turns import turn

INVENTORY = "inventory/lab-pair"
# Seconds from an accepted STOP to the end of a node. Longer than the loser of a split waits before it does the same.
SLOW = 15
# An agent that only writes a file, in place of one for a disk.
SERVICES = [{"name": "data", "agent": "ocf:heartbeat:Dummy"}]
RUNS = "/run/resource-agents/Dummy-cloudvip.service.data.state"
LATE = "/etc/systemd/system/corosync.service.d/late.conf"
CRM_MON = "crm_mon --one-shot"
special_case = pytest.mark.rotate(pool="special cases")


@pytest.fixture(scope="module")
def fenced(lab: Lab) -> Lab:
    """The cluster of inventory/lab-pair, which gets fencing and a service without losing a packet."""
    lab.cluster("pair", INVENTORY)
    lab.standing = ""
    with Scene(lab) as scene:
        lab.converge(INVENTORY, *extra(cloudvip_fencing="oci", cloudvip_services=SERVICES))
        assert scene.lost() == {}
    return lab


def running(scene: Scene) -> list[str]:
    """The nodes on which the service runs, of those that have power."""
    off = [node.name for node in scene.control.status().nodes if node.state != "RUNNING"]
    return [n for n in scene.nodes if n not in off and scene.sh(n, f"ls {RUNS}", check=False)]


def ended(scene: Scene) -> list[str]:
    """The nodes whose power went off, in order."""
    return [str(event["node"]) for event in scene.events("power") if event["state"] == "STOPPED"]


def split(lab: Lab, seconds: int) -> str:
    """Cut the two nodes off from each other, and insist that only the one that does not serve is switched off, and
    comes back. Returns the holder.

    seconds: from an accepted STOP to the end of a node.
    """
    with Scene(lab) as scene:
        holder, other = scene.holder, scene.others[0]
        scene.fault("slow_power", delay_s=seconds)
        scene.hit("partition", holder)
        wait_until(f"{other} off", lambda: ended(scene), 60)
        assert running(scene) == [holder]
        # The loser may have taken the VIP in its last moment.
        wait_until(f"the VIP on {holder}", lambda: {*lab.holders().values()} == {holder}, 10)
        scene.heal()
        scene.well()
        assert (ended(scene), scene.holder, running(scene)) == ([other], holder, [holder])
    return holder


@pytest.mark.thorough
def test_a_split_ends_with_the_holder_untouched_and_the_other_node_back(fenced: Lab) -> None:
    split(fenced, SLOW)


@pytest.mark.thorough
@pytest.mark.rotate("pacemaker")
@pytest.mark.parametrize("pacemaker", ["running", "stopped"])
def test_a_node_in_maintenance_fences_nobody_and_when_forced_its_disk_waits(fenced: Lab, pacemaker: str) -> None:
    with Scene(fenced) as scene:
        holder, last = scene.holder, scene.others[0]
        scene.sh(last, "cloudvip maintenance on && stonith_admin --cleanup --history '*'")
        if pacemaker == "stopped":
            scene.sh(last, "systemctl stop pacemaker corosync")
        scene.hit("freeze", holder)
        if pacemaker == "running":
            wait_until("an attempt to fence", lambda: ended(scene) or "Failed Fencing" in scene.sh(last, CRM_MON), 60)
        assert ended(scene) == []
        scene.fault("slow_power", delay_s=5)

        scene.sh(last, FORCE)

        wait_until("the service", lambda: scene.sh(last, f"ls {RUNS}", check=False), 60)
        assert (ended(scene), scene.holder) == ([holder], last)


@pytest.mark.thorough
@special_case
def test_the_failed_start_of_an_agent_stands_until_one_succeeds(fenced: Lab) -> None:
    agent = "/usr/lib/ocf/resource.d/heartbeat/Dummy"
    with Scene(fenced) as scene:
        old, new = scene.holder, scene.others[0]
        scene.sh(new, f"""sed -i '1a test "$1" = start && exit 1' {agent}""")
        scene.sh(old, "cloudvip move", check=False)
        wait_until("the failure", lambda: "its start ended" in scene.sh(new, "cloudvip doctor", check=False))
        wait_until("the service's return", lambda: running(scene) == [old], 90)
        scene.sh(new, f"sed -i 2d {agent}; crm_resource --cleanup; crm_resource --wait")
        assert "service data: has failed here" in scene.sh(new, "! cloudvip doctor")

        for source, target in ((old, new), (new, old)):
            scene.sh(source, "cloudvip move")
            wait_until("the service", lambda target=target: running(scene) == [target])

        assert "service data: has last started here" in scene.sh(new, "cloudvip doctor --verbose")


@pytest.mark.long
def test_so_does_each_of_many_splits(fenced: Lab, splits: int, tell: Callable[[str], None]) -> None:
    holders = []
    for number in range(splits):
        # Each node is the holder in half of them, and the cloud is slow in half of them.
        with Scene(fenced) as scene:
            if scene.holder != scene.nodes[number % 2]:
                scene.move(scene.nodes[number % 2])
                scene.wait_for_takeover(scene.nodes[1 - number % 2])
        holders.append(split(fenced, SLOW if number % 4 < 2 else 0))
    tell(f"{len(holders)} splits, each with one node off; the holders: {' '.join(holders)}")


@pytest.mark.thorough
@special_case
def test_a_service_starts_elsewhere_only_when_the_cloud_has_switched_its_node_off(fenced: Lab) -> None:
    with Scene(fenced) as scene:
        old, new = scene.holder, scene.others[0]
        scene.fault("slow_power", delay_s=60)
        # Nobody thaws it: it is switched off and boots.
        scene.control.nemesis("freeze", old)
        wait_until(f"{old} off", lambda: ended(scene), 120)
        scene.control.clear_faults()
        wait_until(f"the service on {new}", lambda: running(scene) == [new], 30)
        (off,) = (event["wall"] for event in scene.events("power") if event["state"] == "STOPPED")
        assert float(scene.sh(new, f"stat --format=%.3Y {RUNS}")) > off


@pytest.mark.thorough
@special_case
def test_a_node_that_boots_slowly_is_not_switched_off(fenced: Lab) -> None:
    with Scene(fenced) as scene:
        late = scene.nodes[1]
        # Twice as long as the other node would wait.
        scene.sh(late, f"printf '[Service]\\nExecStartPre=/bin/sleep 30\\n' >{LATE}")
        for node in scene.nodes:
            scene.hit("kill", node)
        scene.heal()
        scene.well(120)
        scene.sh(late, f"rm {LATE}")
        assert sorted(ended(scene)) == scene.nodes


@pytest.mark.thorough
@special_case
def test_a_node_in_maintenance_is_not_switched_off_and_switches_off_no_other(fenced: Lab) -> None:
    with Scene(fenced) as scene:
        holder, other = scene.holder, scene.others[0]
        scene.sh(holder, "dpkg --status pcs || apt-get install --yes --no-install-recommends pcs")
        scene.sh(holder, f"pcs node maintenance {other}")
        try:
            since = int(time.time())
            scene.hit("partition", holder)
            for node in scene.nodes:
                wait_until(f"{node} to try", functools.partial(refuses, scene, node, since), 60)
            assert (ended(scene), scene.holder, running(scene)) == ([], holder, [holder])
            scene.heal()
            wait_until(f"{other} back", lambda: f"Node {other}: maintenance" in scene.sh(holder, CRM_MON), 60)
            # Pacemaker carries out a delayed request even after the split has ended.
            wait_until("no fencing", lambda: all("Pending Fencing" not in scene.sh(n, CRM_MON) for n in scene.nodes))
        finally:
            scene.sh(holder, f"pcs node unmaintenance {other}")
        scene.well()
        assert ended(scene) == []


def refuses(scene: Scene, node: str, since: int) -> bool:
    """Whether a node has refused to switch off the other one because of a maintenance."""
    said = scene.sh(node, f"journalctl --since=@{since} --unit=pacemaker --grep='in maintenance'", check=False)
    return "fence_cloudvip" in said


@pytest.mark.thorough
@special_case
def test_an_api_that_finds_no_instance_has_switched_off_none_and_the_cluster_tries_on(fenced: Lab) -> None:
    with Scene(fenced) as scene:
        holder, other = scene.holder, scene.others[0]
        scene.fault("status", service="api", path="/instances", status=404)
        scene.hit("partition", holder)
        wait_until("several attempts", lambda: scene.hits() > 10, 60)
        assert (ended(scene), running(scene), scene.holder) == ([], [holder], holder)
        assert f"Node {holder}: UNCLEAN" in scene.sh(other, "crm_mon --one-shot")
        scene.control.clear_faults()
        # Both want to by now.
        (off,) = wait_until("a node off", lambda: ended(scene), 60)
        (left,) = {holder, other} - {off}
        wait_until(f"the service on {left}", lambda: running(scene) == [left], 60)
        scene.heal()
        scene.well()
        assert len(ended(scene)) == 1


@pytest.mark.thorough
@turn("link drill")
def test_a_link_drill_ends_well_although_the_holder_is_fenced(fenced: Lab, tmp_path) -> None:
    with Scene(fenced) as scene:
        old, new = scene.holder, scene.others[0]
        options = extra(drill_kind="link", drill_report=str(tmp_path / "drill.html"))

        play = fenced.converge(INVENTORY, *options, playbook="playbooks/drill.yml")

        assert "All is well" in play.output
        assert (ended(scene), scene.holder, running(scene)) == ([old], new, [new])


# This test removes the service, so it is the last one.
@pytest.mark.thorough
@turn("slow services")
def test_a_stop_may_take_as_long_as_its_timeout_in_a_move_and_in_a_removal(fenced: Lab) -> None:
    with Scene(fenced) as scene:
        old, new = scene.holder, scene.others[0]
        started = scene.sh(old, f"stat --format=%y {RUNS}")
        patient = [{**SERVICES[0], "timeouts": {"start": 30, "stop": 200, "monitor": 30}}]
        fenced.converge(INVENTORY, *extra(cloudvip_fencing="oci", cloudvip_services=patient))
        assert (scene.sh(old, f"stat --format=%y {RUNS}"), scene.moves()) == (started, [])

        # Longer than the default timeout of an agent, and than Pacemaker's default for a deleted resource.
        for node, seconds in ((old, 125), (new, 25)):
            scene.sh(node, f"sed -i '/^dummy_stop() {{/a sleep {seconds}' /usr/lib/ocf/resource.d/heartbeat/Dummy")
        took = re.search(rf"moved from {old} to {new} in (\d+)", scene.sh(old, "cloudvip move"))
        assert int(took[1]) >= 125
        assert running(scene) == [new]

        fenced.converge(INVENTORY, *extra(cloudvip_fencing="oci"))
        assert (ended(scene), running(scene), scene.holder) == ([], [], new)
        assert "leaving" not in scene.sh(new, "cibadmin --query --scope configuration")
