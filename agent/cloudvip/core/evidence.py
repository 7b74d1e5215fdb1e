# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of the latest real start of each service on this node.

Results are written to /run, so that a broken disk cannot delay a takeover. The history service copies them to the disk.
"""

import contextlib
from typing import NamedTuple, Optional

from cloudvip.base.clock import Clock
from cloudvip.base.state import State
from cloudvip.core.events import QUEUE
from cloudvip.core.record_file import RECORD, lasting

# Prefix of the state files, before the name of a service.
OF_SERVICE = "tried-service-"
TO_CLEAR = "move the group to this node with playbooks/move.yml, or forget the failure with: cloudvip reset-damping"
_MAX_TEXT = 600


class Evidence(NamedTuple):
    """at: the wall-clock time. problem: why the attempt has failed; empty after a success."""

    at: float
    problem: str


def record_evidence(state: State, clock: Clock, name: str, problem: str = "", renew: bool = True) -> None:
    """Store a result, ignoring write errors. Without `renew`, a repeated result keeps the date of the first."""
    before = latest_evidence(name, state)
    has_changed = before is None or bool(before.problem) != bool(problem)
    if not (has_changed or renew):
        return
    with contextlib.suppress(OSError):
        state.write(name, Evidence(clock.now(), problem[:_MAX_TEXT])._asdict())
        # Any file in the queue starts the history service. A failure that repeats every few seconds must not.
        if has_changed or not problem:
            state.spool(QUEUE, "evidence", {})


def latest_evidence(name: str, *states: State) -> Optional[Evidence]:
    """Return the result from the first of `states` that has one."""
    stored = next(filter(None, (state.read(name) for state in states)), None)
    return Evidence(stored.get("at", 0.0), stored.get("problem", "")) if stored else None


def persist_evidence(state: State, durable: State) -> None:
    """Copy the results, and the lasting part of the groups' records, to the disk. Raises OSError."""
    for name in (name for name in state.names() if name.startswith((OF_SERVICE, RECORD))):
        stored = state.read(name) or {}
        durable.update(name, lasting(stored) if name.startswith(RECORD) else stored)


def forget_failures(*states: State) -> None:
    """Delete the failed results, so that their services count as never tried. Raises OSError."""
    for state in states:
        for name in (name for name in state.names() if name.startswith(OF_SERVICE)):
            if (state.read(name) or {}).get("problem"):
                state.remove(name)
