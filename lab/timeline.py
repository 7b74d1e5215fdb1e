# SPDX-License-Identifier: GPL-3.0-or-later
"""Convert the probe samples and journals of a failover test into the timeline that `lab.page` renders as HTML."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence

from lab import page, timing
from lab.probe import NS_PER_MS, NS_PER_S, Sample, Target, analyse
from lab.report import DrillReport, Kind, Record

WHAT: Mapping[Kind, str] = {
    "kill": "power cut of {}",
    "stop": "shutdown of {}",
    "freeze": "{} stood still",
    "hang": "all programs of {} stood still",
    "partition": "{} cut off from the other nodes",
    "linkdown": "an interface of {} unplugged",
    "move": "the engine moved the VIPs off {}",
}
# How much time before the fault the timeline shows.
_BEFORE_NS = 2 * NS_PER_S


def of_drill(record: Record, judged: DrillReport) -> page.Failover:
    """Return the timeline of a drill."""
    connections = [str(judged.connections)] if judged.connections else []
    return failover(
        WHAT[record.kind].format(record.node),
        record.samples,
        record.journal,
        wall=record.wall,
        began=record.fault_at,
        healed=record.heal_at,
        facts=(record.engine or "no cluster engine", f"topology {record.before.topology}", *connections),
        problems=judged.problems,
    )


def failover(
    what: str,
    samples: Mapping[Target, Sequence[Sample]],
    journal: Iterable[timing.Line],
    *,
    wall: float,
    began: int,
    healed: int,
    facts: tuple[str, ...] = (),
    problems: tuple[str, ...] = (),
) -> page.Failover:
    """Return the timeline of one injected fault. `wall` is its Unix time; `began` and `healed` are monotonic ns."""

    def ms(at: int) -> float:
        return (at - began) / NS_PER_MS

    measured = {target: analyse([s for s in found if s.sent >= began]) for target, found in samples.items()}
    lanes = tuple(
        page.Lane(
            target.name,
            target.address,
            tuple(page.Outage(ms(o.start), None if o.end is None else ms(o.end)) for o in measured[target].outages),
            # Only show which node answered for VIPs. A routed flow is answered by another client, not by a node.
            tuple(page.HolderPeriod(node, ms(start), ms(end)) for node, start, end in _holders(found, began))
            if target.kind == "vip"
            else (),
        )
        for target, found in samples.items()
    )
    return page.Failover(
        what=what,
        at=wall,
        lanes=lanes,
        journal=tuple(
            page.JournalLine(ms(line.t), line.node, line.program, line.message)
            for line in journal
            if line.t >= began and page.is_decision(line.program, line.message)
        ),
        end=max((ms(found[-1].sent) for found in samples.values() if found), default=0.0),
        healed=ms(healed),
        resolution=max((m.resolution_ms for m in measured.values()), default=0.0),
        facts=facts,
        problems=problems,
    )


def _holders(samples: Sequence[Sample], began: int) -> list[tuple[str, int, int]]:
    """Return (node, start, end) for each unbroken series of replies from one node."""
    runs: list[tuple[str, int, int]] = []
    whole = False
    for sample in samples:
        if sample.sent < began - _BEFORE_NS:
            continue
        if not sample.ok or sample.by is None:
            whole = False
            continue
        if whole and runs[-1][0] == sample.by:
            runs[-1] = (sample.by, runs[-1][1], sample.sent)
        else:
            runs.append((sample.by, sample.sent, sample.sent))
        whole = True
    return runs
