# SPDX-License-Identifier: GPL-3.0-or-later
"""The budget of voluntary moves on one node. test_simulation.py tests it in a cluster."""

import shutil

import pytest
from cloudvip.base.state import State
from cloudvip.core.budget import MoveBudget, VoluntaryMove
from cloudvip.core.mover import Mover

from tests.unit.roles.vip_agent.fakes import FakeClock, FakeLog

HOUR = 3600


def boot(directory):
    shutil.rmtree(directory / "run", ignore_errors=True)
    mover = Mover(state=State(str(directory / "run")), log=FakeLog(), clock=FakeClock())
    mover.durable = State(str(directory / "disk"), durable=True)
    return MoveBudget(mover), mover.clock


def spend(budget, clock, count):
    """Move as soon as allowed, and return the waits."""
    waits = []
    for _ in range(count):
        waits.append(budget.backoff_left("main"))
        clock.sleep(waits[-1])
        budget.spend("main", "n1")
    return waits


def test_the_pauses_grow_to_four_hours_and_each_group_has_its_own(tmp_path):
    budget, clock = boot(tmp_path)

    assert spend(budget, clock, 14) == [0, 30, 60, HOUR + 60, 2 * HOUR, *[4 * HOUR] * 9]
    assert "4 h" in budget.refusal("main")
    assert budget.refusal("other") == ""


def test_a_reset_forgives_only_old_moves(tmp_path):
    budget, clock = boot(tmp_path)
    spend(budget, clock, 3)
    budget.reset("main")
    assert budget.is_exhausted("main")

    clock.sleep(2 * HOUR)
    budget.reset("main")
    assert spend(budget, clock, 3) == [0, 30, 60]


@pytest.mark.parametrize("uptime", [0, 600])
def test_a_reboot_neither_shortens_the_wait_nor_starts_it_again(tmp_path, uptime):
    budget, clock = boot(tmp_path)
    spend(budget, clock, 3)
    clock.sleep(1800)
    budget.merge([])
    before = budget.backoff_left("main")

    budget, clock = boot(tmp_path)
    clock.sleep(uptime)

    assert budget.backoff_left("main") == before - uptime


def test_a_node_that_was_switched_off_for_long_does_not_bring_old_moves_back(tmp_path):
    budget, clock = boot(tmp_path)
    spend(budget, clock, 3)
    remembered = budget.moves()
    clock.sleep(100 * HOUR)

    budget.merge(remembered)

    assert budget.backoff_left("main") == 0


def test_the_moves_of_all_nodes_count(tmp_path):
    budget, _ = boot(tmp_path)
    budget.merge(VoluntaryMove("main", serial, f"n{serial}", 600, forgiven=True) for serial in (1, 2, 3))

    assert budget.is_exhausted("main")


def test_it_holds_without_a_disk(tmp_path):
    (tmp_path / "disk").write_text("not a directory")
    budget, clock = boot(tmp_path)
    spend(budget, clock, 3)

    assert budget.is_exhausted("main")


@pytest.mark.parametrize("content", ["", "[]", '{"at": 1}', '{"at": 1, "moves": [["main", 1e999, "n1", 0, false]]}'])
def test_a_damaged_file_is_replaced(tmp_path, content):
    budget, clock = boot(tmp_path)
    (tmp_path / "disk").mkdir()
    (tmp_path / "disk/moves.json").write_text(content)

    assert spend(budget, clock, 2) == [0, 30]
