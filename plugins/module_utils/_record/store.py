# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Read and write a node's record. Roles record each change before making it, so an interrupted run loses nothing.

The record is a JSON object with `version` and, for each of `KINDS`, the entries by path or name. Every entry names the
`role` that made it. A replaced file is backed up below `originals`, and its entry has that path in `original`.
"""

import errno
import json
import os
import pwd
from contextlib import suppress
from pathlib import Path
from typing import Any, Dict, Optional

from .. import _systemctl
from . import disk, marks

VERSION = 1
DIRECTORY = "/var/lib/cloudvip-record"
KINDS = ("files", "directories", "trees", "contents", "blocks", "units", "users", "settings", "watched", "converged")


def unit_state(unit: str) -> Dict[str, bool]:
    """Return whether a unit is enabled, and whether it is active."""
    shown = disk.check_output("systemctl", "show", "--property=ActiveState,UnitFileState", unit)
    state = _systemctl.properties(shown)[0]
    return {
        "enabled": state.get("UnitFileState") == "enabled",
        "active": state.get("ActiveState") in ("active", "activating", "reloading"),
    }


def setting(key: str) -> str:
    """Return the value of a sysctl setting. Empty if the kernel does not have it."""
    done = disk.run("sysctl", "--values", key)
    return "" if done.returncode else done.stdout.strip()


def has_user(name: str) -> bool:
    with suppress(KeyError):
        return bool(pwd.getpwnam(name))
    return False


def converged(role: str) -> Dict[str, Any]:
    """Return a role's entry from its last complete run: its `version` and `declared` lists. Empty if there is none."""
    return entry_of("converged", role)


def entry_of(kind: str, name: str) -> Dict[str, Any]:
    """Return one entry of the record. Empty if there is none, or if the record cannot be read."""
    with suppress(OSError, ValueError, KeyError, TypeError):
        return dict(json.loads((disk.local(DIRECTORY) / "record.json").read_text())[kind][name])
    return {}


