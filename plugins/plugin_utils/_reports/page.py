# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Render failovers as one self-contained HTML file, without scripts or external resources.

The lab symlinks this file to draw its own drills without depending on the collection, so it may import only the
standard library. All times are in milliseconds since the fault was injected.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from html import escape
from time import gmtime, strftime


@dataclass(frozen=True)
class Outage:
    """An interval in which probes got no reply. `end` is None if it lasted until the measurement ended."""

    start: float
    end: float | None


@dataclass(frozen=True)
class HolderPeriod:
    """An interval in which a node held a VIP."""

    node: str
    start: float
    end: float


@dataclass(frozen=True)
class Lane:
    """One row of the timeline: the outages and holders of a VIP, or of a flow that is routed through the nodes."""

    name: str
    address: str
    outages: tuple[Outage, ...]
    held: tuple[HolderPeriod, ...] = ()


@dataclass(frozen=True)
class JournalLine:
    """A line of a node's journal."""

    at: float
    node: str
    program: str
    text: str


@dataclass(frozen=True)
class Failover:
    """One injected fault, with the outages and journal lines that followed.

    :param what: the fault, such as "power cut of vr1"
    :param at: the time of the fault, in seconds since the epoch
    :param facts: further phrases for the page's header, such as the engine
    :param healed: when the fault was undone; None for a momentary one
    :param end: when the last probe was sent
    :param resolution: the longest gap between two probes; a shorter outage may have been missed
    """

    what: str
    at: float
    lanes: tuple[Lane, ...]
    journal: tuple[JournalLine, ...]
    end: float
    healed: float | None = None
    resolution: float = 0.0
    facts: tuple[str, ...] = ()
    problems: tuple[str, ...] = ()


# Pairs of patterns (program, message) for the journal lines in which an engine or the agent detects or decides
# something.
_DECISIONS = (
    (re.compile(r"cloudvip"), re.compile(r"operation=")),
    (
        re.compile(r"corosync"),
        re.compile(r"A new membership|A processor failed|primary component"),
    ),
    # Every Pacemaker daemon logs a lost node, so take that line only from pacemaker-controld.
    (re.compile(r"pacemaker-controld"), re.compile(r"state is now|Result of (?!monitor operation .*: ok$)")),
    (re.compile(r"pacemaker-schedulerd"), re.compile(r"Actions?:|\* (Move|Recover|Start|Stop)")),
    (re.compile(r"Keepalived"), re.compile(r"Entering \w+ STATE", re.IGNORECASE)),
)
_MAX_LINES = 200
# Gap between two probes, in milliseconds, above which a measurement may have missed an outage that clients notice.
_COARSE = 100.0


def is_decision(program: str, text: str) -> bool:
    """Return whether a journal line records a detection or decision of the engine or the agent."""
    return any(who.match(program) and what.search(text) for who, what in _DECISIONS)


# The functions below write the page's headline: where the VIPs moved, and how long clients got no answer.


def longest(failover: Failover) -> float | None:
    """Return the duration of the longest outage in any lane, or None if an outage never ended."""
    outages = [outage for lane in failover.lanes for outage in lane.outages]
    if any(outage.end is None for outage in outages):
        return None
    return max((outage.end - outage.start for outage in outages if outage.end is not None), default=0.0)


def verdict(failover: Failover) -> str:
    """Summarize in one sentence where the VIPs moved and how long the outage was."""
    worst = longest(failover)
    if worst is None:
        unanswered = [lane.name for lane in failover.lanes if any(o.end is None for o in lane.outages)]
        return f"Not everything came back: no answer from {_listed(unanswered)}."
    if failover.resolution > max(_COARSE, worst / 2):
        # The probes were too far apart to measure the outage.
        apart = _duration(failover.resolution)
        client_view = f"how long clients got no answer is unknown: packets were up to {apart} apart"
    else:
        client_view = f"clients got no answer for {_duration(worst)} at most" if worst else "every packet was answered"
    moves = {(lane.held[0].node, lane.held[-1].node) for lane in failover.lanes if lane.held}
    moved = {(before, after) for before, after in moves if before != after}
    if len(moved) == 1:
        ((before, after),) = moved
        return f"The VIPs moved from {before} to {after}, and {client_view}."
    if moved:
        return f"The VIPs moved, and {client_view}."
    # The first and last holder are the same, but a frozen node may have lost the VIPs and got them back.
    wandered = any(held.node != lane.held[0].node for lane in failover.lanes for held in lane.held)
    return f"{'The VIPs moved and came back' if wandered else 'No VIP moved'}, and {client_view}."


