# SPDX-License-Identifier: GPL-3.0-or-later
"""Report the groups that stay on this node although it cannot serve them and another node could."""

from typing import Iterator, Tuple

from cloudvip.base.findings import PLAYBOOK, Finding, defect
from cloudvip.core.budget import TOO_OFTEN, MoveBudget
from cloudvip.core.mover import Mover
from cloudvip.report.doctor.node import ExaminedNode

# Why a group stays: the limit of automatic moves is reached, giving way is off, or a playbook run is unfinished here.
# The budget of voluntary moves is used up, giving way is switched off, or a playbook run is unfinished on this node.
LIMIT, OFF, RUN = "limit", "off", "run"
_FILE = "stays-"


def store_cause(mover: Mover, group: str, why: str) -> None:
    """Store why the health service keeps a group on this node instead of giving way. Raises OSError."""
    mover.state.write(_FILE + group, {"cause": why})


def clear_cause(mover: Mover, group: str) -> None:
    """Delete the stored cause for which a group stays on this node. Raises OSError."""
    mover.state.remove(_FILE + group)


def cause(mover: Mover, group: str) -> str:
    """Return why the health service keeps a group on this unhealthy holder (LIMIT, OFF or RUN), or ""."""
    return str((mover.state.read(_FILE + group) or {}).get("cause", "")) if mover.state.has_claim(group) else ""


def explanation(mover: Mover, group: str, why: str) -> Tuple[str, str]:
    """Return the message and the remedy for a cause (LIMIT, OFF or RUN)."""
    by_hand = f"or move the group yourself: cloudvip move {group}"
    if why == RUN:
        return (
            "this node has not served the group in full since a run changed its configuration",
            f"{PLAYBOOK}, {by_hand}",
        )
    text = "cloudvip_give_way is false" if why == OFF else MoveBudget(mover).refusal(group) or TOO_OFTEN
    return text, f"repair this node, {by_hand}"


def examine(node: ExaminedNode) -> Iterator[Finding]:
    """Report a defect for each group that stays on this node although another node is healthier."""
    # Skip a node that is healthy again: the health service may take some seconds to delete the stored cause.
    for group in node.config.groups if node.unserved else ():
        why = cause(node.mover, group)
        if why:
            text, remedy = explanation(node.mover, group, why)
            yield defect("giving way", f"{group} stays on this node, although another one is healthier: {text}", remedy)
