#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

DOCUMENTATION = r"""
module: files
short_description: Write all files of a program at once
version_added: "0.1.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Writes many files at once, which is faster than a task with M(ansible.builtin.copy) or M(ansible.builtin.template)
    for each of them.
  - Replaces every file atomically. Creates missing directories with the mode 0755. The files belong to the user who
    runs the module.
  - Never shows the text of a file that is not world-readable, or of a JSON file that it deletes, not even
    with C(--diff).
  - Can pack a Python program into a single file, so that no process ever runs a mixture of two versions.
extends_documentation_fragment: cloudvip.ha.attributes
options:
  files:
    description: The files.
    type: list
    elements: dict
    required: true
    suboptions:
      path:
        description: The absolute path of the file.
        type: path
        required: true
      content:
        description: The text of the file.
        type: raw
        required: true
      mode:
        description: The permissions of the file, in octal.
        type: str
        default: "0644"
      reader:
        description: If this user exists, the file gets the user's primary group.
        type: str
      hidden_keys:
        description:
          - The diff shows this JSON file without the values of these keys, at any depth. That also holds for a file
            that is not world-readable, which the diff would hide.
        type: list
        elements: str
        version_added: "0.4.0"
  programs:
    description:
      - Python programs. Each becomes a zip archive with the sources below C(src/) and their bytecode below the cache
        tag of the interpreter, for example C(cpython-311/). The program must put both into C(sys.path), the bytecode
        first.
      - The diff shows the number and a checksum of the sources, not their text.
      - The archive takes a third of the space, and an interpreter of another version can use the sources.
    type: list
    elements: dict
    default: []
    suboptions:
      path:
        description: The absolute path of the archive.
        type: path
        required: true
      sources:
        description: The text of each source by its path, for example C(package/module.py).
        type: dict
        required: true
      uncompiled:
        description:
          - Patterns such as C(package/report_*.py) for sources to store without bytecode, because their import time
            does not matter.
          - So that Python finds them, the package must add its directory below C(src/) to its C(__path__).
        type: list
        elements: str
        default: []
      python:
        description: The interpreter that runs the program.
        type: path
        required: true
  exact:
    description:
      - Directories from which the module deletes all files except the given ones, so that nothing of another version
        stays. Keeps C(__pycache__).
    type: list
    elements: path
    default: []
  absent:
    description: Files to delete.
    type: list
    elements: path
    default: []
  record:
    description:
      - The name of the calling role, for the roles of this collection only. Leave it out, or the removal of the cluster
        deletes your files.
      - The module lists the files in the node's record, and backs up the files that they replace. It deletes a file of
        O(absent) only if the record shows that a role has written it, and then restores the backup.
    type: str
    version_added: "0.2.0"
"""

EXAMPLES = r"""
- name: Install a program and its command
  cloudvip.ha.files:
    files:
      - {path: /usr/lib/example/main.py, content: "print('hello')\n"}
      - {path: /usr/bin/example, content: "#!/bin/sh\nexec python3 /usr/lib/example/main.py\n", mode: "0755"}
    exact:
      - /usr/lib/example

- name: Install a program as one file
  cloudvip.ha.files:
    files: []
    programs:
      - path: /usr/lib/example/example.zip
        python: /usr/bin/python3
        sources: {example/__init__.py: "", example/main.py: "print('hello')\n"}
"""

RETURN = r"""
files:
  description: The paths that were (or would be) written or removed.
  returned: success
  type: list
  elements: str
"""

import hashlib
import json
import os
import shutil
import stat
from pathlib import Path
from typing import Any, Dict, Iterable, List, NamedTuple, Optional, Set, Tuple

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._program import Program, pack, packed
from ..module_utils._record.disk import group_of, lacks_group_of, write
from ..module_utils._record.store import Record
from ..module_utils._unexpected import run_module

_UMASK = 0o022
_KEPT = "__pycache__"
_HIDDEN = "(the {} text is not shown, because it may contain a secret)\n"
_PROGRAM_MODE = 0o644


class File(NamedTuple):
    """The content of a file and its permissions."""

    text: str
    mode: int


