# SPDX-License-Identifier: GPL-3.0-or-later
"""Report why the health service keeps a group on this node, although another node is fitter or preferred."""

from typing import Any, Dict, Iterator, Optional

from cloudvip.base.clock import duration
from cloudvip.base.config import Config
from cloudvip.base.findings import Finding, defect, warning
from cloudvip.base.move_kinds import FAILBACK
from cloudvip.core.mover import Mover
from cloudvip.report.doctor.generation import missed_change
from cloudvip.report.doctor.node import ExaminedNode

# Prefix of the state file with the fields of a group's latest MoveDecision, and the `failure` of the last attempt.
DECISION = "decision-"
BY_HAND = "remove the cause, or move the group yourself: cloudvip move "


def _decision(mover: Mover, group: str) -> Dict[str, Any]:
    return (mover.state.read(DECISION + group) or {}) if mover.state.has_claim(group) else {}


def is_stuck(mover: Mover, group: str) -> bool:
    """Return whether this node keeps a group although another node has fewer defects."""
    decision = _decision(mover, group)
    return bool(decision.get("is_stuck")) and decision["kind"] != FAILBACK


def why_it_stays(mover: Mover, group: str) -> Optional[str]:
    """Return why this node keeps a group that it does not serve in full; None if there is no such group here."""
    decision = _decision(mover, group)
    is_kept = decision.get("kind") not in (None, FAILBACK) and not decision.get("targets")
    return str(decision["reason"]) if is_kept else None


def failback(mover: Mover, config: Config, group: str) -> Optional[Dict[str, Any]]:
    """Return the `failback` of a group's status; None unless this node holds it in place of its preferred node."""
    node = config.preferred_nodes.get(group, config.node)
    decision = _decision(mover, group)
    if node == config.node or not mover.state.has_claim(group):
        return None
    wait = decision.get("wait")
    if wait is None:
        text = f"does not fail back to {node} yet: {decision.get('reason', 'the health service has not decided')}"
    else:
        text = f"fails back to {node} in {duration(wait)}" if wait else f"is failing back to {node}"
    failure = f"; the last attempt has failed: {decision['failure']}" if decision.get("failure") else ""
    return {"node": node, "seconds_left": None if wait is None else round(wait), "text": f"{group} {text}{failure}"}


def examine(node: ExaminedNode) -> Iterator[Finding]:
    """Report a defect for each group that is stuck on this node, and a warning for a failback at its limit."""
    for group in node.config.groups:
        decision = _decision(node.mover, group)
        if decision.get("is_stuck") and decision["kind"] == FAILBACK:
            yield warning("failback of " + group, decision["reason"], BY_HAND + group)
        # Skip a node that is healthy again: the health service may take some seconds to notice.
        elif decision.get("is_stuck") and (
            node.unserved or node.firewall_losses or missed_change(node.mover, node.config)
        ):
            yield defect(decision["kind"], f"{group} stays on this node: {decision['reason']}", BY_HAND + group)
