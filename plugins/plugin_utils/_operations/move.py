# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Plan which VIP groups move where, and with which commands."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from .._base.problems import RefusalError
from .._engines import engine_of, playbook_refusal
from .._reports.statuses import ClusterStatuses
from .._reports.takeover import Occasion, failed_starts, is_electable, ready_nodes, refusals
from .._security.links import SecurityView

Answers = Mapping[str, Mapping[str, Any]]
PROGRAM = "/usr/sbin/cloudvip"


def outdated(statuses: Mapping[str, Mapping[str, Any]]) -> str:
    """Return a refusal if a node's agent lacks the commands for moves and maintenance; else empty."""
    old = ", ".join(node for node, status in statuses.items() if "maintenance" not in status)
    return old and f"cloudvip is too old on {old}. Run site.yml first. Nothing was touched."


def plan(
    answers: Answers,
    group: str,
    target: str,
    check_mode: bool = False,
    force: bool = False,
    *,
    examined: Mapping[str, Any] | None = None,
) -> dict[str, Any]:
    """Return the `moves` and a `summary`. Raises RefusalError.

    :param answers: node -> the result of ``cloudvip status --json``, for all nodes of a cluster
    :param group: the VIP group to move. If empty, all groups move to `target`; without a target, the cluster must have
        only one group
    :param target: the node to move to; if empty, any node that is ready for a takeover
    :param force: whether to accept a target that is ready for a failover but has not synchronised the tracked
        connections, or whose security rules would refuse clients
    :param examined: what the controller has found in the cloud
    """
    if target and target not in answers:
        raise RefusalError(f"move_to = {target!r}: expected a node of the cluster: {', '.join(answers)}")
    cluster = ClusterStatuses.of(answers, examined=examined)
    if refusal := playbook_refusal("move", cluster.statuses):
        raise RefusalError(refusal)
    names = sorted({name for status in cluster.statuses.values() for name in status["groups"]})
    if not names:
        raise RefusalError("No node reports any VIP group; see playbooks/status.yml")
    if not group and not target and len(names) > 1:
        raise RefusalError(f"The cluster has the groups {', '.join(names)}: set move_group, move_to or both")
    if group and group not in names:
        raise RefusalError(f"move_group = {group!r}: expected a group of the cluster: {', '.join(names)}")
    moves = []
    summary = []
    for name in [group] if group else names:
        holder = _holder(cluster, name)
        if holder == target:
            summary.append(f"{name} is on {target} already")
        else:
            moves.append(_move(cluster, name, holder, _target(cluster, name, holder, target, force), force))
            summary.append(f"{name} {'would move' if check_mode else 'moves'} from {holder} to {moves[-1]['target']}")
    return {"moves": moves, "summary": summary}


def _holder(cluster: ClusterStatuses, group: str) -> str:
    holders = cluster.holders(group)
    if len(holders) != 1:
        found = " and ".join(holders) or "no node that answers"
        raise RefusalError(f"Group {group} is held by {found}: expected one holder; see playbooks/status.yml")
    return holders[0]


def _target(cluster: ClusterStatuses, group: str, holder: str, wanted: str, force: bool) -> str:
    nodes = [wanted] if wanted else [node for node in cluster.nodes if node != holder]
    ready = ready_nodes(cluster, nodes, group)
    ready_for_failover = ready_nodes(replace(cluster, security=SecurityView()), nodes, group, Occasion.FAILOVER)
    if ready or (force and ready_for_failover):
        return min(ready or ready_for_failover, key=lambda node: bool(failed_starts(cluster, [node], group)))
    reasons = ". ".join(refusals(cluster, nodes, group)) or f"The cluster has no other node than {holder}"
    raise RefusalError(reasons + (". To insist, add -e move_force=true" if ready_for_failover else ""))


def _move(cluster: ClusterStatuses, group: str, holder: str, target: str, force: bool) -> dict[str, Any]:
    """Return one move: its command, and in `aside` the nodes that must not take the group if the engine chooses."""
    statuses = cluster.statuses
    control = engine_of(statuses[holder]).control
    if control is None:
        raise RefusalError("Another program decides where the VIPs are: have it choose another node")
    if old := outdated(statuses):
        raise RefusalError(old)
    electable = [node for node in statuses if group in statuses[node]["groups"] and is_electable(cluster, node)]
    return {
        "group": group,
        "holder": holder,
        "target": target,
        "aside": [] if control.can_choose_target else [node for node in electable if node not in (holder, target)],
        "argv": [
            PROGRAM,
            "move",
            group,
            *(["--to", target] if control.can_choose_target else []),
            *(["--force"] if force else []),
        ],
    }
