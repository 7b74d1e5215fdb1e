# SPDX-License-Identifier: GPL-3.0-or-later
"""Record the events of a group on this node, after the work is done.

The file goes to /run, where no broken disk can hold up a takeover or a release. A service that a path unit starts takes
it from there: see history.py.
"""

import contextlib
from typing import Any, Dict, Optional

from cloudvip.base.clock import Clock
from cloudvip.base.state import TROUBLE, State

# The directory of State that the service empties.
BOX = "events"

MOVED, RELEASED, LET_GO = "moved", "released", "let_go"
# What Pacemaker reports of other nodes, and what a person sends to try the hooks.
LOST, LEFT, FENCED, RETURNED = "lost", "left", "fenced", "returned"
TEST = "test"


def note(
    state: State,
    clock: Clock,
    kind: str,
    group: str,
    vips: int,
    reason: str = "",
    seconds: Optional[float] = None,
    linger: int = 0,
) -> None:
    """Write one event down. What cannot be written fails nothing.

    seconds: how long the claim took. Clients have also waited until the failure was noticed and services had started.
    linger: for how many seconds a released group lingers.
    """
    now = clock.now()
    event: Dict[str, Any] = {"event": kind, "at": round(now, 3), "group": group, "vips": vips, "reason": reason}
    if seconds is not None:
        # Hooks that people have written read the second name.
        event["claim_seconds"] = event["outage_seconds"] = round(seconds, 3)
    if linger:
        event["linger_seconds"] = linger
    with contextlib.suppress(OSError):
        state.put(BOX, f"{now * 1000:.0f}-{kind}-{group}", event)


def record_failure(state: State, group: str, reason: str) -> None:
    """Store why a held group has failed, for the history: the cluster stops it without giving a reason."""
    with contextlib.suppress(OSError):
        state.write(TROUBLE + group, {"reason": reason})
