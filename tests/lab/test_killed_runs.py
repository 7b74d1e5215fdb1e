# SPDX-License-Identifier: GPL-3.0-or-later
"""Kill a run, and cut the holder's power. The cluster must fail over, and the next run must finish the change."""

import itertools

import pytest

from tests.lab.changes import CHANGES, restored
from tests.lab.conftest import ENGINES
from tests.lab.interruptions import KILLED, interrupting, killing
from tests.lab.turns import turn

# The phases of playbooks/tasks/change.yml.
PHASES = ("prepared", "configured", "switched")
RUNS = list(itertools.product(sorted(ENGINES), CHANGES))
# The two lengths have no common factor, so each case differs from the previous one in its change and its phase.
CASES = [(*run, phase) for run, phase in zip(RUNS * len(PHASES), itertools.cycle(PHASES))]


@turn("killed runs")
@pytest.mark.thorough
@pytest.mark.rotate("engine", "change", "phase")
@pytest.mark.parametrize(("engine", "change", "phase"), CASES)
def test_a_run_may_be_killed_between_two_phases(lab, tmp_path, engine, change, phase):
    cluster = restored(lab, tmp_path, engine)

    change(cluster)
    with cluster.unnoticed(), interrupting(lambda boundary, **_: boundary == PHASES.index(phase) + 1):
        play = cluster.play(*cluster.call)
    assert play.returncode == KILLED, play.story

    cluster.survives_a_power_cut()
    cluster.finish()


@pytest.mark.long
@pytest.mark.parametrize(("engine", "change"), RUNS)
def test_a_run_may_be_killed_after_each_step(lab, tmp_path, engine, change):
    """Each run goes one step further than the previous one."""
    cluster, steps = restored(lab, tmp_path, engine), tmp_path / "steps"

    change(cluster)
    while True:
        with cluster.unnoticed(), killing(steps):
            play = cluster.play(*cluster.call)
        if play.returncode != KILLED:
            break
        may_miss_a_vote = steps.read_text().rstrip().endswith(cluster.steps_without_a_vote)
        if not ((may_miss_a_vote and cluster.misses_a_vote()) or cluster.is_between_engines()):
            cluster.survives_a_power_cut()

    assert play.returncode == 0, play.story
