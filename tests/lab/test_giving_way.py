# SPDX-License-Identifier: GPL-3.0-or-later
"""A router that cannot serve gives way to a healthier one, within limits."""

import re
import shlex

import pytest

from tests.lab.conftest import wait_until
from tests.lab.inventories import extra
from tests.lab.routers import DROP, EVERYTHING, UNDROP

pytestmark = [pytest.mark.thorough, pytest.mark.rotate("engine")]
# The unit tests of the health service guard the logic of these.
variant = pytest.mark.rotate(pool="variants")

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
# Two moves whose pauses are over. The other nodes have to learn of them from the node that runs this.
TWO_EARLIER_MOVES = """
import json, time
moves = [["main", 1, "vr1", 600, False], ["main", 2, "vr2", 300, False]]
json.dump({"at": time.monotonic(), "moves": moves}, open("/run/cloudvip/moves.json", "w"))
"""


def test_stopping_the_shutdown_service_moves_nothing(three):
    with three.damaged(three.holder, "systemctl stop cloudvip-shutdown", "systemctl start cloudvip-shutdown"):
        assert three.stays(5)


def test_a_defect_that_follows_the_vip_uses_up_the_three_moves_and_then_raises_an_alarm(three):
    three.spoil()
    lab, first = three.lab, three.holder
    lab.sh(three.standby, f"python3 -c {shlex.quote(TWO_EARLIER_MOVES)}")
    three.everywhere(f"echo {shlex.quote(FOLLOW_THE_VIP)} > /run/defect.sh; systemd-run sh /run/defect.sh")

    last = three.wait_for_move(first)
    wait_until(
        "a fourth move, or the decision to stay",
        lambda: three.holder != last or "stays on" in lab.sh(last, "cloudvip history | tail -n 1"),
        90,
    )
    three.everywhere("systemctl restart cloudvip-health")

    assert three.stays(15)
    said = three.verdict()
    assert three.holder == last
    assert "main stays on this node" in said
    assert "cloudvip move main" in said
    assert re.search(r"cloudvip_group_stuck\S+ 1", lab.sh(last, "cloudvip metrics"))
    lab.sh(last, "cloudvip move main")
    assert three.holder != last


@variant
def test_a_defect_of_all_nodes_moves_nothing_and_the_first_node_that_is_repaired_gets_the_group(three):
    three.spoil()
    holder, repaired = three.holder, three.standbys[-1]
    for node in (*three.standbys, holder):
        three.lab.sh(node, DROP)
    assert three.stays(20)

    three.lab.sh(repaired, UNDROP)

    assert three.wait_for_move(holder) == repaired
    wait_until("answers", lambda: three.reached() == EVERYTHING)
    assert "not take over: forwarding" in three.command(repaired, "cloudvip move main")[1]
    assert three.holder == repaired


@variant
def test_a_holder_whose_pod_interface_has_lost_its_address_gives_way(three):
    three.spoil()
    old = three.holder

    three.lab.sh(old, "systemctl stop cloudvip-interfaces.timer; ip -4 address flush dev ens6")

    three.wait_for_move(old)
    wait_until("answers", lambda: three.reached() == EVERYTHING)
    wait_until("the reason", lambda: "has lost the node's own address" in three.lab.sh(old, "cloudvip history"))


@variant
def test_switching_it_off_restarts_nothing_and_a_sick_holder_keeps_its_group(three):
    three.spoil()
    lab, holder = three.lab, three.holder
    processes = "systemctl show --property MainPID cloudvip-health cloudvip-router keepalived pacemaker"
    before = [lab.sh(node, processes) for node in three.nodes]

    three.run("site.yml", *extra(cloudvip_give_way=False))
    assert [lab.sh(node, processes) for node in three.nodes] == before

    lab.sh(holder, DROP)
    wait_until("the reason", lambda: "cloudvip_give_way is false" in str(three.status(holder)["defects"]), 60)
    assert three.holder == holder


@variant
def test_a_sick_holder_keeps_its_group_while_no_standby_could_claim_it(three):
    three.spoil()
    lab, holder = three.lab, three.holder
    before = lab.sh(holder, "cloudvip history")
    for node in three.standbys:
        lab.control.add_fault({"effect": "status", "status": 404, "node": node, "method": "PUT"})

    lab.sh(holder, DROP)

    event = wait_until("an event", lambda: lab.sh(holder, "cloudvip history").removeprefix(before), 90)
    assert f"main stays on {holder}" in event
    assert "would not take over" in event
    lab.control.clear_faults()
    three.wait_for_move(holder, 100)


@variant
def test_a_run_that_never_ends_delays_giving_way_by_a_minute(three):
    three.spoil()
    holder = three.holder
    three.everywhere("printf 'a suspended run\\n99999999999\\n' >/run/cloudvip-run.lock")

    three.lab.sh(holder, DROP)

    assert three.stays(30)
    three.wait_for_move(holder)
