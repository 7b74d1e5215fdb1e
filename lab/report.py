# SPDX-License-Identifier: GPL-3.0-or-later
"""Evaluate a drill's observations: the outage of each VIP and flow, and the problems that remain."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from typing import Any, Literal

from lab.connections import Survival
from lab.control import Direction, FloatingIp, Status
from lab.fabric.plan import port_name
from lab.probe import (
    Measurement,
    Outage,
    Sample,
    Target,
    analyse,
)
from lab.timing import Breakdown, Line, breakdown

Kind = Literal["kill", "stop", "freeze", "hang", "partition", "linkdown", "move"]


@dataclass(frozen=True)
class VipOutcome:
    """A failover drill's result for one VIP.

    `holder_*` are node names, `id_*` are the VIP's OCIDs, and `configured_on` lists the nodes that have it on an
    interface. `outage_ms` is the longest outage that began while the fault lasted, or None if it did not end.
    `healing_ms` is the longest outage after the fault was ended.
    """

    name: str
    address: str
    id_before: str
    id_after: str | None
    holder_before: str | None
    holder_moved: str | None
    holder_after: str | None
    configured_on: tuple[str, ...]
    outage_ms: float | None
    healing_ms: float
    lost: int
    duplicates: int
    resolution_ms: float
    breakdown: Breakdown

    @property
    def same_id(self) -> bool:
        return self.id_before == self.id_after


@dataclass(frozen=True)
class FlowOutcome:
    name: str
    outage_ms: float | None
    healing_ms: float
    lost: int
    duplicates: int
    resolution_ms: float


@dataclass(frozen=True)
class DrillReport:
    """The result of a drill.

    `recovered`: all targets answered again while the fault lasted. `rejoined`: the node returned to the cluster, and
    all targets still answered. `problems` is empty if the drill has passed. `fenced`: the nodes that the cluster
    powered off.
    """

    kind: Kind
    node: str
    interface: str | None
    direction: Direction | None
    engine: str | None
    recovered: bool
    rejoined: bool
    vips: tuple[VipOutcome, ...]
    flows: tuple[FlowOutcome, ...]
    problems: tuple[str, ...] = field(default=())
    fenced: tuple[str, ...] = ()
    connections: Survival | None = None

    def with_connections(self, survival: Survival) -> DrillReport:
        """Return a copy of the report with the survival of the TCP connections that were held open."""
        lost = (f"only {survival}",) if survival.survived < survival.opened else ()
        return replace(self, connections=survival, problems=(*self.problems, *lost))

    @property
    def ok(self) -> bool:
        return not self.problems

    def to_json(self) -> dict[str, Any]:
        return {"ok": self.ok, **asdict(self)}


@dataclass(frozen=True)
class Record:
    """A drill's raw observations, which `report` evaluates. Times are monotonic ns; `samples` are by target.

    `wall` is the time of the fault in seconds since the epoch.
    """

    kind: Kind
    node: str
    interface: str | None
    direction: Direction | None
    engine: str | None
    wall: float
    fault_at: int
    heal_at: int
    recovered: bool
    rejoined: bool
    before: Status
    moved: Status
    after: Status
    samples: Mapping[Target, Sequence[Sample]]
    events: Sequence[Mapping[str, Any]]
    journal: Sequence[Line]
    configured: Mapping[str, frozenset[str]]
    """The addresses on each node's interfaces after the drill. Unreachable nodes are missing."""


def report(record: Record) -> DrillReport:
    """Evaluate a drill's observations, and return its report."""
    ids_before = {ip.address: ip for ip in record.before.floating}
    vips = []
    flows = []
    for target, samples in record.samples.items():
        measured = analyse([s for s in samples if s.sent >= record.fault_at])
        if target.kind == "vip":
            vips.append(_vip_outcome(record, target, measured, ids_before[target.address]))
        else:
            outage = _longest(measured.outages, record.fault_at, record.heal_at)
            flows.append(
                FlowOutcome(
                    target.name, _ms(outage), _healing(measured, record), measured.lost, len(measured.duplicates),
                    measured.resolution_ms,
                )
            )  # fmt: skip
    return DrillReport(
        record.kind, record.node, record.interface, record.direction, record.engine, record.recovered, record.rejoined,
        tuple(vips), tuple(flows), tuple(_problems(record, vips, flows)),
        fenced(record.kind, record.node, record.events),
    )  # fmt: skip


