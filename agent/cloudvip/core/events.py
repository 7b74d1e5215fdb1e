# SPDX-License-Identifier: GPL-3.0-or-later
"""Queue the events of this node and its groups for the history and the notification hooks.

Each event is a file in /run, so that a broken disk cannot delay a takeover or a release. A systemd path unit starts the
service that collects the files: see report/history.py.
"""

import contextlib
from typing import Any, Dict, Iterable, Mapping, Optional, Sequence

from cloudvip.base.clock import Clock
from cloudvip.base.state import LOSSES, State

# The subdirectory of /run/cloudvip in which events wait for the history service.
QUEUE = "events"

MOVED = "moved"
RELEASED = "released"
GAVE_UP = "let_go"
# Event: the holder keeps a group although a healthier node could serve it, or although its failback is due.
STAYED = "stayed"
# Event: the group keeps failing on this node right after its claim.
FLAPPING = "flapping"
# Events of single VIPs in a held group: moved to another machine, pending, and served again.
TAKEN = "taken"
MISSING = "missing"
RESTORED = "restored"
# Events that Pacemaker reports about other nodes, and the event of `cloudvip notify --test`.
LOST = "lost"
LEFT = "left"
FENCED = "fenced"
RETURNED = "returned"
TEST = "test"
# Events of this node entering and leaving maintenance.
MAINTENANCE_ON = "maintenance_on"
MAINTENANCE_OFF = "maintenance_off"


def record_event(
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
    """Queue one event of a group for the history. Write errors are ignored.

    seconds: the duration of the claim, without the time to detect the failure and to start services.
    linger: the seconds for which a released group lingers. addresses: the affected VIPs, if not the whole group.
    """
    now = clock.now()
    event: Dict[str, Any] = {"event": kind, "at": round(now, 3), "group": group, "vips": vips, "reason": reason}
    if seconds is not None:
        # `outage_seconds` is an alias that users' existing hooks read.
        event["claim_seconds"] = event["outage_seconds"] = round(seconds, 3)
    if linger:
        event["linger_seconds"] = linger
    if addresses:
        event["addresses"] = ", ".join(addresses)
    with contextlib.suppress(OSError):
        state.spool(QUEUE, f"{now * 1000:.0f}-{kind}-{group}", event)


def record_node_event(state: State, clock: Clock, kind: str, reason: str) -> None:
    """Queue an event that concerns this node as a whole, not one group."""
    now = clock.now()
    with contextlib.suppress(OSError):
        state.spool(QUEUE, f"{now * 1000:.0f}-{kind}", {"event": kind, "at": round(now, 3), "reason": reason})


def record_loss(state: State, clock: Clock, kind: str, group: str, reasons: Mapping[str, str]) -> None:
    """Queue a TAKEN or MISSING event for the VIPs in `reasons`, except for those already reported as such."""
    known = state.read(LOSSES + group) or {}
    new = {address: reason for address, reason in reasons.items() if known.get(address) != kind}
    if new:
        record_event(state, clock, kind, group, len(new), "; ".join(sorted(set(new.values()))), addresses=list(new))
        with contextlib.suppress(OSError):
            state.write(LOSSES + group, {**known, **dict.fromkeys(new, kind)})


def record_restored(state: State, clock: Clock, group: str, addresses: Iterable[str]) -> None:
    """Queue a RESTORED event for the given VIPs that were reported as taken or pending before."""
    known = state.read(LOSSES + group) or {}
    back = [address for address in addresses if address in known]
    if back:
        reason = "somebody had taken it" if all(known[address] == TAKEN for address in back) else "it is served again"
        record_event(state, clock, RESTORED, group, len(back), reason, addresses=back)
        with contextlib.suppress(OSError):
            state.write(LOSSES + group, {address: kind for address, kind in known.items() if address not in back})
