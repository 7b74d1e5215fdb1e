# SPDX-License-Identifier: GPL-3.0-or-later
"""The rule by which a holder with failed VIPs leaves: the table of docs/moves.md."""

import pytest
from cloudvip.base.failover import SILENT, successors
from cloudvip.base.fitness import BARRED, SERVICE_FAILS, STALE, UNCERTAIN, UNFIT, UNSYNCED, Fitness

A, B = BOTH = ("10.0.0.4", "10.0.1.4")


def without_link(*addresses):
    return Fitness(unserved=addresses, failed=addresses, without_link=addresses)


def refused(*addresses, last_turn=0):
    return Fitness(unserved=addresses, failed=addresses, last_turn=last_turn)


# Whether the peer gets the group: while A is served; while nothing is; and after a turn that has served nothing.
TABLE = {
    "fit": (Fitness(), True, True, True),
    "silent": (SILENT, True, True, True),
    "lesser defects": (Fitness((STALE, UNFIT, UNCERTAIN, UNSYNCED), closed_ports=("tcp/80",)), True, True, True),
    "cannot forward the failed VIP": (Fitness(unserved=(B,)), True, True, True),
    "cannot forward the served VIP": (Fitness(unserved=(A,)), False, True, True),
    "an essential service has failed": (Fitness((SERVICE_FAILS,)), False, True, True),
    "was refused the failed VIP": (refused(B), False, True, True),
    "was refused all": (refused(*BOTH), False, False, True),
    "lacks the same link": (without_link(B), False, True, True),
    "lacks the other link": (without_link(A), False, True, True),
    "lacks all links": (without_link(*BOTH), False, False, False),
    "cannot be elected": (Fitness((UNFIT, BARRED)), False, False, False),
}


@pytest.mark.parametrize("row", TABLE.values(), ids=TABLE)
def test_only_fresh_facts_keep_a_group_that_serves_nothing(row):
    peer, *expected = row
    situations = (without_link(B), False), (without_link(*BOTH), False), (without_link(*BOTH), True)

    assert [bool(successors(own, {"n2": peer}, set(BOTH), waited)) for own, waited in situations] == expected


def test_a_defect_that_the_holder_has_too_rules_no_peer_out():
    holder = without_link(B)._replace(unserved=BOTH, flaws=(SERVICE_FAILS,))

    assert successors(holder, {"n2": Fitness((SERVICE_FAILS,), unserved=BOTH)}, set(BOTH)) == ["n2"]


def test_a_vip_that_does_not_count_moves_nothing():
    assert successors(without_link(B), {"n2": Fitness()}, {A}) == []


def test_peers_with_defects_come_last_and_those_that_have_tried_most_recently_after_them():
    peers = {
        "n1": refused(*BOTH, last_turn=2),
        "n2": refused(*BOTH, last_turn=1),
        "n3": Fitness((STALE,)),
        "n4": SILENT,
    }

    assert successors(refused(*BOTH), peers, set(BOTH), has_waited=True) == ["n4", "n3", "n2", "n1"]
