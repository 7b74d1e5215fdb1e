# SPDX-License-Identifier: GPL-3.0-or-later
"""Split a failover's duration into detection, decision, API and data plane, from the journals and the lab's events."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from lab.probe import NS_PER_MS


@dataclass(frozen=True)
class Line:
    """A line of a node's journal. `t` is in monotonic ns, and comparable because all nodes share the host's clock."""

    node: str
    t: int
    program: str
    message: str


def parse_journal(node: str, text: str) -> list[Line]:
    """Parse the output of `journalctl --output=json`."""
    lines = []
    for record in map(json.loads, text.splitlines()):
        message = record.get("MESSAGE")
        # journalctl outputs a message that is not UTF-8 as a list of numbers. No relevant message is like that.
        if isinstance(message, str):
            program = record.get("SYSLOG_IDENTIFIER") or record.get("_COMM") or ""
            lines.append(Line(node, int(record["__MONOTONIC_TIMESTAMP"]) * 1000, program, message))
    return lines


@dataclass(frozen=True)
class _Sign:
    """A journal message that shows that Pacemaker or keepalived has detected a failure.

    With `at_holder`, the message only counts in the journal of the node that takes over the VIP.
    """

    pattern: re.Pattern[str]
    at_holder: bool


_SIGNS = (
    _Sign(re.compile(r"A new membership \("), at_holder=True),
    _Sign(re.compile(r"Entering MASTER STATE"), at_holder=True),
    _Sign(re.compile(r"Entering FAULT STATE"), at_holder=False),
    _Sign(re.compile(r"Result of monitor operation for \S+ on \S+: (?!ok\b)"), at_holder=False),
    _Sign(re.compile(r"State transition S_IDLE -> S_POLICY_ENGINE"), at_holder=False),
)


@dataclass(frozen=True)
class Breakdown:
    """The phases from the fault to the first reply, in ms. A phase is None if its end was not observed.

    The next observed phase then includes its time, so the phases still add up to the total.
    """

    detection_ms: float | None
    decision_ms: float | None
    api_ms: float | None
    data_plane_ms: float | None
    detected_by: str | None


def breakdown(
    *,
    fault_at: int,
    holder: str | None,
    private_ip_id: str,
    ports: frozenset[str],
    events: Iterable[Mapping[str, Any]],
    journal: Iterable[Line],
    answered_at: int | None,
) -> Breakdown:
    """Split the time from `fault_at` to `answered_at` (monotonic ns) into phases, using the journal and the events.

    `holder` is the address's new holder, and `ports` are the fabric's names of its VNICs. `answered_at` is the send
    time of the first answered packet after the outage. Detection ends with the engine's journal message, decision with
    the holder's first API request, and API with the change of the address's route. In a plain network, decision ends
    when the holder announces the address, and there is no API phase.
    """
    events = list(events)
    end = answered_at if answered_at is not None else max((int(e["t"]) for e in events), default=fault_at)
    move = min(
        (
            e
            for e in events
            if e["kind"] == "moved" and e["private_ip_id"] == private_ip_id and e["port"] in ports
            and fault_at <= int(e["t"])
        ),
        key=lambda e: int(e["t"]),
        default=None,
    )  # fmt: skip
    moved = int(move["t"]) if move else None
    limit = end if moved is None else moved
    sign = min(
        (line for line in journal if fault_at <= line.t <= limit and _is_sign(line, holder)),
        key=lambda line: line.t,
        default=None,
    )
    detected = sign.t if sign else None
    requested = min(
        (
            int(e["started"])
            for e in events
            if e["kind"] == "api" and e["instance"] == holder and (detected or fault_at) <= int(e["started"]) <= limit
        ),
        default=None,
    )
    if move and move.get("announced"):
        requested, moved = moved, None
    at = fault_at

    def until(mark: int | None) -> float | None:
        nonlocal at
        if mark is None:
            return None
        begin, at = at, max(at, mark)
        return (at - begin) / NS_PER_MS

    return Breakdown(
        detection_ms=until(detected),
        decision_ms=until(requested),
        api_ms=until(moved),
        data_plane_ms=until(answered_at),
        detected_by=f"{sign.node} {sign.program}: {sign.message}" if sign else None,
    )


def _is_sign(line: Line, holder: str | None) -> bool:
    return any(s.pattern.search(line.message) and (not s.at_holder or line.node == holder) for s in _SIGNS)
