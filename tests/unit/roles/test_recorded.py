# SPDX-License-Identifier: GPL-3.0-or-later
"""Every change that a role's tasks make on a node is entered in the node's record, so that removal can undo it."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import PurePosixPath
from typing import Any

import pytest
from ansible_collections.cloudvip.ha.plugins.module_utils._record.marks import MARKS

from tests.unit.interpreter import ROOT
from tests.unit.sources import parse_yaml

ROLES = sorted(path.name for path in ROOT.glob("roles/*"))
# The modules of Ansible that leave nothing on a node, or only packages.
HARMLESS = {
    "apt", "assert", "async_status", "debug", "fail", "import_role", "import_tasks", "include_role", "include_tasks",
    "include_vars", "meta", "package", "pause", "set_fact", "setup", "slurp", "stat", "wait_for", "find",
}  # fmt: skip
# For each module: the option that names the object it creates, and the options of cloudvip.ha.record that can list it.
PATHS = ("files", "trees", "contents")
LEAVES = {
    "copy": ("dest", PATHS),
    "template": ("dest", PATHS),
    "file": ("path", PATHS),
    "command": ("creates", PATHS),
    "shell": ("creates", PATHS),
    "user": ("name", ("users",)),
    "systemd_service": ("name", ("units", "report_only_units")),
}
# A command that writes a file names it in `creates`, or in its text.
WRITTEN = re.compile(
    r"""(?:\b(?:install|mkdir|touch|tee|cp|mv|ln)\b[^\n;&|]*\s|>\s*)"?(/(?:etc|usr|opt|var)/[\w/.-]+)"""
)
EXCUSED = {
    "/var/lib/selinux/*/active/modules/400/cloudvip_keepalived": "semodule keeps it, and `remove` calls semodule",
    "/var/lib/pacemaker/outdated": "it is watched",
    "{{ __oci_cli_old.path }}": "it is in the noted directory of the CLI",
    "/proc/sys/net/netfilter/nf_conntrack_tcp_be_liberal": "a module of the kernel goes at the next boot",
    "conntrackd.service": "it has come with a package, which stays, and must not start at a boot",
    "{{ __pacemaker_daemon }}.service": "the daemons of record.yml",
}


def tasks(value: Any) -> Iterator[tuple[str, str, dict[str, Any]]]:
    """The name, the module and the options of each task that runs on the node itself."""
    for task in value or []:
        if "delegate_to" not in task:
            yield from (found for part in ("block", "rescue", "always") for found in tasks(task.get(part)))
            for module in (key for key in task if "." in key):
                options = task[module] if isinstance(task[module], dict) else {}
                # If the name is the loop variable, use the looped list as the name.
                item = f"{{{{ {task.get('loop_control', {}).get('loop_var')} }}}}"
                is_list = options.get("name") == item and isinstance(task["loop"], str)
                yield task["name"], module, {**options, "name": task["loop"]} if is_list else options


def of_role(role: str) -> list[tuple[str, str, dict[str, Any]]]:
    files = [*ROOT.glob(f"roles/{role}/tasks/*.yml"), *ROOT.glob(f"roles/{role}/handlers/*.yml")]
    return [task for file in sorted(files) for task in tasks(parse_yaml(file.read_text()))]


def expanded(role: str, text: str) -> PurePosixPath:
    """Return a path with the role's variables at its beginning replaced by their values."""
    variables = parse_yaml((ROOT / f"roles/{role}/vars/main.yml").read_text())
    while (first := re.match(r"{{ (\w+)(\.dest)?( \| dirname)? }}", text)) and first[1] in variables:
        value = variables[first[1]]["dest"] if first[2] else variables[first[1]]
        if not isinstance(value, str) or value.startswith("{{ ["):
            break
        text = (str(PurePosixPath(value).parent) if first[3] else value) + text[first.end() :]
    return PurePosixPath(text)


