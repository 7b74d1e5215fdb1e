# SPDX-License-Identifier: GPL-3.0-or-later
"""`lab drill`, `lab probe` and `lab api`."""

from __future__ import annotations

import contextlib
import json
import os
import re
import signal
import sys
import threading
from dataclasses import asdict
from pathlib import Path
from typing import Annotated, Any

import typer
from rich.console import Console
from rich.table import Column, Table

from lab import drill as drills
from lab import page, terminal, timeline
from lab.cloud.faults import Effect, Service
from lab.connections import held
from lab.control import Control, Direction, Flow, LabError
from lab.probe import Measurement, Probe, Target, plan_targets
from lab.report import DrillReport, FlowOutcome, Kind, Record, VipOutcome

_UNITS = {"ms": 0.001, "s": 1.0, "m": 60.0, "": 1.0}


def parse_seconds(text: str) -> float:
    """Convert `20s`, `500ms`, `2m` or a plain number to seconds. Raises typer.BadParameter."""
    found = re.fullmatch(r"(\d+(?:\.\d+)?)(ms|s|m|)", text)
    if not found:
        raise typer.BadParameter(f"{text!r}: expected a duration like 20s, 500ms or 2m")
    return float(found[1]) * _UNITS[found[2]]


def new_file(path: Path | None) -> Path | None:
    """Check now that an output file can be written, rather than after a run of hours. Raises typer.BadParameter."""
    if path is not None and (path.is_dir() or not os.access(path.absolute().parent, os.W_OK)):
        raise typer.BadParameter(f"{path}: expected a file in a directory that exists and can be written to")
    return path


ReportFile = Annotated[
    Path | None, typer.Option("--report", metavar="FILE", callback=new_file, help="Write the result as an HTML page.")
]


def register(app: typer.Typer) -> None:
    app.command()(drill)
    app.command()(probe)
    app.add_typer(_api, name="api")


def _print_json(data: Any) -> None:
    sys.stdout.write(json.dumps(data, indent=2) + "\n")


# -- drill -------------------------------------------------------------------------------------------------------------


def drill(
    kind: Annotated[Kind, typer.Argument(help="The fault to inject into the holder of the VIPs.")],
    node: Annotated[str | None, typer.Option(help="Break this node instead of the holder.")] = None,
    interface: Annotated[str | None, typer.Option(help="linkdown: unplug this one (default: one with a VIP).")] = None,
    direction: Annotated[Direction, typer.Option(help="partition: which direction to cut.")] = "both",
    within: Annotated[str, typer.Option(help="How long recovery, and the return of the node, may take.")] = "60s",
    connections: Annotated[int, typer.Option(min=0, help="Hold this many TCP connections through the routers.")] = 0,
    as_json: Annotated[bool, typer.Option("--json")] = False,
    report_file: ReportFile = None,
) -> None:
    """Inject a fault into the node with the VIPs, measure clients' outage until all VIPs answer, and end the fault.

    kill: power cut. stop: orderly shutdown. freeze: the VM stalls. hang: userspace stops, the kernel still answers.
    partition: cut off from the other nodes. linkdown: a VNIC is unplugged. move: a clean move by the cluster engine.
    """
    seconds = parse_seconds(within)
    records: list[Record] = []
    with Control() as control, terminal.stderr.status("looking around") as spinner, contextlib.ExitStack() as stack:
        opened = stack.enter_context(held(_first_flow(control), connections)) if connections else None
        report = drills.run(
            kind,
            node,
            control=control,
            interface=interface,
            direction=direction,
            within=seconds,
            progress=spinner.update,
            keep=records.append,
        )
        if opened:
            spinner.update("listening on the connections")
            report = report.with_connections(opened.survival(seconds))
    if report_file:
        drawn = [timeline.of_drill(record, report) for record in records]
        report_file.write_text(page.page(f"Drill: {kind} {report.node}", drawn), encoding="utf-8")
    if as_json:
        _print_json(report.to_json())
    else:
        print_report(report, Console())
    if not report.ok:
        raise typer.Exit(1)


def _first_flow(control: Control) -> Flow:
    status = control.status()
    if not status.flows:
        raise LabError(f"--connections: topology {status.topology} has no clients that talk through the nodes")
    return status.flows[0]


