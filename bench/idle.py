# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare what idle routers use with the previous release, and that of many customers with that of few."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import yaml

from bench.measures import turns
from bench.provisioning import BASELINE, RELEASE_BUDGET, earlier_release
from bench.rig import CACHE, COMMAND, ROOT, host
from bench.routers import filtered_customers
from bench.stats import Measure, Series, Unit

ENGINE_UNITS = ("corosync", "pacemaker", "keepalived")
_NODES = ("vr1", "vr2", "vr3")
# Seconds for which a node is watched. Each timer fires in this time.
_WATCHED = "300"
# Seconds in which a node calms down after the playbook's run.
_SETTLING = "90"
_DOCTORS = 10
_PROCESSES = 100
_LINES = 200
_FEW, _MANY = 3, 2000
_MANY_BUDGET = 1.5
_BANS = """
nft 'add table ip bans; add set ip bans attackers { type ipv4_addr; flags interval; }'
nft 'add chain ip bans input { type filter hook input priority -10; }; add rule ip bans input ip saddr @attackers drop'
systemd-run --unit bench-bans sh -c '
    for n in $$(seq 9999); do nft add element ip bans attackers { 20.$$((n / 256)).$$((n % 256)).1 }; sleep 1; done'
"""
Usage = Mapping[str, Any]


class _Routers:
    """Three routers in a lab of their own. The constructor builds them. All methods raise BenchError."""

    def __init__(self, lab: tuple[str, ...], checkout: Path, engine: str, *options: str) -> None:
        self._lab = lab
        host(*lab, "down")
        host(*lab, "up", "--topology", "customers", "--preinstalled")
        play = ("ansible-playbook", "site.yml", "-i", "inventory/lab-customers", "-e", f"cloudvip_engine={engine}")
        host(*lab, "run", "--", *play, *options, cwd=checkout)
        holder = json.loads(self._run(_NODES[0], COMMAND, "status", "--json"))["connections"]["holder"]
        self._nodes = {"standby": next(node for node in _NODES if node != holder), "holder": holder}

    def watch(self) -> dict[str, Usage]:
        """Return the usage of the holder and of a standby."""
        with ThreadPoolExecutor() as pool:
            usages = pool.map(lambda node: self._python(node, "usage.py", _SETTLING, _WATCHED), self._nodes.values())
            return dict(zip(self._nodes, usages, strict=True))

    def doctor(self) -> float:
        """Return the CPU time in ms of `cloudvip doctor` on a standby."""
        return float(self._python(self._nodes["standby"], "timed.py", "-1", COMMAND, "doctor")["cpu"]) * 1000

    def start_banning(self) -> None:
        """Ban one more address each second, as a ban daemon does."""
        for node in self._nodes.values():
            self._run(node, "sh", "-ec", _BANS)

    def _run(self, node: str, *argv: str) -> str:
        return host(*self._lab, "exec", node, "--", *argv)

    def _python(self, node: str, script: str, *arguments: str) -> Usage:
        source = Path(__file__).with_name(script).read_text(encoding="utf-8")
        return dict(json.loads(self._run(node, "python3", "-IS", "-c", source, *arguments)))


def _total(usage: Usage, key: str, unit: Unit, of_engine: bool = False) -> Series:
    return Series((sum(value for name, value in usage[key].items() if (name in ENGINE_UNITS) == of_engine),), unit)


def _share(title: str, ours: Usage, theirs: Usage) -> Measure:
    cpu, cpu_before = (_total(usage, "percent", "%") for usage in (ours, theirs))
    return Measure(f"{title}: share of a core", BASELINE, cpu, cpu_before, RELEASE_BUDGET)


def _by_unit(ours: Usage, theirs: Usage, control: str) -> Iterator[Measure]:
    for unit in sorted(ours["percent"].keys() - set(ENGINE_UNITS)):
        other = theirs["percent"].get(unit)
        share = Series((ours["percent"][unit],), "%")
        yield Measure(f"  {unit}", control, share, Series((other,), "%") if other else None, None)


