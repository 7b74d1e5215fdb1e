# SPDX-License-Identifier: GPL-3.0-or-later
"""Inject random faults, generated from a seed, in separate rounds. After each, the cluster must recover by itself.

Each round starts probing the VIPs, injects faults into the cloud or a node, waits, ends the faults, and waits until the
cluster is healthy, as `observer.problems` defines it. If the cluster does not recover, the run ends and saves the
nodes' journals and state.
"""

from __future__ import annotations

import contextlib
import random
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from pathlib import Path
from typing import Any, Literal, Protocol, get_args

from lab import engines
from lab.campaign.evidence import save_evidence
from lab.campaign.observer import Observer
from lab.clock import Clock
from lab.control import Direction, LabError, Status
from lab.drill import HEAL, Controller, Prober, journals
from lab.engines import Engine
from lab.page import Failover
from lab.playbooks import Playbooks, Work
from lab.probe import NS_PER_S, Probe, Target, analyse, plan_targets
from lab.report import Kind
from lab.shell import Exec, exec_in
from lab.timeline import failover

Victim = Literal["holder", "other"]

_KINDS: tuple[Kind, ...] = ("kill", "freeze", "hang", "partition", "linkdown", "stop", "move")
# If playbook rounds are enabled, every 50th round runs playbooks instead of injecting a fault. They are rare because
# they take minutes.
_WORK_EVERY = 50
_STATUSES = (400, 401, 404, 409, 412, 429, 429, 500, 503)


class FaultInjector(Controller, Protocol):
    """The methods of the lab daemon's client (lab.control.Control) that the fault-injection rounds use."""

    def add_fault(self, fault: Mapping[str, Any]) -> list[dict[str, Any]]: ...

    def clear_faults(self) -> None: ...


@dataclass(frozen=True)
class Round:
    """One round of fault injection: a fault of a node (`kind`), of the cloud (`faults`) or of both, for `seconds`.

    If `work` is set, the round runs playbooks instead. `which` is a random number that picks the standby node or the
    interface to break, where there are several.
    """

    number: int
    kind: Kind | None
    victim: Victim
    which: int
    direction: Direction
    seconds: float
    cloud_heals_first: bool
    faults: tuple[Mapping[str, Any], ...]
    work: Work | None = None

    @property
    def affects_node(self) -> bool:
        """Whether the round affects a node, rather than only the cloud."""
        return self.kind is not None or self.work == "leave"

    def __str__(self) -> str:
        if self.work == "rerun":
            return "another run of the playbook"
        if self.work == "leave":
            return f"removed from the cluster for {self.seconds:.1f} s, {self.victim}"
        what = [" ".join(f"{k}={v}" for k, v in fault.items()) for fault in self.faults]
        if self.kind:
            direction = f" {self.direction}" if self.kind == "partition" else ""
            what.insert(0, f"{self.kind}{direction} {self.victim}")
        return f"{' + '.join(what)} for {self.seconds:.1f} s"


def draw(seed: int, number: int, *, cloud: bool = True, work: bool = False) -> Round:
    """Generate the random faults of one round. They depend only on the seed and `number`, not on earlier rounds.

    :param cloud: whether to inject faults into the cloud's API too
    :param work: whether some rounds run playbooks
    """
    chance = random.Random(f"{seed}/{number}")
    sort = chance.choices(["node", "cloud", "both"], [4, 2, 4])[0] if cloud else "node"
    round_ = Round(
        number=number,
        kind=None if sort == "cloud" else chance.choice(_KINDS),
        victim="holder" if chance.random() < 0.8 else "other",
        which=chance.randrange(1000),
        direction=chance.choice(get_args(Direction)),
        # Durations range from a glitch that must not cause a failover to an outage that outlasts the takeover.
        seconds=round(chance.choice([chance.uniform(0.2, 2), chance.uniform(2, 8), chance.uniform(8, 20)]), 1),
        cloud_heals_first=chance.random() < 0.5,
        faults=() if sort == "node" else tuple(cloud_fault(chance) for _ in range(chance.choice([1, 1, 2]))),
    )
    if not work or number % _WORK_EVERY:
        return round_
    return replace(round_, kind=None, faults=(), work="leave" if number % (2 * _WORK_EVERY) else "rerun")


