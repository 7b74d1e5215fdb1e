# SPDX-License-Identifier: GPL-3.0-or-later
"""The budget of voluntary moves on one node. test_simulation.py tests it in a cluster."""

import shutil

import pytest
from cloudvip.base.state import State
from cloudvip.core.budget import MoveBudget
from cloudvip.core.mover import Mover

from tests.unit.agent.fakes import FakeClock, FakeLog

HOUR = 3600


def boot(directory):
    shutil.rmtree(directory / "run", ignore_errors=True)
    mover = Mover(state=State(str(directory / "run")), log=FakeLog(), clock=FakeClock())
    mover.durable = State(str(directory / "disk"), durable=True)
    return MoveBudget(mover), mover.clock


def ages(budget):
    return [move.age for move in budget.recent()]


@pytest.mark.parametrize("uptime", [0, 600])
def test_the_age_of_a_move_counted_against_the_rate_limit_survives_a_reboot_and_counts_only_uptime(tmp_path, uptime):
    budget, clock = boot(tmp_path)
    budget.spend("main", "n1")
    clock.sleep(1800)
    budget.merge([])

    budget, clock = boot(tmp_path)
    clock.sleep(uptime)

    assert ages(budget) == [1800 + uptime]


def test_expired_moves_reported_by_a_peer_that_was_off_for_long_are_ignored(tmp_path):
    budget, clock = boot(tmp_path)
    budget.spend("main", "n1")
    remembered = budget.moves()
    clock.sleep(100 * HOUR)

    budget.merge(remembered)

    assert budget.moves() == ()


def test_recent_moves_stored_by_version_0_4_count_against_the_rate_limit_on_automatic_moves(tmp_path):
    moves = [["main", 1, "n1", 14400, True], ["main", 2, "n2", 600, False]]
    State(str(tmp_path / "disk")).write("moves", {"at": 9999, "moves": moves})

    assert ages(boot(tmp_path)[0]) == [600]


def test_moves_are_counted_even_if_they_cannot_be_written_to_disk(tmp_path):
    (tmp_path / "disk").write_text("not a directory")
    budget, _ = boot(tmp_path)
    budget.spend("main", "n1")

    assert ages(budget) == [0]


@pytest.mark.parametrize("content", ["", "[]", '{"at": 1}', '{"at": 1, "moves": [["main", 1e999, "n1", 0, false]]}'])
def test_a_corrupt_file_of_recent_vip_moves_is_replaced_at_the_next_move(tmp_path, content):
    budget, clock = boot(tmp_path)
    (tmp_path / "disk").mkdir()
    (tmp_path / "disk/moves.json").write_text(content)

    budget.spend("main", "n1")
    clock.sleep(30)

    assert ages(budget) == [30]
