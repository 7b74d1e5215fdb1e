# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell a restart in place from a failover, because only the first may succeed while the cloud's API is down.

In a cluster that somebody else has built, no health service says that a peer has taken the VIPs. The resource's
history does.
"""

from cloudvip.base import process
from cloudvip.core.mover import Mover
from cloudvip.engines.pacemaker.crm_mon import parse

# Seconds after a release for which the history counts. Pacemaker erases that of a node which has been fenced.
_RESTART_SECONDS = 600


def prepare_start(mover: Mover, group: str, resource: str) -> None:
    """Forget the last turn, except for the VIPs that the cloud must still deliver to this node."""
    turn = mover.turn(group)
    turn.store_failed({})
    released_at = mover.clock.now() if mover.state.held(group) else turn.released_at()
    is_recent = 0 <= mover.clock.now() - released_at < _RESTART_SECONDS
    if turn.delivered() and (not is_recent or _has_run_elsewhere(resource, released_at)):
        turn.forget_delivery(turn.delivered())


def _has_run_elsewhere(resource: str, since: float) -> bool:
    """Return whether another node has started or stopped the resource since then, other than by a failed start."""
    try:
        me = process.run(["crm_node", "--name"], timeout=5.0).decode("utf-8", "replace").strip()
        nodes = parse(process.run(["cibadmin", "--query", "--scope", "status"], timeout=5.0)).iter("node_state")
    except process.ProcessError:
        return True
    for node in (each for each in nodes if each.get("uname") != me):
        histories = (each for each in node.iter("lrm_resource") if each.get("id") == resource)
        operations = (
            each for history in histories for each in history if int(each.get("last-rc-change", 0)) >= int(since)
        )
        results = {(each.get("operation"), each.get("rc-code") == "0") for each in operations}
        if ("start", True) in results or (("stop", True) in results and ("start", False) not in results):
            return True
    return False
