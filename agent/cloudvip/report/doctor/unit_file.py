# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out from systemd, without starting a unit, what its start would lack."""

import glob
import os
import pwd
import re
import shlex
import shutil
from typing import Iterator, List

from cloudvip.base.systemd import PATH, parse_properties, show_values, systemctl
from cloudvip.report.doctor.service_files import settings_in

_SECONDS = 10.0
# These match the start of a property's value.
_PROGRAM = r"\{ path=(.+?) ; "
_REQUIRED_PROGRAM = _PROGRAM + ".* ignore_errors=no"
_REQUIRED_FILE = r"(.+) \(ignore_errors=no"
# With any of these properties, the unit's programs may be elsewhere than the node's own paths suggest.
_OTHER_ROOT = ("RootDirectory", "RootImage", "BindPaths", "BindReadOnlyPaths", "ExecSearchPath")
_CONDITION = r"^(?:Condition|Assert)(?:PathExists|PathIsDirectory|FileNotEmpty|FileIsExecutable)=(/[^%\s]*)$"


class UnitFile:
    """The definition of a loaded unit. paths: its file and its drop-ins. Raises ProcessError."""

    def __init__(self, unit: str) -> None:
        self._properties = parse_properties(systemctl(["show", unit + ".service"], _SECONDS).decode("utf-8", "replace"))
        self.paths = self._words("FragmentPath", "DropInPaths")
        # An ordinary stop may leave the state `failed`, with this status.
        self.was_terminated = "143" in self._values("ExecMainStatus")
        self.selinux_context = "".join(self._find("-?(.*)", "SELinuxContext"))
        self._has_other_root = any(self._values(*_OTHER_ROOT))

    @property
    def program(self) -> str:
        """The path of the unit's main program; empty if it is missing, or is in another root directory."""
        programs = self._find(_PROGRAM, "ExecStart")
        if self._has_other_root or not programs:
            return ""
        return shutil.which(programs[0], path=PATH) or ""

    def lacking(self) -> Iterator[str]:
        """Yield the missing units, users and paths that the unit names. Raises ProcessError."""
        required = self._words("Requires", "Requisite", "BindsTo")
        states = show_values("LoadState", ["--", *required], _SECONDS)
        yield from (f"the unit {name} ({state})" for name, state in zip(required, states) if state != "loaded")
        if "yes" not in self._values("DynamicUser"):
            yield from (f"the user {user}" for user in self._find(r"(\D.*)", "User") if not _is_user(user))
        paths = self._words("FragmentPath") + self._find(_REQUIRED_FILE, "EnvironmentFile", "EnvironmentFiles")
        text = "".join(settings_in(path) for path in self.paths if os.path.isfile(path))
        # An empty assignment cancels the earlier conditions.
        if not re.search(r"(?m)^(Condition|Assert)\w+=$", text):
            paths += re.findall(_CONDITION, text, re.MULTILINE)
        if not self._has_other_root:
            programs = self._find(_REQUIRED_PROGRAM, "ExecStartPre", "ExecStart", "ExecStartPost")
            yield from (program for program in programs if not shutil.which(program, path=PATH))
            paths += self._find("(/.*)", "WorkingDirectory")
        yield from (path for path in paths if not (path.startswith("/run/") or glob.glob(path)))

    def _values(self, *names: str) -> List[str]:
        return [value for name, value in self._properties if name in names]

    def _find(self, pattern: str, *names: str) -> List[str]:
        """Return the pattern's first group from each value of the named properties that begins with the pattern."""
        matches = (re.match(pattern, value) for value in self._values(*names))
        return [match.group(1) for match in matches if match]

    def _words(self, *names: str) -> List[str]:
        # Only newer versions of systemd quote the names that contain a backslash.
        words = (word for value in self._values(*names) for word in re.findall(r'"[^"]*"|\S+', value))
        return [shlex.split(word)[0] if word.startswith('"') else word for word in words]


def _is_user(name: str) -> bool:
    try:
        pwd.getpwnam(name)
    except KeyError:
        return False
    return True
