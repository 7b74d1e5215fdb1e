# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell a restart in place from a failover, because only the first may succeed while the cloud's API is down.

In a cluster that somebody else has built, no health service says that a peer has taken the VIPs. The resource's
history does. Its times come from each node's own clock, so only its transition numbers give the order.
"""

import re
from typing import Dict, List, Sequence, Tuple
from xml.etree.ElementTree import Element

from cloudvip.base import process
from cloudvip.core.mover import Mover
from cloudvip.engines.pacemaker.crm_mon import parse

# Seconds after a release for which the history counts. Pacemaker erases that of a node which has been fenced.
_RESTART_SECONDS = 600
# The operation and the interval of a probe, which also runs on a node that has had no turn.
_PROBE = ("monitor", "0")


def prepare_start(mover: Mover, group: str, resource: str) -> None:
    """Forget the delivered VIPs, unless the cloud must still deliver them to this node."""
    record = mover.record(group).read()
    is_recent = mover.state.held(group) or 0 <= mover.clock.monotonic() - record.release.last_at < _RESTART_SECONDS
    if record.delivery.addresses and (not is_recent or _has_run_elsewhere(resource)):
        mover.record(group).forget_delivery(set(record.delivery.addresses))


def _has_run_elsewhere(resource: str) -> bool:
    """Return whether another node has started or stopped the resource after this one, other than by a failed start."""
    try:
        me = process.run(["crm_node", "--name"], timeout=5.0).decode("utf-8", "replace").strip()
        nodes = parse(process.run(["cibadmin", "--query", "--scope", "status"], timeout=5.0)).iter("node_state")
    except process.ProcessError:
        return True
    path = f".//lrm_resource[@id='{resource}']/lrm_rsc_op"
    histories: Dict[str, List[Element]] = {node.get("uname", ""): node.findall(path) for node in nodes}
    own = histories.pop(me, [])
    for history in histories.values():
        results = {(each.get("operation"), each.get("rc-code") == "0") for each in history if not _precedes(each, own)}
        if ("start", True) in results or (("stop", True) in results and ("start", False) not in results):
            return True
    return False


def _precedes(operation: Element, own: Sequence[Element]) -> bool:
    """Return whether a peer's operation is known to be older than this node's last turn, whose history is `own`.

    The pending start has replaced the stop in that history, but the recurring monitor is still there.
    """
    controller, number = _transition(operation)
    turn = [e for e in own if e.get("call-id") != "-1" and (e.get("operation"), e.get("interval")) != _PROBE]
    # Within one transition, the resource stops on one node before it starts on another.
    numbers = [n + (operation.get("operation") == "stop") for each, n in map(_transition, turn) if each == controller]
    if numbers:
        return number < max(numbers)
    # If one DC has ordered both that turn and this start, every other DC came before it.
    controllers = {each for each, _number in map(_transition, own)}
    return bool(controller and turn) and len(controllers) == 1


def _transition(operation: Element) -> Tuple[str, int]:
    """Return the UUID of the DC that has ordered an operation, and its count of transitions; ("", 0) if unknown."""
    key = re.fullmatch(r"\d+:(\d+):\d+:(.+)", operation.get("transition-key", ""))
    return (key[2], int(key[1])) if key else ("", 0)
