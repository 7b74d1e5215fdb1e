# SPDX-License-Identifier: GPL-3.0-or-later
"""Put a VRRP instance into FAULT. Each request has an owner and a lifetime, so a killed move leaves nothing behind."""

import contextlib
from typing import Optional

from cloudvip.core.mover import Mover

# Prefix of the track file whose number keepalived adds to an instance's priority.
_WEIGHT = "weight-"
# The weight that forces an instance into the state FAULT.
FAULT = -254
NEUTRAL = 0
# The owners: the consumer's worker, whose requests end when the consumer restarts, and a planned move.
WORKER = "worker"
MOVE = "move"


def set_fault(mover: Mover, group: str, owner: str = "", seconds: float = 0.0) -> None:
    """Request FAULT for `seconds`, or with 0 withdraw the owner's request. Expired requests end. Raises OSError."""
    state = mover.state
    name = "fault." + group
    now = mover.clock.monotonic()
    with state.lock(name, wait=True):
        requests = {**(state.read(name) or {}), owner: now + seconds}
        valid = {each: until for each, until in requests.items() if until > now}
        state.overwrite(_WEIGHT + group, FAULT if valid else NEUTRAL)
        with contextlib.suppress(OSError):
            state.update(name, valid)


def is_requested(mover: Mover, group: str, owner: str) -> bool:
    """Return whether the owner's request for FAULT is in force."""
    return bool((mover.state.read("fault." + group) or {}).get(owner, 0.0) > mover.clock.monotonic())


def has_stepped_down(mover: Mover, group: str) -> Optional[bool]:
    """Return whether cloudvip itself has put the group's VRRP instance into FAULT; None without a track file."""
    try:
        with open(mover.state.path(_WEIGHT + group), "rb") as stream:
            return int(stream.read()) < 0
    except (OSError, ValueError):
        return None
