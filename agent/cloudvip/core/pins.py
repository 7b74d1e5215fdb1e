# SPDX-License-Identifier: GPL-3.0-or-later
"""Remember the node to which an administrator has moved a group, so that a failback does not undo the move.

A pin affects only failback, and ends when another node claims the group. The health service exchanges the pins with the
peers, and the pin with the higher serial number wins.
"""

from typing import Any, Dict, Iterable, Mapping, NamedTuple

from cloudvip.core.mover import Mover

_FILE = "pins"
_LOCK = "pins."


class Pin(NamedTuple):
    """The pin of one group. node: empty after the pin has ended, so that a peer's older copy cannot bring it back."""

    serial: int = 0
    node: str = ""


def parse_pins(data: Any) -> Dict[str, Pin]:
    """Convert decoded JSON to pins by group. Raises AttributeError, TypeError, ValueError or OverflowError."""
    return {group: Pin(int(serial), str(node)) for group, (serial, node) in data.items()}


def load_pins(mover: Mover) -> Dict[str, Pin]:
    try:
        return parse_pins(mover.state.read(_FILE) or mover.durable.read(_FILE) or {})
    except (TypeError, ValueError, OverflowError):
        return {}


def pin_group(mover: Mover, group: str, node: str) -> None:
    """Pin a group to the node that has just got it. Raises OSError."""
    with mover.state.lock(_LOCK, wait=True):
        pins = load_pins(mover)
        mover.remember(_FILE, {**pins, group: Pin(pins.get(group, Pin()).serial + 1, node)})


def merge_pins(mover: Mover, own_name: str, reported: Iterable[Mapping[str, Pin]]) -> Dict[str, Pin]:
    """Add the peers' pins, end the other nodes' pins of groups that this node holds, and return all. Raises OSError."""
    with mover.state.lock(_LOCK, wait=True):
        known = load_pins(mover)
        pins = dict(known)
        for group, pin in (item for each in reported for item in each.items()):
            pins[group] = max(pin, pins.get(group, pin))
        for group, pin in pins.items():
            if pin.node not in ("", own_name) and mover.state.held(group):
                pins[group] = Pin(pin.serial + 1)
        if pins != known:
            mover.remember(_FILE, pins)
    return pins
