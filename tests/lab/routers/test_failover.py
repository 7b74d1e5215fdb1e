# SPDX-License-Identifier: GPL-3.0-or-later
"""Each fault of a holder with keepalived, and the limits of Pacemaker's fencing."""

import json
import time

import pytest

from tests.lab.routers.story import KEEPALIVED, PACEMAKER, UNFENCED
from tests.lab.support import engines
from tests.lab.support.drills import KEEPALIVED_TAKEOVER_MS, fails_over
from tests.lab.support.lab import wait_until
from tests.lab.support.last_node import force_the_last_node
from tests.lab.support.recipe import on, soak


@on(KEEPALIVED)
@pytest.mark.usefixtures("cluster")
@pytest.mark.parametrize("fault", ["kill", "stop", "freeze", "hang", "linkdown", "partition"])
def test_keepalived_fails_over_in_time_after_each_fault_of_the_holder(lab, fault):
    assert fails_over(lab, fault) < KEEPALIVED_TAKEOVER_MS


@on(KEEPALIVED)
def test_a_master_whose_interface_is_set_down_gives_up_the_vips_and_does_not_take_them_back(cluster, lab):
    old = cluster.holder
    # cloudvip configures the interface, so its timer would bring the link up again.
    units = "cloudvip-interfaces.timer cloudvip-interfaces.service"
    with cluster.damaged(old, f"systemctl stop {units}; ip link set ens5 down", f"systemctl start {units}"):
        new = cluster.wait_for_move(old, 10)
        wait_until(f"no VIP on {old}", lambda: lab.addresses(old).isdisjoint(cluster.vip_ids), 10)
    wait_until(f"{old} in state BACKUP", lambda: engines.vrrp_state(old) == "BACKUP", 10)
    assert cluster.stays(3)
    assert cluster.holder == new


@on(PACEMAKER)
@pytest.mark.parametrize("cause", ["three restarts", "stonith-action"])
def test_a_fenced_node_stays_off_after_three_restarts_or_with_stonith_action_off(cluster, cause):
    cluster.spoil()
    holder, victim = cluster.holder, cluster.standby
    if cause == "stonith-action":
        cluster.sh(holder, "crm_attribute --name stonith-action --update off")
    else:
        restarts = json.dumps({"times": [time.time() - 1000] * 3})
        cluster.everywhere(f"echo '{restarts}' >/var/lib/cloudvip/restarts-{victim}.json")

    cluster.control.nemesis("freeze", victim)

    history = f"journalctl --boot --unit pacemaker --grep 'Peer {victim} was terminated'"
    wait_until("the fencing", lambda: victim in cluster.sh(holder, history, check=False), 120)
    assert cluster.control.power(victim) == "STOPPED"


@on(soak(KEEPALIVED), UNFENCED)
def test_maintenance_off_with_force_makes_the_last_living_node_of_three_serve(cluster):
    force_the_last_node(cluster)
