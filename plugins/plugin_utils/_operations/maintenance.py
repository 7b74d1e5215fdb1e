# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Check a request to change a node's maintenance state, and build the command for it."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from .._base.problems import RefusalError
from .._base.values import switch
from .._reports.answers import Cluster, Status
from .._reports.takeover import Occasion, fit, is_excused, refusals
from .move import PROGRAM

OFF = (PROGRAM, "maintenance", "off")
# The reason by which update.yml recognises a node that an interrupted run has left in maintenance.
UPDATE = "update.yml"
# The limit of the node's command.
_LONGEST_REASON = 200
_EXAMPLE = """-e maintenance_node=NAME -e maintenance_state=on -e "maintenance_reason='new disk'\""""


def has_command(status: Status) -> bool:
    """Tell whether a node's program has the command `maintenance`, by the key of its status that came with it."""
    return "maintenance" in status


def reason_of(status: Status) -> str | None:
    """Return why a node is in maintenance, or None if it is not."""
    return str(status["maintenance"]["reason"]) if status.get("maintenance") else None


def on(reason: str = "") -> list[str]:
    """Return the command that enters maintenance. Without a reason, it keeps the one that the node has."""
    return [PROGRAM, "maintenance", "on", *([f"--reason={reason}"] if reason else [])]


def request(variables: Mapping[str, Any], nodes: Sequence[str], check_mode: bool) -> dict[str, Any]:
    """Return the `node`, whether the state `is_on`, and the `command`. Raises RefusalError."""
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


def check(cluster: Cluster, node: str, is_on: bool) -> None:
    """Refuse what the node cannot do, and to take out the last node that can serve a group. Raises RefusalError."""
    if node not in cluster.statuses:
        raise RefusalError(
            f"{node} does not answer: {cluster.silent[node]}. A node stores its maintenance state itself; to work "
            "without one that is down, see cloudvip_absent_nodes. Nothing was touched."
        )
    if not has_command(cluster.statuses[node]):
        raise RefusalError(f"{node} has a cloudvip without maintenance. Run site.yml first. Nothing was touched.")
    others = [name for name in cluster.nodes if name != node]
    # The node decides about the rest, and about a run that --limit has narrowed to it.
    for group in cluster.statuses[node]["groups"] if is_on and others and not is_excused(cluster, node) else ():
        if not fit(cluster, others, group, Occasion.FAILOVER):
            heading = f"No other node than {node} could serve group {group}. Nothing was touched."
            raise RefusalError("\n- ".join([heading, *refusals(cluster, others, group, Occasion.FAILOVER)]))
