# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep what this node holds for a while, although keepalived is not master."""

from typing import Dict

from cloudvip.core.mover import Mover

_HANDOVER = "handover"


def handover(mover: Mover, seconds: float) -> None:
    """Have the consumer hold what it holds for so long at least, although no keepalived says so: another engine takes
    over, or keepalived itself when it has looked around. Raises OSError.
    """
    until = mover.clock.uptime() + seconds
    mover.state.write(_HANDOVER, {"until": max(until, held_until(mover))})


def held_until(mover: Mover) -> float:
    """The uptime until which the consumer releases nothing."""
    said: Dict[str, float] = mover.state.read(_HANDOVER) or {}
    return said.get("until", 0.0)