def fenced(kind: Kind, node: str, events: Iterable[Mapping[str, Any]]) -> tuple[str, ...]:
    """Return the nodes that were powered off in `events`, except the one that the drill itself switched off."""
    off = {event["node"] for event in events if event["kind"] == "power" and event["state"] == "STOPPED"}
    return tuple(sorted(off - {node} if kind in ("kill", "stop") else off))


def _vip_outcome(record: Record, target: Target, measured: Measurement, before: FloatingIp) -> VipOutcome:
    moved = _by_address(record.moved, target.address)
    after = _by_address(record.after, target.address)
    holder = record.moved.holder(moved) if moved else None
    outage = _longest(measured.outages, record.fault_at, record.heal_at)
    interfaces = [v.interface for n in record.moved.nodes if n.name == holder for v in n.vnics]
    return VipOutcome(
        name=target.name,
        address=target.address,
        id_before=before.id,
        id_after=after.id if after else None,
        holder_before=record.before.holder(before),
        holder_moved=holder,
        holder_after=record.after.holder(after) if after else None,
        configured_on=tuple(sorted(n for n, addresses in record.configured.items() if target.address in addresses)),
        outage_ms=_ms(outage),
        healing_ms=_healing(measured, record),
        lost=measured.lost,
        duplicates=len(measured.duplicates),
        resolution_ms=measured.resolution_ms,
        breakdown=breakdown(
            fault_at=record.fault_at,
            holder=holder,
            private_ip_id=before.id,
            ports=frozenset(port_name(holder, i) for i in interfaces) if holder else frozenset(),
            events=record.events,
            journal=record.journal,
            answered_at=outage.end if outage else None,
        ),
    )


def _by_address(status: Status, address: str) -> FloatingIp | None:
    return next((ip for ip in status.floating if ip.address == address), None)


def _longest(outages: Iterable[Outage], since: int, until: int) -> Outage | None:
    return max((o for o in outages if since <= o.start < until), key=lambda o: o.ms, default=None)


def _ms(outage: Outage | None) -> float | None:
    """Return an outage's duration in ms: 0 if there was none, and None if it did not end."""
    if outage is None:
        return 0.0
    return None if outage.end is None else outage.ms


def _healing(measured: Measurement, record: Record) -> float:
    return max((o.ms for o in measured.outages if o.start >= record.heal_at), default=0.0)


def _problems(record: Record, vips: Sequence[VipOutcome], flows: Sequence[FlowOutcome]) -> Iterable[str]:
    if not record.recovered:
        yield f"not everything answered again before {record.node} was healed"
    if not record.rejoined:
        yield f"{record.node} did not come back, or not everything went on answering when it did"
    for vip in vips:
        if not vip.same_id:
            yield f"{vip.name}: {vip.address} was {vip.id_before} and is {vip.id_after}"
        if vip.configured_on != ((vip.holder_after,) if vip.holder_after else ()):
            on = ", ".join(vip.configured_on) or "no node"
            yield f"{vip.name}: {vip.address} is delivered to {vip.holder_after or 'nobody'}, configured on {on}"
    outcomes: Iterable[VipOutcome | FlowOutcome] = (*vips, *flows)
    for outcome in outcomes:
        if outcome.duplicates:
            yield f"{outcome.name}: {outcome.duplicates} packets were answered by two hosts"
    silent = sorted({n.name for n in record.after.nodes} - set(record.configured))
    if silent:
        yield f"could not look at the interfaces of {', '.join(silent)}"
