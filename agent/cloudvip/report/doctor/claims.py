# SPDX-License-Identifier: GPL-3.0-or-later
"""Report the results of this node's real claims, its pending and lost VIPs, and the limits that it has reached."""

import time
from typing import Iterator

from cloudvip.base.clock import duration
from cloudvip.base.findings import FAILED_BEFORE, Finding, Level, defect, ok, untested, warning
from cloudvip.base.model import Cause, Presence
from cloudvip.base.state import LOSSES
from cloudvip.clouds import CLOUDS
from cloudvip.core.audit import given_up
from cloudvip.core.events import TAKEN
from cloudvip.core.evidence import TO_CLEAR
from cloudvip.core.reconcile import describe
from cloudvip.core.restart_limit import restarted_nodes
from cloudvip.report.doctor.node import ExaminedNode
from cloudvip.report.verdict import BROKEN, ENGINE

_REMOVE = "remove the cause named here; the holder serves the group's other VIPs, and retries this one within a minute"
# The step that locates the VIPs reports a missing object, on every node.
_REMEDIES = {
    Cause.LINK: "bring the interface up, or attach one and run site.yml; or set its VIPs absent, and run site.yml",
    Cause.ADDRESS: _REMOVE,
    Cause.REFUSED: _REMOVE,
    Cause.NEW: _REMOVE,
    Cause.NO_ANSWER: "wait, and move nothing: the holder tries again until the cloud's API answers",
}
_RESET = "then, on each node: cloudvip reset-damping"


def date_of(at: float) -> str:
    """Format the time of a result, in this node's time zone."""
    return time.strftime("%Y-%m-%d %H:%M", time.localtime(at))


def _is_answered(node: ExaminedNode) -> bool:
    return bool(node.locations) and all(place.presence is not Presence.UNKNOWN for place in node.locations.values())


def examine(node: ExaminedNode) -> Iterator[Finding]:
    """Report each group's claim as passed, failed or untested. Must run after the cloud step."""
    for name, group in node.config.groups.items():
        subject = "claim of " + name
        claim = node.state.held(name)
        last = node.mover.record(name).read().last_claim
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
                remedy = (
                    "journalctl -t cloudvip says who has it; this node takes it back at its next periodic check, "
                    "unless another node serves it"
                )
                yield Finding(Level.FAILURE, ENGINE, text, remedy, temporary=True, kind=BROKEN, groups=(name,))
        elif last.is_transient and _is_answered(node):
            yield ok(subject, f"could not reach the API on {date_of(last.date)}, which answers again")
        elif last.problem:
            text = f"has failed here on {date_of(last.date)}: {last.problem}"
            yield Finding(Level.WARNING, subject, text, f"remove the cause; then {TO_CLEAR}", kind=FAILED_BEFORE)
        elif last.date:
            yield ok(subject, f"has last succeeded here on {date_of(last.date)}")
        elif not CLOUDS[node.config.cloud].has_dry_run:
            yield untested(subject, f"group {name} has never been claimed", "run a drill")


def examine_limits(node: ExaminedNode) -> Iterator[Finding]:
    """Report exhausted retries, the hold-down after a split, and flapping. Must run after the cloud step."""
    for name, group in node.config.groups.items():
        subject = "group " + name
        reason = given_up(node.mover, name)
        places = (node.locations.get(vip.address) for vip in group.vips)
        if reason and not all(place and place.presence is Presence.HERE for place in places):
            yield defect(subject, reason, f"stop whatever takes the VIPs, and then: cloudvip claim {name}")
        left = _hold_down(node, name)
        if left:
            text = f"was lost to another node in a split, so this node may not claim it for another {duration(left)}"
            yield warning(subject, text, f"repair the network; or if the other node is off: cloudvip claim {name}")
        flapping = node.mover.failures(name).flapping()
        if flapping:
            remedy = (
                "repair the service (journalctl -u UNIT) or the check; this warning ends 5 min after the last failure"
            )
            yield warning(subject, "is flapping: " + flapping, remedy)
    for peer in restarted_nodes(node.mover):
        if peer.refusal():
            yield warning("fencing of " + peer.node, peer.refusal(), f"start it if it is off, and repair it; {_RESET}")


def _hold_down(node: ExaminedNode, group: str) -> float:
    """Return the seconds that are left of a group's hold-down; 0 unless the engine is still cut off from its peer."""
    hold_down = node.mover.record(group).read().hold_down
    engine = node.engine_status
    is_cut_off = group in engine.master_of or (hold_down.unreachable and engine.unreachable)
    return hold_down.seconds_left(node.mover.clock.monotonic()) if is_cut_off else 0.0
