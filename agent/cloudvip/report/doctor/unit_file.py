# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out from systemd, without starting a unit, what its start would lack."""

import glob
import os
import pwd
import re
import shlex
import shutil
from typing import Iterator, List

from cloudvip.base.systemd import PATH, systemctl
from cloudvip.report.doctor.service_files import settings_in

_SECONDS = 10.0
_PROGRAM = r"^ExecStart(?:Pre|Post)?=\{ path=(.+?) ; .* ignore_errors=no"
_OTHER_ROOT = "^(?:RootDirectory|RootImage|BindPaths|BindReadOnlyPaths|ExecSearchPath)=."
_CONDITION = r"^(?:Condition|Assert)(?:PathExists|PathIsDirectory|FileNotEmpty|FileIsExecutable)=(/[^%\s]*)$"


class UnitFile:
    """The definition of a loaded unit. paths: its file and its drop-ins. Raises ProcessError."""

    def __init__(self, unit: str) -> None:
        self._shown = systemctl(["show", unit + ".service"], _SECONDS).decode("utf-8", "replace")
        self.paths = self._words("FragmentPath|DropInPaths")
        # An ordinary stop may leave the state `failed`, with this status.
        self.was_terminated = bool(self._find("^ExecMainStatus=143$"))
        self.selinux_context = "".join(self._find("^SELinuxContext=-?(.*)"))

    @property
    def program(self) -> str:
        """The path of the unit's main program; empty if it is missing, or is in another root directory."""
        programs = [] if self._find(_OTHER_ROOT) else self._find(r"^ExecStart=\{ path=(.+?) ; ")
        return (shutil.which(programs[0], path=PATH) or "") if programs else ""

    def lacking(self) -> Iterator[str]:
        """Yield the missing units, users and paths that the unit names. Raises ProcessError."""
        required = self._words("Requires|Requisite|BindsTo")
        states = systemctl(["show", "--property=LoadState", "--value", "--", *required], _SECONDS).decode().split()
        yield from (f"the unit {name} ({state})" for name, state in zip(required, states) if state != "loaded")
        for user in () if self._find("^DynamicUser=yes") else self._find(r"^User=(\D.*)"):
            try:
                pwd.getpwnam(user)
            except KeyError:
                yield f"the user {user}"
        paths = self._words("FragmentPath") + self._find(r"^EnvironmentFiles?=(.+) \(ignore_errors=no")
        text = "".join(settings_in(path) for path in self.paths if os.path.isfile(path))
        # An empty assignment cancels the earlier conditions.
        if not re.search(r"(?m)^(Condition|Assert)\w+=$", text):
            paths += re.findall(_CONDITION, text, re.MULTILINE)
        if not self._find(_OTHER_ROOT):
            yield from (program for program in self._find(_PROGRAM) if not shutil.which(program, path=PATH))
            paths += self._find("^WorkingDirectory=(/.*)")
        yield from (path for path in paths if not (path.startswith("/run/") or glob.glob(path)))

    def _find(self, pattern: str) -> List[str]:
        return re.findall(pattern, self._shown, re.MULTILINE)

    def _words(self, names: str) -> List[str]:
        # Only newer versions of systemd quote the names that contain a backslash.
        words = (word for value in self._find(f"^(?:{names})=(.*)") for word in re.findall(r'"[^"]*"|\S+', value))
        return [shlex.split(word)[0] if word.startswith('"') else word for word in words]