def cloud_fault(chance: random.Random) -> dict[str, Any]:
    """Generate a random fault of the cloud's services, in the format of `Control.add_fault`."""
    service = chance.choice(["api", "api", "api", "imds", "federation", "dns", None])
    effect = chance.choice(["latency", "status", "drop", "hang", "apply_then_fail", "clock"])
    if effect == "clock":
        # Clock skews: a small one, one that the API rejects, and one longer than a token's lifetime.
        return {"effect": effect, "shift_s": chance.choice([90, 400, 7200]) * chance.choice([1, -1])}
    fault: dict[str, Any] = {
        "effect": effect,
        "service": service,
        "method": chance.choice(["PUT", "GET", None]) if service == "api" else None,
        "probability": chance.choice([1.0, 1.0, 0.7, 0.3]),
        "count": chance.choice([None, None, 1, 2, 5]),
    }
    if effect == "status" or (effect == "apply_then_fail" and chance.random() < 0.5):
        fault["status"] = chance.choice(_STATUSES)
    if effect == "latency" or chance.random() < 0.3:
        fault["latency_ms"] = chance.choice([50, 150, 1000, 5000, 15000])
        fault["jitter_ms"] = chance.choice([0, 100, 2000])
    return {key: value for key, value in fault.items() if value is not None}


# -- the campaign ------------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class Outcome:
    """The result of one round of fault injection.

    `strike` is the round itself; the JSON output uses that name as a key.

    `well_after` is the seconds from the end of the fault until the cluster was healthy, or None if it did not recover.
    `outage_ms` is the longest outage of any VIP or routed flow, or None if an outage did not end.
    """

    strike: Round
    node: str
    holder_before: str
    holder_after: str | None
    well_after: float | None
    outage_ms: float | None
    problems: tuple[str, ...] = ()

    def to_json(self) -> dict[str, Any]:
        return {"ok": not self.problems, **asdict(self)}


def run(
    seed: int,
    numbers: Sequence[int],
    *,
    control: FaultInjector,
    evidence: Path,
    within: float = 120.0,
    exec_on: Exec = exec_in,
    probe_of: Callable[[Sequence[Target]], Prober] = Probe,
    clock: Clock | None = None,
    draw_in: list[Failover] | None = None,
    playbooks: Playbooks | None = None,
) -> Iterator[Outcome]:
    """Run the fault-injection rounds with these numbers. Stop at the first failure, and save its logs in `evidence`.

    `within`: the seconds that the cluster has to recover. `draw_in`: a list that receives each round's timeline for the
    HTML report. `playbooks`: enables the rounds that run them. Raises LabError if the cluster is not healthy at the
    start, or if a playbook fails.
    """
    campaign = _Campaign(control, exec_on, clock or Clock(), within, probe_of, evidence, draw_in, playbooks)
    return campaign.run(seed, numbers)