def current(path: Path) -> Optional[File]:
    """Return the text and mode of a regular file, or None if the path is not one. Raises OSError."""
    if path.is_symlink() or not path.is_file():
        return None
    return File(path.read_text(encoding="utf-8", errors="replace"), stat.S_IMODE(path.stat().st_mode))


def unexpected_files(directory: Path, wanted: Set[Path]) -> List[Path]:
    """Return the files and links below a directory that are not in `wanted`, except those in __pycache__."""
    return sorted(
        path
        for path in directory.rglob("*")
        if path not in wanted and _KEPT not in path.parts and (path.is_symlink() or not path.is_dir())
    )


def remove(path: Path, top: Path) -> None:
    """Delete a file, and directories below `top` that are then empty. Raises OSError."""
    path.unlink()
    for parent in list(path.parents)[: path.parents.index(top)]:
        if all(entry == _KEPT for entry in os.listdir(parent)):
            shutil.rmtree(parent)


def _path(module: AnsibleModule, entry: Dict[str, Any]) -> Path:
    path = Path(entry["path"])
    if not path.is_absolute() or ".." in path.parts:
        module.fail_json(msg=f"files: path {entry['path']!r}: expected an absolute path without '..'")
    return path


def _wanted(module: AnsibleModule) -> Dict[Path, File]:
    files: Dict[Path, File] = {}
    for entry in module.params["files"]:
        path = _path(module, entry)
        try:
            files[path] = File(str(entry["content"]), int(entry["mode"], 8))
        except ValueError:
            module.fail_json(msg=f"files: mode {entry['mode']!r} of {path}: expected an octal number such as '0644'")
    return files


def _diff(path: str, before: str, after: str) -> Dict[str, str]:
    return {"before_header": path, "after_header": path, "before": before, "after": after}


def _file_diff(
    path: Path, before: Optional[File], after: Optional[File], hidden_keys: Optional[List[str]]
) -> Dict[str, str]:
    # A JSON file that is deleted may have a secret, whatever its mode.
    is_private = hidden_keys is not None or (after is None and path.suffix == ".json")
    if not is_private and all(file.mode & stat.S_IROTH for file in (before, after) if file):
        return _diff(str(path), before.text if before else "", after.text if after else "")
    return _diff(str(path), _private_text(before, "old", hidden_keys), _private_text(after, "new", hidden_keys))


def _private_text(file: Optional[File], age: str, hidden_keys: Optional[List[str]]) -> str:
    """Return the diff text of a file that may have secrets: its JSON without `hidden_keys`, or a placeholder."""
    if file is None:
        return ""

    def hide(found: Dict[str, Any]) -> Dict[str, Any]:
        return {key: "(not shown)" if key in (hidden_keys or ()) else value for key, value in found.items()}

    try:
        data = None if hidden_keys is None else json.loads(file.text, object_hook=hide)
    except ValueError:
        data = None
    return json.dumps(data, indent=2, sort_keys=True) + "\n" if isinstance(data, dict) else _HIDDEN.format(age)


def _program_summary(parts: Dict[str, str]) -> str:
    checksum = hashlib.sha256(json.dumps(parts, sort_keys=True).encode()).hexdigest()[:16]
    sources = sum(name.endswith(".py") for name in parts)
    return f"Python program of {sources} source files, checksum {checksum}\n" if parts else ""


class QuietModule(AnsibleModule):
    """An AnsibleModule that keeps the contents of files out of the node's journal and out of its results."""

    def log(self, msg: str, log_args: Optional[Dict[str, str]] = None) -> None:
        """Log a message. When Ansible logs the arguments, which may contain a whole program, log only the paths."""
        if log_args:
            paths = [entry["path"] for entry in self.params["files"] + self.params["programs"]]
            msg = "Invoked with paths={} exact={exact} absent={absent}".format(paths, **self.params)
        super().log(msg)

    def fail_json(self, msg: str, **result: Any) -> None:
        """Fail without echoing the module's arguments, which Ansible would otherwise return in `invocation`."""
        super().fail_json(msg=msg, **{**result, "invocation": {"module_args": {}}})


def _add_to_record(record: Record, role: str, trees: Iterable[str], files: Dict[Path, bytes]) -> None:
    for tree in trees:
        record.add_tree(role, Path(tree))
    for path, data in files.items():
        record.add_file(role, path, data)
    record.save()


