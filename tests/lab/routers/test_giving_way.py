# SPDX-License-Identifier: GPL-3.0-or-later
"""A router that cannot forward hands its group to a healthier one, within the budget of voluntary moves."""

import re
import shlex

from tests.lab.routers.story import ALLOWED_PATHS, BOTH, DROP, KEEPALIVED, PACEMAKER, UNDROP, reachable
from tests.lab.support.inventories import extra
from tests.lab.support.lab import wait_until
from tests.lab.support.recipe import on, soak

# Like a VPN service that installs a harmful rule some seconds after each claim.
FOLLOW_THE_VIP = f"""
holds() {{ ip -oneline address show ens5 | grep -q ' 10.0.0.4/'; }}
while :; do
    until holds; do sleep 0.5; done
    sleep 6; {DROP}
    while holds; do sleep 0.5; done
    {UNDROP}
done
"""
# Record two earlier moves whose back-off has ended. The other nodes have to learn of them from this node.
TWO_EARLIER_MOVES = """
import json, time
moves = [["main", 1, "vr1", 600, False], ["main", 2, "vr2", 300, False]]
json.dump({"at": time.monotonic(), "moves": moves}, open("/run/cloudvip/moves.json", "w"))
"""


@on(*BOTH)
def test_stopping_cloudvip_shutdown_service_by_hand_moves_no_vip(cluster):
    with cluster.damaged(cluster.holder, "systemctl stop cloudvip-shutdown", "systemctl start cloudvip-shutdown"):
        assert cluster.stays(5)


@on(soak(KEEPALIVED), PACEMAKER)
def test_a_forwarding_fault_that_hits_every_new_holder_stops_the_moves_after_three_and_raises_an_alarm(cluster):
    cluster.spoil()
    first = cluster.holder
    cluster.sh(cluster.standby, f"python3 -c {shlex.quote(TWO_EARLIER_MOVES)}")
    cluster.everywhere(f"echo {shlex.quote(FOLLOW_THE_VIP)} > /run/defect.sh; systemd-run sh /run/defect.sh")

    last = cluster.wait_for_move(first)
    wait_until(
        "a fourth move, or the decision to stay",
        lambda: cluster.holder != last or "stays on" in cluster.sh(last, "cloudvip history | tail -n 1"),
        90,
    )
    cluster.everywhere("systemctl restart cloudvip-health")

    assert cluster.stays(15)
    output = cluster.verdict()
    assert cluster.holder == last
    assert "main stays on this node" in output
    assert "cloudvip move main" in output
    assert re.search(r"cloudvip_group_stuck\S+ 1", cluster.sh(last, "cloudvip metrics"))
    cluster.sh(last, "cloudvip move main")
    assert cluster.holder != last


@on(KEEPALIVED, soak(PACEMAKER))
def test_if_no_node_can_forward_the_vips_stay_and_then_move_to_the_first_node_that_is_repaired(cluster):
    cluster.spoil()
    holder, repaired = cluster.holder, cluster.standbys[-1]
    for node in (*cluster.standbys, holder):
        cluster.sh(node, DROP)
    assert cluster.stays(20)

    cluster.sh(repaired, UNDROP)

    assert cluster.wait_for_move(holder) == repaired
    wait_until("answers", lambda: reachable() == ALLOWED_PATHS)
    assert "not take over: forwarding" in cluster.command(repaired, "cloudvip move main")[1]
    assert cluster.holder == repaired


@on(*map(soak, BOTH))
def test_a_holder_whose_pod_interface_has_lost_its_address_hands_over_its_vip_group(cluster):
    cluster.spoil()
    old = cluster.holder

    cluster.sh(old, "systemctl stop cloudvip-interfaces.timer; ip -4 address flush dev ens6")

    cluster.wait_for_move(old)
    wait_until("answers", lambda: reachable() == ALLOWED_PATHS)
    wait_until("the reason", lambda: "has lost the node's own address" in cluster.sh(old, "cloudvip history"))


@on(soak(PACEMAKER))
def test_with_give_way_false_a_defective_holder_keeps_its_vip_group_and_no_daemon_restarts(cluster):
    cluster.spoil()
    holder = cluster.holder
    processes = "systemctl show --property MainPID cloudvip-health cloudvip-router keepalived pacemaker"
    before = [cluster.sh(node, processes) for node in cluster.nodes]

    cluster.run("site.yml", *extra(cloudvip_give_way=False))
    assert [cluster.sh(node, processes) for node in cluster.nodes] == before

    cluster.sh(holder, DROP)
    wait_until("the reason", lambda: "cloudvip_give_way is false" in str(cluster.status(holder)["defects"]), 60)
    assert cluster.holder == holder


@on(PACEMAKER)
def test_a_node_that_cannot_forward_does_not_repair_itself_in_maintenance_and_cannot_leave_maintenance(cluster):
    node = cluster.standby
    cluster.sh(node, "cloudvip maintenance on && sysctl net.ipv4.ip_forward=0")
    with cluster.damaged(node, DROP, UNDROP):
        # Outside of maintenance, the repair takes at most 5 s.
        assert cluster.stays(8)
        assert cluster.sh(node, "sysctl -n net.ipv4.ip_forward") == "0\n"
        status, output = cluster.command(node, "cloudvip maintenance off")

    assert (status, "docker" in output, "stays in maintenance" in output) == (1, True, True), output
    assert cluster.status(node)["maintenance"]
    cluster.sh(node, "cloudvip maintenance off")
