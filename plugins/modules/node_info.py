#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

DOCUMENTATION = r"""
module: node_info
short_description: Read the state of a node's packages, units, files and kernel settings in one call
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Each module takes time to find that it has nothing to do, M(ansible.builtin.package) most of all. With this module's
    result, a role can skip the modules that would change nothing.
  - Reports only what it could verify. If a program on the node is missing or fails, the corresponding list is empty.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  package_manager:
    description: The fact C(pkg_mgr). With V(apt), the module queries dpkg, and with other values rpm. With V(auto), it
      queries dpkg if the node has apt. Without this option, it lists no packages.
    type: str
  units:
    description: The units of systemd to look at, by their full names.
    type: list
    elements: str
    default: []
  settings:
    description: Settings of the kernel to look at, each as C(NAME = VALUE).
    type: list
    elements: str
    default: []
  checksums:
    description: Internal to the collection. Files of which to return the checksum and the mode, whoever may read them.
    type: list
    elements: path
    default: []
  texts:
    description: Internal to the collection. Files of which to return the text, if every user may read them.
    type: list
    elements: path
    default: []
  readers:
    description: Internal to the collection. By the path of a file, the user whose primary group it should have.
    type: dict
    default: {}
  unwanted:
    description: Internal to the collection. Files that are to be deleted if a role has written them.
    type: list
    elements: path
    default: []
  programs:
    description: Internal to the collection. The interpreter of each archive that M(cloudvip.ha.files) has packed.
    type: dict
    default: {}
  users:
    description: Internal to the collection. The users to look for.
    type: list
    elements: str
    default: []
  roles:
    description: Internal to the collection. The roles to look up in the node's record.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: See what the node has
  cloudvip.ha.node_info:
    package_manager: "{{ ansible_facts['pkg_mgr'] }}"
  register: found

- name: Install chrony
  ansible.builtin.package:
    name: chrony
  when: "'chrony' not in found.packages"
"""

RETURN = r"""
packages:
  description: The packages that are completely installed, without those that C(apt autoremove) may remove one day.
  returned: success
  type: list
  elements: str
has_apt:
  description: Whether the node's package manager is apt.
  returned: success
  type: bool
lists_age:
  description: Seconds since apt has fetched its package lists. Null if the node has none.
  returned: success
  type: int
started:
  description: The units that run and are enabled.
  returned: success
  type: list
  elements: str
stopped:
  description: The units that do not run and are disabled.
  returned: success
  type: list
  elements: str
states:
  description: The state of each unit, as C(systemctl is-active) would print it.
  returned: success
  type: dict
  sample: {corosync.service: active, keepalived.service: inactive}
in_force:
  description: Whether the kernel has all of O(settings).
  returned: success
  type: bool
checksums:
  description: The C(sha256) and C(mode) of each of O(checksums). Null if it does not exist, empty if it is no file.
  returned: success
  type: dict
texts:
  description: The text of each of O(texts) that is a world-readable file.
  returned: success
  type: dict
unreadable:
  description: The files of O(readers) that have another group.
  returned: success
  type: list
  elements: str
leftovers:
  description: The files of O(unwanted) that exist and that a role has written.
  returned: success
  type: list
  elements: str
programs:
  description: A fingerprint of the sources in each of O(programs). Null unless they are compiled for its interpreter.
  returned: success
  type: dict
file_states:
  description: The state of each unit's file, as C(systemctl is-enabled) would print it. Empty if there is none.
  returned: success
  type: dict
missing_users:
  description: The names in O(users) that do not exist on the node.
  returned: success
  type: list
  elements: str
converged:
  description: For each of O(roles), the C(version) and the C(declared) lists of its last complete run on the node.
  returned: success
  type: dict
"""

import hashlib
import os
import stat
import time
from contextlib import suppress
from pathlib import Path
from typing import Any, Dict, List, Optional, Sequence

from ansible.module_utils.basic import AnsibleModule

from ..module_utils import _systemctl
from ..module_utils._program import installed
from ..module_utils._record.disk import lacks_group_of
from ..module_utils._record.store import Record, converged, has_user
from ..module_utils._unexpected import run_module

APT = Path("/var/lib/apt")


def paragraphs(text: str) -> List[Dict[str, str]]:
    """Parse one of apt's state files, which has paragraphs of `Key: value` lines."""
    return [
        dict(line.split(": ", 1) for line in paragraph.splitlines() if ": " in line)
        for paragraph in text.strip().split("\n\n")
    ]


def debian_packages(listed: str, apt: Path) -> List[str]:
    """Return the fully installed packages that are not marked as automatic, which the module apt would not change."""
    file = apt / "extended_states"
    marks = paragraphs(file.read_text(encoding="utf-8", errors="replace") if file.exists() else "")
    automatic = {mark.get("Package") for mark in marks if mark.get("Auto-Installed") == "1"}
    installed = {line.split()[0] for line in listed.splitlines() if line.endswith(" ok installed")}
    return sorted(installed - automatic)


