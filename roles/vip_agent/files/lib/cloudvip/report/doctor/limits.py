# SPDX-License-Identifier: GPL-3.0-or-later
"""Report the automatic actions that have reached their limit on this node."""

from typing import Iterator

from cloudvip.base.findings import Finding, defect, warning
from cloudvip.base.model import Presence
from cloudvip.base.state import FAILURE_REASON
from cloudvip.base.systemd import RUNNING
from cloudvip.core.audit import given_up
from cloudvip.core.damping import CAUSES, CHECK, SERVICE, GroupDamping
from cloudvip.core.failback import AT_LIMIT, pending_failback
from cloudvip.core.restart_limit import restarted_nodes
from cloudvip.core.services import service_states
from cloudvip.report.doctor.node import ExaminedNode

_RESET = "then, on each node: cloudvip reset-damping"


def examine(node: ExaminedNode) -> Iterator[Finding]:
    """Report exhausted retries and active flap damping. Must run after the health check and cloud steps."""
    for name, group in node.config.groups.items():
        subject, reason = "group " + name, given_up(node.mover, name)
        places = (node.locations.get(vip.address) for vip in group.vips)
        if reason and not all(place and place.presence is Presence.HERE for place in places):
            yield defect(subject, reason, f"stop whatever takes the VIPs, and then: cloudvip claim {name}")
        for cause in CAUSES:
            damping = GroupDamping(node.mover, name, cause)
            if damping.until():
                finding = defect if _suppresses_failover(node, name, cause) else warning
                yield finding(subject, damping.reason(), f"repair the cause (journalctl -t cloudvip); {_RESET}")
        failback = pending_failback(node.mover, node.config, name)
        if failback and failback.obstacle == AT_LIMIT:
            yield warning("failback of " + name, AT_LIMIT, f"wait, or move the group yourself: cloudvip move {name}")
    failed_claim = node.driver.facts().get("failed_claim")
    if failed_claim:
        # Only a warning, because a failure would forbid the move that proves the repair.
        yield warning("last claim", failed_claim, "check cloudvip_command_node_id and the script; then run drill.yml")
    for peer in restarted_nodes(node.mover):
        if peer.refusal():
            yield warning("fencing of " + peer.node, peer.refusal(), f"start it if it is off, and repair it; {_RESET}")


def _suppresses_failover(node: ExaminedNode, group: str, cause: str) -> bool:
    """Return whether flap damping keeps the group on this node although its service or health check is failing."""
    state = node.mover.state
    if not state.has_claim(group) or state.read(FAILURE_REASON + group) is not None:
        return False
    if cause == SERVICE:
        return any(unit_state not in RUNNING for unit_state in service_states(node.config.file, group).values())
    return cause == CHECK and bool(node.failing_checks)
