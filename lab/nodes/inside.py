# SPDX-License-Identifier: GPL-3.0-or-later
"""The way into a running node for commands. `podman exec` would take ten times the processor time."""

from __future__ import annotations

import contextlib
from collections.abc import Sequence
from pathlib import Path

from lab import paths
from lab.control import LabError

# As podman would have it.
_ENVIRONMENT = ("PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "HOME=/root", "container=podman")
# A shell waits for the command. nsenter would stop for good when systemd stops all processes during a shutdown, and
# the node could never end, because nothing would reap the command.
_PARENT = ("--no-fork", "--", "/bin/sh", "-c", '"$@"; exit', "sh")


def _init_file(node: str) -> Path:
    return paths.RUN / f"{node}.init"


def _birth(pid: int) -> str:
    """When a process was started, in clock ticks since the machine's boot. Raises OSError if there is none."""
    return Path(f"/proc/{pid}/stat").read_text(encoding="ascii", errors="replace").rpartition(")")[2].split()[19]


def open_way(node: str, pid: int) -> None:
    """Let commands into the node whose init has this pid, unless it has ended by now."""
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
        birth = _birth(pid)
        _init_file(node).write_text(f"{pid} {birth}", encoding="ascii")


def close_way(node: str) -> None:
    """Let no more commands into a node: it is off, or stands still."""
    _init_file(node).unlink(missing_ok=True)


def init(node: str) -> int:
    """The pid of a node's init. Raises LabError if nothing runs there now."""
    try:
        pid, birth = _init_file(node).read_text(encoding="ascii").split()
        # If the lab's daemon was killed, another program of this machine may have the pid by now.
        if _birth(int(pid)) == birth:
            return int(pid)
    # ValueError: the lab's daemon is writing the file at this moment.
    except (OSError, ValueError):
        pass
    raise LabError(f"{node} is off or stands still")


def argv(node: str, command: Sequence[str]) -> list[str]:
    """What runs a command in a node as root. Raises LabError if nothing runs there now."""
    return ["nsenter", f"--target={init(node)}", "--all", *_PARENT, "/usr/bin/env", "-i", *_ENVIRONMENT, *command]
