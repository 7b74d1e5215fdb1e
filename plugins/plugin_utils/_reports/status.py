# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""A filter that shows where the VIPs are; its documentation stands beside this file."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from .._inventory.clusters import nodes_of
from .verdict import ALL_IS_WELL, Cluster, judge, of_node, tables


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
