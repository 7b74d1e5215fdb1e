# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of the latest real claim of each group, and start of each service, on this node.

Results are written to /run, so that a broken disk cannot delay a takeover. The history service copies them to the disk.
"""

import contextlib
from typing import NamedTuple, Optional

from cloudvip.base.clock import Clock
from cloudvip.base.state import State
from cloudvip.core.events import QUEUE

# Prefixes of the state files, before the name of a group and of a service.
OF_CLAIM, OF_SERVICE = "tried-claim-", "tried-service-"
# Prefix of the state files with the VIPs that the cloud has last delivered here: see turns.py.
OF_DELIVERY = "delivered-"
TO_CLEAR = "move the group to this node with playbooks/move.yml, or forget the failure with: cloudvip reset-damping"
_MAX_TEXT = 600


class Evidence(NamedTuple):
    """at: the wall-clock time. problem: why the attempt has failed; empty after a success.

    is_transient: the claim has only failed to reach the API, which says nothing against this node.
    """

    at: float
    problem: str
    is_transient: bool = False


def record_evidence(
    state: State, clock: Clock, name: str, problem: str = "", renew: bool = True, is_transient: bool = False
) -> None:
    """Store a result, ignoring write errors. Without `renew`, a repeated result keeps the date of the first."""
    before = latest_evidence(name, state)
    has_changed = before is None or (bool(before.problem), before.is_transient) != (bool(problem), is_transient)
    if not (has_changed or renew):
        return
    with contextlib.suppress(OSError):
        state.write(name, Evidence(clock.now(), problem[:_MAX_TEXT], is_transient)._asdict())
        # Any file in the queue starts the history service. A failure that repeats every few seconds must not, and a
        # successful claim queues an event anyway.
        if has_changed if problem else name.startswith(OF_SERVICE):
            state.spool(QUEUE, "evidence", {})


def latest_evidence(name: str, *states: State) -> Optional[Evidence]:
    """Return the result from the first of `states` that has one."""
    stored = next(filter(None, (state.read(name) for state in states)), None)
    return (
        Evidence(stored.get("at", 0.0), stored.get("problem", ""), bool(stored.get("is_transient"))) if stored else None
    )


def persist_evidence(state: State, durable: State) -> None:
    """Copy the results to the disk. Raises OSError."""
    for name in (name for name in state.names() if name.startswith((OF_CLAIM, OF_SERVICE, OF_DELIVERY))):
        durable.update(name, state.read(name) or {})


def forget_failures(*states: State) -> None:
    """Delete the failed results, so that their subjects count as never tried. Raises OSError."""
    for state in states:
        for name in (name for name in state.names() if name.startswith((OF_CLAIM, OF_SERVICE))):
            if (state.read(name) or {}).get("problem"):
                state.remove(name)
