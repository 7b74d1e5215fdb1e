# SPDX-License-Identifier: GPL-3.0-or-later
"""Report the automatic actions that have reached their limit on this node."""

from typing import Iterator

from cloudvip.base.clock import duration
from cloudvip.base.findings import Finding, defect, warning
from cloudvip.base.model import Presence
from cloudvip.core.audit import given_up
from cloudvip.core.restart_limit import restarted_nodes
from cloudvip.report.doctor.node import ExaminedNode

_RESET = "then, on each node: cloudvip reset-damping"


def examine(node: ExaminedNode) -> Iterator[Finding]:
    """Report exhausted retries, the hold-down after a split, and flapping. Must run after the cloud step."""
    for name, group in node.config.groups.items():
        subject, reason = "group " + name, given_up(node.mover, name)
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
    record, engine = node.mover.record(group).read(), node.engine_status
    is_cut_off = group in engine.master_of or (record.split and engine.unreachable)
    return record.hold_down(node.mover.clock.monotonic()) if is_cut_off else 0.0
