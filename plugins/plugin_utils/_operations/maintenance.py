# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Check a request to change a node's maintenance state, and build the command for it."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from .._base.problems import RefusalError
from .._base.values import switch
from .._engines import playbook_refusal
from .._reports.statuses import ClusterStatuses, Status
from .._reports.takeover import Occasion, is_withdrawn, ready_nodes, refusals, unseen_refusals
from .move import PROGRAM, outdated

OFF = (PROGRAM, "maintenance", "off")
# The maintenance reason that update.yml sets, and by which it recognises a node that an interrupted update left behind.
UPDATE = "update.yml"
# The longest reason that `cloudvip maintenance on` accepts, in characters.
_LONGEST_REASON = 200
_EXAMPLE = """-e maintenance_node=NAME -e maintenance_state=on -e "maintenance_reason='new disk'\""""


def reason_of(status: Status) -> str | None:
    """Return why a node is in maintenance, or None if it is not."""
    return str(status["maintenance"]["reason"]) if status.get("maintenance") else None


def on(reason: str = "") -> list[str]:
    """Return the command that puts a node into maintenance. Without `reason`, a stored reason is kept."""
    return [PROGRAM, "maintenance", "on", *([f"--reason={reason}"] if reason else [])]


def request(variables: Mapping[str, Any], nodes: Sequence[str], check_mode: bool) -> dict[str, Any]:
    """Validate the `maintenance_*` variables, and return the `node`, `is_on` and the `command`. Raises RefusalError."""
    node, state, reason = (variables.get(f"maintenance_{name}") for name in ("node", "state", "reason"))
    node, reason = ("" if value is None else str(value).strip() for value in (node, reason))
    is_on = None if state in (None, "") else switch(state)
    problems = []
    if node not in nodes:
        problems.append(f"maintenance_node = {node!r}: expected one of {', '.join(nodes)}")
    if is_on is None:
        problems.append(f"maintenance_state = {str(state or '')!r}: expected on or off")
    if len(reason) > _LONGEST_REASON or not reason.isprintable():
        problems.append(f"maintenance_reason: expected one line of at most {_LONGEST_REASON} printable characters")
    if problems:
        raise RefusalError("\n- ".join([f"Nothing was touched. For example: {_EXAMPLE}", *problems]))
    return {"node": node, "is_on": is_on, "command": [*(on(reason) if is_on else OFF), *["--check"] * check_mode]}


def check(cluster: ClusterStatuses, node: str, is_on: bool) -> None:
    """Raise RefusalError if the node is unreachable or too old, or is the last one that could serve a VIP group."""
    if refusal := playbook_refusal("maintenance", cluster.statuses):
        raise RefusalError(f"{refusal}. Nothing was touched.")
    if node not in cluster.statuses:
        raise RefusalError(
            f"{node} does not answer: {cluster.errors[node]}. A node stores its maintenance state itself; to work "
            "without one that is down, see cloudvip_absent_nodes. Nothing was touched."
        )
    if old := outdated({node: cluster.statuses[node]}):
        raise RefusalError(old)
    others = [name for name in cluster.nodes if name != node]
    # `cloudvip maintenance` on the node runs all other checks, and this one too if --limit excludes the other nodes.
    if is_on and others and not is_withdrawn(cluster, node):
        for group in cluster.statuses[node]["groups"]:
            if not ready_nodes(cluster, others, group, Occasion.FAILOVER):
                heading = f"No other node than {node} could serve group {group}. Nothing was touched."
                raise RefusalError("\n- ".join([heading, *refusals(cluster, others, group, Occasion.FAILOVER)]))
    if is_on and (unseen := unseen_refusals(cluster, node, cluster.held_by(node))):
        raise RefusalError(
            "\n- ".join([f"The groups of {node} might go to the wrong node. Nothing was touched.", *unseen])
        )
