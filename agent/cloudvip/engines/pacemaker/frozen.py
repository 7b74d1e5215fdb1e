# SPDX-License-Identifier: GPL-3.0-or-later
"""A frozen node has no quorum, and keeps its groups because of `no-quorum-policy=freeze`.

A majority may have claimed the VIPs, or may be dead. The node cannot tell, so it serves what the cloud still delivers
to it, and claims nothing.
"""

import re

from cloudvip.base import process
from cloudvip.base.config import ConfigError
from cloudvip.core.mover import Mover
from cloudvip.engines.pacemaker.properties import cluster_property

_SECONDS = 1.0


def is_frozen(mover: Mover) -> bool:
    """Return whether this node is known to be frozen. In a cluster of somebody else, that is left to its owner."""
    try:
        config = mover.config()
        nodes = len(config.site.get("addresses") or ())
        if config.has_foreign_engine or not (nodes > 2 or config.site.get("quorum_device")):
            return False
        return _lacks_quorum(nodes) and cluster_property("no-quorum-policy") == "freeze"
    except (ConfigError, process.ProcessError):
        return False


def _lacks_quorum(nodes: int) -> bool:
    # A takeover waits for this. The list of members takes 6 ms, and corosync-quorumtool over 20.
    if 2 * process.run(["corosync-cmapctl", "runtime.members."], timeout=_SECONDS).count(b"= joined") > nodes:
        return False
    _status, votes = process.run_unchecked(["corosync-quorumtool", "-s"], b"", _SECONDS)
    return bool(re.search(r"(?m)^Quorate:\s+No", votes))
