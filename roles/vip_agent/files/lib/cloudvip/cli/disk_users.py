# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the processes that keep a group's disk busy, before a planned move stops the services.

The agent Filesystem sends them SIGTERM for half of its stop timeout. A shell ignores that, and clients wait meanwhile.
"""

import contextlib
import glob
import os
from typing import Iterator, NamedTuple, Sequence

from cloudvip.base.config import Config
from cloudvip.base.systemd import unit_of_process
from cloudvip.core.services import all_services
from cloudvip.engines.registry import ENGINES
from cloudvip.engines.steering import MoveError

_SHOWN = 8


class _Process(NamedTuple):
    pid: int
    name: str
    has_terminal: bool


def disk_warnings(config: Config, groups: Sequence[str], force: bool = False) -> Iterator[str]:
    """Yield a warning for each busy disk. Without `force`, raises MoveError if a terminal session uses one."""
    for services in (all_services(config.file, group) for group in groups):
        # The processes of OCF agents belong to the engine's unit.
        stopped_before = {*ENGINES, *(each.unit for each in services)}
        for directory in (os.path.realpath(each.disk.directory) for each in services if each.disk):
            users = [each for each in _users(directory) if unit_of_process(str(each.pid)) not in stopped_before]
            sessions = [each for each in users if each.has_terminal]
            if sessions and not force:
                raise MoveError(f"{directory} is in use by {_named(sessions)}: end that, or run cd / there")
            if users:
                yield f"{directory} is in use by {_named(users)}, which the unmount will wait for, and then kill"


def _named(processes: Sequence[_Process]) -> str:
    more = f" and {len(processes) - _SHOWN} more" if len(processes) > _SHOWN else ""
    return ", ".join(f"{each.name} (PID {each.pid})" for each in processes[:_SHOWN]) + more


def _process(pid: int) -> _Process:
    with open(f"/proc/{pid}/stat", encoding="ascii", errors="backslashreplace") as stream:
        name, _separator, rest = stream.read().partition("(")[2].rpartition(")")
    # A service's container may have a terminal too, and must not block every move.
    has_terminal = rest.split()[4] != "0" and os.path.samefile(f"/proc/{pid}/ns/pid", "/proc/self/ns/pid")
    return _Process(pid, "".join(filter(str.isprintable, name)), has_terminal)


def _users(directory: str) -> Iterator[_Process]:
    for folder in glob.glob("/proc/[0-9]*") if os.path.ismount(directory) else ():
        for link in (folder + "/cwd", folder + "/exe", *glob.glob(folder + "/fd/*")):
            # The process may have closed the file, or exited.
            with contextlib.suppress(OSError):
                if (os.readlink(link) + "/").startswith(directory + "/"):
                    yield _process(int(os.path.basename(folder)))
                    break
