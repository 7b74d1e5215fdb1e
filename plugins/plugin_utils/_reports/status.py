# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Read what ``cloudvip status --json`` says on a node."""

from __future__ import annotations

import errno
import json
from collections.abc import Iterable, Mapping
from typing import Any

from .._base.problems import RefusalError
from .._inventory.clusters import nodes_of, why_silent
from .answers import Cluster
from .verdict import ALL_IS_WELL, judge, tables

STATUS = ("/usr/sbin/cloudvip", "status", "--json")
DOCTOR = ("/usr/sbin/cloudvip", "doctor", "--json")


def cluster_status(hosts: Iterable[str], hostvars: Mapping[str, Mapping[str, Any]], answers: str) -> list[str]:
    """The lines of a table of all VIPs, and below it what is not well."""
    clusters: dict[str, Cluster] = {}
    for host in hosts:
        name, _nodes = nodes_of(host, hostvars, hostvars[host].get("groups", {}))
        cluster = clusters.setdefault(name, Cluster(name, []))
        cluster.nodes.append(host)
        cluster.take(host, hostvars[host].get(answers) or {})
    problems = [line for cluster in clusters.values() for line in judge(cluster).lines()]
    return [*tables(list(clusters.values())), *(problems or [ALL_IS_WELL])]


def status_of(node: str, answer: Mapping[str, Any]) -> dict[str, Any]:
    """Return the status of a node, from the result of the command. Raises RefusalError if there is none."""
    if answer.get("rc") != 0:
        raise RefusalError(f"{node} does not say what it serves: {why_silent(answer)}")
    return dict(json.loads(answer["stdout"]))


def may_change(answer: Mapping[str, Any]) -> bool:
    """Tell whether it is worth asking a node again. It is not if the node is dead, or does not have the program."""
    return answer.get("rc") not in (None, errno.ENOENT)
