# SPDX-License-Identifier: GPL-3.0-or-later
"""A playbook waits for a node only while waiting can help."""

import pytest
from ansible_collections.cloudvip.ha.plugins.action.cluster_status import ActionModule

from tests.unit.plugins.action.acting import action, said

pytestmark = pytest.mark.ansible


@pytest.mark.parametrize(("kind", "polls"), [("standby", 8), ("maintenance", 8), ("no member", 61)])
def test_the_wait_for_a_node_in_standby_or_maintenance_is_cut_short(monkeypatch, kind, polls):
    reasons = [{"text": "why", "remedy": "how", "temporary": True, "kind": kind}]
    status = {"would_take_over": False, "reasons": reasons, "groups": {}}
    task = action(monkeypatch, lambda _calls: said(status), kind=ActionModule)

    result = task.act(step="read", wait=120)

    assert "why" in result["obstacle"]
    assert len(task.calls) == polls


@pytest.mark.parametrize(("is_temporary", "polls"), [(False, 1), (True, 36)])
def test_before_a_vip_move_the_doctor_command_runs_and_only_temporary_problems_are_waited_out(
    monkeypatch, is_temporary, polls
):
    reasons = [{"text": "why", "remedy": "how", "temporary": is_temporary, "kind": ""}]
    task = action(monkeypatch, lambda _calls: said({"reasons": reasons, "groups": {}}), kind=ActionModule)

    task.act(step="read", wait=70, fresh=True)

    assert task.calls == ["doctor --json", *["status --json"] * polls]
