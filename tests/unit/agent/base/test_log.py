# SPDX-License-Identifier: GPL-3.0-or-later
"""The lines that go to the journal."""

from __future__ import annotations

import shlex

from tests.unit.agent.fakes import FakeLog


def test_a_decision_is_logged_as_one_line_of_key_value_pairs() -> None:
    log = FakeLog()
    problem = 'a "quoted" word, an = and\na new line'

    log.decision("claim", "main", "failed", vips=0, total_ms=12, requests="", note=None, problem=problem)

    level, text = log.lines[0].split(": ", 1)
    assert level == "warning"
    assert "\n" not in text
    pairs = dict(part.split("=", 1) for part in shlex.split(text))
    assert pairs == {
        "operation": "claim",
        "group": "main",
        "outcome": "failed",
        "vips": "0",
        "total_ms": "12",
        "problem": problem.replace("\n", "\\n"),
    }
