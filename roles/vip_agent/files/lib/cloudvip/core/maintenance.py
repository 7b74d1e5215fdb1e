# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether this node is in maintenance: a file that outlasts a reboot, and that only `cloudvip maintenance` changes."""

import contextlib
import os
import time
from typing import Dict, Iterator, NamedTuple, Optional

from cloudvip.base.state import State

LEAVE = "cloudvip maintenance off"
# keepalived's unit and the roles look for both files too.
_FILE, _PROOF = "maintenance", "maintenance-proof"


class Period(NamedTuple):
    """reason: the user's text, which may be empty. since: seconds since the epoch."""

    reason: str
    since: int

    def __str__(self) -> str:
        since = time.strftime("%Y-%m-%d %H:%M UTC", time.gmtime(self.since))
        return f"in maintenance since {since}" + (f" ({self.reason})" if self.reason else "")


class Maintenance:
    """The maintenance state of this node. The methods that change it raise OSError."""

    def __init__(self, runtime: State, durable: State) -> None:
        self._runtime, self._stored = runtime, durable

    def read(self) -> Optional[Period]:
        """The current period of maintenance, or None. A damaged file still counts."""
        try:
            modified = int(os.stat(self._stored.path(_FILE)).st_mtime)
        except OSError:
            return None
        stored = self._stored.read(_FILE) or {}
        since = stored.get("since")
        return Period(str(stored.get("reason", "")), since if isinstance(since, int) else modified)

    def in_force(self) -> Optional[Period]:
        """Like read(), but None while `cloudvip maintenance off` tries the node in service."""
        period = self.read()
        proof = period and self._runtime.read(_PROOF)
        return None if proof and proof == _process(proof.get("pid")) else period

    def enter(self, period: Period) -> None:
        """Store the state, so that it also survives a power cut."""
        self._stored.write(_FILE, period._asdict())

    def leave(self) -> None:
        """Delete the state."""
        self._stored.remove(_FILE)

    @contextlib.contextmanager
    def suspended(self) -> Iterator[None]:
        """Let the node act as if it were in service. If this process dies, the maintenance is in force again."""
        self._runtime.write(_PROOF, _process(os.getpid()))
        try:
            yield
        finally:
            self._runtime.remove(_PROOF)


def _process(pid: object) -> Dict[str, object]:
    """Identify a process by its id and start time, because the kernel reuses ids. Empty if the process has ended."""
    try:
        with open(f"/proc/{pid}/stat", "rb") as stream:
            return {"pid": pid, "started": int(stream.read().rpartition(b")")[2].split()[19])}
    except OSError:
        return {}
