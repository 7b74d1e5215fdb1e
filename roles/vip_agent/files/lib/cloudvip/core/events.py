# SPDX-License-Identifier: GPL-3.0-or-later
"""Record the events of a group on this node, after the work is done.

The file goes to /run, where no broken disk can hold up a takeover or a release. A service that a path unit starts takes
it from there: see history.py.
"""

import contextlib
from typing import Any, Dict, Iterable, Mapping, Optional, Sequence

from cloudvip.base.clock import Clock
from cloudvip.base.state import LOSSES, TROUBLE, State

# The directory of State that the service empties.
BOX = "events"

MOVED, RELEASED, LET_GO = "moved", "released", "let_go"
# The holder cannot serve all of a group and another node could, but it does not give way.
STAYED = "stayed"
# Of some VIPs of a held group: somebody has moved them away, the cloud lacks something of them, they are served again.
TAKEN, MISSING, RESTORED = "taken", "missing", "restored"
# What Pacemaker reports of other nodes, and what a person sends to try the hooks.
LOST, LEFT, FENCED, RETURNED = "lost", "left", "fenced", "returned"
TEST = "test"
# Of this node itself.
MAINTENANCE_ON, MAINTENANCE_OFF = "maintenance_on", "maintenance_off"


def note(
    state: State,
    clock: Clock,
    kind: str,
    group: str,
    vips: int,
    reason: str = "",
    seconds: Optional[float] = None,
    linger: int = 0,
    addresses: Sequence[str] = (),
) -> None:
    """Write one event down. What cannot be written fails nothing.

    seconds: how long the claim took. Clients have also waited until the failure was noticed and services had started.
    linger: for how many seconds a released group lingers. addresses: the VIPs, if it is not about all of them.
    """
    now = clock.now()
    event: Dict[str, Any] = {"event": kind, "at": round(now, 3), "group": group, "vips": vips, "reason": reason}
    if seconds is not None:
        # Hooks that people have written read the second name.
        event["claim_seconds"] = event["outage_seconds"] = round(seconds, 3)
    if linger:
        event["linger_seconds"] = linger
    if addresses:
        event["addresses"] = ", ".join(addresses)
    with contextlib.suppress(OSError):
        state.put(BOX, f"{now * 1000:.0f}-{kind}-{group}", event)


def note_node(state: State, clock: Clock, kind: str, reason: str) -> None:
    """Record an event of this node, which concerns no single group."""
    now = clock.now()
    with contextlib.suppress(OSError):
        state.put(BOX, f"{now * 1000:.0f}-{kind}", {"event": kind, "at": round(now, 3), "reason": reason})


def note_loss(state: State, clock: Clock, kind: str, group: str, reasons: Mapping[str, str]) -> None:
    """Write down that VIPs are taken or missing, each with its reason by address. Once, however long it lasts."""
    known = state.read(LOSSES + group) or {}
    new = {address: reason for address, reason in reasons.items() if known.get(address) != kind}
    if new:
        note(state, clock, kind, group, len(new), "; ".join(new.values()), addresses=list(new))
        with contextlib.suppress(OSError):
            state.write(LOSSES + group, {**known, **dict.fromkeys(new, kind)})


def note_served(state: State, clock: Clock, group: str, addresses: Iterable[str]) -> None:
    """Write down which of these VIPs are served again after a loss."""
    known = state.read(LOSSES + group) or {}
    back = [address for address in addresses if address in known]
    if back:
        reason = "somebody had taken it" if all(known[address] == TAKEN for address in back) else "it exists again"
        note(state, clock, RESTORED, group, len(back), reason, addresses=back)
        with contextlib.suppress(OSError):
            state.write(LOSSES + group, {address: kind for address, kind in known.items() if address not in back})


def record_failure(state: State, group: str, reason: str) -> None:
    """Store why a held group has failed, for the history: the cluster stops it without giving a reason."""
    with contextlib.suppress(OSError):
        state.write(TROUBLE + group, {"reason": reason})
