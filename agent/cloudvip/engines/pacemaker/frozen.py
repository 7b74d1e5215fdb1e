# SPDX-License-Identifier: GPL-3.0-or-later
"""A frozen node has no quorum, and keeps its groups because of `no-quorum-policy=freeze`.

A majority may have claimed the VIPs, or may be dead. The node cannot tell, so it serves what the cloud still delivers
to it, and claims nothing.
"""

import re
from typing import Optional

from cloudvip.base import process
from cloudvip.core.mover import Mover
from cloudvip.engines.pacemaker.properties import cluster_property


def is_frozen(mover: Mover, seconds: float = 1.0) -> Optional[bool]:
    """Return whether this node is frozen, or None if the cluster's tools do not say so within `seconds` each.

    In a cluster of somebody else, that is left to its owner.
    """
    config = mover.readable_config()
    if config is None or config.has_foreign_engine:
        return False
    nodes = len(config.site.get("addresses") or ())
    can_lose_quorum = nodes > 2 or config.site.get("quorum_device")
    if not can_lose_quorum or _sees_majority(nodes, seconds):
        return False
    try:
        _status, votes = process.run_unchecked(["corosync-quorumtool", "-s"], b"", seconds)
        quorate = re.search(r"(?m)^Quorate:\s+(Yes|No)", votes)
        if quorate is None:
            return None
        return quorate[1] == "No" and cluster_property("no-quorum-policy") == "freeze"
    except process.ProcessError:
        return None


def _sees_majority(nodes: int, seconds: float) -> bool:
    # A takeover waits for this. The list of members takes 6 ms, and corosync-quorumtool over 20.
    try:
        members = process.run(["corosync-cmapctl", "runtime.members."], timeout=seconds).count(b"= joined")
    except process.ProcessError:
        return False
    return 2 * members > nodes