def _measures(title: str, is_standby: bool, ours: Usage, theirs: Usage) -> Iterator[Measure]:
    share = _share(title, ours, theirs)
    yield share
    yield Measure("  the same", "the engine", share.ours, _total(ours, "percent", "%", of_engine=True), None)
    yield from _by_unit(ours, theirs, BASELINE)
    memory, of_engine = (_total(ours, "megabytes", "MB", each) for each in (False, True))
    yield Measure(f"{title}: memory", "the engine", memory, of_engine, None)
    counts: tuple[tuple[str, Unit, int], ...] = (("processes", "/min", _PROCESSES), ("lines", "/h", _LINES))
    for key, per, budget in counts:
        count, count_before = (Series((usage[key],), per) for usage in (ours, theirs))
        name = f"{title}: {'journal lines' if key == 'lines' else key}"
        yield Measure(name, "", count, None, budget if is_standby else None)
        yield Measure("  the same", BASELINE, count, count_before, None)


def _doctors(title: str, now: _Routers, before: _Routers) -> Measure:
    ours: list[float] = []
    theirs: list[float] = []
    turns(_DOCTORS, lambda: ours.append(now.doctor()), lambda: theirs.append(before.doctor()))
    series = Series(tuple(ours), "ms"), Series(tuple(theirs), "ms")
    return Measure(f"CPU of doctor, {title}", BASELINE, *series, RELEASE_BUDGET)


def _compare(engine: str, now: _Routers, before: _Routers, pool: ThreadPoolExecutor) -> Iterator[Measure]:
    ours, theirs = pool.map(_Routers.watch, (now, before))
    for role in ours:
        yield from _measures(f"idle {role}, {engine}", role == "standby", ours[role], theirs[role])
    yield _doctors(engine, now, before)

    now.start_banning()
    before.start_banning()
    ours, theirs = pool.map(_Routers.watch, (now, before))
    for role in ours:
        yield _share(f"{role} with a ban a second, {engine}", ours[role], theirs[role])
    yield _doctors(f"a ban a second, {engine}", now, before)


def idle(engine: str) -> list[Measure]:
    """Build routers with both versions, and watch them at the same time. Raises BenchError."""
    labs = {("lab", "--name", "now"): ROOT, ("lab",): earlier_release()}
    try:
        with ThreadPoolExecutor() as pool:
            now, before = pool.map(lambda lab: _Routers(lab, labs[lab], engine), labs)
            return list(_compare(engine, now, before, pool))
    finally:
        host("lab", "--name", "now", "down")


def _with_customers(lab: tuple[str, ...], count: int) -> _Routers:
    settings = ROOT / "inventory/lab-customers/group_vars/vrouters.yml"
    vips = yaml.safe_load(settings.read_text(encoding="utf-8"))["cloudvip_vips"]
    vips[1]["networks"] += filtered_customers(count)
    file = CACHE / f"customers-{count}.yml"
    file.write_text(yaml.safe_dump({"cloudvip_vips": vips}), encoding="utf-8")
    return _Routers(lab, ROOT, "keepalived", "-e", f"@{file}")


def with_many_customers() -> list[Measure]:
    """Build routers with many and with few filtered customers, and watch them at the same time. Raises BenchError.

    The engine is keepalived, because the CPU of Pacemaker's monitors would hide a part of the difference.
    """
    labs = {("lab", "--name", "now"): _MANY, ("lab",): _FEW}
    try:
        with ThreadPoolExecutor() as pool:
            clusters = list(pool.map(lambda lab: _with_customers(lab, labs[lab]), labs))
            many, few = pool.map(_Routers.watch, clusters)
    finally:
        host("lab", "--name", "now", "down")
    measures = []
    for role in many:
        title = f"idle {role} with {_MANY:,} customers: share of a core"
        ours, control = (_total(usage[role], "percent", "%") for usage in (many, few))
        measures.append(Measure(title, f"{_FEW} customers", ours, control, _MANY_BUDGET))
        measures += _by_unit(many[role], few[role], f"{_FEW} customers")
    return measures
