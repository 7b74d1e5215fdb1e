# SPDX-License-Identifier: GPL-3.0-or-later
"""Voluntary moves, through generated hours of defects and mishaps. A test's id has its seed and its number of nodes."""

import sys

import pytest

from tests.unit.roles.vip_agent.simulation import HOUR, Cluster

SEEDS = [pytest.param(seed, marks=() if seed < 1 else pytest.mark.soak, id=f"seed{seed}") for seed in range(100)]


@pytest.fixture(params=SEEDS)
def seed(request):
    sys.stdout.write(f"seed {request.param}\n")
    return request.param


@pytest.fixture(params=[2, 3], ids="{}nodes".format)
def cluster(request, seed, tmp_path, monkeypatch):
    return Cluster(tmp_path, monkeypatch, request.param, f"{seed}/{request.param}")


def for_a_while(cluster, target, attribute, value, longest=600):
    before = getattr(target, attribute)
    if not before:
        setattr(target, attribute, value)
        cluster.after(cluster.random.uniform(2, longest), lambda: setattr(target, attribute, before))


def damage(cluster, nodes, seconds):
    defect = object()
    for node in nodes:
        node.defects.add(defect)
    cluster.after(seconds, lambda: [node.defects.discard(defect) for node in nodes])


def lasting(cluster, node):
    damage(cluster, [node], cluster.random.uniform(600, HOUR))


def intermittent(cluster, node):
    period = cluster.random.uniform(10, 90)
    for count in range(4):
        cluster.after(count * period, lambda: damage(cluster, [node], period / 2))


def following(cluster, _node):
    for_a_while(cluster, cluster, "follows_after", cluster.random.choice([1, 6, 40, 300]), 2 * HOUR)


def shared(cluster, _node):
    damage(cluster, cluster.nodes, cluster.random.uniform(30, 600))


def unknown(cluster, node):
    for_a_while(cluster, node, "is_unknown", True)


def restart(_cluster, node):
    node.restart()


def power_cut(cluster, node):
    if node.is_alive:
        node.is_alive = False
        cluster.after(cluster.random.choice([20, 300, HOUR]), node.boot)


def blackout(cluster, _node):
    for node in cluster.nodes:
        power_cut(cluster, node)


def lost_messages(cluster, node):
    for_a_while(cluster, node, "loss", cluster.random.choice([0.3, 0.7, 1]))


def clock_step(cluster, node):
    node.mover.clock.offset += cluster.random.uniform(-24 * HOUR, 24 * HOUR)


def failing_moves(cluster, _node):
    for_a_while(cluster, cluster, "failing_moves", 0.5)


MISHAPS = [restart, power_cut, blackout, lost_messages, clock_step, failing_moves]
EVERYTHING = [*[lasting, intermittent, following] * 2, shared, unknown, *MISHAPS]


def suffer(cluster, hours, troubles):
    """Run the cluster for some hours with random faults. They come in bursts, so that some hit during a move."""
    draw = cluster.random
    for _ in range(4 * hours):
        start = draw.uniform(0, hours * HOUR)
        for trouble in draw.choices(troubles, k=4):
            cluster.after(start + draw.uniform(0, 60), lambda do=trouble: do(cluster, draw.choice(cluster.nodes)))
    cluster.run(hours * HOUR)


def test_no_vip_group_moves_more_than_three_times_an_hour_and_a_permanently_broken_node_ends_up_with_none(cluster):
    cluster.configure(site={"failback_delay": 60}, preferred_nodes={"other": "n1"})
    suffer(cluster, 4, EVERYTHING)
    cluster.cancel_events()
    cluster.follows_after, cluster.failing_moves = None, 0
    for node in cluster.nodes:
        node.defects, node.is_unknown, node.loss = set(), False, 0
        if not node.is_alive:
            node.boot()
    cluster.run(60)
    sick = cluster.holders["main"]
    sick.defects.add("lasting")
    cluster.run(HOUR + 600)

    assert cluster.most_moves_in_an_hour() <= 3
    assert sick not in cluster.holders.values()


def test_at_most_three_moves_an_hour_happen_if_every_new_holder_breaks_despite_reboots_and_lost_messages(cluster):
    cluster.follows_after = 6
    suffer(cluster, 3, MISHAPS)

    assert 1 <= cluster.most_moves_in_an_hour() <= 3


def test_no_vip_moves_for_a_fault_that_all_nodes_share_or_for_a_health_probe_without_a_result(cluster):
    suffer(cluster, 3, [*[shared, unknown] * 3, *MISHAPS])

    assert cluster.most_moves_in_an_hour() == 0


def test_with_give_way_false_and_no_failback_no_vip_moves_away_from_a_living_node(cluster):
    cluster.configure(site={"give_way": False})
    suffer(cluster, 2, EVERYTHING)

    assert cluster.most_moves_in_an_hour() == 0
