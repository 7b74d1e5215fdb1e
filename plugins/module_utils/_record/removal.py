# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Undo the changes that a node's record lists for a role, and report those that remain."""

import os
from pathlib import Path
from typing import Any, Dict, List, Sequence, Set

from . import disk, marks
from .store import KINDS, Record, has_user, setting, unit_state

# The maximum number of foreign files that the report on a leftover directory lists by name.
_NAMED = 5


def _is_packaged(path: Path) -> bool:
    questions = (("dpkg-query", "--search"), ("rpm", "--query", "--file"))
    return any(disk.run(*question, str(path)).returncode == 0 for question in questions)


def _describe(state: Dict[str, Any]) -> str:
    return f"{'running' if state['active'] else 'stopped'} and {'enabled' if state['enabled'] else 'not enabled'}"


class Removal:
    """The removal of a role from a node. Every method may raise OSError."""

    def __init__(self, record: Record, role: str) -> None:
        """Prepare the removal. `done` collects the steps taken, and `leftovers` the changes that remain."""
        self.done: List[str] = []
        self.leftovers: List[str] = []
        self._record = record
        self._role = role
        self._applies = not record.check_mode
        self._gone: Set[Path] = set()
        # If the user has replaced the engine's configuration, the engine is now theirs: keep its units and its state.
        paths = [disk.local(path) for engine, path in marks.CONFIGURATIONS.items() if engine == role]
        self._engine_is_foreign = any(path.exists() and not record.owns(path) for path in paths)

    def stop_own_units(self) -> None:
        """Stop and disable the systemd units whose unit files this role has written."""
        units = [
            unit
            for unit, entry in self._of("units").items()
            if "file" in entry and os.path.exists(entry["file"]) and self._record.owns(Path(entry["file"]))
        ]
        # Stop timers and path units first, or they could restart a service while it is being stopped.
        triggers = [unit for unit in units if unit.endswith((".timer", ".path"))]
        self._stop(triggers)
        self._stop([unit for unit in units if unit not in triggers])

    def give_back(self, units: Sequence[str]) -> None:
        """Stop third-party units, disable them unless they were enabled before the role, and drop their entries."""
        for unit in units:
            now = unit_state(unit)
            before = self._record.entries["units"].pop(unit, now)
            for action, is_due in (("stop", now["active"]), ("disable", now["enabled"] and not before["enabled"])):
                if is_due:
                    self.done.append(f"{action} {unit}")
                    if self._applies:
                        disk.check_output("systemctl", action, unit)
        self._record.save()

    def remove(self) -> None:
        """Undo all recorded changes of the role. An interrupted removal can be run again."""
        self._record.save()
        units = self._of("units")
        foreign_units = {
            unit: entry
            for unit, entry in units.items()
            if "file" not in entry and not entry.get("lasting") and not self._engine_is_foreign
        }
        files = {Path(name): entry for name, entry in self._of("files").items()}
        # Decide ownership before deleting anything: the CIB may be the only proof that corosync.conf is cloudvip's.
        ours = [path for path in files if os.path.lexists(path) and self._record.owns(path)]
        self.stop_own_units()
        self._stop(list(foreign_units))
        for path, entry in files.items():
            self._file(path, entry, path in ours)
        self._state()
        self._users()
        for name in sorted(self._of("directories"), reverse=True):
            self._directory(Path(name))
        if self._applies and not all(entry.get("lasting") for entry in units.values()):
            disk.check_output("systemctl", "daemon-reload")
            for unit in (unit for unit, entry in units.items() if "file" in entry or unit in foreign_units):
                # Ignore errors: reset-failed fails for a unit that systemd has already unloaded.
                disk.run("systemctl", "reset-failed", unit)
        for unit, entry in units.items():
            if "file" not in entry:
                self._unit(unit, entry, unit in foreign_units)
        self._report()
        for kind in KINDS:
            for name in self._of(kind):
                del self._record.entries[kind][name]
        self._record.save()

    def _of(self, kind: str) -> Dict[str, Dict[str, Any]]:
        return {name: entry for name, entry in self._record.entries[kind].items() if entry["role"] == self._role}

    def _stop(self, units: Sequence[str]) -> None:
        running = [unit for unit in units if any(unit_state(unit).values())]
        self.done += [f"stop and disable {unit}" for unit in running]
        if running and self._applies:
            # Stop all units in one call, so that systemd orders them by their dependencies.
            disk.check_output("systemctl", "stop", *running)
            disk.check_output("systemctl", "disable", *running)

    def _delete(self, path: Path) -> None:
        if os.path.lexists(path):
            self.done.append(f"delete {path}")
            self._gone.add(path)
            if self._applies:
                disk.delete(path)

    def _file(self, path: Path, entry: Dict[str, Any], is_ours: bool) -> None:
        original = Path(entry["original"]) if "original" in entry else None
        if is_ours or (original and not os.path.lexists(path)):
            self.done.append(f"{'put back' if original else 'delete'} {path}")
            self._gone.add(path)
            self._record.restore(path)
        elif not os.path.lexists(path):
            return
        elif original and disk.content(original) == disk.content(path):
            if self._applies:
                disk.delete(original)
        elif entry.get("aside") and not self._engine_is_foreign and not os.path.lexists(f"{path}.old"):
            self.done.append(f"rename {path} to {path}.old")
            self.leftovers.append(f"{path}.old: the cluster's key. Nothing shows who made it, so it is only renamed")
            if self._applies:
                path.rename(f"{path}.old")
        else:
            self._gone.add(path)
            saved = f". What was there before cloudvip is in {original}" if original else ""
            self.leftovers.append(f"{path}: it is not as cloudvip wrote it{saved}")

    def _state(self) -> None:
        """Remove the recorded trees, the contents of directories, and the cluster's names in /etc/hosts."""
        if not self._engine_is_foreign:
            for name in self._of("trees"):
                self._delete(Path(name))
        for name, entry in self._of("contents").items():
            self._restore_contents(name, entry.get("original", ""))
        for name in self._of("blocks"):
            self.done.append(f"delete the cluster's names from {name}")
            if self._applies:
                # Write in place, because /etc/hosts is a bind mount in a container.
                Path(name).write_bytes(marks.HOSTS_BLOCK.sub(b"", disk.content(Path(name))))

    def _restore_contents(self, directory: str, original: str) -> None:
        """Put back what a directory had before cloudvip. `original` is the backup, or "" if there was nothing."""
        if self._engine_is_foreign:
            if original:
                self.leftovers.append(f"{original}: what was in {directory} before cloudvip")
        elif not original:
            for path in sorted(Path(directory).glob("*")):
                self._delete(path)
        elif os.path.exists(original):
            self.done.append(f"put back {directory}")
            if self._applies:
                disk.put_back(Path(original), Path(directory))

    def _users(self) -> None:
        for name in filter(has_user, self._of("users")):
            refusal = disk.run("userdel", name) if self._applies else None
            if refusal and refusal.returncode:
                self.leftovers.append(f"the user {name}: {refusal.stdout.strip()}")
            else:
                self.done.append(f"delete the user {name}")

    def _directory(self, path: Path) -> None:
        # A package that was installed later may own the same directory.
        if not path.is_dir() or _is_packaged(path):
            return
        if not any(path.iterdir()):
            self._delete(path)
            return
        recorded = {*self._record.entries["files"], *self._record.entries["directories"]}
        others = sorted(p.name for p in path.iterdir() if p not in self._gone and str(p) not in recorded)
        if others:
            names = ", ".join(others[:_NAMED]) + (" and more" if others[_NAMED:] else "")
            self.leftovers.append(f"{path}: the directory has files that cloudvip did not write: {names}")

    def _unit(self, unit: str, before: Dict[str, Any], put_back: bool) -> None:
        if put_back:
            for action in (action for action, key in (("enable", "enabled"), ("start", "active")) if before[key]):
                self.done.append(f"{action} {unit}")
                if self._applies:
                    # Ignore errors here: the comparison below reports a unit that is in the wrong state.
                    disk.run("systemctl", action, unit)
            if not self._applies:
                return
        now = _describe(unit_state(unit))
        if now != _describe(before):
            self.leftovers.append(f"{unit} is {now}. Before cloudvip, it was {_describe(before)}")

    def _report(self) -> None:
        # Only report changed sysctl settings: other software may now depend on them, as Docker does on forwarding.
        changed = [
            f"{key} is {setting(key)}" + (f" (was {entry['before']})" if entry.get("before") else "")
            for key, entry in self._of("settings").items()
            if setting(key) not in ("", entry.get("before"))
        ]
        if changed:
            self.leftovers.append(f"kernel settings until the next boot: {', '.join(changed)}")
        for name, entry in self._of("watched").items():
            if disk.tree_digest(Path(name)) != entry["digest"]:
                self.leftovers.append(f"{name}: {entry['what']}")
