# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter of the playbook ``status``; its documentation stands beside this file."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterable, Mapping
from typing import Any

_NOBODY = "nobody"


def cluster_status(hosts: Iterable[str], hostvars: Mapping[str, Mapping[str, Any]], answers: str) -> list[str]:
    """The lines of a table of all VIPs, and below it what is not well."""
    from ..module_utils._clusters import nodes_of

    clusters: dict[str, dict[str, Any]] = {}
    problems = []
    for host in hosts:
        answer = hostvars[host].get(answers) or {}
        cluster, _ = nodes_of(host, hostvars, hostvars[host].get("groups", {}))
        nodes = clusters.setdefault(cluster, {})
        if answer.get("rc") == 0:
            nodes[host] = json.loads(answer["stdout"])
        else:
            reason = str(answer.get("stderr") or answer.get("msg") or "no answer").strip()
            problems.append(f"{host}: {reason}")
    rows = [("CLUSTER", "VIP", "ADDRESS", "NODE", "SINCE")]
    for cluster, nodes in clusters.items():
        vips = _vips(nodes)
        rows += [(cluster, *row) for row in vips]
        problems += [f"nobody serves {address}" for _, address, node, _ in vips if node == _NOBODY]
        problems += _differences(cluster, nodes)
        problems += [f"{node}: {text}" for node, status in nodes.items() for text in problems_of(status)]
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    lines = ["  ".join(map(str.ljust, row, widths)).rstrip() for row in rows]
    return [*lines, *(problems or ["All is well: each node would take over."])]


def _vips(nodes: Mapping[str, Mapping[str, Any]]) -> list[tuple[str, str, str, str]]:
    """Name and address of each VIP, the node that serves it, and since when."""
    found: dict[str, tuple[str, str, str, str]] = {}
    for node, status in nodes.items():
        for vip in (vip for group in status["groups"].values() for vip in group["vips"]):
            name, address = vip["name"], vip["address"]
            if vip["claimed"]:
                found[address] = (name, address, node, _duration(vip["claimed_seconds_ago"]))
            else:
                found.setdefault(address, (name, address, _NOBODY, ""))
    return list(found.values())


def _differences(cluster: str, nodes: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """A line if a node has missed a change of the VIPs. No node can know that alone."""
    alike: dict[frozenset[tuple[str, str]], list[str]] = {}
    for node, status in nodes.items():
        revisions = {name: group["revision"] for name, group in status["groups"].items() if group.get("revision")}
        alike.setdefault(frozenset(revisions.items()), []).append(node)
    if len(alike) < 2:
        return []
    sides = " than on ".join(", ".join(names) for names in alike.values())
    return [f"cluster '{cluster}' has other VIPs on {sides}: a node has missed a change. Run site.yml."]


def problems_of(status: Mapping[str, Any]) -> list[str]:
    """What is not well on a node, in its own words."""
    # A node that the site playbook has not upgraded yet says less.
    found = [f"would not take over: {text}" for text in status.get("obstacles", [])]
    found += [f"check {name} fails: {reason}" for name, reason in status.get("failing_checks", {}).items()]
    found += [text for key in ("interfaces_problem", "engine_problem", "quorum_problem") if (text := status.get(key))]
    for vip in (vip for group in status["groups"].values() for vip in group["vips"]):
        if vip["cloud"] == "unknown":
            found.append(f"who has {vip['address']} is unknown: {vip['detail']}")
        elif vip["pending"]:
            found.append(f"{vip['address']} is not served yet: {vip['pending']}")
        elif vip["claimed"] and (vip["cloud"], vip["local"]) != ("here", "here"):
            found.append(f"serves {vip['address']}, which {vip.get('cloud_node') or _NOBODY} has")
        elif vip.get("rival"):
            found.append(f"{vip['address']}: {vip['rival']}")
    return list(dict.fromkeys(found))


def _duration(seconds: float | None) -> str:
    """A length of time in the one unit that a person would use."""
    if seconds is None:
        return ""
    for unit, size in (("d", 86400), ("h", 3600), ("min", 60)):
        if seconds >= 2 * size:
            return f"{seconds / size:.0f} {unit}"
    return f"{seconds:.0f} s"


class FilterModule:
    """What Ansible looks for in a filter file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return the filters of this file by name."""
        return {"cluster_status": cluster_status}