def _apply(module: AnsibleModule) -> Tuple[List[Path], List[Dict[str, str]]]:
    """Make the changes, and return their paths and their diff. Raises OSError."""
    wanted = _wanted(module)
    programs = {
        _path(module, entry): Program(entry["sources"], entry["python"], entry["uncompiled"])
        for entry in module.params["programs"]
    }
    record = Record(module.check_mode) if module.params["record"] else None
    readers = {Path(entry["path"]): entry["reader"] for entry in module.params["files"]}
    hidden = {Path(entry["path"]): entry["hidden_keys"] for entry in module.params["files"]}
    written = [path for path, file in wanted.items() if current(path) != file or lacks_group_of(readers[path], path)]
    stale = _stale_files(module.params["exact"], {*wanted, *programs})
    absent = _removable(module.params["absent"], record)
    diff = [_file_diff(path, current(path), wanted.get(path), hidden.get(path)) for path in (*written, *stale, *absent)]
    built = _outdated_programs(programs)
    diff += built.values()
    changed = [*built, *written, *stale, *absent]
    if module.check_mode:
        return changed, diff

    os.umask(_UMASK)
    data = {path: pack(path, programs[path]) for path in built}
    data.update({path: file.text.encode() for path, file in wanted.items()})
    if record:
        _add_to_record(record, module.params["record"], module.params["exact"], data)
    for path in (*built, *written):
        mode = wanted[path].mode if path in wanted else _PROGRAM_MODE
        write(path, data[path], mode, group_of(readers.get(path)))
    for path, top in stale.items():
        remove(path, top)
    _remove_absent(absent, record)
    return changed, diff


def _stale_files(trees: Iterable[str], expected: Set[Path]) -> Dict[Path, Path]:
    """Return each file below the trees that is not expected, with the top of its tree."""
    return {path: top for top in map(Path, trees) for path in unexpected_files(top, expected)}


def _removable(names: Iterable[str], record: Optional[Record]) -> List[Path]:
    """Return the paths that exist. With a record, only those that cloudvip has written."""
    existing = [path for path in map(Path, names) if os.path.lexists(path)]
    return [path for path in existing if not record or record.owns(path)]


def _outdated_programs(programs: Dict[Path, Program]) -> Dict[Path, Dict[str, str]]:
    """Return the diff of each program whose archive is missing or has other contents."""
    found = {}
    for path, program in programs.items():
        old = packed(path)
        new = program.parts()
        if old != new:
            found[path] = _diff(str(path), _program_summary(old), _program_summary(new))
    return found


def _remove_absent(paths: Iterable[Path], record: Optional[Record]) -> None:
    """Delete the files. With a record, put back the originals that they have replaced, and save the record."""
    if not record:
        for path in paths:
            path.unlink()
        return
    for path in paths:
        record.restore(path)
    record.save()


def main() -> None:
    module = QuietModule(
        argument_spec={
            "files": {
                "type": "list",
                "elements": "dict",
                "required": True,
                "options": {
                    "path": {"type": "path", "required": True},
                    "content": {"type": "raw", "required": True},
                    "mode": {"type": "str", "default": "0644"},
                    "reader": {"type": "str"},
                    "hidden_keys": {"type": "list", "elements": "str", "no_log": False},
                },
            },
            "programs": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {
                    "path": {"type": "path", "required": True},
                    "sources": {"type": "dict", "required": True},
                    "uncompiled": {"type": "list", "elements": "str", "default": []},
                    "python": {"type": "path", "required": True},
                },
            },
            "exact": {"type": "list", "elements": "path", "default": []},
            "absent": {"type": "list", "elements": "path", "default": []},
            "record": {"type": "str"},
        },
        supports_check_mode=True,
    )
    try:
        touched, diff = _apply(module)
    except OSError as error:
        module.fail_json(msg=f"{error.filename}: {error.strerror}")
    # Keep the file contents out of `invocation`. The controller holds the results of all nodes in memory, which slows
    # down every worker that it forks afterwards.
    invocation = {"module_args": {name: module.params[name] for name in ("exact", "absent")}}
    module.exit_json(changed=bool(touched), files=[str(path) for path in touched], diff=diff, invocation=invocation)


if __name__ == "__main__":
    run_module(main)