def lists_age(apt: Path, now: float) -> Optional[int]:
    """Return the age of apt's package lists in seconds, measured as the module apt does. None if there are none."""
    if not any(apt.glob("lists/*_Packages*")):
        return None
    stamp = apt / "periodic/update-success-stamp"
    return int(now - (stamp if stamp.exists() else apt / "lists").stat().st_mtime)


def units_in(state: Dict[str, str], units: Sequence[str], shown: str) -> List[str]:
    """Return the units whose properties in the output of ``systemctl show`` equal `state`."""
    return [unit for unit, found in zip(units, _systemctl.properties(shown)) if found == state]


def checksum(path: Path) -> Optional[Dict[str, Any]]:
    """Return the checksum and mode of a readable regular file, None for a missing path, and {} for anything else."""
    if path.is_symlink() or not os.access(path, os.R_OK) or not path.is_file():
        return {} if os.path.lexists(path) else None
    return {"sha256": hashlib.sha256(path.read_bytes()).hexdigest(), "mode": stat.S_IMODE(path.stat().st_mode)}


def public_texts(paths: Sequence[str]) -> Dict[str, str]:
    """Return the text of each path that is a regular file which every user may read."""
    public = (path for path in paths if (checksum(Path(path)) or {}).get("mode", 0) & stat.S_IROTH)
    return {path: Path(path).read_text(encoding="utf-8", errors="replace") for path in public}


def leftovers(paths: Sequence[str]) -> List[str]:
    """Return the paths that exist and, according to the node's record, were written by a role."""
    found = [path for path in paths if os.path.lexists(path)]
    # If the record is unreadable, return all existing paths. The module that deletes them will report the error.
    with suppress(OSError):
        record = Record(check_mode=True) if found else None
        return [path for path in found if record and record.owns(Path(path))]
    return found


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "package_manager": {"type": "str"},
            "units": {"type": "list", "elements": "str", "default": []},
            "settings": {"type": "list", "elements": "str", "default": []},
            "checksums": {"type": "list", "elements": "path", "default": []},
            "texts": {"type": "list", "elements": "path", "default": []},
            "readers": {"type": "dict", "default": {}},
            "unwanted": {"type": "list", "elements": "path", "default": []},
            "programs": {"type": "dict", "default": {}},
            "users": {"type": "list", "elements": "str", "default": []},
            "roles": {"type": "list", "elements": "str", "default": []},
        },
        supports_check_mode=True,
    )

    def output_of(program: str, *arguments: str) -> str:
        path = module.get_bin_path(program)
        if path is None:
            return ""
        code, output, _errors = module.run_command([path, *arguments], expand_user_and_vars=False)
        return "" if code else str(output)

    packages: List[str] = []
    manager = module.params["package_manager"]
    has_apt = manager == "apt" or (manager == "auto" and bool(module.get_bin_path("apt-get")))
    if has_apt:
        packages = debian_packages(output_of("dpkg-query", "--show", "--showformat=${Package} ${Status}\n"), APT)
    elif manager:
        packages = output_of(
            "rpm", "--query", "--all", "--nodigest", "--nosignature", "--queryformat=%{NAME}\n"
        ).split()
    units = module.params["units"]
    shown = output_of("systemctl", "show", "--property=ActiveState,UnitFileState", "--", *units) if units else ""
    settings = module.params["settings"]
    names = [setting.partition("=")[0].strip() for setting in settings]
    sysctl_output = output_of("sysctl", "--ignore", "--", *names) if names else ""
    module.exit_json(
        changed=False,
        packages=packages,
        has_apt=has_apt,
        lists_age=lists_age(APT, time.time()),
        started=units_in({"ActiveState": "active", "UnitFileState": "enabled"}, units, shown),
        stopped=units_in({"ActiveState": "inactive", "UnitFileState": "disabled"}, units, shown),
        states={unit: found["ActiveState"] for unit, found in zip(units, _systemctl.properties(shown)) if found},
        in_force=set(settings) <= set(sysctl_output.splitlines()),
        checksums={path: checksum(Path(path)) for path in module.params["checksums"]},
        texts=public_texts(module.params["texts"]),
        unreadable=[path for path, user in module.params["readers"].items() if lacks_group_of(user, Path(path))],
        leftovers=leftovers(module.params["unwanted"]),
        programs={path: installed(Path(path), python) for path, python in module.params["programs"].items()},
        file_states={unit: found.get("UnitFileState", "") for unit, found in zip(units, _systemctl.properties(shown))},
        missing_users=[name for name in module.params["users"] if not has_user(name)],
        converged={role: converged(role) for role in module.params["roles"]},
    )


if __name__ == "__main__":
    run_module(main)
