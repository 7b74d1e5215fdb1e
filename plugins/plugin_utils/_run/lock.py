# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Let one run at a time change a cluster.

The lock is a file on one node, which names the run and the process of its SSH connection. A run that fails or is killed
cannot remove it, so it counts only while the run lives. Its own controller knows that; others go by the connection,
which ends with `ControlPersist`. A run that renews the lock stops if another one has taken it.
"""

from __future__ import annotations

import getpass
import hashlib
import os
import socket
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any, NamedTuple

from .._problems import RefusalError

FILE = "/run/cloudvip-run.lock"
# Seconds for which a lock counts without being renewed. A connection may persist for ever, and a pid be used again.
_LONGEST = 1800
# Arguments: the file, the run that may have it, and the run that gets it; none to remove it. If another run has it, the
# script prints its age, whether its connection is open, and that run.
_SCRIPT = r"""
exec 9< "${1%/*}" && flock 9 || exit
if grep -Eqs '^[0-9]+ [0-9]+ [^ ]+ [0-9]+ .' "$1" && read -r session since run < "$1" && test "$run" != "$2"; then
    echo "$(($(date +%s) - since)) $(test -d "/proc/$session" && echo open || echo closed) $run"
elif test -n "$3"; then
    session=$$
    until test "$session" -le 1 || grep -q ^sshd "/proc/$session/comm"; do
        session=$(sed -n 's/^PPid:\s*//p' "/proc/$session/status")
    done
    test "$session" -gt 1 || session=0
    printf '%s %s %s\n' "$session" "$(date +%s)" "$3" > "$1"
else
    rm -f "$1"
fi
"""

Command = Callable[[Sequence[str]], Mapping[str, Any]]


class Run(NamedTuple):
    """A process of ansible-playbook.

    :param controller: the same for all processes that see each other
    """

    controller: str
    pid: str
    user: str

    @classmethod
    def of(cls, pid: int) -> Run:
        """Return a run on this controller."""
        host, namespace, user = socket.gethostname(), "", str(os.getuid())
        # Only Linux has these.
        with suppress(OSError):
            namespace = Path("/proc/sys/kernel/random/boot_id").read_text() + os.readlink("/proc/self/ns/pid")
        # In a container, the user may have no name.
        with suppress(KeyError, OSError):
            user = getpass.getuser()
        return cls(hashlib.sha256((host + namespace).encode()).hexdigest()[:16], str(pid), f"{user}@{host}")


def _is_running(pid: int) -> bool:
    try:
        os.kill(pid, 0)
    except OSError as error:
        return isinstance(error, PermissionError)
    return True


def _swap(command: Command, old: Run, new: Run | None) -> str:
    answer = command(["sh", "-c", _SCRIPT, "sh", FILE, " ".join(old), " ".join(new or ())])
    if answer["rc"] != 0:
        raise RefusalError(f"{FILE} cannot be used: {answer['stderr']}")
    return str(answer["stdout"])


def take(command: Command, own: Run, may_replace: bool) -> None:
    """Take or renew the lock. Raises RefusalError if another run has it.

    :param may_replace: whether to take it from a run that has ended. Not in mid-run: that one may have changed anything
    """
    expected = own
    while found := _swap(command, expected, own):
        age, connection, *words = found.split(maxsplit=4)
        expected = other = Run(*words)
        is_near = other.controller == own.controller
        lives = int(age) < _LONGEST and (_is_running(int(other.pid)) if is_near else connection == "open")
        if lives or not may_replace:
            end = "" if is_near else " If it has failed or was killed, it counts until its SSH connection has closed."
            raise RefusalError(
                f"Another run works on this cluster: process {other.pid} of {other.user}, last seen {age} s ago. "
                f"Repeat this one when that has ended.{end}"
            )


def release(command: Command, own: Run) -> None:
    """Remove the lock if the run has it. Raises RefusalError."""
    _swap(command, own, None)
