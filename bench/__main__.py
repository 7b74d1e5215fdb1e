# SPDX-License-Identifier: GPL-3.0-or-later
"""The command behind `make bench`."""

from __future__ import annotations

import enum
import functools
import json
from dataclasses import dataclass, field
from pathlib import Path
from typing import Annotated

import typer
from rich.console import Console
from rich.markup import escape

from bench import (
    answers,
    aws,
    certainty,
    clusters,
    customers,
    decision,
    explain,
    failover,
    idle,
    load,
    measures,
    moves,
    plain,
    provisioning,
    report,
    routers,
    services,
    vips,
)
from bench.rig import CACHE, ROOT, BenchError, Rig, host
from bench.stats import Measure
from lab import running
from lab.control import LabError
from lab.terminal import stderr, step


class Part(enum.StrEnum):
    MOVER = "mover"
    FAILOVER = "failover"
    MOVES = "moves"
    ROUTERS = "routers"
    CUSTOMERS = "customers"
    EXPLAIN = "explain"
    SERVICES = "services"
    IDLE = "idle"
    IDLE_CUSTOMERS = "idle-customers"
    LOAD = "load"
    AWS = "aws"
    PLAIN = "plain"
    CERTAINTY = "certainty"
    PROVISIONING = "provisioning"
    DECISION = "decision"
    VIPS = "vips"
    CLUSTERS = "clusters"


@dataclass
class Results:
    """The results of the benchmark's parts that have run.

    `beyond` names the Debian packages that cloudvip's node agent uses, apart from its documented dependencies.
    """

    mover: list[Measure] = field(default_factory=list)
    curve: list[measures.Claims] = field(default_factory=list)
    beyond: list[str] = field(default_factory=list)
    failovers: list[failover.Failovers] = field(default_factory=list)
    moves: list[Measure] = field(default_factory=list)
    routers: list[Measure] = field(default_factory=list)
    customers: list[Measure] = field(default_factory=list)
    explain: list[Measure] = field(default_factory=list)
    services: list[Measure] = field(default_factory=list)
    idle: list[Measure] = field(default_factory=list)
    load: list[Measure] = field(default_factory=list)
    aws: list[Measure] = field(default_factory=list)
    plain: list[Measure] = field(default_factory=list)
    certainty: list[Measure] = field(default_factory=list)
    provisioning: list[Measure] = field(default_factory=list)
    decision: list[Measure] = field(default_factory=list)
    vips: list[Measure] = field(default_factory=list)
    clusters: list[Measure] = field(default_factory=list)
    versions: dict[str, str] = field(default_factory=dict)


def _measure_mover(results: Results, repetitions: int) -> None:
    rig = Rig()
    first, again = step("lab and cluster", rig.build)
    steady = measures.Window(rig)
    step("VIPs", rig.prepare)
    results.versions |= step("oci-cli, resource-agents", rig.install_baselines)
    curve = results.curve
    curve.append(step("claims at 0 ms", lambda: measures.claims(rig, repetitions, 0)))
    limited = step("claims with 1/8 of a core", lambda: measures.limited(rig, repetitions))
    many = step("claims of 32 VIPs", lambda: measures.many(rig, repetitions))
    monitor = step("monitors", lambda: measures.monitor(rig, repetitions))
    traffic = step("calls in steady state", lambda: measures.traffic(rig, steady))
    for latency in measures.LATENCIES_MS[1:]:
        work = functools.partial(measures.claims, rig, repetitions, latency)
        curve.append(step(f"claims at {latency} ms", work))
    packages, results.beyond = step("size and packages", lambda: measures.packages(rig))
    results.mover = [
        measures.first_put_measure("start to the first PUT, cached token", curve[0], 1 / 8),
        measures.first_put_measure("the same with 1/8 of a core", limited, 1 / 10),
        many, monitor, *traffic, measures.memory(curve[0]), measures.size(rig), packages,
        measures.another_run(first, again),
    ]  # fmt: skip


def _measure_failovers(results: Results, repetitions: int) -> None:
    pair = failover.Pair()
    step("lab and keepalived with each of the timers", pair.build)
    results.versions |= step("oci-cli on both nodes", pair.install)
    results.failovers = step("failovers", lambda: failover.failovers(pair, repetitions))


def _measure_plain(results: Results, repetitions: int, cuts: int) -> None:
    pair = plain.Plain()
    results.plain = step("monitors", lambda: plain.monitors(pair, repetitions))
    results.plain += step("power cuts", lambda: plain.failovers(pair, cuts))


def _measure_certainty(results: Results, cuts: int) -> None:
    pairs = certainty.Pairs()
    step("clusters with and without a quorum device and fencing", pairs.build)
    results.certainty = step("power cuts", lambda: certainty.failovers(pairs, cuts))


