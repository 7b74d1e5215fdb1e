# SPDX-License-Identifier: GPL-3.0-or-later
"""Adjust doctor's findings for a node that is in maintenance."""

from typing import List

from cloudvip.base.findings import Finding, Level, defect
from cloudvip.core.maintenance import LEAVE_COMMAND
from cloudvip.engines.engine import MAINTENANCE, NO_MEMBER, STANDBY
from cloudvip.report.doctor.node import ExaminedNode
from cloudvip.report.verdict import ENGINE, WOULD_NOT

SUBJECT = "maintenance"


def with_maintenance(node: ExaminedNode, findings: List[Finding]) -> List[Finding]:
    """Return the findings, with a maintenance failure in place of the engine's standby if the node is in maintenance.

    Adds a defect if the node still holds a group or is still in service in the engine.
    """
    period = node.mover.maintenance.in_force()
    if not period:
        return findings
    remedy = LEAVE_COMMAND + "  # add --force if all other nodes are off"
    found = [Finding(Level.FAILURE, ENGINE, f"{WOULD_NOT}this node is {period}", remedy, kind=MAINTENANCE)]
    engine, held = node.engine_status, node.mover.state.claimed_groups()
    is_withdrawn = any(obstacle.kind in (STANDBY, NO_MEMBER) for obstacle in engine.obstacles)
    if held or not (is_withdrawn or engine.unknown):
        text = f"this node still holds {', '.join(held)}" if held else f"{engine.name} has this node in service"
        found.append(defect(SUBJECT, "is incomplete: " + text, f"cloudvip maintenance on; or {LEAVE_COMMAND}"))
    for finding in findings:
        if finding.kind == NO_MEMBER:
            found.append(finding._replace(remedy=LEAVE_COMMAND, temporary=False))
        elif not (finding.kind in (STANDBY, MAINTENANCE) and LEAVE_COMMAND in finding.remedy):
            found.append(finding)
    return found
