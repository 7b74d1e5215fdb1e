# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The steps of explain.yml."""

from __future__ import annotations

from typing import Any

from .._base.action import Action
from .._base.problems import RefusalError
from .._reports.explanation import Asked, explain
from .._reports.statuses import EXAMINED


def follow_connection(task: Action, *, source: str, target: str, protocol: str, interface: str) -> dict[str, Any]:
    """Return in `answer` the result of `cloudvip explain --json`, also for an unreachable node. Call it as root.

    :param source: the client's address, or the name of its network
    :param target: the server's address or name, and after a colon its port
    :param protocol: `tcp`, `udp` or `icmp`; if it is empty, `tcp` with a port and `icmp` without one
    :param interface: the interface on which the connection arrives; if it is empty, that of the way back
    """
    if not (source and target):
        raise RefusalError("Name the connection: -e explain_from=ADDRESS -e explain_to=ADDRESS:PORT")
    options = [f"--{name}={value}" for name, value in (("protocol", protocol), ("interface", interface)) if value]
    return {"answer": task.try_command(["/usr/sbin/cloudvip", "explain", "--json", *options, "--", source, target])}


def join_explanations(task: Action, *, hosts: list[str], explained: str) -> dict[str, Any]:
    """Return the report's `lines`, and whether the connection `passes` on all nodes. Call it once for the play.

    :param explained: the variable in which each of the `hosts` has registered the result of `follow_connection`
    """
    by_cluster: dict[str, list[str]] = {}
    for host in hosts:
        by_cluster.setdefault(str(task.variable_of(host, "cloudvip_cluster")), []).append(host)
    clusters = []
    for name, nodes in by_cluster.items():
        results = {node: task.variable_of(node, explained)["answer"] for node in nodes}
        clusters.append(Asked(name, results, task.variable_of(nodes[0], EXAMINED, {})))
    return explain(clusters)._asdict()
