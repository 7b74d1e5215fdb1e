# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Merge the output of ``cloudvip history --json`` from all nodes into one table."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from time import gmtime, strftime
from typing import Any

from .._inventory.clusters import failure_reason

SHOWN = 100
# Seconds within which events on different nodes count as one incident. A release may be logged after the move that it
# belongs to: with keepalived the new holder may be faster than the old one, and clocks differ.
SAME_INCIDENT_SECONDS = 10.0
GROUP_PHRASES = {
    "moved": "moved to",
    "released": "released by",
    "let_go": "let go by",
    "stayed": "stays on",
    "flapping": "is flapping on",
}
VIP_PHRASES = {"taken": "taken by somebody from", "missing": "cannot be served in full by", "restored": "is back on"}
NODE_PHRASES = {"maintenance_on": "has entered maintenance", "maintenance_off": "has left maintenance"}
CLAIM = "CLAIM is the time in which a node took the addresses. Clients also waited for failure detection and services."


def cluster_history(hosts: Iterable[str], hostvars: Mapping[str, Mapping[str, Any]], answers: str) -> list[str]:
    """Return the lines of a table of all nodes' events, the latest last, followed by the nodes that did not answer."""
    events: dict[str, list[dict[str, Any]]] = {}
    problems = []
    for host in hosts:
        answer = hostvars[host].get(answers) or {}
        known = events.setdefault(str(hostvars[host]["cloudvip_cluster"]), [])
        if answer.get("rc") == 0:
            known += [{**event, "node": host} for event in json.loads(answer["stdout"])]
        else:
            problems.append(f"{host}: {failure_reason(answer)}")
    found = sorted(
        (
            (event["at"], cluster, event)
            for cluster, known in events.items()
            for event in _explained(_merged(sorted(known, key=lambda event: float(event["at"]))))
        ),
        key=lambda row: row[:2],
    )
    rows = [("TIME (UTC)", "CLUSTER", "WHAT", "CLAIM", "REASON")]
    rows += [
        (_time(at), cluster, _describe_event(event), _claim(event), str(event["reason"]))
        for at, cluster, event in found
    ]
    rows[1:] = rows[1:][-SHOWN:]
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    lines = ["  ".join(map(str.ljust, row, widths)).rstrip() for row in rows]
    lines += [CLAIM] if any(row[3] for row in rows[1:]) else []
    return [*lines, *(["Nothing has moved since the nodes' history began."] if not found else []), *problems]


def _merged(events: Iterable[dict[str, Any]]) -> list[dict[str, Any]]:
    """Return the events without duplicates. An event about a node is recorded by each of its peers."""
    merged: list[dict[str, Any]] = []
    seen: dict[tuple[str, str], float] = {}
    for event in events:
        if _peer(event):
            key = (_peer(event), event["event"])
            before = seen.get(key, -SAME_INCIDENT_SECONDS)
            seen[key] = event["at"]
            if event["at"] - before < SAME_INCIDENT_SECONDS:
                continue
        merged.append(event)
    return merged


def _explained(events: list[dict[str, Any]]) -> list[dict[str, Any]]:
    """Extend the reason of a move if the previous holder had not released the group, which no single node can know."""
    holders: dict[str, str] = {}
    explained = []
    for event in events:
        group = event.get("group", "")
        node = event["node"]
        if event["event"] == "moved":
            before = holders.get(group)
            holders[group] = node
            if before not in (None, node) and not any(
                other["event"] in ("released", "let_go")
                and (other.get("group"), other["node"]) == (group, before)
                and abs(other["at"] - event["at"]) < SAME_INCIDENT_SECONDS
                for other in events
            ):
                event = {**event, "reason": f"{event['reason']}; {before} had not released it"}
        elif event["event"] in ("released", "let_go") and holders.get(group) == node:
            del holders[group]
        explained.append(event)
    return explained


def _time(at: float) -> str:
    return strftime("%Y-%m-%d %H:%M:%S", gmtime(at))


def _peer(event: Mapping[str, Any]) -> str:
    return str(event.get("peer") or event.get("lost") or "")


def _describe_event(event: Mapping[str, Any]) -> str:
    if _peer(event):
        return f"{_peer(event)} {event['event']}"
    if event["event"] in NODE_PHRASES:
        return f"{event['node']} {NODE_PHRASES[event['event']]}"
    if event["event"] in VIP_PHRASES:
        return f"{event['addresses']} of {event['group']} {VIP_PHRASES[event['event']]} {event['node']}"
    return f"{event['group']} {GROUP_PHRASES[event['event']]} {event['node']}"


def _claim(event: Mapping[str, Any]) -> str:
    return f"{event['outage_seconds']:.1f} s" if "outage_seconds" in event else ""