class Record:
    """The list of changes that the roles have made on this node. Every method may raise OSError."""

    def __init__(self, check_mode: bool) -> None:
        """Load the record, and add the unrecorded files that carry cloudvip's marks. Check mode never writes it."""
        self.check_mode = check_mode
        self.directory = disk.local(DIRECTORY)
        self._file = self.directory / "record.json"
        self._saved = disk.content(self._file)
        try:
            found = json.loads(self._saved.decode()) if self._saved else {"version": VERSION}
        except ValueError:
            found = {}
        if not isinstance(found, dict) or found.get("version") != VERSION:
            advice = "Use the release of cloudvip that wrote it or, if it is damaged, move it away"
            raise OSError(errno.EINVAL, f"expected a record of version {VERSION}. {advice}", str(self._file))
        self.entries: Dict[str, Dict[str, Dict[str, Any]]] = {kind: found.get(kind, {}) for kind in KINDS}
        for kind, name, entry in list(marks.entries(self.entries["files"])):
            if name not in self.entries[kind] and "original" in entry:
                entry["original"] = self._back_up(Path(entry["original"]), name)
            self.entries[kind].setdefault(name, entry)
        for name, entry in self.entries["files"].items():
            self._own_unit(entry["role"], Path(name))

    def save(self) -> None:
        """Write the record if it has changed, or delete it if it is empty."""
        if self.check_mode:
            return
        if any(self.entries.values()):
            data = json.dumps({"version": VERSION, **self.entries}, indent=1, sort_keys=True).encode()
            if data != self._saved:
                self._make_directory()
                disk.write(self._file, data, 0o600)
                self._saved = data
        elif self.directory.exists():
            disk.delete(self._file)
            for directory, _directories, _files in os.walk(self.directory, topdown=False):
                # Keep a directory that still holds a backup, which was not restored because the user replaced the file.
                with suppress(OSError):
                    os.rmdir(directory)

    def owns(self, path: Path) -> bool:
        """Return whether cloudvip has written the file at this path, and nobody has replaced it since."""
        entry = self.entries["files"].get(str(path))
        if entry is None:
            # systemd creates a link in a .wants directory when it enables one of cloudvip's units.
            is_link = path.is_symlink() and path.parent.name.endswith(".wants")
            return is_link and os.readlink(path) in self.entries["files"]
        digests = entry.get("digests", [])
        marked = marks.has_mark(path)
        return disk.digest(disk.content(path)) in digests or (not digests if marked is None else marked)

    def add_file(self, role: str, path: Path, data: Optional[bytes] = None) -> None:
        """Record a file before it is written, and back up the existing file.

        :param data: the new content, if the caller knows it
        """
        if any(str(parent) in self.entries["trees"] for parent in path.parents):
            return
        is_new = str(path) not in self.entries["files"]
        # The user may have replaced cloudvip's file with their own configuration, which then needs a backup too.
        is_foreign = is_new or (data is None and not self.owns(path))
        entry = self.entries["files"].setdefault(str(path), {"role": role})
        if is_foreign and os.path.lexists(path) and disk.content(path) != data and "aside" not in entry:
            entry["original"] = self._back_up(path, str(path))
        if data is not None:
            self.add_checksum(path, data)
        self._add_parents(role, path)
        self._own_unit(role, path)

    def add_checksum(self, path: Path, data: bytes) -> None:
        """Record the checksum of a file's new content. Keep the previous checksum too, in case the write fails."""
        entry = self.entries["files"][str(path)]
        new = disk.digest(data)
        entry["digests"] = [*(old for old in entry.get("digests", []) if old != new), new][-2:]

    def add_tree(self, role: str, path: Path) -> None:
        """Record a directory that a teardown deletes with all its contents."""
        self.entries["trees"].setdefault(str(path), {"role": role})
        self._add_parents(role, path)

    def add_contents(self, role: str, path: Path) -> None:
        """Record a package's directory in which a daemon will store the cluster's state, and back up its contents."""
        if str(path) not in self.entries["contents"]:
            original = {"original": self._back_up(path, str(path))} if any(path.glob("*")) else {}
            self.entries["contents"][str(path)] = {"role": role, **original}

    def add_unit(self, role: str, unit: str, report_only: bool) -> None:
        """Record the state of a third-party unit. A teardown restores it, or only reports it if `report_only`."""
        if unit not in self.entries["units"]:
            self.entries["units"][unit] = {"role": role, "lasting": report_only, **unit_state(unit)}

    def add_user(self, role: str, name: str) -> None:
        """Record a user that the role is about to create. An existing user is not recorded."""
        if not has_user(name):
            self.entries["users"][name] = {"role": role}

    def add_setting(self, role: str, key: str) -> None:
        """Record the value of a sysctl setting before the role first changes it."""
        if key not in self.entries["settings"]:
            self.entries["settings"][key] = {"role": role, "before": setting(key)}

    def add_watched(self, role: str, path: Path, description: str) -> None:
        """Record the checksum of a path that another program changes for the role, so that a teardown can report it."""
        if str(path) not in self.entries["watched"]:
            self.entries["watched"][str(path)] = {"role": role, "digest": disk.tree_digest(path)}
        self.entries["watched"][str(path)]["what"] = description

    def restore(self, path: Path) -> None:
        """Delete a recorded file, or restore the original that it replaced, and drop its entry."""
        original = self.entries["files"].pop(str(path), {}).get("original")
        if self.check_mode:
            return
        if original and os.path.lexists(original):
            disk.put_back(Path(original), path)
        else:
            disk.delete(path)

    def _own_unit(self, role: str, path: Path) -> None:
        # A template unit (name@.service) cannot be started or stopped itself.
        if path.parent == disk.local("/etc/systemd/system") and not path.stem.endswith("@"):
            self.entries["units"].setdefault(path.name, {"role": role, "file": str(path)})

    def _add_parents(self, role: str, path: Path) -> None:
        for parent in path.parents:
            if not parent.exists():
                self.entries["directories"].setdefault(str(parent), {"role": role})

    def _make_directory(self) -> None:
        self.directory.mkdir(mode=0o700, parents=True, exist_ok=True)

    def _back_up(self, source: Path, name: str) -> str:
        original = self.directory / "originals" / name.lstrip("/")
        if not self.check_mode:
            self._make_directory()
            disk.copy(source, original)
        return str(original)
