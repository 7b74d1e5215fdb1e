# SPDX-License-Identifier: GPL-3.0-or-later
"""The last VRRP state of each group, which the consumer records for the other processes."""

import contextlib
from typing import List

from cloudvip.base.state import State

_VRRP_STATE = "vrrp-"


def last_state(state: State, group: str) -> str:
    """Return the VRRP state, such as MASTER, that the consumer last recorded for a group; empty if there is none."""
    return str((state.read(_VRRP_STATE + group) or {}).get("word", ""))


def record_state(state: State, group: str, vrrp_state: str) -> None:
    """Store a group's VRRP state, from which `cloudvip status` derives whether this node would take over."""
    with contextlib.suppress(OSError):
        state.write(_VRRP_STATE + group, {"word": vrrp_state})


def _recorded(state: State) -> List[str]:
    return [name[len(_VRRP_STATE) :] for name in state.names() if name.startswith(_VRRP_STATE)]


def instances(state: State) -> List[str]:
    return [group for group in _recorded(state) if has_instance(state, group)]


def corrupt_states(state: State) -> List[str]:
    """Return the groups whose recorded state cannot be read."""
    return [group for group in _recorded(state) if not last_state(state, group)]


def has_instance(state: State, group: str) -> bool:
    """Return whether the running keepalived has reported an instance for a group. keepalived.conf may be newer."""
    return last_state(state, group) not in ("", "DELETED")
