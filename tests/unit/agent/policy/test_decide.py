# SPDX-License-Identifier: GPL-3.0-or-later
"""The limits of voluntary moves, to the second. n1 holds the group, and n2 is its only peer."""

import math

import pytest
from cloudvip.base.comparison import Situation
from cloudvip.base.fitness import NO_FORWARDING, NO_LINK, Fitness, losses_of
from cloudvip.policy.decision import Limits, decide

LONG = 9999
FREE = Limits("n1", {"n1": LONG, "n2": LONG}, (), math.inf, LONG, True, "", 0, "")
CALM = Situation({"a", "b"}, Fitness(), {"n2": Fitness()})
FAULTY = CALM._replace(holder=Fitness(losses=losses_of("a", NO_FORWARDING))), FREE
BROKEN = CALM._replace(holder=Fitness(losses=losses_of("a", NO_LINK))), FREE
AWAY = CALM, FREE._replace(preferred="n2", delay=100)


def steady(n1=LONG, n2=LONG):
    return {"steady": {"n1": n1, "n2": n2}}


# A situation with its limits, a change of them with which the group stays, and the nearest one with which it moves.
LIMITS = {
    "the holder's grace": (FAULTY, steady(n1=9), steady(n1=10)),
    "the target's grace": (FAULTY, steady(n2=9), steady(n2=10)),
    "the grace in a run": (FAULTY, {"since_run": 0, **steady(n2=59)}, {"since_run": 0, **steady(n2=60)}),
    "the off switch": (FAULTY, {"gives_way": False}, {}),
    "only a pause for a recovery": (BROKEN, {"since_attempt": 29}, {"gives_way": False, "moves": [1] * 3}),
    "the pause after a move": (FAULTY, {"moves": [29]}, {"moves": [30]}),
    "the pause after an attempt": (FAULTY, {"since_attempt": 29}, {"since_attempt": 30}),
    "three moves": (FAULTY, {"moves": [99] * 3}, {"moves": [99] * 2}),
    "the failback delay": (AWAY, steady(n2=99), steady(n2=100)),
    "the delay after an attempt": (AWAY, {"since_attempt": 99}, {"since_attempt": 100}),
    "a failback after a run": (AWAY, {"since_run": 59}, {"since_run": 60}),
    "two moves for a failback": (AWAY, {"moves": [99] * 2}, {"moves": [99]}),
}


@pytest.mark.parametrize(("case", "stays", "moves"), LIMITS.values(), ids=LIMITS)
def test_a_vip_group_moves_only_within_each_limit(case, stays, moves):
    situation, limits = case

    assert [list(decide(situation, limits._replace(**each)).targets) for each in (stays, moves)] == [[], ["n2"]]
