# SPDX-License-Identifier: GPL-3.0-or-later
"""How `cloudvip move` gets the fitness of the other nodes, and which target it chooses."""

import pytest
from cloudvip.base.findings import failure
from cloudvip.engines.steering import MoveError

from tests.unit.agent.faults.cases import DEAD
from tests.unit.agent.faults.keepalived import Keepalived
from tests.unit.agent.faults.steps import B

BROKEN = failure("token", "is refused", "renew it")
BEHIND = {"problem": "behind", "running": True}


def target(cluster, group="main", at_shutdown=False):
    return cluster.n1.targets(at_shutdown)(group).target


def test_a_move_checks_each_candidate_node_once_and_chooses_a_target_for_each_vip_group(trio):
    trio.n2.unserved, steering = {B}, trio.n1.targets()

    assert [steering(group).target for group in ("main", "other")] == ["n3", "n2"]
    assert [node.examinations for node in trio.controls] == [0, 1, 1]


@pytest.mark.parametrize("cause", [{"findings": [BROKEN]}, {"sync": BEHIND}, {"is_unknown": True}])
def test_a_node_rejected_as_move_target_gets_the_lowest_priority_in_the_following_election(start_cluster, cause):
    trio = start_cluster(3, Keepalived)
    trio.n2.set(**cause)

    target(trio)

    assert trio.last_choices() == ["n2"]
    trio.n2.is_unknown = False
    trio.run(80)
    assert (trio.n2.last_choice, trio.n2.examinations) == (set(), 1)


def test_each_move_command_checks_the_health_of_the_target_node_again(pair):
    target(pair)
    pair.n2.findings = [BROKEN]

    with pytest.raises(MoveError, match=r"n2 would not take over: token: is refused \(renew it\).*--force"):
        target(pair)
    pair.n2.findings = []
    assert target(pair) == "n2"


@pytest.mark.parametrize(("is_temporary", "least", "most"), [(False, 1, 5), (True, 20, 25)])
def test_a_move_waits_for_an_unfit_target_only_if_the_cause_is_temporary(pair, is_temporary, least, most):
    pair.n2.findings, began = [BROKEN._replace(temporary=is_temporary)], pair.simulation.now

    with pytest.raises(MoveError):
        target(pair)

    assert least <= pair.simulation.now - began <= most


def test_a_node_whose_health_examination_hangs_is_not_chosen_as_move_target(trio):
    trio.n2.seconds = 3600

    assert target(trio) == "n3"


def test_a_move_waits_for_a_slow_examination_of_a_target_except_at_shutdown(trio):
    trio.n2.findings, trio.n3.seconds = [BROKEN], 50

    assert target(trio) == "n3"
    assert trio.n2.last_choice
    with pytest.raises(MoveError, match=r"n3 .*has not ended yet"):
        target(trio, at_shutdown=True)


def test_a_node_is_accepted_as_move_target_if_the_current_holder_has_the_same_fault(pair):
    pair.n1.unserved = pair.n2.unserved = {B}

    assert target(pair) == "n2"


def test_a_move_needs_synced_conntrack_state_on_the_target_only_if_the_vip_group_routes_traffic(pair):
    pair.n2.seconds = 25
    pair.simulation.after(10, lambda: pair.n2.set(sync=BEHIND))

    with pytest.raises(MoveError, match="lose the connections"):
        target(pair)
    assert target(pair, "other") == "n2"
    pair.simulation.after(10, lambda: pair.n2.set(sync=None))
    assert target(pair) == "n2"


def test_a_move_by_election_is_refused_if_the_only_candidates_are_unfit_or_dead(start_cluster):
    trio = start_cluster(3, Keepalived)
    trio.n2.findings = [BROKEN]
    trio.n3.suffer(DEAD)

    with pytest.raises(MoveError, match=r"n3 .*does not answer"):
        target(trio)


def test_a_node_s_health_message_fits_into_one_packet_however_many_failures_it_has(pair):
    pair.n2.findings = [failure("x" * 999, "y", "z" * 999)._replace(kind=str(n % 4)) for n in range(40)]

    with pytest.raises(MoveError):
        target(pair)

    assert len(pair.n2.message.encode()) < 1200


def test_a_move_is_refused_while_a_vip_s_change_to_another_vip_group_is_unfinished(pair):
    pair.n1.configure(former_groups={"other": [B]})
    assert target(pair) == "n2"

    pair.n1.configure(former_groups={"main": [B]})
    with pytest.raises(MoveError, match=r"run site\.yml"):
        target(pair)
