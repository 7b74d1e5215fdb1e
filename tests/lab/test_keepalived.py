# SPDX-License-Identifier: GPL-3.0-or-later
"""The engine keepalived: its processes die, its VIPs are disturbed, and its settings change."""

import functools
import time

import oci
import pytest
from pyroute2 import NFCTSocket

from lab.fabric import ns
from tests.lab.conftest import KEEPALIVED, wait_until
from tests.lab.inventories import extra
from tests.lab.scene import Scene, Watch
from tests.lab.test_failover import KEEPALIVED_TAKEOVER_MS
from tests.lab.turns import turn

pytestmark = pytest.mark.thorough
INVENTORY = "inventory/lab-pair"
CONSUMER = "cloudvip-vrrp.service"
VIP = "10.10.1.50"
MONITOR_SECONDS = 5
AUDIT_SECONDS = 30


@pytest.fixture
def scene(lab):
    lab.cluster("pair", INVENTORY, "keepalived")
    with Scene(lab) as scene:
        yield scene


def consumer(scene, node):
    """The process id of a node's consumer; empty while none is ready."""
    shown = scene.sh(node, f"systemctl show --property=MainPID --property=ActiveState {CONSUMER}")
    state = dict(line.split("=", 1) for line in shown.splitlines())
    return state["MainPID"] if state["ActiveState"] == "active" else ""


def replaced(scene, node, old):
    return consumer(scene, node) not in ("", old)


def test_a_killed_keepalived_is_replaced_by_the_other_node_and_restarts(scene):
    old, killed = scene.holder, time.monotonic_ns()

    scene.sh(old, "pkill -KILL -x keepalived")

    scene.wait_for_takeover(old, 10)
    scene.well(within=30)
    assert scene.back_after(killed) < KEEPALIVED_TAKEOVER_MS / 1000
    assert Watch(scene).look().agreed


def test_a_killed_or_reloaded_consumer_costs_nothing_and_the_next_takeover_works(scene):
    for node in scene.nodes:
        old = consumer(scene, node)
        assert old
        scene.sh(node, f"systemctl kill --signal=KILL {CONSUMER}")
        wait_until(f"a new consumer on {node}", functools.partial(replaced, scene, node, old), 10)
    scene.stays(3)

    before = {node: consumer(scene, node) for node in scene.nodes}
    for node in scene.nodes:
        scene.sh(node, f"systemctl reload {CONSUMER}")
    scene.stays(3)
    assert {node: consumer(scene, node) for node in scene.nodes} == before
    assert scene.lost() == {}

    holder = scene.holder
    scene.move()
    scene.wait_for_takeover(holder, 10)


def test_an_address_that_is_removed_by_hand_is_put_back_without_a_move(scene):
    holder = scene.holder

    scene.sh(holder, f"ip address del {VIP}/32 dev ens3")

    wait_until(f"{VIP} on {holder} again", lambda: VIP in scene.configured(holder), MONITOR_SECONDS + 2)
    assert scene.moves() == []


def test_the_firewalls_admit_adverts_by_a_rule_and_not_by_connection_tracking(scene):
    master = Watch(scene).look().masters
    namespaces = [scene.lab.netns(node) for node in scene.nodes]
    for _ in range(10):
        for netns in namespaces:
            with ns.enter(netns), NFCTSocket() as connections:
                connections.flush()
        scene.stays(0.2)
    # A dropped advert would make a second master.
    scene.stays(2)
    look = Watch(scene).look()
    assert look.agreed, look
    assert look.masters == master


def test_an_address_that_is_moved_away_in_the_cloud_comes_back_to_the_master(lab, scene):
    holder, thief = scene.holder, scene.others[0]
    (vnic,) = scene.control.status().node(thief).vnics

    lab.network().update_private_ip(scene.vips[VIP], oci.core.models.UpdatePrivateIpDetails(vnic_id=vnic.vnic_id))

    # An audit that is due a moment too early reuses the result of the previous one.
    wait_until(f"{VIP} back on {holder}", lambda: scene.holder == holder, 2 * AUDIT_SECONDS + 10)
    assert scene.moves() == [f"cv-{thief}-ens3", f"cv-{holder}-ens3"]


@turn("new VRRP router id")
def test_a_group_gets_another_name_and_router_id_in_a_run_that_upgrades_the_program(lab, scene):
    lab.standing = ""
    # With this profile, a new VRRP instance takes longest to elect a master.
    slow = (*KEEPALIVED, *extra(cloudvip_profile="tolerant"))
    vips = [{"name": "app", "address": VIP, "prefix": 24, "group": "edge"}]
    lab.converge(INVENTORY, *slow)
    for node in scene.nodes:
        lab.sh(node, "printf x >>/usr/lib/cloudvip/cloudvip.zip")

    lab.converge(INVENTORY, *slow, *extra(cloudvip_vips=vips, cloudvip_virtual_router_ids={"edge": 200}))

    scene.well()
    assert scene.lost() == {}
