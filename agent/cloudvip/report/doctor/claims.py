# SPDX-License-Identifier: GPL-3.0-or-later
"""Report the results of this node's real claims, and the VIPs that are pending or that it has lost since."""

import time
from typing import Iterator

from cloudvip.base.findings import FAILED_BEFORE, Finding, Level, defect, ok, untested
from cloudvip.base.model import Cause, Presence
from cloudvip.base.state import LOSSES
from cloudvip.clouds import CLOUDS
from cloudvip.core.events import TAKEN
from cloudvip.core.evidence import TO_CLEAR
from cloudvip.core.reconcile import describe
from cloudvip.report.doctor.node import ExaminedNode
from cloudvip.report.verdict import BROKEN, ENGINE

_REMOVE = "remove the cause (docs/diagnosis.md#a-pending-vip); the holder tries again every minute"
# The step that locates the VIPs reports a missing object, on every node.
_REMEDIES = {
    Cause.LINK: "bring the interface up, or attach one and run site.yml; or set its VIPs absent, and run site.yml",
    Cause.ADDRESS: _REMOVE,
    Cause.REFUSED: _REMOVE,
    Cause.NEW: _REMOVE,
    Cause.NO_ANSWER: "wait, and move nothing: the holder tries again until the cloud's API answers",
}


def date_of(at: float) -> str:
    """Format the time of a result, in this node's time zone."""
    return time.strftime("%Y-%m-%d %H:%M", time.localtime(at))


def _is_answered(node: ExaminedNode) -> bool:
    return bool(node.locations) and all(place.presence is not Presence.UNKNOWN for place in node.locations.values())


def examine(node: ExaminedNode) -> Iterator[Finding]:
    """Report each group's claim as passed, failed or untested. Must run after the cloud step."""
    for name, group in node.config.groups.items():
        subject, claim, record = "claim of " + name, node.state.held(name), node.mover.record(name).read()
        if claim:
            for cause, remedy in _REMEDIES.items():
                pending = {address: each for address, each in claim.pending.items() if each.cause is cause}
                if pending:
                    yield defect(subject, describe(pending), remedy)
            losses = node.state.read(LOSSES + name) or {}
            back = {address for address, place in node.locations.items() if place.presence is Presence.HERE}
            lost = [vip.address for vip in group.vips if losses.get(vip.address) == TAKEN and vip.address not in back]
            if lost:
                text = f"this node has lost {', '.join(lost)}, and has not got it back"
                remedy = "journalctl -t cloudvip says who has it; the audit takes it back unless a peer serves it"
                yield Finding(Level.FAILURE, ENGINE, text, remedy, temporary=True, kind=BROKEN, groups=(name,))
        elif record.is_transient and _is_answered(node):
            yield ok(subject, f"could not reach the API on {date_of(record.tried_at)}, which answers again")
        elif record.problem:
            text = f"has failed here on {date_of(record.tried_at)}: {record.problem}"
            yield Finding(Level.WARNING, subject, text, f"remove the cause; then {TO_CLEAR}", kind=FAILED_BEFORE)
        elif record.tried_at:
            yield ok(subject, f"has last succeeded here on {date_of(record.tried_at)}")
        elif not CLOUDS[node.config.cloud].has_dry_run:
            yield untested(subject, f"group {name} has never been claimed", "run a drill")
