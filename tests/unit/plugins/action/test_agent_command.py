# SPDX-License-Identifier: GPL-3.0-or-later
"""The function that runs a command of the agent for a task."""

import subprocess

import pytest

from tests.unit.plugins.action.acting import action

pytestmark = pytest.mark.ansible


@pytest.mark.parametrize(
    ("rc", "stdout", "changed", "failed"), [(0, "", False, False), (0, "main", True, False), (1, "", False, True)]
)
def test_a_command_with_output_reports_changed_and_a_failed_one_keeps_its_stderr(
    monkeypatch, rc, stdout, changed, failed
):
    task = action(monkeypatch, lambda _calls: {"rc": rc, "stdout": stdout, "stderr": "why"})

    result = task.act(step="command", argv=["cloudvip", "adopt"])

    assert (result.get("changed", False), result.get("failed", False), result["stderr"]) == (changed, failed, "why")


def test_check_mode_runs_nothing(monkeypatch):
    task = action(monkeypatch, None)
    vars(task)["_task"].check_mode = True

    assert (task.act(step="command", argv=["cloudvip", "adopt"]), task.calls) == ({}, [])


@pytest.mark.parametrize("is_pipelining", [True, False])
def test_a_raw_command_first_reads_the_input_that_it_is_sent(monkeypatch, is_pipelining):
    def execute(line, in_data=b""):
        assert bool(in_data) == line.startswith("read -r line;") == is_pipelining
        done = subprocess.run(["sh", "-c", line], input=in_data + b"rest", capture_output=True, check=False)
        return {"rc": done.returncode, "stdout": done.stdout.decode(), "stderr": done.stderr.decode()}

    task = action(monkeypatch, None)
    vars(task).update(_pipes=lambda: is_pipelining, _compute_environment_string=str, _low_level_execute_command=execute)

    result = task.raw_command(["cat"])

    assert (result["rc"], result["stdout"]) == (0, "rest")