def _measure_against_release(results: Results, only: Part | None, runs: int, cuts: int) -> None:
    before = provisioning.Site([], step(provisioning.BASELINE, provisioning.earlier_release))
    now = provisioning.Site(["--name", "now"], ROOT)
    try:
        first_runs = step("first runs", lambda: provisioning.first_runs(before, now))
        if only is not Part.DECISION:
            results.provisioning = first_runs + step("runs", lambda: provisioning.provisioning(before, now, runs))
        if only is not Part.PROVISIONING:
            results.decision = step("takeovers", lambda: decision.takeovers(before, now, 10 * cuts))
            results.decision += step("power cuts", lambda: decision.failovers(before, now, cuts))
            results.decision += step("faults and moves with each engine", lambda: decision.engines(before, now, cuts))
    finally:
        host("lab", "--name", "now", "down")


def _measure_clusters(results: Results, number: int) -> None:
    step("cluster whose answers are kept", clusters.record)
    results.clusters = step(f"runs for 1, {clusters.FEW} and {number} clusters", lambda: clusters.replay(number))


def main(
    repetitions: Annotated[int, typer.Option(min=2, help="Runs of each contender; fewer than 10 prove little.")] = 10,
    failovers: Annotated[int, typer.Option(min=2, help="Failovers of each contender with 1, 3 and 10 VIPs.")] = 2,
    runs: Annotated[int, typer.Option(min=2, help="Runs of each playbook, planned move and fault of a service.")] = 4,
    many: Annotated[
        int, typer.Option("--clusters", min=3, max=answers.LARGEST, help="How many clusters the part `clusters` has.")
    ] = 20,
    only: Annotated[
        Part | None, typer.Option(help="Leave the other parts out. `clusters` only runs if it is named.")
    ] = None,
    output: Annotated[Path, typer.Option("--json", help="Where the results go as JSON.")] = CACHE / "results.json",
) -> None:
    """Measure cloudvip's node agent, failovers and playbooks in the lab, against other tools and earlier releases.

    Fails if a measurement exceeds its budget (the highest acceptable value).
    """
    results = Results()
    try:
        running.refuse_to_replace()
        CACHE.mkdir(parents=True, exist_ok=True)
        if only in (None, Part.MOVER):
            _measure_mover(results, repetitions)
        if only in (None, Part.FAILOVER):
            _measure_failovers(results, failovers)
        if only in (None, Part.MOVES):
            results.moves = step("planned moves", lambda: moves.moves(runs))
        if only in (None, Part.ROUTERS):
            results.routers = step("routers", lambda: routers.routers(runs))
        if only in (None, Part.CUSTOMERS):
            results.customers = step("customers", lambda: customers.customers(repetitions, runs))
        if only in (None, Part.EXPLAIN):
            results.explain = step("explain", lambda: explain.explain(runs))
        if only in (None, Part.SERVICES):
            results.services = step("misbehaving services", lambda: list(services.services(runs)))
        if only in (None, Part.IDLE):
            results.idle = step("idle routers", lambda: idle.idle("pacemaker") + idle.idle("keepalived"))
        if only in (None, Part.IDLE_CUSTOMERS):
            results.idle += step("idle routers with many customers", idle.with_many_customers)
        if only in (None, Part.LOAD):
            results.load = step("other programs' work", lambda: load.load("pacemaker") + load.load("keepalived"))
        if only in (None, Part.AWS):
            results.aws = step("AWS", lambda: aws.aws(runs))
        if only in (None, Part.PLAIN):
            _measure_plain(results, repetitions, failovers)
        if only in (None, Part.CERTAINTY):
            _measure_certainty(results, repetitions)
        if only in (None, Part.PROVISIONING, Part.DECISION):
            _measure_against_release(results, only, runs, repetitions)
        if only in (None, Part.VIPS):
            results.vips = step(f"{vips.FEW} and {vips.MANY} VIPs", lambda: vips.vips(runs))
        if only is Part.CLUSTERS:
            _measure_clusters(results, many)
        host("lab", "down")
    except (BenchError, LabError) as error:
        stderr.print(f"[red]bench:[/red] {escape(str(error))}", markup=True)
        raise typer.Exit(1) from error
    outages = failover.measures(results.failovers) if results.failovers else []
    others = [results.moves, results.routers, results.services, results.aws, results.plain, results.certainty]
    others += [results.provisioning, results.decision, results.idle, results.load, results.clusters]
    others += [results.customers, results.explain, results.vips]
    found = [measure for part in (results.mover, outages, *others) for measure in part]
    data = report.to_json(found, results.curve, results.failovers, repetitions, results.versions)
    output.write_text(json.dumps(data, indent=2) + "\n", encoding="utf-8")
    out = Console()
    out.width = max(out.width, 112)
    if results.mover:
        out.print(report.measures_table(results.mover))
        out.print(report.curve_table(results.curve))
    if results.beyond:
        out.print(f"packages beyond: {' '.join(results.beyond)}")
    if outages:
        out.print(report.measures_table(outages))
        out.print(report.failovers_table(results.failovers))
    for measured in filter(None, others):
        out.print(report.measures_table(measured))
    stderr.print(str(output), soft_wrap=True)
    if not data["ok"]:
        raise typer.Exit(1)


if __name__ == "__main__":
    typer.run(main)
