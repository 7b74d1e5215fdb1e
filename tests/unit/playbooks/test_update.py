# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of a node's update."""

from __future__ import annotations

import subprocess

import pytest
import yaml

from tests.unit.interpreter import ROOT

TASKS = ROOT / "playbooks/tasks"


def flat(tasks):
    """The tasks of a run that goes well, in their order."""
    for task in tasks:
        file = task.get("ansible.builtin.import_tasks") or task.get("ansible.builtin.include_tasks")
        if file and file != "served.yml":
            yield from flat(yaml.safe_load((TASKS / file).read_text()))
        else:
            yield from flat(task["block"]) if "block" in task else [task]


STEPS = list(flat([{"ansible.builtin.import_tasks": "update_node.yml"}]))


def test_no_engine_runs_or_starts_from_the_hand_over_until_the_node_has_proved_itself():
    marks = ("served.yml", "'disable'", "'stop'", ".apt'", ".reboot'", "'doctor'", "'enable'", "'start'", "_return }}")

    found = [mark for step in STEPS for mark in marks if mark in str(step)]

    assert found == list(marks)


@pytest.mark.parametrize(
    ("status", "said", "reason"),
    [
        (0, "No core libraries or services have been updated since boot-up.\nReboot should not be necessary.", ""),
        (1, "  * kernel\n\nReboot is required to fully utilize these updates.", "dnf asks for it\n"),
        (1, "No such command: needs-restarting.", None),
        (0, "", None),
    ],
)
def test_only_an_answer_of_dnf_decides_about_the_reboot(tmp_path, status, said, reason):
    (tmp_path / "dnf").write_text(f"#!/bin/sh\necho '{said}'\nexit {status}\n")
    (tmp_path / "dnf").chmod(0o755)
    (script,) = (step["ansible.builtin.shell"]["cmd"] for step in STEPS if step.get("register") == "update_reboot")

    done = subprocess.run(
        ["/bin/sh", "-c", script], env={"PATH": str(tmp_path)}, capture_output=True, text=True, check=False
    )

    assert (done.returncode, done.stdout) == ((1, "") if reason is None else (0, reason))
    assert reason is not None or said in done.stderr
