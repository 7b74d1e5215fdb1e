# SPDX-License-Identifier: GPL-3.0-or-later
"""The comparison by which a holder with failed VIPs leaves: the table of agent/README.md."""

import pytest
from cloudvip.base.comparison import Situation, compare
from cloudvip.base.fitness import (
    BARRED,
    CHECKED,
    CHECKING,
    CLAIM_FAILED,
    CLOSES_PORTS,
    DROPS_ROUTED,
    MAY_BE_OFF,
    NO_API,
    NO_FORWARDING,
    NO_LINK,
    NO_NODE_SERVES,
    NOT_CONFIGURED,
    OLDER,
    SERVICE_FAILS,
    SILENT_PEER,
    STALE,
    UNCERTAIN,
    UNFIT,
    UNSYNCED,
    UNTRIED,
    Fitness,
    losses_of,
)

A, B = BOTH = ("10.0.0.4", "10.0.1.4")
PORT, FLOW = "port tcp/80", "flow tcp/80"


def losing(cause, *addresses, **fields):
    return Fitness(losses=losses_of(addresses, cause), **fields)


def compared(holder, has_had_turn=False, **peers):
    return compare(Situation(set(BOTH), holder, peers, has_had_turn))


WITHOUT_B, WITHOUT_BOTH = losing(NO_LINK, B), losing(NO_LINK, *BOTH)
# Whether the peer gets the group: while A is served; while nothing is; and after a turn that has served nothing.
TABLE = {
    "fit": (Fitness(), True, True, True),
    "silent": (SILENT_PEER, True, True, True),
    "defects that cost no client anything": (Fitness((UNFIT, UNCERTAIN, UNSYNCED)), True, True, True),
    "cannot forward the failed VIP": (losing(NO_FORWARDING, B), True, True, True),
    "closes a port of the failed VIP": (losing(PORT, B), True, True, True),
    "cannot forward the served VIP": (losing(NO_FORWARDING, A), False, True, True),
    "closes a port of the served VIP": (losing(PORT, A), False, True, True),
    "cannot try its firewall": (Fitness((UNTRIED,)), True, True, True),
    "is out of date": (Fitness((STALE, OLDER)), False, True, True),
    "is silent, and was out of date": (SILENT_PEER.with_flaw(OLDER), False, True, True),
    "cannot reach the API": (Fitness((NO_API,), check=CHECKED), False, True, True),
    "is still asking the API": (Fitness(check=CHECKING), False, True, True),
    "an essential service has failed": (Fitness((SERVICE_FAILS,)), False, True, True),
    "was refused the failed VIP": (losing(CLAIM_FAILED, B), False, True, True),
    "was refused all": (losing(CLAIM_FAILED, *BOTH), False, False, True),
    "lacks the same link": (WITHOUT_B, False, True, True),
    "lacks the other link": (losing(NO_LINK, A), False, True, True),
    "lacks all links": (WITHOUT_BOTH, False, False, False),
    "cannot be elected": (Fitness((UNFIT, BARRED)), False, False, False),
}


@pytest.mark.parametrize("row", TABLE.values(), ids=TABLE)
def test_a_group_moves_only_for_a_gain_and_only_fresh_facts_keep_one_that_serves_nothing(row):
    peer, *expected = row
    situations = (WITHOUT_B, False), (WITHOUT_BOTH, False), (WITHOUT_BOTH, True)

    assert [bool(compared(holder, has_had_turn, n2=peer).targets) for holder, has_had_turn in situations] == expected


def test_a_defect_that_the_holder_has_too_rules_no_peer_out():
    peer = losing(NO_FORWARDING, A, flaws=(SERVICE_FAILS,))

    assert compared(peer.with_losses(WITHOUT_B.losses), n2=peer).targets == ["n2"]


def test_a_vip_that_no_node_can_serve_moves_nothing():
    assert compared(losing(NO_NODE_SERVES, B), n2=Fitness()).targets == []


def test_two_nodes_that_have_missed_a_vip_do_not_hand_the_group_to_each_other():
    holder = losing(NOT_CONFIGURED, B, flaws=(STALE,))

    assert compared(holder, n2=Fitness((STALE,)), n3=Fitness()).targets == ["n3"]


