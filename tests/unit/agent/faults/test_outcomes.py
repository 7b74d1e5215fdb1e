# SPDX-License-Identifier: GPL-3.0-or-later
"""The stored table of outcomes is that of today's code. After a change of it, run `make outcomes` and read the diff."""

import random

import pytest

from tests.unit.agent.faults.outcomes import ROWS, WORSE, line_of, stored_lines

_IN_CI = set(random.Random(0).sample(ROWS, 20))


def test_the_table_has_a_line_for_each_combination():
    assert [line[: len(str(ROWS[0]))] for line in stored_lines()] == list(map(str, ROWS))


def _case(row):
    marks = () if row in _IN_CI else (pytest.mark.soak, pytest.mark.long)
    return pytest.param(row, id=" ".join(str(row).split()), marks=marks)


@pytest.mark.parametrize("row", [_case(row) for row in ROWS])
def test_a_row_has_its_stored_outcome(row):
    assert line_of(row) == stored_lines()[ROWS.index(row)]


def test_no_row_is_worse_than_a_control_without_a_reason():
    assert [line for line in stored_lines() if WORSE in line] == []
