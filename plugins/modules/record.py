#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

DOCUMENTATION = r"""
module: record
short_description: Record the changes that a role is about to make on a node, or undo them (internal)
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - This module is internal to the collection, and may change in any release.
  - Keeps a record in C(/var/lib/cloudvip-record) of the node's state before a role changed it. Only the first entry for
    an item counts. Recording is not reported as a change. M(cloudvip.ha.files) records its own files.
  - Also records the roles' files that the record lacks, which it recognises by their path and a characteristic text.
extends_documentation_fragment: cloudvip.ha.attributes
options:
  role:
    description: The role that makes the changes, or whose changes are undone.
    type: str
    required: true
  state:
    description:
      - V(present) records the items that the other options list.
      - V(stopped) stops and disables the units whose files the role has written.
      - V(absent) undoes all changes of the role, and returns those that remain in RV(left).
    type: str
    choices: [present, stopped, absent]
    default: present
  files:
    description: Files and links that the role is about to write. The module backs up existing ones.
    type: list
    elements: path
    default: []
  written:
    description: Recorded files that the role has just written. Their checksum proves later that they are still the
      role's.
    type: list
    elements: path
    default: []
  trees:
    description: Paths that a removal deletes whatever they contain.
    type: list
    elements: path
    default: []
  contents:
    description: Directories of a package in which a daemon keeps the cluster's state. The module backs up their
      contents.
    type: list
    elements: path
    default: []
  units:
    description: Third-party units that the role is about to start, stop, enable or disable. A removal restores their
      state.
    type: list
    elements: str
    default: []
  report_only_units:
    description: Like O(units), but a removal only reports their state, because starting or stopping them could do harm.
    type: list
    elements: str
    default: []
  released_units:
    description: Units of O(report_only_units) that the role no longer controls. The module stops them, and disables
      them unless they were enabled when they were recorded.
    type: list
    elements: str
    default: []
  users:
    description: Users that the role is about to create if they are in RV(missing_users).
    type: list
    elements: str
    default: []
  settings:
    description: Kernel settings that the role is about to change. A removal reports those that differ.
    type: list
    elements: str
    default: []
  watched:
    description: Paths that another program changes for the role, each with the text with which a removal reports a
      change.
    type: dict
    default: {}
  converged:
    description: The version of the role's tasks that have just completed.
    type: str
  declared:
    description: The C(files), C(units) and C(users) of the role. C(cloudvip doctor) checks that they exist.
    type: dict
  pending_files:
    description: Files that the role is about to change. Their handlers count as pending until the role records
      O(declared).
    type: list
    elements: str
"""

EXAMPLES = r"""
- name: Record the configuration file and the service
  cloudvip.ha.record:
    role: keepalived
    files: [/etc/keepalived/keepalived.conf]
    units: [keepalived.service]

- name: Undo the changes of the role
  cloudvip.ha.record:
    role: keepalived
    state: absent
"""

RETURN = r"""
missing_users:
  description: The names in O(users) that do not exist on the node.
  returned: success
  type: list
  elements: str
former_settings:
  description: The value of each of O(settings) before the role first changed it. Empty if that is unknown.
  returned: success
  type: dict
left:
  description: With O(state=absent), one line for each change that was not undone.
  returned: success
  type: list
  elements: str
"""

from pathlib import Path
from typing import Any, Dict

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._record import disk
from ..module_utils._record.removal import Removal
from ..module_utils._record.store import Record, has_user
from ..module_utils._unexpected import run_module


def add_entries(record: Record, given: Dict[str, Any]) -> None:
    """Add the items that the module's options list to the node's record, and save it. Raises OSError."""
    role = given["role"]
    for path in map(Path, given["trees"]):
        record.add_tree(role, path)
    for path in map(Path, given["files"]):
        record.add_file(role, path)
    for path in map(Path, given["written"]):
        record.entries["files"].setdefault(str(path), {"role": role})
        record.add_checksum(path, disk.content(path))
    for path in map(Path, given["contents"]):
        record.add_contents(role, path)
    for unit in given["units"] + given["report_only_units"]:
        record.add_unit(role, unit, report_only=unit in given["report_only_units"])
    for name in given["users"]:
        record.add_user(role, name)
    for key in given["settings"]:
        record.add_setting(role, key)
    for name, description in given["watched"].items():
        record.add_watched(role, Path(name), description)
    if given.get("declared"):
        record.entries["converged"].get(role, {}).pop("writing", None)
    for key, option in (("version", "converged"), ("declared", "declared"), ("writing", "pending_files")):
        if given.get(option):
            record.entries["converged"].setdefault(role, {"role": role})[key] = given[option]
    record.save()


def main() -> None:
    paths = {"type": "list", "elements": "path", "default": []}
    names = {"type": "list", "elements": "str", "default": []}
    module = AnsibleModule(
        argument_spec={
            "role": {"type": "str", "required": True},
            "state": {"type": "str", "choices": ["present", "stopped", "absent"], "default": "present"},
            **dict.fromkeys(("files", "written", "trees", "contents"), paths),
            **dict.fromkeys(("units", "report_only_units", "released_units", "users", "settings"), names),
            "watched": {"type": "dict", "default": {}},
            "converged": {"type": "str"},
            "declared": {"type": "dict"},
            "pending_files": {"type": "list", "elements": "str"},
        },
        supports_check_mode=True,
    )
    try:
        record = Record(module.check_mode)
        removal = Removal(record, module.params["role"])
        if module.params["state"] == "present":
            add_entries(record, module.params)
            removal.give_back(module.params["released_units"])
        elif module.params["state"] == "stopped":
            removal.stop_own_units()
        else:
            removal.remove()
    except OSError as error:
        module.fail_json(msg=f"{error.filename}: {error.strerror}")
    module.exit_json(
        changed=bool(removal.done),
        left=removal.leftovers,
        missing_users=[name for name in module.params["users"] if not has_user(name)],
        former_settings={
            key: record.entries["settings"].get(key, {}).get("before", "") for key in module.params["settings"]
        },
        diff={"prepared": "".join(f"{step}\n" for step in removal.done)} if removal.done else [],
    )


if __name__ == "__main__":
    run_module(main)