def print_report(report: DrillReport, out: Console) -> None:
    """Print a drill's result as a table."""
    what = f"{report.kind} {report.node}" + (f" {report.interface}" if report.interface else "")
    title = f"drill: {what} ({report.engine or 'no cluster engine'})"
    times = terminal.figures("outage", "detection", "decision", "API", "data\nplane")
    table = terminal.table("what", Column("holder", no_wrap=True), Column("OCID", no_wrap=True), *times, title=title)
    for vip in report.vips:
        parts = vip.breakdown
        table.add_row(
            f"{vip.name} {vip.address}",
            f"{vip.holder_before or 'nobody'} → {vip.holder_moved or 'nobody'}",
            "same" if vip.same_id else "[red]changed[/red]",
            _outage(vip.outage_ms),
            _ms(parts.detection_ms),
            _ms(parts.decision_ms),
            _ms(parts.api_ms),
            _ms(parts.data_plane_ms),
        )
    for flow in report.flows:
        table.add_row(flow.name, "", "", _outage(flow.outage_ms))
    out.print(table)
    seen = sorted({v.breakdown.detected_by for v in report.vips if v.breakdown.detected_by})
    for line in seen:
        out.print(f"noticed by {line}", highlight=False, markup=False, soft_wrap=True)
    outcomes: list[VipOutcome | FlowOutcome] = [*report.vips, *report.flows]
    out.print(
        "Times in ms. An outage counts from the first lost packet, the four steps from the fault; packets were at "
        f"most {max(o.resolution_ms for o in outcomes):.0f} ms apart.",
        style="dim",
        highlight=False,
    )
    for outcome in outcomes:
        if outcome.healing_ms:
            out.print(f"Healing cost {outcome.name} another {outcome.healing_ms:.0f} ms.", highlight=False)
    if report.connections and report.connections.survived == report.connections.opened:
        out.print(f"{report.connections}.", highlight=False)
    if report.fenced:
        out.print(_fencing(report), highlight=False)
    for problem in report.problems:
        out.print(f"[red]problem:[/red] {problem}", highlight=False, soft_wrap=True)
    if report.ok:
        out.print("[green]All addresses are back, each on exactly one node, and the node has rejoined.[/green]")


def _fencing(report: DrillReport) -> str:
    """Return a sentence that names the fenced nodes and, if no VIP has moved, the node that kept the VIPs."""
    text = f"{' and '.join(report.fenced)} {'was' if len(report.fenced) == 1 else 'were'} fenced"
    kept = {v.holder_before if v.holder_before == v.holder_moved == v.holder_after else None for v in report.vips}
    if kept and None not in kept:
        text += f", {' and '.join(sorted(map(str, kept)))} kept the VIPs"
    return text + "."


def _ms(value: float | None) -> str:
    return "-" if value is None else f"{value:.0f}"


def _outage(value: float | None) -> str:
    return "[red]not over[/red]" if value is None else f"[bold]{value:.0f}[/bold]"


# -- probe -------------------------------------------------------------------------------------------------------------


def probe(
    duration: Annotated[str | None, typer.Option("--for", help="20s, 500ms, 2m (default: until Ctrl-C).")] = None,
    interval: Annotated[str, typer.Option(help="Time between two packets to a target.")] = "10ms",
    as_json: Annotated[bool, typer.Option("--json")] = False,
) -> None:
    """Probe every VIP and routed flow continuously, and report the lost packets. Ctrl-C ends it with the report."""
    seconds = None if duration is None else parse_seconds(duration)
    every = parse_seconds(interval)
    if every <= 0:
        raise typer.BadParameter(f"interval {interval!r}: expected more than 0")
    stop = threading.Event()
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda *_: stop.set())
    with Control() as control:
        targets = plan_targets(control.status())
    if not targets:
        raise LabError("nothing to probe: there is neither a floating address nor a flow")
    running = Probe(targets, interval_ms=every * 1000)
    with running, terminal.stderr.status(f"probing {', '.join(t.name for t in targets)}"):
        stop.wait(seconds)
    measured = {t: running.measure(t) for t in targets}
    if as_json:
        _print_json({"targets": [measurement_to_json(t, m) for t, m in measured.items()]})
    else:
        _print_measurements(measured)
    if any(m.duplicates for m in measured.values()):
        raise typer.Exit(1)


