# SPDX-License-Identifier: GPL-3.0-or-later
"""A run is paused or killed. The routers must serve, isolate and fail over, and the next run must finish the change."""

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
from tests.lab.routers.story import KEEPALIVED, PACEMAKER, UNFENCED
from tests.lab.support.interruptions import KILLED, interrupting
from tests.lab.support.recipe import builds, soak

# The phases of playbooks/tasks/change.yml.
PHASES = ("prepared", "configured", "switched")
# The changes of each case run one after the other on the same cluster.
PAUSED = [
    (KEEPALIVED, [additions, removals]), (KEEPALIVED, [renaming]), (PACEMAKER, [leaving, joining]),
    (PACEMAKER, [splitting]), (PACEMAKER, [no_fencing, other_engine]),
]  # fmt: skip
KILLS = [
    (PACEMAKER, {additions: "configured"}),
    soak(KEEPALIVED, {leaving: "configured", joining: "prepared"}),
    soak(KEEPALIVED, {splitting: "prepared"}),
    soak(KEEPALIVED, {other_engine: "configured"}),
    soak(PACEMAKER, {additions: "prepared", removals: "switched"}),
    soak(PACEMAKER, {no_fencing: "switched", renaming: "switched"}),
]


def names(value):
    return "-".join(change.__name__ for change in value) if isinstance(value, list | dict) else None


@builds(UNFENCED)
def test_the_routers_forward_and_keep_customers_apart_after_each_step_of_an_engine_switch(cluster):
    Change(cluster, may_lack_an_engine=True).finish_with_pauses()


@builds(PACEMAKER)
def test_the_routers_serve_and_could_fail_over_after_each_step_that_adds_fencing(cluster):
    Change(cluster).finish_with_pauses()


@pytest.mark.soak
@pytest.mark.parametrize(("recipe", "changes"), PAUSED, ids=names)
def test_the_routers_serve_and_could_fail_over_after_each_step_of_a_run_that_reconfigures_them(cluster, changes):
    for prepare in changes:
        prepare(cluster).finish_with_pauses()


@pytest.mark.parametrize(("recipe", "changes"), KILLS, ids=names)
def test_the_routers_still_fail_over_after_a_playbook_run_is_killed_between_two_phases(cluster, changes):
    for prepare, phase in changes.items():
        change, last = prepare(cluster), PHASES.index(phase) + 1

        with change.harmless(), interrupting(lambda boundary, last=last, **_: boundary == last):
            play = cluster.play(*change.call)

        assert play.returncode == KILLED, play.failure
        change.survives_a_power_cut()
        change.finish()
