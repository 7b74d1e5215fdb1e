# SPDX-License-Identifier: GPL-3.0-or-later
"""Voluntary moves, through generated defects and mishaps. The budget's hour is shortened to WINDOW seconds."""

import bisect
from collections import Counter

import pytest
from cloudvip.base.clock import Clock

from tests.unit.agent.faults.cases import DEAD
from tests.unit.agent.faults.keepalived import Keepalived
from tests.unit.agent.faults.pacemaker import Pacemaker
from tests.unit.agent.faults.steps import OTHER, A

# A move counts from its entry in the budget, which precedes it by up to DELAY seconds.
WINDOW, DELAY = 300, 60
SEEDS = [pytest.param(seed, marks=[pytest.mark.soak] * (seed >= 2), id=f"seed{seed}") for seed in range(200)]


class Troubles:
    """Random faults of a cluster. The methods with a node begin one each, which ends by itself."""

    def __init__(self, cluster):
        self.cluster, self._draw, self._ends = cluster, cluster.random, []
        self._defects, self._offsets, self.follows_after = Counter(), Counter(), None
        now = Clock.now
        cluster.patch("base.clock.Clock.now", lambda clock: now(clock) + self._offsets[cluster.simulation.node])

    def _for(self, seconds, end):
        self._ends.append((self.cluster.simulation.now + seconds, end))

    def _set(self, target, attribute, value):
        before = getattr(target, attribute)
        if not before:
            setattr(target, attribute, value)
            self._for(self._draw.uniform(2, WINDOW / 2), lambda: setattr(target, attribute, before))

    def _damage(self, nodes, seconds):
        self._defects.update(nodes)
        self._for(seconds, lambda: self._defects.subtract(nodes))

    def lasting(self, node):
        self._damage([node], self._draw.uniform(60, WINDOW))

    def brief(self, node):
        self._damage([node], self._draw.uniform(5, 45))

    def following(self, _node):
        self._set(self, "follows_after", self._draw.choice([1, 6, 40]))

    def shared(self, _node):
        self._damage(self.cluster.controls, self._draw.uniform(30, 120))

    def unknown(self, node):
        self._set(node, "is_unknown", True)

    def restart(self, node):
        node.configure()

    def power_cut(self, node):
        self._for(self._draw.choice([2, 20, 90]), node.suffer(DEAD))

    def blackout(self, _node):
        for node in self.cluster.controls:
            self.power_cut(node)

    def lost_messages(self, node):
        self._set(node, "loss", self._draw.choice([0.05, 0.3, 1]))

    def clock_step(self, node):
        # The simulated clock begins near the epoch, and must stay after it.
        self._offsets[node.name] = self._draw.uniform(0, 2 * 86400)

    def failing_moves(self, _node):
        self._set(self.cluster, "failing_moves", 0.5)

    def strike(self, windows, troubles):
        """Run the cluster with these troubles, and end them. They come in bursts, so that some hit during a move."""
        cluster, draw = self.cluster, self._draw
        bursts = [draw.randrange(windows * WINDOW) for _ in range(2 * windows)]
        begins = Counter(burst + draw.randrange(30) for burst in bursts for _ in range(3))
        for second in range(windows * WINDOW):
            for trouble in draw.choices(troubles, k=begins[second]):
                trouble(self, draw.choice(cluster.controls))
            self._update(cluster.simulation.now)
            cluster.run(1)
        self.follows_after = None
        self._update(float("inf"))

    def _update(self, now):
        for _at, end in [each for each in self._ends if each[0] <= now]:
            end()
        self._ends = [each for each in self._ends if each[0] > now]
        since, holder = self.cluster.turns["main"][-1]
        for node in self.cluster.controls:
            follows = self.follows_after and node.name == holder and now >= since + self.follows_after
            unserved = {A, OTHER} if self._defects[node] or follows else ()
            if unserved != node.unserved:
                node.unserved = unserved

    def most_moves(self):
        """Return the most voluntary moves of a group within the budget's hour."""
        spans = ((times, index) for times in self.cluster.moves.values() for index in range(len(times)))
        return max((bisect.bisect(times, times[i] + WINDOW - DELAY) - i for times, i in spans), default=0)


T = Troubles
MISHAPS = [T.restart, T.power_cut, T.blackout, T.lost_messages, T.clock_step, T.failing_moves]
EVERYTHING = [*[T.lasting, T.brief, T.following] * 2, T.shared, T.unknown, *MISHAPS]


@pytest.fixture(params=SEEDS)
def troubles(request, start_cluster):
    seed = request.param
    cluster = start_cluster(*[(2, Keepalived), (3, Pacemaker), (2, Pacemaker), (3, Keepalived)][seed % 4])
    cluster.random.seed(seed)
    cluster.shorten_the_budget(WINDOW)
    return Troubles(cluster)


def test_no_vip_group_moves_more_than_three_times_an_hour_and_a_permanently_broken_node_ends_up_with_none(troubles):
    cluster = troubles.cluster
    cluster.configure(site={"failback_delay": 20}, preferred_nodes={"other": "n1"})
    troubles.strike(2, EVERYTHING)
    sick = cluster.run(60)
    getattr(cluster, sick).unserved = {A, OTHER}
    for _ in range(WINDOW // 10 + 12):
        if sick in (cluster.holder(), cluster.holder("other")):
            cluster.run(10)

    assert troubles.most_moves() <= 3
    assert sick not in (cluster.holder(), cluster.holder("other"))


def test_at_most_three_moves_an_hour_happen_if_every_new_holder_breaks_despite_reboots_and_lost_messages(troubles):
    troubles.follows_after = 6
    troubles.strike(3, MISHAPS)

    assert 1 <= troubles.most_moves() <= 3


def test_no_vip_moves_for_a_fault_that_all_nodes_share_or_for_a_health_probe_without_a_result(troubles):
    troubles.strike(1, [*[T.shared, T.unknown] * 3, *MISHAPS])

    assert troubles.most_moves() == 0


def test_with_give_way_false_and_no_failback_no_vip_moves_away_from_a_living_node(troubles):
    troubles.cluster.configure(site={"give_way": False})
    troubles.strike(1, EVERYTHING)

    assert troubles.most_moves() == 0
