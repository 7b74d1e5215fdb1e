# SPDX-License-Identifier: GPL-3.0-or-later
"""A playbook waits for a node only while waiting can help."""

import pytest

from tests.unit.plugins.action.acting import action, said


@pytest.mark.parametrize(("kind", "polls"), [("standby", 8), ("maintenance", 8), ("no member", 61)])
def test_a_node_in_standby_is_not_awaited_for_minutes(monkeypatch, kind, polls):
    reasons = [{"text": "why", "remedy": "how", "temporary": True, "kind": kind}]
    status = {"would_take_over": False, "reasons": reasons, "groups": {}}
    task = action("node_status", monkeypatch, lambda _calls: said(status))

    result = task.act({"ask": True, "wait": 120, "quorum": False})

    assert "why" in result["obstacle"]
    assert len(task.calls) == polls
