# SPDX-License-Identifier: GPL-3.0-or-later
"""A run is paused or killed. The routers must serve, isolate and fail over, and the next run must finish the change."""

import itertools

import pytest

from tests.lab.routers.changes import (
    additions,
    joining,
    leaving,
    no_fencing,
    other_engine,
    removals,
    renaming,
    splitting,
)
from tests.lab.routers.invariants import Change
from tests.lab.routers.story import BOTH, KEEPALIVED, PACEMAKER, UNFENCED
from tests.lab.support.interruptions import KILLED, interrupting
from tests.lab.support.recipe import builds, soak

# The phases of playbooks/tasks/change.yml.
PHASES = ("prepared", "configured", "switched")
PAUSED = [
    (KEEPALIVED, additions), (PACEMAKER, removals), (PACEMAKER, no_fencing), (UNFENCED, other_engine),
    (KEEPALIVED, renaming), (PACEMAKER, splitting), *itertools.product(BOTH, (leaving, joining)),
]  # fmt: skip
KILLS = [
    (PACEMAKER, additions, "configured"), soak(KEEPALIVED, additions, "prepared"),
    soak(KEEPALIVED, removals, "switched"), soak(KEEPALIVED, leaving, "configured"),
    soak(PACEMAKER, joining, "prepared"), soak(PACEMAKER, no_fencing, "switched"),
    soak(KEEPALIVED, other_engine, "configured"), soak(PACEMAKER, renaming, "switched"),
    soak(KEEPALIVED, splitting, "prepared"),
]  # fmt: skip


@builds(UNFENCED)
def test_the_invariants_hold_after_each_step_of_an_engine_switch(cluster):
    Change(cluster, may_lack_an_engine=True).finish_with_pauses()


@builds(PACEMAKER)
def test_the_invariants_hold_after_each_step_that_adds_fencing(cluster):
    Change(cluster).finish_with_pauses()


@pytest.mark.soak
@pytest.mark.parametrize(("recipe", "prepare"), PAUSED)
def test_the_invariants_hold_after_each_step(cluster, prepare):
    prepare(cluster).finish_with_pauses()


@pytest.mark.parametrize(("recipe", "prepare", "phase"), KILLS)
def test_a_run_may_be_killed_between_two_phases(cluster, prepare, phase):
    change = prepare(cluster)

    with change.harmless(), interrupting(lambda boundary, **_: boundary == PHASES.index(phase) + 1):
        play = cluster.play(*change.call)

    assert play.returncode == KILLED, play.failure
    change.survives_a_power_cut()
    change.finish()
