# SPDX-License-Identifier: GPL-3.0-or-later
"""The limits of voluntary moves, to the second. n1 holds the group, and n2 is its only peer."""

import math

import pytest
from cloudvip.base.fitness import DEGRADED, Fitness
from cloudvip.policy.decision import Situation, decide

LONG = 9999
CALM = Situation("n1", Fitness(), {"n2": Fitness()}, {"n1": LONG, "n2": LONG}, (), math.inf, LONG, True, "", 0, "")
FAULTY = CALM._replace(own=Fitness((DEGRADED,), unserved=("a",)))
AWAY = CALM._replace(preferred="n2", delay=100)


def steady(n1=LONG, n2=LONG):
    return {"steady": {"n1": n1, "n2": n2}}


# A situation, a change with which the group stays, and the nearest one with which it moves.
LIMITS = {
    "the holder's grace": (FAULTY, steady(n1=9), steady(n1=10)),
    "the target's grace": (FAULTY, steady(n2=9), steady(n2=10)),
    "the grace in a run": (FAULTY._replace(since_run=0), steady(n2=59), steady(n2=60)),
    "another defect": (FAULTY, {"peers": {"n2": Fitness((DEGRADED,), unserved=("b",))}}, {}),
    "the pause after a move": (FAULTY, {"moves": [29]}, {"moves": [30]}),
    "the pause after an attempt": (FAULTY, {"since_attempt": 29}, {"since_attempt": 30}),
    "three moves": (FAULTY, {"moves": [99] * 3}, {"moves": [99] * 2}),
    "the failback delay": (AWAY, steady(n2=99), steady(n2=100)),
    "the delay after an attempt": (AWAY, {"since_attempt": 99}, {"since_attempt": 100}),
    "a failback after a run": (AWAY, {"since_run": 59}, {"since_run": 60}),
    "two moves for a failback": (AWAY, {"moves": [99] * 2}, {"moves": [99]}),
}


@pytest.mark.parametrize(("situation", "stays", "moves"), LIMITS.values(), ids=LIMITS)
def test_a_vip_group_moves_only_within_each_limit(situation, stays, moves):
    assert [list(decide(situation._replace(**change)).targets) for change in (stays, moves)] == [[], ["n2"]]
