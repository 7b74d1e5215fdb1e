# SPDX-License-Identifier: GPL-3.0-or-later
"""TCP connections through the routers survive moves and failovers."""

import re

from tests.lab.routers.story import ADDRESSES, ALLOWED_PATHS, BOTH, DROP, KEEPALIVED, UNDROP, reachable
from tests.lab.support.drills import slow_cloud
from tests.lab.support.inventories import as_host, extra
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on, soak
from tests.lab.support.traffic import held_connections

NOTICED = "journalctl --quiet --since -20s --identifier cloudvip --grep 'cannot serve all'"


@on(*BOTH)
def test_tcp_connections_survive_a_move_and_a_failover_that_skips_a_standby_that_cannot_forward(cluster):
    with held_connections(cluster, 1000) as connections:
        cluster.wait_for_connections(1000)
        with slow_cloud(cluster):
            cluster.sh(cluster.holder, "cloudvip move")
            assert connections.survival().survived == 1000

        cluster.wait_for_connections(1000)
        # With equal health, both engines would choose the first standby.
        with cluster.damaged(cluster.standby, DROP, UNDROP) as sick:
            wait_until("its health service to notice", lambda: cluster.sh(sick, NOTICED, check=False))
            assert reachable() == ALLOWED_PATHS
            dead = cluster.cut_the_power()
            assert cluster.holder != sick
        assert connections.survival().survived == 1000
        assert reachable() == ALLOWED_PATHS
        cluster.control.nemesis("start", dead)
        cluster.wait_for_connections(1000)


@on(KEEPALIVED)
def test_the_playbooks_drill_and_the_labs_drill_count_the_connections_that_survive(cluster, lab, tmp_path):
    hosts = [option for client in ("vendor", "customer1") for option in as_host(client, tmp_path)]
    drill = {"drill_prober": "vendor", "drill_server": "customer1", "drill_flows": [ADDRESSES["customer1"]]}

    cluster.run(
        "playbooks/drill.yml", *hosts, *extra(**drill, drill_connections=100, drill_report=f"{tmp_path}/report")
    )

    assert "100 of 100 TCP connections survived" in (tmp_path / "report").read_text()
    flow = r'<b>vendor →</b> <span>172.16.1.10</span></div><strong class="\w+">\d+ ms<'
    assert re.search(flow, (tmp_path / "report").read_text())
    assert lab.drill("kill", "--connections", "100")["connections"]["survived"] == 100


@on(soak(KEEPALIVED))
def test_without_conntrackd_on_the_standbys_a_move_needs_force_and_ends_the_connections(cluster):
    cluster.spoil()
    holder = cluster.holder
    with held_connections(cluster, 50) as connections:
        for node in cluster.standbys:
            cluster.sh(node, "systemctl stop 'cloudvip-conntrackd@*'")
            wait_until("a warning", lambda n=node: "does not answer" in cluster.status(n)["connections"]["problem"])
        assert cluster.status(node)["would_take_over"]
        assert 'cloudvip_connections_synchronized{vip_cluster="vrouters"} 0' in cluster.sh(node, "cloudvip metrics")

        assert "move_force=true" in cluster.play("playbooks/move.yml", *extra(move_group="main")).output
        assert "--force" in cluster.command(holder, "cloudvip move main")[1]
        assert "would lose its connections" in cluster.verdict()
        assert cluster.holder == holder

        cluster.sh(holder, "cloudvip move --force")
        new = cluster.wait_for_move(holder)
        wait_until("the end of the wait", lambda: "ct state new" not in cluster.sh(new, "nft list table inet cloudvip"))
        assert connections.survival(3).survived == 0
