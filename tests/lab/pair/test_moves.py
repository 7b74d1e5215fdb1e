# SPDX-License-Identifier: GPL-3.0-or-later
"""Planned moves in a slow cloud: by a command, a reboot and an update."""

import pytest

from tests.lab.pair.story import BOTH, KEEPALIVED, PACEMAKER, VIP
from tests.lab.support.drills import slow_cloud
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on, soak
from tests.lab.support.traffic import without_a_gap

pytestmark = pytest.mark.timed

# Prints the constraint or the weight by which a move steers the engine.
LEFT_BEHIND = "cibadmin --query --scope constraints | grep -e move -e cli-; grep -e - /run/cloudvip/weight-main.json"


@pytest.fixture(autouse=True)
def _no_move_leaves_a_constraint_or_a_weight(cluster):
    yield
    wait_until("the end of the move", lambda: not any(cluster.everywhere(LEFT_BEHIND, check=False)))


def lingers(cluster, node):
    return f" {VIP}/" in cluster.sh(node, "ip -oneline address show dev lo")


@on(*BOTH)
def test_moves_in_a_row_lose_no_packet(cluster):
    holder, standby = cluster.holder, cluster.standby

    with slow_cloud(cluster), without_a_gap(cluster) as clients:
        for _ in range(3):
            assert f"main has moved from {holder} to {standby}" in cluster.sh(holder, "cloudvip move")
            clients.wait_for(standby)
            holder, standby = standby, holder

    assert "lingers for another" in cluster.sh(standby, "cloudvip status")
    assert "all is well" in cluster.sh(standby, "cloudvip doctor")
    assert "all is well" in cluster.sh(holder, "cloudvip doctor")
    assert "a planned move (it lingers there for 30 s)" in cluster.sh(standby, "cloudvip history")
    assert lingers(cluster, standby)
    cluster.sh(standby, "cloudvip release main")
    assert not lingers(cluster, standby)


@on(*BOTH)
def test_a_move_completes_and_leaves_no_constraint_although_its_command_is_killed(cluster):
    holder, standby = cluster.holder, cluster.standby
    killed = "cloudvip move & while test -e /run/cloudvip/claimed-main.json; do sleep 0.01; done; kill -KILL $!"

    with slow_cloud(cluster), without_a_gap(cluster) as clients:
        cluster.sh(holder, killed, check=False)
        clients.wait_for(standby)


@on(*BOTH)
@pytest.mark.causes_failures
def test_a_move_whose_claim_is_refused_loses_nothing_and_says_why(cluster):
    holder, standby = cluster.holder, cluster.standby

    with slow_cloud(cluster), without_a_gap(cluster) as clients:
        cluster.control.add_fault({"effect": "status", "status": 404, "method": "PUT", "node": standby})
        status, refusal = cluster.command(holder, "cloudvip move")
        forced_status, failure = cluster.command(holder, "cloudvip move --force")
        clients.wait_for(holder)

    assert (status, f"{standby} would not take over" in refusal) == (4, True)
    assert forced_status == 1
    assert f"the move of main has failed, and {holder} serves it" in failure
    assert {"pacemaker": "404", "keepalived": f"{standby} has become master and given up"}[cluster.engine] in failure


@on(soak(KEEPALIVED))
@pytest.mark.causes_failures
def test_the_playbook_says_why_the_target_could_not_claim_the_vip_group(cluster):
    holder, standby = cluster.holder, cluster.standby
    # `cloudvip doctor` accepts a 412 for its trial write, as the sign of a concurrent takeover. So the move starts.
    conflict = {"effect": "status", "status": 412, "method": "PUT", "node": standby}

    with slow_cloud(cluster), without_a_gap(cluster) as clients:
        cluster.control.add_fault(conflict)
        failed = cluster.play("playbooks/move.yml")
        clients.wait_for(holder)

    assert failed.returncode == 2
    output = " ".join(failed.output.rpartition("Fail with the reason why the group has not moved")[2].split())
    assert f"the move of main has failed, and {holder} serves it" in output
    assert "412" in output


@on(*BOTH)
def test_a_reboot_of_the_holder_loses_no_packet(cluster):
    holder, standby = cluster.holder, cluster.standby

    with slow_cloud(cluster), without_a_gap(cluster) as clients:
        cluster.sh(holder, "touch /run/before; systemctl reboot", check=False)
        wait_until("its boot", lambda: cluster.sh(holder, "test -e /run/before || echo new", check=False), 90)
        clients.wait_for(standby)


@on(PACEMAKER, soak(KEEPALIVED))
def test_an_update_that_reboots_both_nodes_loses_no_packet_and_the_next_one_moves_nothing(cluster):
    standby = cluster.standby
    for node in cluster.nodes:
        cluster.sh(node, "touch /run/reboot-required")

    with slow_cloud(cluster), without_a_gap(cluster) as clients:
        cluster.run("playbooks/update.yml")
        clients.wait_for(standby)
    with without_a_gap(cluster) as clients:
        again = cluster.run("playbooks/update.yml")

    assert {each.hosts for each in clients.measured().values()} == {(standby,)}
    assert set(again.changed.values()) == {0}


@on(soak(PACEMAKER))
def test_a_users_constraint_blocks_a_move_but_not_an_update(cluster):
    holder = cluster.holder
    pin = f'<rsc_location id="mine" rsc="cloudvip-main" node="{holder}" score="INFINITY"/>'
    cluster.sh(holder, f"cibadmin --create --scope constraints --xml-text '{pin}'; touch /run/reboot-required")

    with without_a_gap(cluster):
        _, refusal = cluster.command(holder, "cloudvip move")
        cluster.run("playbooks/update.yml")

    assert f"the constraint mine keeps cloudvip-main on {holder}" in refusal
    assert 'id="mine"' in cluster.sh(holder, "cibadmin --query --scope constraints")
    cluster.sh(holder, f"cibadmin --delete --scope constraints --xml-text '{pin}'")
