# SPDX-License-Identifier: GPL-3.0-or-later
"""Format the benchmark's results as tables and as JSON."""

from __future__ import annotations

import os
import platform
from collections.abc import Mapping, Sequence
from typing import Any

from rich.table import Column, Table

from bench.failover import TUTORIAL, Failovers
from bench.measures import Claims
from bench.stats import Measure, Series, fraction
from lab import terminal


def _figures(series: Series) -> str:
    if len(series.values) == 1:
        return f"{series.median:{'.0f' if series.median >= 100 else '.3g'}} {series.unit}"
    digits = 0 if series.median >= 100 else 1
    return f"{series.median:.{digits}f} / {series.p95:.{digits}f} {series.unit}"


def _budget(measure: Measure) -> tuple[str, str]:
    if measure.limit is None:
        return "", ""
    limit = fraction(measure.limit) if measure.theirs else f"{measure.limit:g} {measure.ours.unit}"
    return f"≤ {limit}", "[green]ok[/green]" if measure.ok else "[red]missed[/red]"


def measures_table(measures: Sequence[Measure]) -> Table:
    """Return a table of all measurements: cloudvip's value, the compared tool's, their ratio, and its limit."""
    runs = " or ".join(map(str, sorted({len(each.ours.values) for each in measures} - {1})))
    title = f"median / p95 of {runs} runs each, taken in turns" if runs else None
    table = terminal.table("measure", *terminal.figures("cloudvip", "baseline", "ratio", "budget"), "", title=title)
    for each in measures:
        ratio = fraction(each.value) if each.theirs else ""
        table.add_row(
            f"{each.name}\n[dim]against {each.baseline}[/dim]" if each.baseline else each.name,
            _figures(each.ours), _figures(each.theirs) if each.theirs else "", ratio, *_budget(each),
        )  # fmt: skip
    return table


def curve_table(curve: Sequence[Claims]) -> Table:
    """Return a table of the time to move one VIP to a node, for each simulated latency of the cloud's API."""
    title = "claim of 1 VIP, start to done, by the time an API call takes"
    table = terminal.table(*terminal.figures("API latency", "cloudvip", "oci CLI", "ratio"), title=title)
    for each in curve:
        ratio = fraction(each.ours.median / each.theirs.median)
        table.add_row(f"{each.latency_ms} ms", _figures(each.ours), _figures(each.theirs), ratio)
    return table


def failovers_table(found: Sequence[Failovers]) -> Table:
    """Return a table of the shortest and longest VIP outage per failover, by keepalived set-up and VIP count."""
    title = f"outages: median / largest of {len(found[0].outages)} failovers each, in turns"
    outages = terminal.figures("first VIP", "ratio", "last VIP", "ratio")
    table = terminal.table(Column("VIPs", justify="right"), "keepalived", *outages, title=title)
    theirs = {each.vips: each for each in found if each.contender == TUTORIAL}
    for each in sorted(found, key=lambda f: f.vips):
        row = [str(each.vips), each.contender]
        for ours, their in ((each.first, theirs[each.vips].first), (each.last, theirs[each.vips].last)):
            ratio = "" if each.contender == TUTORIAL else fraction(ours.median / their.median)
            row += [f"{ours.median:.0f} / {max(ours.values):.0f} ms", ratio]
        table.add_row(*row)
    return table


def machine() -> dict[str, Any]:
    """Describe the benchmark's machine, so that its timings can be interpreted."""
    pages = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")
    return {"cpus": os.cpu_count(), "memory_gib": round(pages / 2**30), "kernel": platform.release()}


def to_json(
    measures: Sequence[Measure],
    curve: Sequence[Claims],
    found: Sequence[Failovers],
    repetitions: int,
    versions: Mapping[str, str],
) -> dict[str, Any]:
    """Return all benchmark results as JSON-serializable data."""
    return {
        "ok": all(m.ok for m in measures),
        "repetitions": repetitions,
        "machine": machine(),
        "versions": dict(versions),
        "measures": [m.to_json() for m in measures],
        "curve": [c.to_json() for c in curve],
        "failovers": [f.to_json() for f in found],
    }