class _Campaign:
    def __init__(
        self,
        control: FaultInjector,
        exec_on: Exec,
        clock: Clock,
        within: float,
        probe_of: Callable[[Sequence[Target]], Prober],
        evidence: Path,
        draw_in: list[Failover] | None,
        playbooks: Playbooks | None,
    ) -> None:
        self._control = control
        self._exec = exec_on
        self._clock = clock
        self._within = within
        self._probe_of = probe_of
        self._evidence = evidence
        self._draw_in = draw_in
        self._playbooks = playbooks
        self._observer = Observer(control, {}, exec_on, clock)

    def run(self, seed: int, numbers: Sequence[int]) -> Iterator[Outcome]:
        before = self._control.status()
        ids = {ip.address: ip.id for ip in before.floating}
        if not ids:
            raise LabError("there is no floating address: set up a cluster on the nodes first")
        self._observer = Observer(self._control, ids, self._exec, self._clock)
        # Clear leftover faults, whose effects would be blamed on the first round.
        self._control.clear_faults()
        with _probing(self._probe_of(plan_targets(before))) as prober:
            wrong = self._observer.wait(prober, self._within)
        if wrong:
            raise LabError(f"no campaign: before any fault, {'; '.join(wrong)}")
        for number in numbers:
            outcome = self._run_round(draw(seed, number, cloud=before.cloud == "oci", work=bool(self._playbooks)))
            yield outcome
            if outcome.problems:
                return

    def _run_round(self, round_: Round) -> Outcome:
        before = self._control.status()
        holder = next(h for ip in before.floating if (h := before.holder(ip)))
        node = self._node(before, round_, holder)
        engine = engines.find([n.name for n in before.nodes], self._exec)
        interface = None
        if round_.kind == "linkdown":
            vnics = before.node(node).vnics
            interface = vnics[round_.which % len(vnics)].interface
        targets = plan_targets(before)
        began = self._clock.now()
        wall = self._clock.wall()
        with _probing(self._probe_of(targets)) as prober:
            try:
                for fault in round_.faults:
                    self._control.add_fault(fault)
                self._break(round_, engine, node, interface)
                self._clock.sleep(round_.seconds)
            finally:
                self._heal(round_, engine, node, interface)
            healed = self._clock.now()
            wrong = self._observer.wait(prober, self._within)
            if wrong:
                records = {
                    "strike.json": {"strike": asdict(round_), "text": str(round_), "node": node, "problems": wrong},
                    "before.json": asdict(before),
                    "events.json": self._control.events(began),
                }
                save_evidence(self._evidence, records, self._control.status(), engine, wall, self._exec)
        # Read the samples after the probe has stopped: it waits for packets in flight, which would otherwise count as
        # lost.
        samples = {t: prober.samples(t, began) for t in targets}
        outages = [o for found in samples.values() for o in analyse(found).outages]
        if self._draw_in is not None:
            journal = journals(before, wall, self._exec)
            what = f"{round_} ({node})" if round_.affects_node else str(round_)
            self._draw_in.append(
                failover(what, samples, journal, wall=wall, began=began, healed=healed, problems=tuple(wrong))
            )
        after = self._control.status()
        return Outcome(
            strike=round_,
            node=node if round_.affects_node else "",
            holder_before=holder,
            holder_after=next((h for ip in after.floating if (h := after.holder(ip))), None),
            well_after=None if wrong else (self._clock.now() - healed) / NS_PER_S,
            outage_ms=None if any(o.end is None for o in outages) else max((o.ms for o in outages), default=0.0),
            problems=tuple(wrong),
        )

    @staticmethod
    def _node(status: Status, round_: Round, holder: str) -> str:
        others = [n.name for n in status.nodes if n.name != holder]
        return holder if round_.victim == "holder" or not others else others[round_.which % len(others)]

    def _break(self, round_: Round, engine: Engine, node: str, interface: str | None) -> None:
        if self._playbooks and round_.work == "leave":
            self._playbooks.remove(node)
        elif round_.kind == "move":
            engine.move(node)
        elif round_.kind:
            self._control.nemesis(round_.kind, node, interface=interface, direction=round_.direction)

    def _heal(self, round_: Round, engine: Engine, node: str, interface: str | None) -> None:
        if round_.cloud_heals_first:
            self._control.clear_faults()
        engine.settle(node)
        if round_.kind and round_.kind != "move":
            # Pass no direction: ending a partition restores both directions, even if only one was blocked.
            self._control.nemesis(HEAL[round_.kind], node, interface=interface)
        if self._playbooks and round_.work:
            self._playbooks.build()
        self._control.clear_faults()


@contextlib.contextmanager
def _probing(prober: Prober) -> Iterator[Prober]:
    prober.start()
    try:
        yield prober
    finally:
        prober.stop()
