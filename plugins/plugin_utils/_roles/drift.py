# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Render the files that a role declares, and detect drift between the declaration and a node."""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Iterable, Iterator, Mapping
from pathlib import Path
from typing import Any, NamedTuple

from .._base.problems import RefusalError
from .._base.values import switch

_KEYS = ("src", "dest", "mode", "wanted", "when", "vars", "hidden_keys", "reader")


class Files(NamedTuple):
    """The input of the module `files`: the files to write, and the paths to delete."""

    files: list[dict[str, Any]]
    absent: list[str]


def rendered(entries: Iterable[Mapping[str, Any]], render: Callable[..., str]) -> Files:
    """Render the entries of a role's file list. Raises RefusalError if an entry is malformed.

    An entry has `src`, a template of the role, and `dest`, a path or a list of paths. Its optional keys are:

    - `mode`: 0644 by default
    - `vars`: more variables for this template
    - `wanted`: if false, delete the file, provided that a role has written it
    - `when`: if false, leave the file as it is
    - `hidden_keys`, `reader`: passed on to the module `files`
    """
    found = Files([], [])
    for entry in entries:
        is_wanted = switch(entry.get("wanted", True))
        applies = switch(entry.get("when", True))
        needed = {"src", "dest"} if is_wanted else {"dest"}
        if not needed <= set(entry) <= set(_KEYS) or None in (is_wanted, applies):
            raise RefusalError(f"files: {dict(entry)}: expected src and dest, and perhaps mode, wanted and when")
        if not applies:
            continue
        paths = [entry["dest"]] if isinstance(entry["dest"], str) else list(entry["dest"])
        if not is_wanted:
            found.absent.extend(paths)
        elif paths:
            content = render(entry["src"], entry["vars"]) if "vars" in entry else render(entry["src"])
            options = {"mode": "0644", **{key: entry[key] for key in ("mode", "hidden_keys", "reader") if key in entry}}
            found.files.extend({"path": path, "content": content, **options} for path in paths)
    return found


def differing(files: Iterable[Mapping[str, str]], checksums: Mapping[str, Mapping[str, Any] | None]) -> list[str]:
    """Return the paths of the declared files that are missing on the node, or differ in content or mode.

    :param checksums: the checksum and mode of each path, from the module `node_info`
    """
    wanted = {
        file["path"]: {"sha256": hashlib.sha256(file["content"].encode()).hexdigest(), "mode": int(file["mode"], 8)}
        for file in files
    }
    return [path for path, checksum in wanted.items() if checksums[path] != checksum]


def differences(declared: Mapping[str, Any], found: Mapping[str, Any]) -> Iterator[str]:
    """Yield the change for each package, user, unit or sysctl setting in which a node differs from a declaration.

    :param found: the result of the module `node_info`
    """
    yield from (f"install {name}" for name in declared["packages"] if name not in found["packages"])
    yield from (f"create the user {name}" for name in declared["users"] if name in found["missing_users"])
    for unit in declared["units"]:
        if found["states"].get(unit) != "active" or found["file_states"].get(unit) not in ("enabled", "static"):
            yield f"start and enable {unit}"
    for unit in declared["stopped_units"]:
        if found["states"].get(unit) not in ("inactive", "failed") or found["file_states"].get(unit) == "enabled":
            yield f"stop and disable {unit}"
    if declared["settings"] and not found["in_force"]:
        yield "apply the kernel settings"


def has_old_lists(age: int | None, oldest: int | None) -> bool:
    """Return whether apt's package lists are missing or older than `oldest` seconds. False if there is no limit."""
    return oldest is not None and (age is None or age > oldest)


def role_version(role: Path) -> str:
    """Return a fingerprint of a role's tasks, so that a new or changed one also runs on nodes that have not drifted."""
    digest = hashlib.sha256()
    for part in ("tasks", "handlers", "vars"):
        for path in sorted(role.glob(f"{part}/*.yml")):
            digest.update(path.read_bytes())
    return digest.hexdigest()[:16]
