# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Find out from a node's result of `pacemaker_info` whether its quorum would survive the steps of a run."""

from __future__ import annotations

import re

from . import corosync
from .membership import NodeState


def depends_on_device(state: NodeState) -> bool:
    """Return whether the node has quorum only with the device's vote, which a restart of its daemon would take away."""
    return _count(state, "Nodes") < _count(state, "Quorum")


def is_forced(state: NodeState) -> bool:
    """Return whether the node has quorum only by lowered expected votes, which a reload would raise again."""
    configured = len(corosync.running_members(state["running"])) + ("quorum.device." in state["running"])
    return 0 < _count(state, "Expected votes") < configured and 2 * _count(state, "Nodes") <= configured


def lacks_quorum(state: NodeState) -> bool:
    """Return whether the node's corosync runs, and has no quorum."""
    return bool(re.search(r"(?m)^Quorate:\s+No", state.get("quorum", "")))


def members_seen(state: NodeState) -> int:
    """Return the number of nodes in this node's part of the cluster; 0 if its corosync does not run."""
    found = re.search(r"(?m)^Nodes:\s+(\d+)", state.get("quorum", ""))
    return int(found[1]) if found else 0


def has_suspended_device(state: NodeState) -> bool:
    """Return whether `cloudvip maintenance off --force` has taken the device's vote. Its daemon then cannot start."""
    return bool(re.search(r"(?m)^quorum\.device\.votes .* = 0$", state["running"]))


def _count(state: NodeState, label: str) -> int:
    """Return a number from the output of corosync-quorumtool; 0 on a node without quorum."""
    shown = state.get("quorum", "")
    found = re.search(rf"(?m)^{label}:\s+(\d+)", shown)
    return int(found[1]) if found and re.search(r"(?m)^Quorate:\s+Yes", shown) else 0
