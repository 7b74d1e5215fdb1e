# SPDX-License-Identifier: GPL-3.0-or-later
"""No task uses sudo on the controller, whatever the inventory says."""

import pytest
import yaml

from tests.unit.interpreter import ROOT

FILES = sorted([*ROOT.glob("playbooks/**/*.yml"), *ROOT.glob("roles/*/tasks/*.yml"), *ROOT.glob("roles/*/handlers/*")])
# The delegates that the user names, and that may be the controller.
CHOSEN = {"drill_prober", "tcp_host", "drill_end.host"}
# The other delegates: nodes, and the host of the quorum device.
NODES = {
    "__pacemaker_quorum_device", "absent_node", "cloud_node", "drill_planned.holder", "handover_node",
    "lock_node", "move_node", "move_step.holder", "move_step.target", "verdict_entry.1",
}  # fmt: skip


def tasks(entries, delegate=None, become=None):
    """Yield the name, delegate and ansible_become of each task, with what it inherits from plays and blocks."""
    for entry in entries if isinstance(entries, list) else ():
        is_local = "local_action" in entry or entry.get("connection") == "local" or entry.get("hosts") == "localhost"
        applied = next((value["apply"] for value in entry.values() if isinstance(value, dict) and "apply" in value), {})
        own = "localhost" if is_local else {**entry, **applied}.get("delegate_to", delegate)
        variable = {**entry.get("vars", {}), **applied.get("vars", {})}.get("ansible_become", become)
        parts = {"pre_tasks", "tasks", "post_tasks", "handlers", "block", "rescue", "always"} & set(entry)
        for part in sorted(parts):
            yield from tasks(entry[part], own, variable)
        if own and not parts:
            yield entry["name"], own.strip("{ }"), variable


@pytest.fixture(scope="module")
def delegated():
    return [
        (f"{file.relative_to(ROOT)}: {name}", delegate, become)
        for file in FILES
        for name, delegate, become in tasks(yaml.load(file.read_text(), yaml.CSafeLoader))
    ]


def test_every_task_on_the_controller_overrides_ansible_become(delegated):
    """The keyword `become: false` is not enough: a variable of the inventory beats it."""
    local = {name: become for name, delegate, become in delegated if delegate == "localhost"}

    assert local
    assert [name for name, become in local.items() if become is not False] == []


def test_drill_tasks_that_may_be_delegated_to_the_controller_set_become_per_delegate_host(delegated):
    wrong = [
        name
        for name, delegate, become in delegated
        if delegate in CHOSEN and become != f"{{{{ drill_become[{delegate}] }}}}"
    ]

    assert wrong == []


def test_tasks_are_delegated_only_to_localhost_or_to_a_known_list_of_host_expressions(delegated):
    assert {delegate for _, delegate, _ in delegated} - {"localhost"} - CHOSEN - NODES == set()