def is_in_a_noted_list(role: str, name: str, notes: list[dict[str, Any]]) -> bool:
    """Return whether a record task lists a unit or user, directly or through a variable of the role."""
    variables = parse_yaml((ROOT / f"roles/{role}/vars/main.yml").read_text())
    noted = str([note.get(kind) for note in notes for kind in ("units", "report_only_units", "users")])
    return name.strip("{ }") in noted + str([value for variable, value in variables.items() if variable in noted])


def left_by(module: str, options: dict[str, Any]) -> list[str]:
    if module == "systemd_service":
        # Our own units are in the record with their files.
        is_own = options.get("name", "").startswith(("cloudvip-", "{{ __vip_agent_", "{{ __router_"))
        return [options["name"]] if "enabled" in options and not is_own else []
    named = [options[LEAVES[module][0]]] if LEAVES[module][0] in options else []
    return named + WRITTEN.findall(str(options.get("cmd") or " ".join(map(str, options.get("argv", [])))))


@pytest.mark.parametrize("role", ROLES)
def test_every_task_that_writes_files_lists_them_in_its_role_s_uninstall_record(role: str) -> None:
    unrecorded = [
        name
        for name, module, options in of_role(role)
        # A candidate file is only tested next to the active one, and is deleted in the same run.
        if module in ("cloudvip.ha.files", "cloudvip.ha.templates")
        and options.get("record") != role
        and "candidate" not in name
    ]

    assert unrecorded == [], f"give these tasks `record: {role}`"


@pytest.mark.parametrize("role", ROLES)
def test_changes_made_with_other_ansible_modules_are_also_listed_in_the_uninstall_record(role: str) -> None:
    notes = [options for _, module, options in of_role(role) if module == "cloudvip.ha.record"]
    unnoted = []
    for name, module, options in of_role(role):
        collection, _, short = module.rpartition(".")
        if collection == "cloudvip.ha" or (collection == "ansible.builtin" and short in HARMLESS):
            continue
        if short not in LEAVES:
            unnoted.append(f"{name}: {module}")
            continue
        lists = [note[kind] for note in notes for kind in LEAVES[short][1] if isinstance(note.get(kind), list)]
        noted = [expanded(role, text) for texts in lists for text in texts]
        for text in left_by(short, options):
            path = expanded(role, text)
            is_parent = options.get("state") == "directory" and any(path in one.parents for one in noted)
            is_listed = short in ("systemd_service", "user") and is_in_a_noted_list(role, text, notes)
            if not (str(path) in EXCUSED or is_parent or is_listed or any(path.is_relative_to(one) for one in noted)):
                unnoted.append(f"{name}: {text}")

    assert unnoted == [], "write files with cloudvip.ha.files, or note them with cloudvip.ha.record first"


@pytest.mark.parametrize("role", ["firewall", "keepalived", "node", "pacemaker", "vip_agent"])
def test_uninstalling_a_role_deletes_what_was_recorded_at_installation_and_never_searches_for_files(role: str) -> None:
    removal = list(tasks(parse_yaml((ROOT / f"roles/{role}/tasks/remove.yml").read_text())))
    searching = {"ansible.builtin.find", "ansible.builtin.file", "ansible.builtin.user", "cloudvip.ha.files"}

    assert {"role": role, "state": "absent"} in [options for _, _, options in removal]
    assert [name for name, module, _ in removal if module in searching] == []


@pytest.mark.parametrize("role", MARKS)
def test_templates_still_contain_the_strings_that_identify_their_files_as_written_by_cloudvip(role: str) -> None:
    """Some marks are comments, which are easy to reword by mistake."""
    sources = [*ROOT.glob(f"templates/{role}/*"), ROOT / f"roles/{role}/vars/main.yml"]
    text = "".join(path.read_text() for path in sources)

    assert [mark for mark in MARKS[role].values() if mark.rstrip("/") not in text] == []
