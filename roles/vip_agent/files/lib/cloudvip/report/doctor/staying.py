# SPDX-License-Identifier: GPL-3.0-or-later
"""Report the groups that stay on this node although it cannot serve them and another node could."""

from typing import Iterator, Tuple

from cloudvip.base.findings import PLAYBOOK, Finding, defect
from cloudvip.core.budget import TOO_OFTEN, Budget
from cloudvip.core.mover import Mover
from cloudvip.report.doctor.node import Node

# The causes: the budget is used up, giving way is switched off, a run has not finished on this node.
LIMIT, OFF, RUN = "limit", "off", "run"
_FILE = "stays-"


def note(mover: Mover, group: str, why: str) -> None:
    """Store the health service's decision that a group stays. Raises OSError."""
    mover.state.write(_FILE + group, {"cause": why})


def forget(mover: Mover, group: str) -> None:
    """Remove that decision. Raises OSError."""
    mover.state.remove(_FILE + group)


def cause(mover: Mover, group: str) -> str:
    """Why a group stays on this node; empty if there is no such decision."""
    return str((mover.state.read(_FILE + group) or {}).get("cause", "")) if mover.state.has_claim(group) else ""


def explanation(mover: Mover, group: str, why: str) -> Tuple[str, str]:
    """Return a cause in words, and the remedy."""
    by_hand = f"or move the group yourself: cloudvip move {group}"
    if why == RUN:
        return (
            "this node has not served the group in full since a run changed its configuration",
            f"{PLAYBOOK}, {by_hand}",
        )
    text = "cloudvip_give_way is false" if why == OFF else Budget(mover).refusal(group) or TOO_OFTEN
    return text, f"repair this node, {by_hand}"


def examine(node: Node) -> Iterator[Finding]:
    """Say why each such group stays."""
    # After a repair, the health service may take some seconds to withdraw its decision.
    for group in node.config.groups if node.unserved else ():
        why = cause(node.mover, group)
        if why:
            text, remedy = explanation(node.mover, group, why)
            yield defect("giving way", f"{group} stays on this node, although another one is healthier: {text}", remedy)
