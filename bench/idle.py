# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare the CPU, memory, processes and journal lines of idle routers with those of release 0.7.0."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from bench.provisioning import earlier_release
from bench.rig import COMMAND, ROOT, host
from bench.stats import Measure, Series, Unit

_RELEASE = "514825ec"
_BASELINE = "release 0.7.0"
ENGINE_UNITS = ("corosync", "pacemaker", "keepalived")
_NODES = ("vr1", "vr2", "vr3")
# Seconds: each timer fires in this time. Before it, a node has to calm down after the playbook's run.
_WATCHED, _SETTLING = "300", "90"
# The most CPU time, as a share of that of release 0.7.0.
_CPU_BUDGETS = {"standby": 0.5, "holder": 0.7}
_PROCESSES, _LINES = 100, 200
Usage = Mapping[str, Any]


def _build(lab: tuple[str, ...], checkout: Path, engine: str) -> Callable[[], dict[str, Usage]]:
    """Build three routers in a lab, and return a function that measures the holder and a standby."""
    host(*lab, "down")
    host(*lab, "up", "--topology", "customers", "--preinstalled")
    play = ("ansible-playbook", "site.yml", "-i", "inventory/lab-customers", "-e", f"cloudvip_engine={engine}")
    host(*lab, "run", "--", *play, cwd=checkout)
    script = (Path(__file__).parent / "usage.py").read_text(encoding="utf-8")
    holder = json.loads(host(*lab, "exec", _NODES[0], "--", COMMAND, "status", "--json"))["connections"]["holder"]
    nodes = {"standby": next(node for node in _NODES if node != holder), "holder": holder}

    def watch(node: str) -> Usage:
        return dict(json.loads(host(*lab, "exec", node, "--", "python3", "-IS", "-c", script, _SETTLING, _WATCHED)))

    def measure() -> dict[str, Usage]:
        with ThreadPoolExecutor() as pool:
            return dict(zip(nodes, pool.map(watch, nodes.values()), strict=True))

    return measure


def _total(usage: Usage, key: str, unit: Unit, of_engine: bool = False) -> Series:
    return Series((sum(value for name, value in usage[key].items() if (name in ENGINE_UNITS) == of_engine),), unit)


def _measures(engine: str, role: str, ours: Usage, theirs: Usage) -> Iterator[Measure]:
    title = f"idle {role}, {engine}"
    cpu, cpu_before = (_total(usage, "percent", "%") for usage in (ours, theirs))
    yield Measure(f"{title}: share of a core", _BASELINE, cpu, cpu_before, _CPU_BUDGETS[role])
    yield Measure("  the same", "the engine", cpu, _total(ours, "percent", "%", of_engine=True), None)
    for unit in sorted(ours["percent"].keys() - set(ENGINE_UNITS)):
        before = theirs["percent"].get(unit)
        now = Series((ours["percent"][unit],), "%")
        yield Measure(f"  {unit}", _BASELINE, now, Series((before,), "%") if before else None, None)
    memory, of_engine = (_total(ours, "megabytes", "MB", each) for each in (False, True))
    yield Measure(f"{title}: memory", "the engine", memory, of_engine, None)
    counts: tuple[tuple[str, Unit, int], ...] = (("processes", "/min", _PROCESSES), ("lines", "/h", _LINES))
    for key, per, budget in counts:
        count, count_before = (Series((usage[key],), per) for usage in (ours, theirs))
        name = f"{title}: {'journal lines' if key == 'lines' else key}"
        yield Measure(name, "", count, None, budget if role == "standby" else None)
        yield Measure("  the same", _BASELINE, count, count_before, None)


def idle(engine: str) -> list[Measure]:
    """Build routers with both versions, and watch them at the same time. Raises BenchError."""
    labs = {("lab", "--name", "now"): ROOT, ("lab",): earlier_release(_RELEASE)}
    try:
        with ThreadPoolExecutor() as pool:
            watches = list(pool.map(lambda lab: _build(lab, labs[lab], engine), labs))
            ours, theirs = pool.map(lambda measure: measure(), watches)
    finally:
        host("lab", "--name", "now", "down")
    return [measure for role in ours for measure in _measures(engine, role, ours[role], theirs[role])]
