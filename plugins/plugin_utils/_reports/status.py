# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Read what ``cloudvip status --json`` says on a node."""

from __future__ import annotations

import errno
import json
from collections.abc import Iterable, Mapping
from typing import Any

from .._engines import engine_of
from .._inventory.clusters import nodes_of, why_silent
from .._problems import RefusalError
from .verdict import ALL_IS_WELL, OUT_OF_SERVICE, Cluster, judge, of_node, tables

STATUS = ("/usr/sbin/cloudvip", "status", "--json")


def cluster_status(hosts: Iterable[str], hostvars: Mapping[str, Mapping[str, Any]], answers: str) -> list[str]:
    """The lines of a table of all VIPs, and below it what is not well."""
    clusters: dict[str, Cluster] = {}
    for host in hosts:
        name, _ = nodes_of(host, hostvars, hostvars[host].get("groups", {}))
        cluster = clusters.setdefault(name, Cluster(name, []))
        cluster.nodes.append(host)
        cluster.take(host, hostvars[host].get(answers) or {})
    problems = [line for cluster in clusters.values() for line in judge(cluster).lines()]
    return [*tables(list(clusters.values())), *(problems or [ALL_IS_WELL])]


def problems_of(status: Mapping[str, Any]) -> list[str]:
    """What is not well on a node, in its own words."""
    quorum = [status["quorum_problem"]] if status.get("quorum_problem") else []
    return list(dict.fromkeys([*(problem.text for problem in of_node(status)), *quorum]))


def status_of(node: str, answer: Mapping[str, Any]) -> dict[str, Any]:
    """Return the status of a node, from the result of the command. Raises RefusalError if there is none."""
    if answer.get("rc") != 0:
        raise RefusalError(f"{node} does not say what it serves: {why_silent(answer)}")
    return dict(json.loads(answer["stdout"]))


def obstacle(answer: Mapping[str, Any], needs_quorum: bool = False, needs_connections: bool = True) -> str:
    """Return why a node would not take over, from the result of the command. Empty if it would.

    :param needs_quorum: whether it also counts that the cluster would lose its quorum with one more node
    :param needs_connections: whether it also counts that the node lacks the holder's connections
    """
    if answer.get("rc") != 0:
        return why_silent(answer)
    status = json.loads(answer["stdout"])
    if not status.get("would_take_over", True):
        return "; ".join(problems_of(status)) or "it would not take over"
    shared = status.get("connections", {})
    if needs_connections and shared.get("problem") and shared.get("catching_up") is False:
        return f"it would lose the connections: {shared['problem']}"
    return quorum_problem(status) if needs_quorum else ""


def quorum_problem(status: Mapping[str, Any]) -> str:
    """Return why the cluster of a node cannot spare a node. Empty if it can."""
    return str(status.get("quorum_problem") or "") if engine_of(status).has_quorum else ""


def may_change(answer: Mapping[str, Any]) -> bool:
    """Tell whether it is worth asking a node again. It is not if the node is dead, or does not have the program."""
    return answer.get("rc") not in (None, errno.ENOENT)


def is_out_of_service(answer: Mapping[str, Any]) -> bool:
    """Tell whether a node is in standby or maintenance, which does not end by itself."""
    reasons = json.loads(answer["stdout"]).get("reasons", ()) if answer.get("rc") == 0 else ()
    return any(reason["kind"] in OUT_OF_SERVICE for reason in reasons)
