# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the harm that Pacemaker would do if a drill cut this node off from its peers."""

from typing import Iterator

from cloudvip.base.config import Config
from cloudvip.base.link_loss import LinkLoss
from cloudvip.engines.pacemaker.properties import cluster_property

_QNETD_PORT = 5403


def isolation_risks(config: Config, loss: LinkLoss) -> Iterator[str]:
    """Yield the reasons why the loss of the heartbeat would not end in a clean failover. Raises ProcessError."""
    site = config.site
    is_fenced = cluster_property("stonith-enabled") in ("true", "on", "yes", "y", "1")
    if is_fenced and "off" in map(cluster_property, ("stonith-action", "fencing-action")):
        yield "the node would be fenced, and stay off: stonith-action is off"
    # In a larger cluster, a node that is cut off has no quorum, so it neither fences nor starts anything.
    if len(site.get("addresses") or ()) != 2:
        return
    if site.get("quorum_device"):
        if _QNETD_PORT not in loss.cut_ports:
            yield "the node would keep the vote of the quorum device over another link, and the standby would lose it"
        return
    # A cloud's API is behind the default route. A fence device may be in any network.
    if is_fenced and (loss.keeps_default_route if site.get("instances") else loss.keeps_network):
        yield "in a pair without a quorum device, the node could fence the standby over another link"
    if loss.intact_groups:
        groups = ", ".join(sorted(loss.intact_groups))
        yield f"in a pair without a quorum device, both nodes would claim the groups on other links: {groups}"
