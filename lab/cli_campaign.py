# SPDX-License-Identifier: GPL-3.0-or-later
"""The command `lab campaign`, which injects random faults and checks that the cluster recovers."""

from __future__ import annotations

import json
import secrets
import shlex
import sys
import time
from pathlib import Path
from typing import Annotated

import typer
from rich.console import Console

from lab import page
from lab.campaign import rounds
from lab.campaign.history import history
from lab.campaign.model import EngineName
from lab.campaign.pair import Cloud, Pair
from lab.campaign.player import Player
from lab.campaign.rounds import Outcome
from lab.cli_drill import ReportFile, parse_seconds
from lab.control import Control
from lab.playbooks import Playbooks
from lab.terminal import stderr


def register(app: typer.Typer) -> None:
    app.command()(campaign)


def campaign(
    count: Annotated[int, typer.Option(min=1, help="How many faults, or steps of a history.")] = 20,
    seed: Annotated[int | None, typer.Option(help="Replay the campaign of this seed (default: a new one).")] = None,
    first: Annotated[int, typer.Option(min=1, help="Begin with the fault of this number.")] = 1,
    within: Annotated[str, typer.Option(help="How long it may take until all is well again after a fault.")] = "120s",
    save: Annotated[Path | None, typer.Option(help="Where to save the details of a failure.")] = None,
    as_json: Annotated[bool, typer.Option("--json", help="One JSON object for each fault.")] = False,
    report_file: ReportFile = None,
    play: Annotated[
        str, typer.Option(help="The arguments of ansible-playbook that built the cluster, for runs between faults.")
    ] = "",
    engine: Annotated[
        EngineName | None,
        typer.Option(help="Replace the lab with a pair that has this engine, and play a history on it."),
    ] = None,
    cloud: Annotated[Cloud | None, typer.Option(help="The cloud of that pair.", show_default="oci")] = None,
    keep_going: Annotated[
        bool, typer.Option("--keep-going", help="After a failed step of a history, restart the pair and go on.")
    ] = False,
) -> None:
    """Inject random faults into nodes and the cloud, alone and together. The cluster must recover by itself.

    Recovered means: every VIP keeps its OCID, is delivered to one node, is configured only there, and answers; all
    nodes are online; and no failed action needs a manual cleanup.

    With --engine, faults overlap with each other and with operators' actions. After each fault or action, clients must
    be served within the failover timers plus 60 s if any node could serve them. Whenever the cluster reports "All is
    well", the active node's power is cut, and clients must be served then too.
    """
    if engine and (play or report_file):
        raise typer.BadParameter("--play and --report do not go with --engine")
    if not engine and (cloud or keep_going):
        raise typer.BadParameter("--cloud and --keep-going need --engine")
    seconds = parse_seconds(within)
    seed = secrets.randbelow(1_000_000) if seed is None else seed
    evidence = save or Path.cwd() / f"campaign-{seed}-{time.strftime('%Y%m%dT%H%M%S')}"
    numbers = range(first, first + count)
    if engine:
        _play_history(seed, numbers, engine, cloud or "oci", evidence, seconds, keep_going=keep_going, as_json=as_json)
        return
    replay = f"lab campaign --seed {seed}{play and f' --play {shlex.quote(play)}'}"
    stderr.print(f"seed {seed}: `{replay} --first {first} --count {count}` replays it")
    outcomes: list[Outcome] = []
    drawn: list[page.Failover] | None = [] if report_file else None
    with Control() as control:
        for outcome in rounds.run(
            seed, numbers, control=control, evidence=evidence, within=seconds, draw_in=drawn,
            playbooks=Playbooks(shlex.split(play)) if play else None,
        ):  # fmt: skip
            outcomes.append(outcome)
            # Rewrite the HTML report after each fault, because the command runs for hours and may be interrupted.
            if report_file and drawn:
                report_file.write_text(page.page(f"Campaign with seed {seed}", drawn), encoding="utf-8")
            _print(outcome, numbers[-1], as_json)
    well = [o.well_after for o in outcomes if o.well_after is not None]
    if well:
        stderr.print(
            f"{len(well)} faults ended well, the longest {max(well):.0f} s after its healing; "
            f"in {sum(o.holder_after != o.holder_before for o in outcomes)} of them the addresses moved"
        )
    if outcomes[-1].problems:
        number = outcomes[-1].strike.number
        stderr.print(f"[red]stopped:[/red] fault {number}; `{replay} --first {number} --count 1` repeats it")
        stderr.print(f"what is known of it is in {evidence}")
        raise typer.Exit(1)


def _play_history(
    seed: int,
    numbers: range,
    engine: EngineName,
    cloud: Cloud,
    evidence: Path,
    within: float,
    *,
    keep_going: bool,
    as_json: bool,
) -> None:
    replay = f"lab campaign --engine {engine} --cloud {cloud} --seed {seed} --first {numbers[0]} --count {len(numbers)}"
    stderr.print(f"seed {seed}: `{replay}` replays it; building the pair", soft_wrap=True)
    results = []
    with Control() as control:
        pair = Pair(control, engine, cloud)
        pair.build()
        episodes = history(seed, numbers, engine, cloud=cloud == "oci")
        for result in Player(pair, evidence, within).play(episodes, keep_going=keep_going):
            results.append(result)
            typer.echo(json.dumps(result.to_json()) if as_json else f"{time.strftime('%T')} {result}")
    verdicts = [result.verdict for result in results if result.step.action == "verdict"]
    well = sum(text.startswith("All is well") for text in verdicts)
    cuts = sum(result.power_cut for result in results)
    stderr.print(f"{len(verdicts)} verdicts asked; {well} were well; {cuts} power cuts followed")
    if failed := [str(result.number) for result in results if result.problems]:
        stderr.print(f"[red]failed steps:[/red] {', '.join(failed)}; the journals are in {evidence}")
        raise typer.Exit(1)
    waits = [result.seconds for result in results if result.could_serve]
    stderr.print(f"{len(results)} steps passed; {len(waits)} required service, which took {max(waits):.0f} s at most")


def _print(outcome: Outcome, last: int, as_json: bool) -> None:
    if as_json:
        sys.stdout.write(json.dumps(outcome.to_json()) + "\n")
        sys.stdout.flush()
        return
    out = Console(highlight=False, soft_wrap=True)
    round_ = outcome.strike
    verdict = "[red]not well[/red]" if outcome.problems else f"[green]well[/green] after {outcome.well_after:.1f} s"
    moved = f"{outcome.holder_before} → {outcome.holder_after or 'nobody'}"
    outage = "outage not over" if outcome.outage_ms is None else f"outage {outcome.outage_ms:.0f} ms"
    what = f"{round_} ({outcome.node})" if outcome.node else f"{round_}"
    out.print(f"{round_.number}/{last} {what}: {verdict}, {moved}, {outage}")
    for problem in outcome.problems:
        out.print(f"  [red]problem:[/red] {problem}")
