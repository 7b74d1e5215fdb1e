# SPDX-License-Identifier: GPL-3.0-or-later
"""This node's maintenance state: a file that survives reboots, and that only `cloudvip maintenance` changes."""

import contextlib
import os
import time
from typing import Dict, Iterator, NamedTuple, Optional

from cloudvip.base.state import State

LEAVE_COMMAND = "cloudvip maintenance off"
# keepalived's systemd unit and the Ansible roles also check for these two files.
_FILE = "maintenance"
_SUSPENDED = "maintenance-proof"


class MaintenancePeriod(NamedTuple):
    """One period of maintenance. reason: the user's text, which may be empty. since: its start, as Unix time."""

    reason: str
    since: int

    def __str__(self) -> str:
        since = time.strftime("%Y-%m-%d %H:%M UTC", time.gmtime(self.since))
        return f"in maintenance since {since}" + (f" ({self.reason})" if self.reason else "")


class Maintenance:
    """The maintenance state of this node. The methods that change it raise OSError."""

    def __init__(self, runtime: State, durable: State) -> None:
        self._runtime = runtime
        self._stored = durable

    def read(self) -> Optional[MaintenancePeriod]:
        """Return the current period of maintenance, or None. A corrupt state file still counts as maintenance."""
        try:
            modified = int(os.stat(self._stored.path(_FILE)).st_mtime)
        except OSError:
            return None
        stored = self._stored.read(_FILE) or {}
        since = stored.get("since")
        return MaintenancePeriod(str(stored.get("reason", "")), since if isinstance(since, int) else modified)

    def in_force(self) -> Optional[MaintenancePeriod]:
        """Return the current period of maintenance, or None, also while `cloudvip maintenance off` tests the node."""
        period = self.read()
        proof = period and self._runtime.read(_SUSPENDED)
        return None if proof and proof == _process(proof.get("pid")) else period

    def enter(self, period: MaintenancePeriod) -> None:
        self._stored.write(_FILE, period._asdict())

    def leave(self) -> None:
        self._stored.remove(_FILE)

    @contextlib.contextmanager
    def suspended(self) -> Iterator[None]:
        """Suspend maintenance inside the `with` block. If this process dies, maintenance is in force again."""
        self._runtime.write(_SUSPENDED, _process(os.getpid()))
        try:
            yield
        finally:
            self._runtime.remove(_SUSPENDED)


def _process(pid: object) -> Dict[str, object]:
    """Return a process's PID and start time, which identify it even if PIDs are reused. Empty if it has exited."""
    try:
        with open(f"/proc/{pid}/stat", "rb") as stream:
            return {"pid": pid, "started": int(stream.read().rpartition(b")")[2].split()[19])}
    except OSError:
        return {}