def measurement_to_json(target: Target, measured: Measurement) -> dict[str, Any]:
    """Return the probe results of one VIP or flow as JSON data, with the duration of each outage and of the longest."""
    longest = measured.longest
    return {
        **asdict(target),
        **asdict(measured),
        "longest_outage_ms": longest.ms if longest else 0.0,
        "outages": [{**asdict(o), "ms": o.ms} for o in measured.outages],
    }


def _print_measurements(measured: dict[Target, Measurement]) -> None:
    counts = terminal.figures("sent", "lost", "outages", "longest\nms")
    table = terminal.table("what", Column("address", no_wrap=True), *counts, "answered by")
    for target, result in measured.items():
        longest = result.longest
        hosts = " → ".join(result.hosts) or "nobody"
        if result.duplicates:
            hosts += f" [red]{len(result.duplicates)} packets answered twice[/red]"
        table.add_row(
            target.name, target.address, str(result.sent), str(result.lost), str(len(result.outages)),
            f"{longest.ms:.0f}" if longest else "0", hosts,
        )  # fmt: skip
    Console().print(table)


# -- api ---------------------------------------------------------------------------------------------------------------

_api = typer.Typer(help="Inject faults into the cloud's API.", no_args_is_help=True)


@_api.command()
def add(
    effect: Annotated[Effect | None, typer.Option(help="Default: status with --status, otherwise latency.")] = None,
    service: Annotated[Service | None, typer.Option(help="Only this service (default: all but the DNS).")] = None,
    method: Annotated[str | None, typer.Option(help="Only this HTTP method.")] = None,
    path: Annotated[str | None, typer.Option(help="Only paths that match this regular expression.")] = None,
    node: Annotated[str | None, typer.Option(help="Only requests of this node ('user': of everyone else).")] = None,
    status: Annotated[int | None, typer.Option(help="Answer with this HTTP status.")] = None,
    code: Annotated[str | None, typer.Option(help="The error code in the answer.")] = None,
    latency: Annotated[str, typer.Option(help="Delay each response by this long.")] = "0s",
    jitter: Annotated[str, typer.Option(help="Add a random delay of up to this long.")] = "0s",
    shift: Annotated[int | None, typer.Option(help="clock: set the API's clock this many seconds ahead.")] = None,
    lag: Annotated[int | None, typer.Option(help="iam_lag: seconds until a change of IAM takes effect.")] = None,
    delay: Annotated[float | None, typer.Option(help="slow_power, slow_turn: the delay in seconds.")] = None,
    count: Annotated[int | None, typer.Option(help="Affect this many requests (default: until cleared).")] = None,
    probability: Annotated[float, typer.Option(help="The share of requests to affect, from 0 to 1.")] = 1.0,
) -> None:
    """Make requests to the cloud fail: `lab api add --method PUT --path /privateIps --status 429 --count 3`."""
    fault = {
        "effect": effect or ("latency" if status is None else "status"),
        "service": service,
        "method": method,
        "path": path,
        "node": node,
        "status": status,
        "code": code,
        "latency_ms": parse_seconds(latency) * 1000,
        "jitter_ms": parse_seconds(jitter) * 1000,
        "shift_s": shift,
        "lag_s": lag,
        "delay_s": delay,
        "count": count,
        "probability": probability,
    }
    with Control() as control:
        _print_faults(control.add_fault({k: v for k, v in fault.items() if v is not None}))


@_api.command(name="list")
def list_(as_json: Annotated[bool, typer.Option("--json")] = False) -> None:
    """List the injected faults, and how many requests each has hit."""
    with Control() as control:
        faults = control.faults()
    if as_json:
        _print_json(faults)
    else:
        _print_faults(faults)


@_api.command()
def clear() -> None:
    """Remove all injected faults."""
    with Control() as control:
        control.clear_faults()


def _print_faults(faults: list[dict[str, Any]]) -> None:
    table = Table("id", "effect", "applies to", "details", "hits")
    for fault in faults:
        scope = [f"{k}={fault[k]}" for k in ("service", "method", "path", "node") if fault.get(k)]
        details = [
            f"{k}={fault[k]}"
            for k in ("status", "code", "latency_ms", "jitter_ms", "shift_s", "lag_s", "delay_s", "count")
            if fault.get(k) not in (None, 0)
        ]
        if fault["probability"] != 1:
            details.append(f"probability={fault['probability']}")
        table.add_row(
            fault["id"], fault["effect"], " ".join(scope) or "everything", " ".join(details), str(fault["hits"])
        )
    Console().print(table)
