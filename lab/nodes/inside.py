# SPDX-License-Identifier: GPL-3.0-or-later
"""Run commands in a node with nsenter, which needs a tenth of the CPU time of `podman exec`."""

from __future__ import annotations

import contextlib
from collections.abc import Sequence
from pathlib import Path

from lab import paths
from lab.control import LabError

# The environment that `podman exec` would set.
_ENVIRONMENT = ("PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "HOME=/root", "container=podman")
# A shell, not nsenter, is the command's parent. nsenter would stay stopped after systemd has sent SIGSTOP to all
# processes during a shutdown. Nothing would then reap the command, and the node could never exit.
_PARENT = ("--no-fork", "--", "/bin/sh", "-c", '"$@"; exit', "sh")


def _init_file(node: str) -> Path:
    return paths.RUN / f"{node}.init"


def _birth(pid: int) -> str:
    """When a process was started, in clock ticks since the machine's boot. Raises OSError if there is none."""
    return Path(f"/proc/{pid}/stat").read_text(encoding="ascii", errors="replace").rpartition(")")[2].split()[19]


def register_init(node: str, pid: int) -> None:
    """Record the PID of a node's init, so that commands can enter the node. Does nothing if init has exited."""
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
        birth = _birth(pid)
        _init_file(node).write_text(f"{pid} {birth}", encoding="ascii")


def unregister_init(node: str) -> None:
    """Remove the record of a node's init, so that commands fail while the node is off or paused."""
    _init_file(node).unlink(missing_ok=True)


def init(node: str) -> int:
    """Return the PID of a node's init. Raises LabError if the node is off or paused."""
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
    """Return the command line that runs `command` as root in a node. Raises LabError if it is off or paused."""
    return ["nsenter", f"--target={init(node)}", "--all", *_PARENT, "/usr/bin/env", "-i", *_ENVIRONMENT, *command]
