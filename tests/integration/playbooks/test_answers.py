# SPDX-License-Identifier: GPL-3.0-or-later
"""A decision for one run counts on the command line, and not in the inventory."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.integration.playing import play

pytestmark = pytest.mark.ansible
ANSWERS = {"cloudvip_teardown": "web", "cloudvip_removed_node": "a", "move_force": True}
INVENTORY = {"web": {"hosts": {"a": None}, "vars": {**ANSWERS, "cloudvip_cluster": "web", "cloudvip_nodes": ["a"]}}}
CALLS = {
    "teardown": ("teardown_plan", {"step": "choose_teardown"}),
    "removal": (
        "removal_plan",
        {"step": "plan_removal", "node": "a", "cluster": "web", "present": ["a"], "answers": "status"},
    ),
    "move": ("move_plan", {"force": True, "answers": "status"}),
}


@pytest.mark.parametrize("is_typed", [False, True])
def test_only_the_command_line_confirms_a_teardown_names_a_node_to_remove_or_forces_a_move(
    tmp_path: Path, is_typed: bool
) -> None:
    tasks = [
        {"set_fact": {"status": {"answer": {"unreachable": True}}}},
        *(
            {f"cloudvip.ha.{action}": {**arguments, "nodes": ["a"]}, "register": name, "ignore_errors": True}
            for name, (action, arguments) in CALLS.items()
        ),
        {"debug": {"msg": "confirmed: {{ teardown.is_confirmed }}"}},
    ]

    played = play(
        tmp_path, [{"hosts": "a", "gather_facts": False, "tasks": tasks}], INVENTORY, **(ANSWERS if is_typed else {})
    )

    assert f"confirmed: {is_typed}" in played.output
    for refusal in ("cloudvip_removed_node = 'a' in the inventory", "move_force = true in the inventory"):
        assert (refusal not in played.output) == is_typed, played.output
