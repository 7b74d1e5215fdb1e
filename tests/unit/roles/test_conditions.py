# SPDX-License-Identifier: GPL-3.0-or-later
"""Ansible evaluates the `when` of a block or an import again for each task in it, and that of an include only once."""

import re

from tests.unit.interpreter import ROOT
from tests.unit.sources import parse_yaml

FILES = sorted([*ROOT.glob("roles/*/tasks/*.yml"), *ROOT.glob("playbooks/tasks/*.yml")])


def inner_tasks(task, directory):
    name = task.get("ansible.builtin.import_tasks") or task.get("ansible.builtin.include_tasks")
    if isinstance(name, str) and (directory / name).is_file():
        return parse_yaml((directory / name).read_text())
    return task.get("block", [])


def flattened(tasks, directory):
    for task in tasks:
        yield task
        yield from flattened(inner_tasks(task, directory), directory)


def test_no_task_changes_the_condition_under_which_the_rest_of_its_block_runs():
    found = {
        f"{file.relative_to(ROOT)}: {outer['name']}: {task['name']}"
        for file in FILES
        for outer in flattened(parse_yaml(file.read_text()), file.parent)
        if "ansible.builtin.include_tasks" not in outer
        # The last task may change the condition, because no task follows it.
        for task in flattened(inner_tasks(outer, file.parent)[:-1], file.parent)
        if {task.get("register"), *task.get("ansible.builtin.set_fact", ())}
        & set(re.findall(r"\w+", str(outer.get("when", ""))))
    }

    assert found == set()
