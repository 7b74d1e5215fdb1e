# SPDX-License-Identifier: GPL-3.0-or-later
"""Two nodes with Pacemaker: splits, stalls, a throttled API, and nodes that are not as the other one expects.

The numbers are those of the known failure modes in tests/lab/README.md.
"""

import time

import pytest

from tests.lab.conftest import wait_until
from tests.lab.inventories import extra
from tests.lab.scene import AGENT, Scene

pytestmark = pytest.mark.thorough
INVENTORY = "inventory/lab-pair"
APP = {"name": "app", "address": "10.10.1.50", "prefix": 24}
# Unit tests guard the logic of these cases.
two_cases = pytest.mark.rotate(pool="cases", keep=2)


@pytest.fixture
def scene(lab):
    lab.cluster("pair", INVENTORY)
    with Scene(lab) as scene:
        yield scene


def test_a_node_joins_although_its_address_comes_late(scene):
    """The host name differs from the inventory's, so corosync can identify the node only by its address."""
    node = scene.others[0]
    (vnic,) = scene.control.status().node(node).vnics
    # The kernel deletes the route together with the address.
    route = scene.sh(node, "ip route show default").strip()
    scene.sh(node, f"systemctl stop pacemaker corosync; hostname web2; ip address del {vnic.address}/24 dev ens3")
    scene.sh(node, "systemctl start pacemaker", check=False)
    assert "active" not in scene.sh(node, "systemctl is-active pacemaker", check=False).split()

    scene.sh(node, f"ip address add {vnic.address}/24 dev ens3 && ip route add {route}")

    wait_until(f"{node} to join", lambda: node in scene.sh(scene.holder, "crm_node --partition").split(), 60)
    scene.sh(node, f"hostname {node}")


@two_cases
def test_05_both_halves_of_a_split_claim_and_it_does_not_become_a_fight(scene):
    old, new = scene.holder, scene.others[0]
    scene.hit("partition", old)
    scene.wait_for_takeover(old, 10)

    # The old holder learns of the takeover only from its next audit. Pacemaker then tries to start the group again.
    scene.audit(old)
    assert scene.configured(old).isdisjoint(scene.vips)
    wait_until("a refused start", lambda: "start" in scene.failures(old))
    assert "if the other node is off: cloudvip claim" in scene.lab.sh(old, "cloudvip doctor", check=False)
    assert scene.audit(new).code == 0
    assert scene.moves() == [f"cv-{new}-ens3"]

    # After the split has healed, the death of the holder must not be taken for the same split.
    scene.heal()
    scene.well()
    holder = scene.holder
    scene.hit("kill", holder)
    scene.wait_for_takeover(holder, 10)


@two_cases
@pytest.mark.timed
def test_06_a_short_stall_moves_nothing(scene):
    for seconds in (0.2, 0.5):
        scene.hit("freeze", scene.holder)
        time.sleep(seconds)
        scene.heal()
        scene.stays(3)
    assert scene.moves() == []


@two_cases
def test_the_agent_passes_ocf_tester(scene):
    node = scene.holder
    scene.sh(node, "apt-get install --yes --no-install-recommends resource-agents libxml2-utils")
    scene.sh(node, "crm_attribute --name maintenance-mode --update true && crm_resource --wait")
    try:
        output = scene.sh(node, f"ocf-tester -n test -o group=main {AGENT} 2>&1", check=False)
    finally:
        scene.sh(node, "crm_attribute --name maintenance-mode --delete")

    assert f"{AGENT} passed all tests" in output, output


@two_cases
def test_a_machine_that_was_replaced_comes_back_and_the_vip_loses_no_packet(lab, scene):
    """The machine is off while the holder goes on with another one, and returns with its old configuration."""
    lab.standing = ""
    holder, node = scene.holder, scene.others[0]
    (vnic,) = scene.control.status().node(node).vnics
    scene.hit("kill", node)
    replace = f"s/name: {node}/name: n9/; s/nodeid: {node[-1]}/nodeid: 9/; s/{vnic.address}/10.10.1.99/"
    scene.sh(holder, f"sed -i '{replace}' /etc/corosync/corosync.conf && corosync-cfgtool -R")
    scene.heal()
    wait_until("its corosync", lambda: scene.sh(node, "systemctl is-active corosync", check=False) == "active\n", 60)

    lab.converge(INVENTORY)

    assert scene.lost() == {}


@two_cases
def test_07_fifty_vips_move_through_a_throttled_api(lab):
    lab.cluster("pair", INVENTORY)
    lab.standing = ""
    vips = [APP, *({"name": f"v{n}", "address": f"10.10.1.{n}", "prefix": 24} for n in range(130, 179))]
    lab.converge(INVENTORY, *extra(cloudvip_vips=vips))
    with Scene(lab, interval_ms=500) as scene:
        assert len(scene.vips) == 50
        scene.fault("status", service="api", method="PUT", status=429, probability=0.4)

        new = scene.move_with_one_start(20)

        assert len(scene.claims_of(new, scene.since)) < 4 * len(vips)
