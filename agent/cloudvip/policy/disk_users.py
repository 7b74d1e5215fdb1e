# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the processes that keep a group's disk busy, before a planned move stops the services.

The agent Filesystem sends them SIGTERM for half of its stop timeout. A shell ignores that, and clients wait meanwhile.
"""

import contextlib
import glob
import os
from typing import Iterator, List, NamedTuple, Sequence, Tuple

from cloudvip.base.config import Config
from cloudvip.base.systemd import unit_of_process
from cloudvip.core.disks import Disk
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
    for group in groups:
        for disk, users in _busy_disks(config, group, only_sessions=False):
            sessions = [each for each in users if each.has_terminal]
            # On a standby, the directory is an ordinary one.
            if disk.own_mount():
                if sessions and not force:
                    raise MoveError(_in_session(disk, sessions))
                yield f"{disk.directory} is in use by {_named(users)}, which the unmount will wait for, and then kill"


def terminal_sessions(config: Config, group: str) -> str:
    """Describe the terminal sessions on the disks of a group that this node holds; empty if there are none."""
    return "; ".join(_in_session(*each) for each in _busy_disks(config, group, only_sessions=True))


def _busy_disks(config: Config, group: str, only_sessions: bool) -> Iterator[Tuple[Disk, List[_Process]]]:
    services = all_services(config.file, group)
    # The processes of OCF agents belong to the engine's unit.
    stopped_before = {*ENGINES, *(each.unit for each in services)}
    for disk in (each.disk for each in services if each.disk):
        found = _users(disk.mount_point, only_sessions)
        users = [each for each in found if unit_of_process(str(each.pid)) not in stopped_before]
        if users:
            yield disk, users


def _in_session(disk: Disk, sessions: Sequence[_Process]) -> str:
    return f"{disk.directory} is in use by {_named(sessions)}: end that, or run cd / there"


def _named(processes: Sequence[_Process]) -> str:
    more = f" and {len(processes) - _SHOWN} more" if len(processes) > _SHOWN else ""
    return ", ".join(f"{each.name} (PID {each.pid})" for each in processes[:_SHOWN]) + more


def _process(pid: int) -> _Process:
    with open(f"/proc/{pid}/stat", encoding="ascii", errors="backslashreplace") as stream:
        name, _separator, rest = stream.read().partition("(")[2].rpartition(")")
    # A service's container may have a terminal too, and must not block every move.
    has_terminal = rest.split()[4] != "0" and os.path.samefile(f"/proc/{pid}/ns/pid", "/proc/self/ns/pid")
    return _Process(pid, "".join(filter(str.isprintable, name)), has_terminal)


def _users(directory: str, only_sessions: bool) -> Iterator[_Process]:
    for folder in glob.glob("/proc/[0-9]*"):
        # The process may have exited.
        with contextlib.suppress(OSError):
            found = _process(int(os.path.basename(folder)))
            if (found.has_terminal or not only_sessions) and _uses(folder, directory):
                yield found


def _uses(folder: str, directory: str) -> bool:
    for link in (folder + "/cwd", folder + "/exe", *glob.glob(folder + "/fd/*")):
        # The process may have closed the file.
        with contextlib.suppress(OSError):
            if (os.readlink(link) + "/").startswith(directory + "/"):
                return True
    return False