def test_a_holder_without_the_api_leaves_only_for_a_peer_that_says_that_it_has_it():
    holder = WITHOUT_B.with_flaw(NO_API)

    assert compared(holder, n2=SILENT_PEER, n3=Fitness(), n4=Fitness(check=CHECKED)).targets == ["n4"]


def test_a_node_that_may_be_off_gets_no_try_that_could_fall_to_a_worse_node():
    off = SILENT_PEER.with_flaw(MAY_BE_OFF)

    assert compared(WITHOUT_B, n2=off).targets == ["n2"]
    assert compared(WITHOUT_B, n2=off, n3=losing(PORT, A)).targets == []


def test_a_try_that_has_cost_the_clients_a_vip_is_given_back_although_it_has_brought_another():
    former_holder = WITHOUT_B._replace(has_just_left=True)

    assert compared(losing(CLAIM_FAILED, A), n1=former_holder).targets == ["n1"]
    assert compared(Fitness(), n1=former_holder).targets == []


def test_a_move_that_brings_no_vip_back_is_voluntary():
    holders = WITHOUT_B, losing(CLOSES_PORTS, B), losing(NO_FORWARDING, B)

    assert [compared(holder, n2=Fitness()).is_voluntary for holder in holders] == [False, True, True]


@pytest.mark.parametrize(
    ("holder", "peer", "moves"),
    [
        (losing(PORT, B), Fitness(), False),
        (losing(FLOW, B), Fitness(), False),
        (losing(CLOSES_PORTS, B), Fitness(), True),
        (losing(CLOSES_PORTS, B), losing(PORT, B), True),
        (losing(CLOSES_PORTS, B), losing(PORT, A), False),
        (losing(CLOSES_PORTS, B), losing(FLOW, B), False),
        (losing(CLOSES_PORTS, B), Fitness((UNTRIED,)), False),
        (losing(DROPS_ROUTED, B), Fitness(), True),
        (losing(DROPS_ROUTED, B), losing(FLOW, B), True),
        (losing(DROPS_ROUTED, B), losing(PORT, B), False),
        (losing(DROPS_ROUTED, B), losing(NO_FORWARDING, B), False),
        (losing(DROPS_ROUTED, B), Fitness((UNTRIED,)), False),
        (losing(NO_FORWARDING, B), losing(DROPS_ROUTED, B), False),
        (losing(NO_FORWARDING, B), Fitness((UNTRIED,)), True),
        (losing(PORT, A), WITHOUT_B._replace(flaws=(UNTRIED,), has_just_left=True), False),
    ],
)
def test_a_firewall_moves_a_group_only_by_a_total_loss_and_only_to_a_peer_that_has_tried_its_own(holder, peer, moves):
    assert bool(compared(holder, n2=peer).targets) is moves


def test_an_untried_firewall_ranks_after_a_closed_port_and_before_a_total_loss():
    peers = {"n2": losing(DROPS_ROUTED, A), "n3": Fitness((UNTRIED,)), "n4": losing(PORT, A), "n5": Fitness()}

    assert compared(WITHOUT_BOTH, **peers).targets == ["n5", "n4", "n3", "n2"]


def test_peers_with_defects_come_last_and_those_that_have_tried_most_recently_after_them():
    refused = losing(CLAIM_FAILED, *BOTH)
    peers = {
        "n1": refused._replace(last_turn=2),
        "n2": refused._replace(last_turn=1),
        "n3": Fitness((STALE,)),
        "n4": SILENT_PEER,
    }

    assert compared(refused, has_had_turn=True, **peers).targets == ["n4", "n3", "n2", "n1"]


def test_the_reason_names_the_gain_or_what_each_peer_would_lose():
    assert compared(WITHOUT_B, n2=Fitness()).reason == f"n2 may also serve {B}"
    assert compared(WITHOUT_B, n2=losing(PORT, A), n3=WITHOUT_B).reason == (
        f"n2 would lose a port of {A}; n3 would serve no more"
    )
