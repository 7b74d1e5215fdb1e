# SPDX-License-Identifier: GPL-3.0-or-later
"""Clear this node's failures once Pacemaker has acted on them, so that the node can try again.

A short `failure-timeout` would do that too, but also while the scheduler waits for a slow service. The failure would
then be lost, because a monitor reports only a changed result. So a cluster with services has a long one.
"""

import math
from typing import Dict, Set
from xml.etree import ElementTree

from cloudvip.base import process
from cloudvip.base.clock import Clock
from cloudvip.engines.pacemaker import crm_mon

# Seconds between queries of the cluster's status.
_INTERVAL = 4.0
# Seconds until a node may retry a VIP group.
_VIP_DELAY = 3.0
# Seconds until a node may retry a service. This paces the moves of a service that is broken on all nodes.
_SERVICE_DELAY = 36.0


class FailureCleanup:
    """Tracks since when each failed resource has been barred from this node."""

    def __init__(self, clock: Clock) -> None:
        self._clock = clock
        self._queried_at = -math.inf
        self._since: Dict[str, float] = {}

    def step(self, node: str) -> None:
        """Clear the failures that are due. Raises ProcessError."""
        now = self._clock.monotonic()
        if now < self._queried_at + _INTERVAL:
            return
        self._queried_at = now
        status = crm_mon.query()
        self._since = {name: self._since.get(name, now) for name in _handled_failures(status, node)}
        # While a service starts or stops, the rest of a failed group may not have moved yet.
        if crm_mon.busy_resources(status):
            return
        for name, since in list(self._since.items()):
            if now - since >= (_SERVICE_DELAY if name.startswith(crm_mon.SERVICE) else _VIP_DELAY):
                del self._since[name]
                # Without --force, the other members of the resource's group would lose their counts too.
                process.run(["crm_resource", "--cleanup", "--force", "--resource", name, "--node", node])


def _handled_failures(status: ElementTree.Element, node: str) -> Set[str]:
    """Return our resources that a failure bars from the node, and that Pacemaker has stopped there, or cannot stop."""
    services = [each for each in status.iter("resource") if each.get("id", "").startswith(crm_mon.SERVICE)]
    return crm_mon.barred_by_failure(status, node).intersection(
        each.get("id", "")
        for each in (*crm_mon.vip_resources(status), *services)
        if each.find(f"node[@name='{node}']") is None or each.get("blocked") == each.get("failed") == "true"
    )