def _listed(names: Sequence[str]) -> str:
    return ", ".join(names[:3]) + (f" and {len(names) - 3} more" if len(names) > 3 else "")


def _duration(ms: float) -> str:
    return f"{ms:.0f} ms" if ms < 10_000 else f"{ms / 1000:.1f} s"


# The code below renders the HTML page, with a timeline of each failover's outages and journal lines.


@dataclass(frozen=True)
class _Scale:
    """The time range that the timeline shows."""

    start: float
    end: float

    def at(self, ms: float) -> float:
        """Return the horizontal position of a time, in percent of the timeline's width."""
        return round(100 * (min(max(ms, self.start), self.end) - self.start) / (self.end - self.start), 3)

    def place(self, start: float, end: float) -> str:
        left = self.at(start)
        return f"left:{left}%;width:{round(self.at(end) - left, 3)}%"

    def ticks(self) -> Iterator[float]:
        """Yield four to eight round times for the axis labels."""
        step = 1.0
        while (self.end - self.start) / step > 8:
            step *= 2.5 if str(step).startswith("2") else 2
        at = step * -(-self.start // step)
        while at <= self.end:
            yield at
            at += step


def _scale(failover: Failover) -> _Scale:
    """Return the time range to draw: from just before the fault to just after the last outage or change of holder."""
    ends = [failover.end if o.end is None else o.end for lane in failover.lanes for o in lane.outages]
    ends += [held.start for lane in failover.lanes for held in lane.held[1:]]
    last = min(max(ends, default=0.0), failover.end)
    last = max(last, 200.0)
    return _Scale(-last / 8, max(last, min(last * 1.25, failover.end)))


def page(title: str, failovers: Sequence[Failover]) -> str:
    """Return the complete HTML document for one or more failovers."""
    single = len(failovers) == 1
    body = _figure(failovers[0], 1) if single else _series(failovers)
    head = _head(failovers[0]) if single else _summary(title, failovers)
    return (
        '<!doctype html>\n<html lang="en">\n<head>\n<meta charset="utf-8">\n'
        '<meta name="viewport" content="width=device-width, initial-scale=1">\n'
        # Block scripts and network requests, whatever a name or a journal line may contain.
        "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src 'unsafe-inline'\">\n"
        f"<title>{escape(title)}</title>\n<style>{_STYLE}</style>\n</head>\n<body>\n<main>\n{head}{body}</main>\n"
        "</body>\n</html>\n"
    )


def _is_success(failover: Failover) -> bool:
    return not failover.problems and longest(failover) is not None


def _head(failover: Failover) -> str:
    kind, mark = ("well", "All is well") if _is_success(failover) else ("bad", "Not all is well")
    facts = " · ".join(escape(fact) for fact in (failover.what, *failover.facts, _date(failover)))
    return (
        f'<header class="{kind}"><p class="mark">{mark}</p>\n'
        f"<h1>{escape(verdict(failover))}</h1>\n<p>{facts}</p></header>\n"
    )


def _date(failover: Failover) -> str:
    return strftime("%Y-%m-%d %H:%M:%S UTC", gmtime(failover.at))


def _summary(title: str, failovers: Sequence[Failover]) -> str:
    bad = sum(not _is_success(failover) for failover in failovers)
    times = [longest(failover) for failover in failovers]
    worst = max((time for time in times if time is not None), default=0.0)
    text = f"{bad} of {len(failovers)} ended badly" if bad else f"All {len(failovers)} ended well"
    return (
        f'<header class="{"bad" if bad else "well"}"><p class="mark">{escape(title)}</p>\n'
        f"<h1>{text}. The longest outage that ended took {_duration(worst)}.</h1></header>\n"
    )


def _series(failovers: Sequence[Failover]) -> str:
    """Return a collapsible row for each failover, which expands to its timeline."""
    times = [longest(failover) for failover in failovers]
    longest_time = max((time for time in times if time is not None), default=0.0) or 1.0
    parts = []
    for number, (failover, time) in enumerate(zip(failovers, times, strict=True), 1):
        is_success = _is_success(failover)
        width = 100 if time is None else round(100 * time / longest_time, 2)
        parts.append(
            f'<details class="{"well" if is_success else "bad"}"{"" if is_success else " open"}>\n<summary>'
            f'<span class="what"><b>{number}</b> {escape(failover.what)}</span>'
            f'<span class="bar"><i style="width:{width}%"></i></span>'
            f"<strong>{'not over' if time is None else _duration(time)}</strong></summary>\n"
            f"<p>{escape(verdict(failover))} {_date(failover)}</p>\n{_figure(failover, number)}</details>\n"
        )
    return "".join(parts)


def _figure(failover: Failover, number: int) -> str:
    scale = _scale(failover)
    nodes = list(
        dict.fromkeys([h.node for lane in failover.lanes for h in lane.held] + [i.node for i in failover.journal])
    )
    colours = {node: index % _COLOURS for index, node in enumerate(sorted(nodes))}
    problems = "".join(f"<li>{escape(problem)}</li>" for problem in failover.problems)
    lines = sorted(failover.journal, key=lambda line: line.at)
    shown = lines[:_MAX_LINES]
    return (
        (f'<ul class="problems">{problems}</ul>\n' if problems else "")
        + '<section class="lanes" aria-label="What clients saw">\n'
        + _axis(scale)
        + "".join(_lane(lane, failover, scale, colours) for lane in failover.lanes)
        + "".join(_journal_row(node, shown, scale, number, colours) for node in sorted({line.node for line in shown}))
        + "</section>\n"
        + _legend(failover, scale)
        + _journal(shown, len(lines) - len(shown), number, colours)
    )


def _axis(scale: _Scale) -> str:
    ticks = "".join(f'<span style="left:{scale.at(ms)}%">{_tick(ms)}</span>' for ms in scale.ticks())
    return f'<div class="row axis" aria-hidden="true"><div class="name"></div><div class="track">{ticks}</div></div>\n'


def _tick(ms: float) -> str:
    if ms == 0:
        return "0"
    return f"{ms:.0f} ms" if abs(ms) < 1000 else f"{ms / 1000:g} s"


def _marks(failover: Failover, scale: _Scale) -> str:
    times = [(0.0, "fault")]
    if failover.healed is not None and failover.healed < scale.end:
        times.append((failover.healed, "healed"))
    return "".join(f'<i class="{kind}" style="left:{scale.at(at)}%"></i>' for at, kind in times)


def _lane(lane: Lane, failover: Failover, scale: _Scale, colours: dict[str, int]) -> str:
    held = "".join(
        f'<span class="held h{colours[h.node]}" style="{scale.place(h.start, h.end)}">{escape(h.node)}</span>'
        for h in lane.held
        if h.end > scale.start and h.start < scale.end
    )
    bars = "".join(_bar(outage, failover, scale) for outage in lane.outages)
    ended = [o.end - o.start for o in lane.outages if o.end is not None]
    total = "not over" if len(ended) < len(lane.outages) else _duration(max(ended, default=0.0))
    text = "; ".join(f"no answer from {o.start:.0f} ms {_until(o)}" for o in lane.outages) or "every packet answered"
    holders = ", then ".join(h.node for h in lane.held)
    return (
        f'<div class="row"><div class="name"><b>{escape(lane.name)}</b> <span>{escape(lane.address)}</span></div>'
        f'<strong class="{"lost" if lane.outages else "none"}">{total}</strong>'
        f'<div class="track" role="img" aria-label="{escape(text + (f"; held by {holders}" if holders else ""))}">'
        f"{held}{bars}{_marks(failover, scale)}</div></div>\n"
    )


def _until(outage: Outage) -> str:
    return "on" if outage.end is None else f"to {outage.end:.0f} ms"


def _bar(outage: Outage, failover: Failover, scale: _Scale) -> str:
    end = failover.end if outage.end is None else outage.end
    wide = scale.at(end) - scale.at(outage.start) > _MIN_LABEL_WIDTH
    text = "not over" if outage.end is None else _duration(end - outage.start)
    return f'<span class="outage" style="{scale.place(outage.start, end)}">{f"<b>{text}</b>" if wide else ""}</span>'


def _journal_row(node: str, lines: Sequence[JournalLine], scale: _Scale, number: int, colours: dict[str, int]) -> str:
    """Return a timeline row with a dot for each of a node's journal lines. Lines that are too close share one dot."""
    links = []
    last = -_MIN_DOT_DISTANCE
    for index, line in enumerate(lines):
        at = scale.at(line.at)
        if line.node == node and scale.start <= line.at <= scale.end and at - last >= _MIN_DOT_DISTANCE:
            text = escape(f"{node}, {line.at:.0f} ms: {line.text}")
            links.append(f'<a href="#l{number}-{index}" title="{text}" aria-label="{text}" style="left:{at}%"></a>')
            last = at
    return (
        f'<div class="row notes h{colours[node]}"><div class="name">{escape(node)} <span>decided</span></div>'
        f'<div class="track">{"".join(links)}</div></div>\n'
    )


def _legend(failover: Failover, scale: _Scale) -> str:
    limit = f" Packets were at most {failover.resolution:.0f} ms apart." if failover.resolution else ""
    healed = ", the dotted line its end" if "healed" in _marks(failover, scale) else ""
    return (
        '<p class="legend"><span class="outage"></span> no answer. A coloured bar names the node that had the VIP. '
        f"The line at 0 is the disturbance{healed}. Each dot leads to what a node wrote.{limit}</p>\n"
    )


def _journal(lines: Sequence[JournalLine], more: int, number: int, colours: dict[str, int]) -> str:
    if not lines:
        return ""
    items = "".join(
        f'<li id="l{number}-{index}" class="h{colours[line.node]}"><time>{line.at:.0f} ms</time> '
        f"<b>{escape(line.node)}</b> <span>{escape(line.program)}</span> <code>{escape(line.text)}</code></li>\n"
        for index, line in enumerate(lines)
    )
    left = f"<p>{more} later lines are left out.</p>\n" if more else ""
    return f'<h2>What the nodes decided</h2>\n<ol class="journal">\n{items}</ol>\n{left}'


# Number of distinct node colours. With more nodes, the colours repeat.
_COLOURS = 6
# In percent of the timeline's width: the narrowest outage bar that gets a label, and the minimum distance of two dots.
_MIN_LABEL_WIDTH = 14.0
_MIN_DOT_DISTANCE = 2.0

_STYLE = """
:root { color-scheme: light dark; --page: #fff; --text: #1b2129; --soft: #5a6573; --line: #dde2e8; --track: #f1f4f7;
  --good: #137a46; --bad: #b3261e; --lost: #c8372d; --lost2: #a82a21;
  --h0: #cfe3f5; --h1: #fbe3b6; --h2: #cdebdd; --h3: #eed6e6; --h4: #dcdcf7; --h5: #e3e0d5;
  --d0: #1f6fb2; --d1: #a86a00; --d2: #12805c; --d3: #a2457f; --d4: #5b57bd; --d5: #6f6848; }
@media (prefers-color-scheme: dark) { :root { --page: #14181d; --text: #e8ecf1; --soft: #a3aebb; --line: #333c46;
  --track: #20262d; --good: #5fd39a; --bad: #ff8f85; --lost: #d9483d; --lost2: #b5382e;
  --h0: #1f4668; --h1: #5f4410; --h2: #1c5140; --h3: #5c3350; --h4: #3d3b73; --h5: #4a4634;
  --d0: #7cbcf0; --d1: #f0b54a; --d2: #62cfa6; --d3: #e59bcb; --d4: #aeabf5; --d5: #cfc7a2; } }
* { box-sizing: border-box; }
body { margin: 0; background: var(--page); color: var(--text); font: 1rem/1.5 system-ui, sans-serif; }
main { max-width: 72rem; margin: 0 auto; padding: 1.5rem 1rem 3rem; }
header { border-left: .4rem solid var(--good); padding-left: 1rem; margin-bottom: 2rem; }
header.bad { border-color: var(--bad); }
header p { margin: .2rem 0; color: var(--soft); }
header .mark { color: var(--good); font-weight: 600; }
header.bad .mark { color: var(--bad); }
h1 { font-size: clamp(1.3rem, 4vw, 2rem); line-height: 1.25; margin: .2rem 0 .4rem; text-wrap: balance; }
h2 { font-size: 1.15rem; margin: 2rem 0 .5rem; }
h1, .name, code, li { overflow-wrap: anywhere; }
.problems { color: var(--bad); padding-left: 1.2rem; }
.row { display: grid; grid-template-columns: 15rem 1fr 5.5rem; gap: 0 1rem; align-items: center; padding: .3rem 0; }
.row .track { grid-column: 2; grid-row: 1; }
.row strong { grid-column: 3; grid-row: 1; text-align: right; font-variant-numeric: tabular-nums; }
.row .name span { color: var(--soft); font-size: .9em; }
.none { color: var(--good); }
.track { position: relative; height: 2rem; background: var(--track); border-radius: .25rem; }
.track > * { position: absolute; top: 0; bottom: 0; }
.held { background: var(--h); font-size: .85rem; line-height: 2rem; padding-left: .5rem; overflow: hidden;
  white-space: nowrap; text-overflow: ellipsis; }
.outage { background: repeating-linear-gradient(135deg, var(--lost) 0 .4rem, var(--lost2) .4rem .8rem); min-width: 3px;
  color: #fff; text-align: center; line-height: 2rem; font-size: .9rem; overflow: hidden; white-space: nowrap; }
.fault, .healed { width: 0; border-left: 2px solid var(--text); }
.healed { border-left-style: dotted; }
.axis .track { background: none; height: 1.3rem; }
.axis span { transform: translateX(-50%); color: var(--soft); font-size: .8rem; white-space: nowrap; }
.notes .track { background: none; height: 1.2rem; border-bottom: 1px solid var(--line); border-radius: 0; }
.notes a { width: .8rem; height: .8rem; top: .2rem; margin-left: -.4rem; border-radius: 50%; background: var(--d); }
.legend { color: var(--soft); font-size: .9rem; }
.legend .outage { display: inline-block; width: 1.6rem; height: .8rem; vertical-align: baseline; }
.journal { list-style: none; padding: 0; margin: 0; font-size: .9rem; }
.journal li { border-left: .25rem solid var(--d); padding: .3rem .6rem; border-bottom: 1px solid var(--line); }
.journal li:target { background: var(--h); }
.journal time { display: inline-block; min-width: 5.5em; font-variant-numeric: tabular-nums; }
.journal span { color: var(--soft); }
code { font: .95em/1.4 ui-monospace, monospace; }
details { border-bottom: 1px solid var(--line); }
summary { display: grid; grid-template-columns: 1fr 12rem 5.5rem; gap: 0 1rem; align-items: center;
  padding: .5rem .3rem; cursor: pointer; }
summary .what::before { content: "\\25b8  "; color: var(--soft); }
details[open] > summary .what::before { content: "\\25be  "; }
summary strong { text-align: right; font-variant-numeric: tabular-nums; }
summary .bar { background: var(--track); height: .8rem; }
summary .bar i { display: block; height: 100%; background: var(--d0); }
.bad > summary .bar i { background: var(--lost); }
.bad > summary strong { color: var(--bad); }
:focus-visible { outline: 3px solid var(--d0); outline-offset: 2px; }
@media (max-width: 45rem) {
  .row { grid-template-columns: 1fr auto; }
  .row .track { grid-column: 1 / -1; grid-row: 2; }
  .row strong { grid-column: 2; }
  .axis .name { display: none; }
  .axis .track { grid-row: 1; }
  summary { grid-template-columns: 1fr auto; }
  summary .bar { grid-column: 1 / -1; grid-row: 2; }
}
@media print {
  * { print-color-adjust: exact; -webkit-print-color-adjust: exact; }
  main { max-width: none; padding: 0; }
  .row, .journal li, header { break-inside: avoid; }
}
""" + "".join(f".h{i} {{ --h: var(--h{i}); --d: var(--d{i}); }}\n" for i in range(_COLOURS))
