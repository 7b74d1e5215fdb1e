# SPDX-License-Identifier: GPL-3.0-or-later
"""Boundaries between the controller's packages and between the roles. The agent has its own test_layers.py."""

import ast
import re

import pytest
from ansible_collections.cloudvip.ha.plugins.plugin_utils._clouds import CLOUDS
from ansible_collections.cloudvip.ha.plugins.plugin_utils._engines import ENGINES
from ansible_collections.cloudvip.ha.plugins.plugin_utils._roles import PLANNERS

from tests.unit.interpreter import ROOT
from tools import action_pages

PLUGINS = ROOT / "plugins"
SOURCES = {path.relative_to(PLUGINS): ast.parse(path.read_text()) for path in sorted(PLUGINS.rglob("*.py"))}
ROLES = sorted(path.name for path in (ROOT / "roles").iterdir())
TEXTS = {
    path.relative_to(ROOT): re.sub(r"(?m)^ *#.*", "", path.read_text())
    for pattern in ("roles/*/[dhtv]*/*.yml", "templates/*/*.j2", "playbooks/**/*.yml")
    for path in sorted(ROOT.glob(pattern))
}
# `none` is also a value of cloudvip_fencing and of firewall_provider. `command` is also a key of hooks and checks.
NAMES = (set(CLOUDS) | set(ENGINES)) - {"none", "command"}


def test_only_three_files_of_plugin_utils_import_ansible():
    """The rest can then be tested without Ansible, and a new ansible-core affects only these files."""
    users = {
        path.name
        for path, tree in SOURCES.items()
        for node in ast.walk(tree)
        if path.parts[0] == "plugin_utils"
        and isinstance(node, ast.ImportFrom)
        and re.match(r"ansible\b", node.module or "")
    }

    assert users == {"action.py", "values.py", "role_inputs.py"}


def compared(tree):
    """Yield the names of clouds and engines that appear in comparisons or as dictionary keys."""
    for node in ast.walk(tree):
        parts = [node.left, *node.comparators] if isinstance(node, ast.Compare) else []
        parts += [item for part in parts if isinstance(part, (ast.Tuple, ast.List, ast.Set)) for item in part.elts]
        parts += node.keys if isinstance(node, ast.Dict) else []
        yield from (part.value for part in parts if isinstance(part, ast.Constant) and part.value in NAMES)


def test_generic_python_code_does_not_branch_on_the_name_of_a_cloud_or_cluster_manager():
    """Modules are exempt: they cannot import the records of the clouds and engines."""
    wrong = [
        f"{path}: {name}"
        for path, tree in SOURCES.items()
        for name in compared(tree)
        if path.parts[0] not in ("modules", "module_utils") and not {"_clouds", "_engines"} & set(path.parts)
    ]

    assert wrong == []


def test_no_role_or_playbook_branches_on_the_name_of_a_cloud_or_cluster_manager():
    name = rf"['\"](?:{'|'.join(NAMES)})['\"]"
    comparison = re.compile(
        rf"(?:[=!]=|'(?:eq|ne)',|\bin [\[(][^\])]*) *{name}|{name} *(?:[=!]=|(?:not )?in\b)|cloud *[=!]= *'none'"
    )

    found = [(path, text) for path, whole in TEXTS.items() for text in comparison.findall(whole)]

    # A role may compare its own name.
    assert [f"{path}: {text}" for path, text in found if f"'{path.parts[1]}'" not in text] == []


@pytest.mark.parametrize("role", ROLES)
def test_the_internal_variables_of_a_role_are_not_read_outside_of_it(role):
    longer = "".join(f"(?!{other.removeprefix(f'{role}_')}_)" for other in ROLES if other.startswith(f"{role}_"))
    outside = {path: text for path, text in TEXTS.items() if path.parts[1] != role}

    assert [str(path) for path, text in outside.items() if re.search(rf"\b__{role}_{longer}", text)] == []


def test_the_python_code_of_a_role_reads_no_internal_variables_of_another_role():
    """To learn something about another role, a role's class calls a method of that role's class."""
    owners = {f"{role.__module__.rpartition('.')[2]}.py": name for name, role in PLANNERS.items()}
    owners["agent_proofs.py"] = "vip_agent"
    wrong = [
        f"{path}: {node.value}"
        for path, tree in SOURCES.items()
        for node in ast.walk(tree)
        if path.parent.name == "_roles" and isinstance(node, ast.Constant)
        for role in ROLES
        if str(node.value).startswith(f"__{role}_") and role != owners.get(path.name, path.stem)
    ]

    assert wrong == []


def test_no_task_file_includes_itself_or_has_a_name_ending_in_rare_or_again():
    wrong = [
        str(path)
        for path, text in TEXTS.items()
        if re.search(r"(rare|again)\.yml", path.name)
        or re.search(rf"_tasks: {re.escape(path.name)}$", text, re.MULTILINE)
    ]

    assert wrong == []


def test_a_role_checks_the_node_for_drift_in_exactly_one_task():
    """The cleanup after the removal of VIPs has a drift check of its own, and is not counted."""
    plans = [task["cloudvip.ha.role_plan"] for name, task in action_pages.tasks() if name == "role_plan"]

    assert sorted(each["role"] for each in plans if each.get("drift", True) and not each.get("final")) == sorted(
        PLANNERS
    )


def test_only_one_controller_module_interprets_the_takeover_readiness_in_a_node_s_status():
    """Other code that read these status keys, or the level of doctor's findings, could reach a different verdict."""
    keys = {"would_take_over", "reasons", "obstacles", "failing_checks", "engine_problem", "catching_up", "level"}
    in_python = {
        str(path)
        for path, tree in SOURCES.items()
        for node in ast.walk(tree)
        if isinstance(node, ast.Constant) and node.value in keys
    }
    in_jinja = {str(path) for path, text in TEXTS.items() if re.search(rf"[.'\"]({'|'.join(keys)})\b", text)}
    # The `reasons` of the survey and of Pacemaker's plan say why a role has work.
    readers = {path for path in in_python | in_jinja if not re.search("pacemaker|survey", path)}

    assert readers == {"plugin_utils/_reports/takeover.py"}
