# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Read and write a node's record. Whoever changes something notes it first, so a run that breaks off loses nothing.

The record is a JSON object with `version` and, for each of `KINDS`, the entries by their path or name. Every entry has
the `role` that made it. What stood at a path before is copied below `originals`, and the entry names it in `original`.
"""

import errno
import json
import os
import pwd
from contextlib import suppress
from pathlib import Path
from typing import Any, Dict, Optional

from . import disk, marks

VERSION = 1
DIRECTORY = "/var/lib/cloudvip-record"
KINDS = ("files", "directories", "trees", "contents", "blocks", "units", "users", "settings", "watched", "converged")


def unit_state(unit: str) -> Dict[str, bool]:
    """Return whether a unit is enabled, and whether it is active."""
    shown = disk.must("systemctl", "show", "--property=ActiveState,UnitFileState", unit).splitlines()
    active = {"ActiveState=active", "ActiveState=activating", "ActiveState=reloading"}
    return {"enabled": "UnitFileState=enabled" in shown, "active": not active.isdisjoint(shown)}


def setting(key: str) -> str:
    """Return the value of a kernel setting. Empty if the kernel does not have it."""
    done = disk.run("sysctl", "--values", key)
    return "" if done.returncode else done.stdout.strip()


def has_user(name: str) -> bool:
    """Tell whether a user exists."""
    with suppress(KeyError):
        return bool(pwd.getpwnam(name))
    return False


def converged(role: str) -> Dict[str, Any]:
    """Return the `version` of a role that has last run to its end, and what it has `declared`, if the record says."""
    with suppress(OSError, ValueError, KeyError, TypeError):
        return dict(json.loads((disk.local(DIRECTORY) / "record.json").read_text())["converged"][role])
    return {}


class Record:
    """A node's record, completed by what bears our marks. Every method may raise OSError."""

    def __init__(self, check_mode: bool) -> None:
        """Read it. In check mode, it is never written."""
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
                entry["original"] = self._keep(Path(entry["original"]), name)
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
                # It may hold an original whose place somebody else's file has taken.
                with suppress(OSError):
                    os.rmdir(directory)

    def owns(self, path: Path) -> bool:
        """Tell whether what is at a path now is ours: we have written it, and nobody has replaced it since."""
        entry = self.entries["files"].get(str(path))
        if entry is None:
            # systemd makes such a link when it enables a unit.
            is_link = path.is_symlink() and path.parent.name.endswith(".wants")
            return is_link and os.readlink(path) in self.entries["files"]
        digests, marked = entry.get("digests", []), marks.has_mark(path)
        return disk.digest(disk.content(path)) in digests or (not digests if marked is None else marked)

    def note_file(self, role: str, path: Path, data: Optional[bytes] = None) -> None:
        """Note a file before it is written, and save what is there.

        :param data: what is about to be written, if the caller knows it
        """
        if any(str(parent) in self.entries["trees"] for parent in path.parents):
            return
        is_new = str(path) not in self.entries["files"]
        # Somebody may have put a configuration of their own in the place of ours.
        is_theirs = is_new or (data is None and not self.owns(path))
        entry = self.entries["files"].setdefault(str(path), {"role": role})
        if is_theirs and os.path.lexists(path) and disk.content(path) != data and "aside" not in entry:
            entry["original"] = self._keep(path, str(path))
        if data is not None:
            self.note_text(path, data)
        self._note_parents(role, path)
        self._own_unit(role, path)

    def note_text(self, path: Path, data: bytes) -> None:
        """Note that these data at a noted path are ours. So are the previous ones, in case the write fails."""
        entry, new = self.entries["files"][str(path)], disk.digest(data)
        entry["digests"] = [*(old for old in entry.get("digests", []) if old != new), new][-2:]

    def note_tree(self, role: str, path: Path) -> None:
        """Note a directory that is ours with all that is ever in it."""
        self.entries["trees"].setdefault(str(path), {"role": role})
        self._note_parents(role, path)

    def note_contents(self, role: str, path: Path) -> None:
        """Note a package's directory in which a daemon will keep our cluster's state, and save what is there."""
        if str(path) not in self.entries["contents"]:
            original = {"original": self._keep(path, str(path))} if any(path.glob("*")) else {}
            self.entries["contents"][str(path)] = {"role": role, **original}

    def note_unit(self, role: str, unit: str, lasting: bool) -> None:
        """Note the state of somebody else's unit. A removal reports a lasting one instead of putting it back."""
        if unit not in self.entries["units"]:
            self.entries["units"][unit] = {"role": role, "lasting": lasting, **unit_state(unit)}

    def note_user(self, role: str, name: str) -> None:
        """Note a user that the role creates unless it exists."""
        if not has_user(name):
            self.entries["users"][name] = {"role": role}

    def note_setting(self, role: str, key: str) -> None:
        """Note the value of a kernel setting."""
        if key not in self.entries["settings"]:
            self.entries["settings"][key] = {"role": role, "before": setting(key)}

    def note_watched(self, role: str, path: Path, what: str) -> None:
        """Note a path that another program changes for us, so that a removal can report it."""
        if str(path) not in self.entries["watched"]:
            self.entries["watched"][str(path)] = {"role": role, "what": what, "digest": disk.tree_digest(path)}

    def give_back(self, path: Path) -> None:
        """Delete a file of ours, or put back what it has replaced."""
        original = self.entries["files"].pop(str(path), {}).get("original")
        if self.check_mode:
            return
        if original and os.path.lexists(original):
            disk.copy(Path(original), path)
            disk.delete(Path(original))
        else:
            disk.delete(path)

    def _own_unit(self, role: str, path: Path) -> None:
        # A template is no unit that could run.
        if path.parent == disk.local("/etc/systemd/system") and not path.stem.endswith("@"):
            self.entries["units"].setdefault(path.name, {"role": role, "file": str(path)})

    def _note_parents(self, role: str, path: Path) -> None:
        for parent in path.parents:
            if not parent.exists():
                self.entries["directories"].setdefault(str(parent), {"role": role})

    def _make_directory(self) -> None:
        self.directory.mkdir(mode=0o700, parents=True, exist_ok=True)

    def _keep(self, source: Path, name: str) -> str:
        original = self.directory / "originals" / name.lstrip("/")
        if not self.check_mode:
            self._make_directory()
            disk.copy(source, original)
        return str(original)
