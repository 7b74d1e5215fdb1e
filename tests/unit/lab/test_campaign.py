# SPDX-License-Identifier: GPL-3.0-or-later
"""Fault campaigns: reproducible draws, the health criteria, and whole runs against a fake lab."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any, get_args

import pytest

from lab.campaign.observer import Observation, problems
from lab.campaign.rounds import Outcome, Round, draw, run
from lab.cloud.faults import Effect, Fault, Service
from lab.control import Act, Direction, FloatingIp, LabError, Machine, Status, Vnic
from lab.engines import View
from lab.probe import NS_PER_S, Sample, Target, steady
from lab.report import Kind
from tests.unit.lab.test_engines import crm_mon

NODES = tuple(
    Machine(name, f"id-{name}", "RUNNING", (Vnic("ens3", f"{name}-ens3", "10.0.1.2", "10.0.1.0/24"),
                                             Vnic("ens5", f"{name}-ens5", "10.0.2.2", "10.0.2.0/24")))
    for name in ("vr1", "vr2", "vr3")
)  # fmt: skip
CLIENTS = (Machine("c1", "", "", (Vnic("eth0", "c1-eth0", "10.0.2.9", "10.0.2.0/24"),)),)
VIP = "10.0.2.50"
IDS = {VIP: "ip-pod1"}
TARGET = Target("vip", "pod1", "c1", VIP)


def status(holder: str | None = "vr1", ocid: str = "ip-pod1", **states: str) -> Status:
    nodes = tuple(replace(n, state=states.get(n.name, n.state)) for n in NODES)
    floating = (FloatingIp(ocid, VIP, f"{holder}-ens5" if holder else None, "10.0.2.0/24", "pod1"),)
    return Status("t", nodes, CLIENTS, floating, ())


def packets(by: str | None = "vr1", others: tuple[str, ...] = ()) -> list[Sample]:
    return [Sample(n, n * 10, n * 10 + 1 if by else None, by, others) for n in range(100)]


WELL = Observation(
    status=status(),
    engine=View((), frozenset({"vr1"})),
    addresses={"vr1": frozenset({"10.0.2.2", VIP}), "vr2": frozenset({"10.0.2.3"}), "vr3": frozenset()},
    samples={TARGET: packets()},
)


@pytest.mark.parametrize(
    ("sight", "expected"),
    [
        (replace(WELL, status=status(vr3="STOPPED")), "vr3 is STOPPED"),
        (replace(WELL, engine=View(("vr2 sees no quorum",), frozenset({"vr1"}))), "vr2 sees no quorum"),
        (replace(WELL, status=replace(status(), floating=())), f"{VIP} is gone"),
        (replace(WELL, status=status(ocid="ip-new")), f"{VIP} was ip-pod1 and is ip-new"),
        (replace(WELL, status=status(None)), f"{VIP} is delivered to nobody"),
        (replace(WELL, status=status("vr2")), f"{VIP} is delivered to vr2, which runs nothing"),
        (replace(WELL, status=status("vr2")), f"{VIP} is delivered to vr2, configured on vr1"),
        (
            replace(WELL, addresses={**WELL.addresses, "vr2": frozenset({VIP})}),
            f"{VIP} is delivered to vr1, configured on vr1, vr2",
        ),
        (
            replace(WELL, addresses=dict.fromkeys(WELL.addresses, frozenset())),
            f"{VIP} is delivered to vr1, configured on no node",
        ),
        (replace(WELL, addresses={**WELL.addresses, "vr3": None}), "vr3: the interfaces cannot be looked at"),
        (replace(WELL, samples={TARGET: packets(None)}), "pod1: 100 of the last 100 packets were not answered"),
        (replace(WELL, samples={TARGET: []}), "pod1: 0 of the last 0 packets were not answered"),
        (replace(WELL, samples={TARGET: packets("vr1", ("vr2",))}), "pod1: packets were answered by two hosts"),
        (replace(WELL, samples={TARGET: packets("vr3")}), "pod1: answered by vr3, delivered to vr1"),
    ],
)  # fmt: skip
def test_each_kind_of_unhealthy_state_is_reported_as_a_problem(sight: Observation, expected: str) -> None:
    assert any(expected in problem for problem in problems(sight, IDS)), problems(sight, IDS)


# -- random faults -----------------------------------------------------------------------------------------------------


def test_the_seed_and_the_round_number_determine_the_drawn_fault() -> None:
    assert [draw(7, n) for n in range(1, 30)] == [draw(7, n) for n in range(1, 30)]
    assert [draw(7, n) for n in range(1, 30)] != [draw(8, n) for n in range(1, 30)]


def test_two_hundred_rounds_cover_every_kind_of_fault():
    strikes = [draw(1, n) for n in range(1, 201)]
    assert {s.kind for s in strikes} == {None, *get_args(Kind)}
    assert {s.direction for s in strikes if s.kind == "partition"} == set(get_args(Direction))
    assert {s.victim for s in strikes if s.kind} == {"holder", "other"}
    faults = [Fault.from_json(fault) for s in strikes for fault in s.faults]
    # These effects only concern policies, power actions, AWS or older releases.
    unused = {"iam_lag", "slow_power", "slow_turn", "stale_reads", "listed_rules", "all_fields", "no_bystanders"}
    assert {f.effect for f in faults} == {*get_args(Effect)} - unused
    assert {f.service for f in faults} == {None, *get_args(Service)}
    assert {f.status for f in faults} >= {400, 401, 404, 429, 500, 503}
    assert {(bool(s.kind), bool(s.faults)) for s in strikes} == {(True, True), (True, False), (False, True)}
    assert min(s.seconds for s in strikes) < 2 < 15 < max(s.seconds for s in strikes)


def test_without_a_cloud_only_node_faults_are_drawn():
    assert all(s.kind and not s.faults for s in (draw(7, n, cloud=False) for n in range(1, 30)))


def test_with_playbooks_every_fiftieth_round_runs_a_playbook_and_the_others_are_unchanged():
    changed = [s for n in range(1, 101) if (s := draw(7, n, work=True)) != draw(7, n)]
    assert [(s.number, s.work) for s in changed] == [(50, "leave"), (100, "rerun")]
    assert not any(s.kind or s.faults for s in changed)


# -- a whole campaign --------------------------------------------------------------------------------------------------


@dataclass
class World:
    """A fake lab with nodes, probe and clock.

    It is healthy `recovers` seconds after a fault is healed (None: never).
    """

    recovers: float | None = 3.0
    engine: str = "pacemaker"
    refused: str = ""
    now_ns: int = 100 * NS_PER_S
    broken: bool = False
    fault: int | None = None
    healed: int | None = None
    done: list[tuple[Any, ...]] = field(default_factory=list)
    faults: list[Mapping[str, Any]] = field(default_factory=list)
    probing: int = 0

    def now(self) -> int:
        return self.now_ns

    def wall(self) -> float:
        return 1_700_000_000.0

    def sleep(self, seconds: float) -> None:
        self.now_ns += round(seconds * NS_PER_S)

    def well(self, at: int) -> bool:
        if self.fault is not None and at < self.fault:
            return True
        if self.broken:
            return False
        return self.healed is None or (self.recovers is not None and at - self.healed >= self.recovers * NS_PER_S)

    def status(self) -> Status:
        return status()

    def events(self, since: int) -> list[dict[str, Any]]:
        return [{"t": since, "kind": "moved"}]

    def nemesis(self, act: Act, node: str, *, interface: str | None = None, direction: Direction = "both") -> None:
        self.done.append((act, node, interface, direction))
        if act == self.refused:
            raise LabError("the fabric said no")
        self.broken = act not in ("start", "thaw", "unhang", "heal", "linkup")
        if self.broken:
            self.fault = self.now_ns
        else:
            self.healed = self.now_ns

    def add_fault(self, fault: Mapping[str, Any]) -> list[dict[str, Any]]:
        self.faults.append(fault)
        return []

    def clear_faults(self) -> None:
        self.faults.clear()
        self.done.append(("clear",))

    def exec_on(self, node: str, argv: Sequence[str]) -> str:
        match list(argv):
            case ["systemctl", "is-active", *names]:
                return "".join("active\n" if name == self.engine else "inactive\n" for name in names)
            case ["systemctl", action, _] | ["crm_resource", "--resource", _, action]:
                self.done.append((action, node))
            case ["journalctl", *_, "--identifier=Keepalived_vrrp"]:
                state = "MASTER" if node == "vr1" else "BACKUP"
                return f"(main) Entering {state if self.well(self.now_ns) else 'FAULT'} STATE\n"
            case ["cat", "/etc/keepalived/keepalived.conf"]:
                return "vrrp_instance main {\n"
            case ["journalctl", _, "--output=json", _]:
                return ""
            case ["crm_mon", *_]:
                return crm_mon() if self.well(self.now_ns) else crm_mon(offline="vr1")
            case ["cibadmin", "--query", "--scope", _]:
                return "<constraints/>"
            case ["ip", "-json", *_]:
                mine = ["10.0.2.50"] if node == "vr1" else []
                return json.dumps([{"addr_info": [{"local": a} for a in mine]}])
            case ["journalctl", *_]:
                if node == "vr2":
                    raise LabError("off")
                return f"journal of {node}\n"
        return ""

    def probe(self, targets: Sequence[Target]) -> World:
        self.targets = targets
        return self

    def start(self) -> None:
        self.probing += 1
        # A real probe has been sending for a while before its first answer is evaluated.
        self.sleep(2)

    def stop(self) -> None:
        self.probing -= 1

    def samples(self, target: Target, since: int = 0) -> list[Sample]:
        assert target in self.targets
        times = range(max(since, 100 * NS_PER_S), self.now_ns, NS_PER_S // 100)
        # While the probe runs, the answer to its last packet is still on its way. That is no outage.
        lost = {t for t in times if not self.well(t) or (self.probing and t == times[-1])}
        return [Sample(n, t) if t in lost else Sample(n, t, t + 1, "vr1") for n, t in enumerate(times)]

    def steady(self, target: Target, now: int, window: int, since: int = 0) -> bool:
        return steady(self.samples(target), now, window, since)

    def remove(self, node):
        self.done.append(("remove", node))

    def build(self):
        self.done.append(("build",))

    def run(self, numbers: Sequence[int], evidence: Path, within: float = 20.0, **options: Any) -> list[Outcome]:
        return list(
            run(
                7, numbers, control=self, evidence=evidence, within=within,
                exec_on=self.exec_on, probe_of=self.probe, clock=self, **options,
            )
        )  # fmt: skip


def strikes(monkeypatch: pytest.MonkeyPatch, *kinds: Kind | None, **changes: Any) -> None:
    """Make the campaign draw these kinds of fault for the rounds 1, 2, and so on."""
    strike = Round(0, None, "holder", 0, "out", 4.0, True, ({"effect": "drop"},))
    drawn = [replace(strike, number=n, kind=kind, **changes) for n, kind in enumerate(kinds, 1)]
    monkeypatch.setattr("lab.campaign.rounds.draw", lambda seed, number, **_: drawn[number - 1] if seed == 7 else None)


def test_a_campaign_injects_and_heals_each_fault_and_measures_the_recovery(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    strikes(monkeypatch, "kill", "partition", "linkdown", None)
    world, drawn = World(), []
    outcomes = world.run([1, 2, 3, 4], tmp_path / "evidence", draw_in=drawn)
    assert [[lane.name for lane in picture.lanes] for picture in drawn] == [["pod1"]] * 4
    assert json.loads(json.dumps(outcomes[0].to_json()))["ok"] is True
    assert [(o.strike.number, o.node, o.problems) for o in outcomes] == [
        (1, "vr1", ()), (2, "vr1", ()), (3, "vr1", ()), (4, "", ()),
    ]  # fmt: skip
    assert [act for act in world.done if act != ("clear",)] == [
        ("kill", "vr1", None, "out"),
        ("start", "vr1", None, "both"),
        ("partition", "vr1", None, "out"),
        ("heal", "vr1", None, "both"),
        ("linkdown", "vr1", "ens3", "out"),
        ("linkup", "vr1", "ens3", "both"),
    ]
    assert world.faults == []
    assert world.probing == 0
    # Recovery takes 3 s, and another second of answers proves it.
    assert outcomes[0].well_after == pytest.approx(4.5, abs=0.5)
    assert outcomes[0].outage_ms == pytest.approx(7000, abs=20)
    assert (outcomes[0].holder_before, outcomes[0].holder_after) == ("vr1", "vr1")
    assert not (tmp_path / "evidence").exists()


@pytest.mark.parametrize(
    ("engine", "kind", "changes", "steps"),
    [
        ("pacemaker", "move", {}, "--move vr1, clear, --clear vr1, clear"),
        ("keepalived", "move", {}, "restart vr1, clear, clear"),
        ("keepalived", "freeze", {"victim": "other", "which": 3}, "freeze vr3, clear, thaw vr3, clear"),
        ("pacemaker", "freeze", {"cloud_heals_first": False}, "freeze vr1, thaw vr1, clear"),
        ("pacemaker", None, {"work": "leave", "victim": "other"}, "remove vr2, clear, build, clear"),
        ("pacemaker", None, {"work": "rerun"}, "clear, build, clear"),
    ],
)
def test_each_kind_of_campaign_round_injects_and_undoes_its_faults_in_the_expected_order(
    monkeypatch, tmp_path, engine, kind, changes, steps
):
    strikes(monkeypatch, kind, **changes)
    world = World(engine=engine)
    (outcome,) = world.run([1], tmp_path, playbooks=world)
    assert outcome.problems == ()
    assert ", ".join(" ".join(act[:2]) for act in world.done[1:]) == steps


def test_a_round_without_recovery_ends_the_campaign_and_saves_evidence(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    strikes(monkeypatch, "hang", "kill")
    world = World(recovers=None)
    evidence = tmp_path / "evidence"
    (outcome,) = world.run([1, 2], evidence)
    assert outcome.well_after is None
    assert outcome.outage_ms is None
    assert "vr1 does not see all nodes online" in outcome.problems
    assert [act[0] for act in world.done if len(act) > 1] == ["hang", "unhang"]
    assert (evidence / "vr1.journal").read_text() == "journal of vr1\n"
    assert "could not be read" in (evidence / "vr2.journal").read_text()
    assert "pacemaker-result" in (evidence / "vr3.crm_mon.xml").read_text()
    assert json.loads((evidence / "events.json").read_text())[0]["kind"] == "moved"
    kept = json.loads((evidence / "strike.json").read_text())
    assert (kept["strike"]["kind"], kept["node"]) == ("hang", "vr1")
    assert kept["problems"] == list(outcome.problems)


def test_the_evidence_of_a_keepalived_cluster_includes_its_vrrp_state_and_configuration(monkeypatch, tmp_path):
    strikes(monkeypatch, "kill")
    (outcome,) = World(engine="keepalived", recovers=None).run([1], tmp_path)
    assert "vr2: main is in state FAULT" in outcome.problems
    assert (tmp_path / "vr3.keepalived.conf").read_text() == "vrrp_instance main {\n"


@pytest.mark.parametrize(
    ("changes", "reason", "acts"),
    [
        ({"broken": True}, "before any fault, vr1 does not see all nodes online", []),
        ({"status": lambda: replace(status(), floating=())}, "set up a cluster", []),
        ({"refused": "kill"}, "the fabric said no", ["kill", "start"]),
    ],
)
def test_an_aborted_campaign_clears_its_faults_and_stops_its_probe(monkeypatch, tmp_path, changes, reason, acts):
    strikes(monkeypatch, "kill")
    world = World()
    vars(world).update(changes)
    with pytest.raises(LabError, match=reason):
        world.run([1], tmp_path, within=5.0)
    assert [act[0] for act in world.done if act != ("clear",)] == acts
    assert (world.faults, world.probing) == ([], 0)
