# SPDX-License-Identifier: GPL-3.0-or-later
"""Statistics of the benchmark's measurements, and the limits that they must not exceed. No I/O."""

from __future__ import annotations

import math
import statistics
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Literal

Unit = Literal["s", "ms", "µs", "MB", "kB", "%", "calls/min", "/min", "/h", "packages", "clusters"]


@dataclass(frozen=True)
class Series:
    """Repeated measurements of one thing, all in one unit."""

    values: tuple[float, ...]
    unit: Unit

    @property
    def median(self) -> float:
        return statistics.median(self.values)

    @property
    def p95(self) -> float:
        """The smallest value that at least 95 % of the measurements do not exceed."""
        return sorted(self.values)[math.ceil(0.95 * len(self.values)) - 1]

    def to_json(self) -> dict[str, Any]:
        values = [round(v, 3) for v in self.values]
        return {"unit": self.unit, "median": round(self.median, 3), "p95": round(self.p95, 3), "values": values}


@dataclass(frozen=True)
class Measure:
    """A measurement of cloudvip (`ours`), optionally with that of a compared tool (`theirs`), and a pass/fail limit.

    `limit` is the maximum ratio of the two medians, or without `theirs` the maximum median. None means no limit.
    """

    name: str
    baseline: str
    ours: Series
    theirs: Series | None
    limit: float | None

    @property
    def value(self) -> float:
        return self.ours.median / self.theirs.median if self.theirs else self.ours.median

    @property
    def ok(self) -> bool:
        return self.limit is None or self.value <= self.limit

    def to_json(self) -> dict[str, Any]:
        return {
            "measure": self.name,
            "baseline": self.baseline,
            "ours": self.ours.to_json(),
            "theirs": self.theirs.to_json() if self.theirs else None,
            "value": round(self.value, 4),
            "limit": None if self.limit is None else round(self.limit, 4),
            "ok": self.ok,
        }


def fraction(value: float) -> str:
    """Format a ratio for display: up to 0.5 as a fraction such as 1/8, and above that as a factor such as 0.75 x."""
    return f"1/{1 / value:.3g}" if 0 < value <= 0.5 else f"{value:.3g} x"


def calls(events: Iterable[Mapping[str, Any]], nodes: Iterable[str], since: int, until: int) -> list[Mapping[str, Any]]:
    """Return the requests to any cloud service that these nodes began between `since` and `until` (monotonic ns)."""
    known = set(nodes)
    return [e for e in events if e["kind"] == "api" and e["instance"] in known and since <= int(e["started"]) < until]


def is_source_check(event: Mapping[str, Any]) -> bool:
    """Return whether the request is a GetVnic, by which a router reads a VNIC's source/destination check."""
    return event["service"] == "api" and event["method"] == "GET" and "/vnics/" in event["path"]


def first_put(events: Iterable[Mapping[str, Any]], node: str, since: int) -> float | None:
    """Milliseconds from `since` to the node's first UpdatePrivateIp."""
    moves = [e for e in events if e["kind"] == "api" and e["instance"] == node and e["method"] == "PUT"]
    began = [int(e["started"]) for e in moves if "/privateIps/" in e["path"] and int(e["started"]) >= since]
    return (min(began) - since) / 1e6 if began else None


def per_minute(window: Sequence[Mapping[str, Any]], seconds: float, renewal: int, renewal_every: float) -> float:
    """Return the average API calls per minute, from the requests in a measured period of `seconds`.

    If no authentication token was renewed in that period, add the average rate of the calls that renewals make.
    """
    rate = len(window) * 60 / seconds
    return rate if any(e["service"] == "federation" for e in window) else rate + renewal * 60 / renewal_every


def required(packages: Mapping[str, Iterable[str]], roots: Iterable[str]) -> set[str]:
    """Return the packages `roots` and their transitive dependencies. `packages` maps a name to its dependencies."""
    found: set[str] = set()
    waiting = list(roots)
    while waiting:
        name = waiting.pop()
        if name in packages and name not in found:
            found.add(name)
            waiting += packages[name]
    return found


def parse_depends(text: str) -> list[str]:
    """Return the package names in a Debian Depends field, including all alternatives."""
    return [part.split()[0].split(":")[0] for part in text.replace("|", ",").split(",") if part.strip()]
