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

_VOTES = ["corosync-quorumtool", "-s"]
_SECONDS = 1.0


def is_frozen(mover: Mover) -> bool:
    """Return whether this node is known to be frozen. In a cluster of somebody else, that is left to its owner."""
    try:
        config = mover.config()
        site = config.site
        if config.has_foreign_engine or not (len(site.get("addresses") or ()) > 2 or site.get("quorum_device")):
            return False
        return _lacks_quorum() and cluster_property("no-quorum-policy") == "freeze"
    except (ConfigError, process.ProcessError):
        return False


def _lacks_quorum() -> bool:
    # A takeover waits for this, and run() is the faster one. It fails without quorum, but also for other reasons.
    try:
        process.run(_VOTES, timeout=_SECONDS)
    except process.TimedOutError:
        return False
    except process.ProcessError:
        return bool(re.search(r"(?m)^Quorate:\s+No", process.run_unchecked(_VOTES, b"", _SECONDS)[1]))
    return False
