# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Lock a cluster, so that only one playbook run changes it at a time.

The lock is a lease: a file on every node, which names the run and expires by the node's uptime unless the run renews
it. All runs lock the nodes in the same order, so one of two simultaneous runs gets all nodes.

The file is lost in a reboot. The run restores it if its lease is still valid on some node, because no other run can
have locked the cluster since. A file that is missing for any other reason means that the run has lost the lock.
"""

from __future__ import annotations

import getpass
import hashlib
import os
import socket
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any, NamedTuple

from .._base.problems import RefusalError
from .background import is_running

FILE = "/run/cloudvip-run.lock"
# Seconds for which a lease is valid after a renewal.
TERM = 60
# Compare and swap. The arguments are the file, the expected holder, the new holder (none removes the file), the term,
# and optionally a boot ID: in any other boot, the holder is not compared.
#
# Line 2 of the file is the uptime at which the lease expires. Older controllers read and write only line 1: a lock is
# valid for 1800 s after its date, while the process of its SSH session exists. So a lease names process 1, and is
# backdated to expire for them at the same time.
_SCRIPT = r"""
exec 9< "${1%/*}" && flock 9 || exit
read -r uptime _ < /proc/uptime
read -r boot < /proc/sys/kernel/random/boot_id
# A container has the boot ID of its host, so add the start time of its init process.
boot=$boot-$(cut -d' ' -f22 /proc/1/stat) uptime=${uptime%.*} now=$(date +%s) holder=
if grep -Eqs '^[0-9]+ [0-9]+ [^ ]+ [0-9]+ .' "$1"; then
    { read -r session date holder; read -r expiry; } < "$1"
fi
if test "$holder" = "$2" || test "${5:-$boot}" != "$boot"; then
    if test -n "$3"; then
        printf '1 %s %s\n%s\n' "$((now - 1800 + $4))" "$3" "$((uptime + $4))" > "$1.new" && mv "$1.new" "$1"
    else
        rm -f "$1"
    fi && echo "swapped $boot"
elif test -z "$holder"; then
    echo free
elif test "$expiry" -ge 0 2> /dev/null; then
    echo "held $((expiry - uptime)) open $holder"
else
    echo "held $((date + 1800 - now)) $(test -d "/proc/$session" && echo open || echo closed) $holder"
fi
"""

Command = Callable[[Sequence[str]], Mapping[str, Any]]


class LockFileError(RefusalError):
    """A node could not read or write the lock file."""


class PlaybookRun(NamedTuple):
    """Identifies a playbook run: one ansible-playbook process.

    :param controller: a hash of the host name, boot ID and PID namespace. Runs with the same hash can check each
        other's PIDs
    """

    controller: str
    pid: str
    user: str

    @classmethod
    def of(cls, pid: int) -> PlaybookRun:
        """Return the run that has the process ID `pid` on this controller."""
        host = socket.gethostname()
        namespace = ""
        user = str(os.getuid())
        # Only Linux has a boot ID and PID namespaces.
        with suppress(OSError):
            namespace = Path("/proc/sys/kernel/random/boot_id").read_text() + os.readlink("/proc/self/ns/pid")
        # In a container, the user may have no name.
        with suppress(KeyError, OSError):
            user = getpass.getuser()
        return cls(hashlib.sha256((host + namespace).encode()).hexdigest()[:16], str(pid), f"{user}@{host}")

    @property
    def label(self) -> str:
        """The value of `cloudvip_break_lock` that breaks the lock of this run, and of no later one."""
        return f"{self.pid}@{self.controller[:6]}"


class _SwapResult(NamedTuple):
    """The result of the lock file's compare-and-swap: the node's boot ID on success, otherwise any holder."""

    boot: str = ""
    holder: PlaybookRun | None = None
    is_expired: bool = False
    is_connected: bool = False


class Lease:
    """The lease of a run on one node. Its methods raise RefusalError."""

    def __init__(self, command: Command, own: PlaybookRun, receipt: Path) -> None:
        """Use `command` to reach the node.

        :param receipt: a file on the controller, shared by the run's processes. It exists while the run has the lease
            and contains the node's boot ID; its mtime is the last renewal. All receipts of a cluster are in one
            directory
        """
        self._command = command
        self._own = own
        self._receipt = receipt

    def is_taken(self) -> bool:
        """Return whether the run has taken the lease and not released it."""
        return self._receipt.exists()

    def take(self, breaking: str = "") -> None:
        """Take the lease. Refuse if another live run holds it, unless `breaking` is that run's label."""
        expected = None
        while not (answer := self._swap(expected, self._own)).boot:
            expected = other = answer.holder
            if other and other != self._own and other.label != breaking and self._is_alive(other, answer):
                raise RefusalError(
                    f"Another run works on this cluster: process {other.pid} of {other.user}. Repeat this one when "
                    f"that has ended; the lock of a failed or killed run expires within {TERM} s. If that run hangs, "
                    f"add -e cloudvip_break_lock={other.label} to take its lock. Nothing was touched."
                )
        self._receipt.parent.mkdir(parents=True, exist_ok=True)
        self._receipt.touch()
        self._record(answer.boot)

    def renew(self) -> None:
        """Extend the lease, even after it has expired, provided that no other run has taken it."""
        is_valid = any(time.time() - each.stat().st_mtime < TERM for each in self._receipt.parent.iterdir())
        answer = self._swap(self._own, self._own, self._receipt.read_text(encoding="utf-8") if is_valid else "")
        if not answer.boot:
            taker = f"process {answer.holder.pid} of {answer.holder.user}" if answer.holder else "another run"
            raise RefusalError(
                f"This run has lost the cluster's lock, which was broken or has expired, and {taker} may have changed "
                "the cluster since. The run stops here. Repeat it."
            )
        self._record(answer.boot)

    def release(self) -> None:
        """Remove the lease, unless another run has taken it."""
        self._receipt.unlink()
        self._swap(self._own, None)

    def _is_alive(self, other: PlaybookRun, answer: _SwapResult) -> bool:
        is_local = other.controller == self._own.controller
        return not answer.is_expired and (is_running(int(other.pid)) if is_local else answer.is_connected)

    def _record(self, boot: str) -> None:
        # "r+" does not create a receipt that another process of the run has just released.
        with self._receipt.open("r+", encoding="utf-8") as file:
            file.write(boot)
            file.truncate()
        os.utime(self._receipt, (time.time(),) * 2)

    def _swap(self, old: PlaybookRun | None, new: PlaybookRun | None, boot: str = "") -> _SwapResult:
        result = self._command(
            ["sh", "-c", _SCRIPT, "sh", FILE, " ".join(old or ()), " ".join(new or ()), str(TERM), boot]
        )
        match result["stdout"].split(maxsplit=5):
            case ["swapped", current_boot]:
                return _SwapResult(current_boot)
            case ["free"]:
                return _SwapResult()
            case ["held", left, connection, controller, pid, user]:
                return _SwapResult("", PlaybookRun(controller, pid, user), int(left) <= 0, connection == "open")
        raise LockFileError(f"{FILE} cannot be used: {result['stderr'] or result['stdout']}")
