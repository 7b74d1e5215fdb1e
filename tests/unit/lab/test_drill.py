# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps, the result and the timeline of a drill, against a fake lab with a fake clock."""

from __future__ import annotations

import io
import json
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from typing import Any

import pytest
from rich.console import Console

from lab import drill, probe, timeline, timing
from lab.cli_drill import print_report
from lab.control import Act, Direction, FloatingIp, Flow, LabError, Machine, Status, Vnic
from lab.page import Outage
from lab.probe import NS_PER_MS, NS_PER_S, Sample, Target
from lab.report import DrillReport, Kind
from lab.timing import Breakdown, Line
from tests.unit.lab.test_engines import crm_mon

FAULT = 100 * NS_PER_S
MEMBERSHIP = "[TOTEM ] A new membership (2.3) was formed. Members left: 1"


_SUBNETS = {"ens3": "10.0.1", "ens5": "10.0.2", "ens6": "10.0.3"}
_NODES = tuple(
    Machine(
        f"vr{n}", f"ocid-vr{n}", "RUNNING",
        tuple(Vnic(i, f"vr{n}-{i}", f"{net}.{n}", f"{net}.0/24") for i, net in _SUBNETS.items()),
    )
    for n in (1, 2, 3)
)  # fmt: skip
_CLIENTS = tuple(
    Machine(name, "", "", (Vnic("eth0", name, f"{net}.99", f"{net}.0/24"),))
    for name, net in (("c1", "10.0.2"), ("c2", "10.0.3"))
)
VIPS = {"pod1": "10.0.2.50", "pod2": "10.0.3.50"}


@dataclass
class World:
    """A lab in which vr1 holds both VIPs, and vr2 takes them over `move_after` s after a fault of vr1.

    The clients get no answer from `fails_after` to `back_after` s after the fault (None: for good), and `back_after`
    is at the earliest when the move is done.
    """

    fails_after: float = 0.0
    move_after: float = 2.0
    back_after: float | None = 2.1
    engine: str = "pacemaker"
    answers: bool = True
    rebooted_ids: bool = False
    moves: bool = True
    refuses: bool = False
    rejoin_after: float = 4.0
    blip_after_heal: float | None = None
    # The times, in seconds after healing, at which the cloud moves another address.
    moves_after_heal: tuple[float, ...] = ()
    stale_address: bool = False
    # The nodes whose power goes off 3 s after the fault.
    off: tuple[str, ...] = ()
    now_ns: int = FAULT - 30 * NS_PER_S
    fault: int | None = None
    healed: int | None = None
    acts: list[tuple[str, str, str | None, str, float]] = field(default_factory=list)
    probing: bool = False

    # the clock

    def now(self) -> int:
        return self.now_ns

    def wall(self) -> float:
        return 1_700_000_000 + self.now_ns / NS_PER_S

    def sleep(self, seconds: float) -> None:
        self.now_ns += round(seconds * NS_PER_S)

    def _since_fault(self, now: int | None = None) -> float:
        return -1.0 if self.fault is None else ((now or self.now_ns) - self.fault) / NS_PER_S

    def _since_heal(self, now: int | None = None) -> float:
        return -1.0 if self.healed is None else ((now or self.now_ns) - self.healed) / NS_PER_S

    # the control API

    def status(self) -> Status:
        holder = "vr2" if self.moves and self._since_fault() >= self.move_after else "vr1"
        suffix = "-new" if self.rebooted_ids and holder == "vr2" else ""
        floating = tuple(
            FloatingIp(
                f"ip-{name}{suffix}", address, f"{holder}-{interface}", address.rsplit(".", 1)[0] + ".0/24", name
            )
            for (name, address), interface in zip(VIPS.items(), ("ens5", "ens6"), strict=True)
        )
        return Status("t", _NODES, _CLIENTS, floating, (Flow("c1", "c2", "10.0.3.99"),))

    def events(self, since: int) -> list[dict[str, Any]]:
        assert self.fault is not None
        move = self.fault + round(self.move_after * NS_PER_S)
        happened: list[dict[str, Any]] = [
            {"t": move + 5, "kind": "api", "instance": "vr2", "started": move - 50 * NS_PER_MS},
            *(
                {"t": move, "kind": "moved", "private_ip_id": f"ip-{name}", "port": f"cv-vr2-{interface}"}
                for name, interface in (("pod1", "ens5"), ("pod2", "ens6"))
            ),
        ]
        if self._since_fault() >= 3:
            happened += [
                {"t": self.fault + 3 * NS_PER_S, "kind": "power", "node": n, "state": "STOPPED"} for n in self.off
            ]
        happened += [
            {**happened[1], "t": (self.healed or 0) + round(seconds * NS_PER_S)}
            for seconds in self.moves_after_heal
            if self._since_heal() >= seconds
        ]
        return [event for event in happened if event["t"] >= since]

    def nemesis(self, act: Act, node: str, *, interface: str | None = None, direction: Direction = "both") -> None:
        if act in ("start", "thaw", "unhang", "heal", "linkup"):
            self.healed = self.now_ns
        else:
            self.fault = self.now_ns
            if self.refuses:
                raise LabError("the fabric said no")
        self.acts.append((act, node, interface, direction, self._since_fault()))

    # the nodes

    def exec_on(self, node: str, argv: Sequence[str]) -> str:
        match list(argv):
            case ["systemctl", "is-active", *names]:
                return "".join("active\n" if name == self.engine else "inactive\n" for name in names)
            case ["journalctl", *_, "--identifier=Keepalived_vrrp"]:
                # A returning node considers itself master until it receives an advert from the current master.
                back = self.healed is None or self._since_heal() >= self.rejoin_after
                states = {"vr1": "BACKUP" if back and self.fault is not None else "MASTER", "vr2": "MASTER"}
                return f"(main) Entering {states.get(node, 'BACKUP')} STATE\n"
            case ["cat", "/etc/keepalived/keepalived.conf"]:
                return "vrrp_instance main {\n"
            case ["crm_mon", *_]:
                back = self.healed is None or self._since_heal() >= self.rejoin_after
                # The failed node's own view shows all nodes online.
                return crm_mon(offline="" if back or node == "vr1" else "vr1")
            case ["crm_resource", *_, "--move"]:
                self.fault = self.now_ns
            case ["crm_resource", *_, "--clear"]:
                self.healed = self.now_ns
            case ["journalctl", *_]:
                assert self.fault is not None
                if node == "vr1":
                    raise LabError("off")
                record = {"MESSAGE": MEMBERSHIP, "SYSLOG_IDENTIFIER": "corosync",
                          "__MONOTONIC_TIMESTAMP": str((self.fault + NS_PER_S) // 1000)}  # fmt: skip
                # journalctl prints a message that is not UTF-8 as a list of numbers.
                return "\n".join(map(json.dumps, [record, {**record, "MESSAGE": [255, 254]}]))
            case ["ip", *_]:
                holds = node == "vr2" if self.moves else node == "vr1"
                mine = [*VIPS.values()] if holds or (self.stale_address and node == "vr1") else []
                return json.dumps([{"addr_info": [{"local": a} for a in mine]}])
        return ""

    # the probe

    def probe(self, targets: Sequence[Target]) -> World:
        self.started = self.now_ns
        self.targets = targets
        return self

    def start(self) -> None:
        self.probing = True

    def stop(self) -> None:
        self.probing = False

    def _host(self, sent: int) -> str | None:
        since = self._since_fault(sent)
        out = since >= self.fails_after and (self.back_after is None or since < self.back_after)
        if self.blip_after_heal is not None and 0 <= self._since_heal(sent) - self.blip_after_heal < 0.3:
            out = True
        if not self.answers or (self.fault is not None and out):
            return None
        return "vr2" if since >= self.move_after else "vr1"

    def samples(self, target: Target, since: int = 0) -> list[Sample]:
        assert target in self.targets
        step = 10 * NS_PER_MS
        times = range(max(self.started, since - since % step), self.now_ns, step)
        return [Sample(n, t, t + 1 if (h := self._host(t)) else None, h) for n, t in enumerate(times)]

    def steady(self, target: Target, now: int, window: int, since: int = 0) -> bool:
        return probe.steady(self.samples(target, now - window - probe.IN_FLIGHT_NS), now, window, since)

    def drill(self, kind: Kind, node: str | None = None, **options: Any) -> DrillReport:
        return drill.run(kind, node, control=self, exec_on=self.exec_on, probe_of=self.probe, clock=self, **options)


def test_a_kill_drill_reports_the_new_holder_the_outage_and_its_breakdown() -> None:
    world = World()
    result = world.drill("kill")
    assert result.ok, result.problems
    assert (result.kind, result.node, result.engine, result.recovered, result.rejoined) == (
        "kill", "vr1", "pacemaker", True, True,
    )  # fmt: skip
    assert [a[:2] for a in world.acts] == [("kill", "vr1"), ("start", "vr1")]
    assert [(v.name, v.address, v.holder_before, v.holder_moved, v.holder_after, v.same_id) for v in result.vips] == [
        (name, address, "vr1", "vr2", "vr2", True) for name, address in VIPS.items()
    ]
    assert {v.outage_ms for v in result.vips} == {f.outage_ms for f in result.flows} == {2100.0}
    assert [f.name for f in result.flows] == ["c1 → c2"]
    assert result.vips[0].breakdown == Breakdown(1000.0, 950.0, 50.0, 100.0, f"vr2 corosync: {MEMBERSHIP}")
    assert result.vips[0].configured_on == ("vr2",)
    assert not world.probing


def test_a_drill_ends_only_when_the_cloud_has_stopped_moving_addresses() -> None:
    world = World(moves_after_heal=(6.0, 9.0, 12.0))

    assert world.drill("partition").ok
    assert world.now_ns - world.healed >= 17 * NS_PER_S


@pytest.mark.parametrize(
    ("world", "node", "outage", "earliest_healing"),
    [
        (World(fails_after=6.0, move_after=6.2, back_after=6.3), None, 300.0, 7.3),
        (World(fails_after=2.5, move_after=2.0, back_after=3.5), None, 1000.0, 4.5),
        (World(moves=False, back_after=0.0), "vr3", 0.0, 5.0),
        (World(engine="none"), None, 2100.0, 3.1),
    ],
    ids=["the holder serves for a while", "the outage begins after the move", "a standby", "no engine"],
)
def test_a_drill_undoes_its_fault_only_after_it_has_measured_the_whole_outage(world, node, outage, earliest_healing):
    result = world.drill("stop", node)
    assert result.ok, result.problems
    assert (result.node, result.vips[0].outage_ms) == (node or "vr1", outage)
    assert world.acts[1][4] >= earliest_healing


@pytest.mark.parametrize(
    ("kind", "options", "interface", "direction"),
    [
        ("partition", {"direction": "in"}, None, "in"),
        ("linkdown", {}, "ens6", None),
        ("linkdown", {"interface": "ens3"}, "ens3", None),
    ],
)
def test_a_drill_injects_its_fault_on_the_requested_interface_and_in_the_requested_direction(
    kind, options, interface, direction
):
    world = World()
    result = world.drill(kind, **options)
    assert [act[1:4] for act in world.acts] == [("vr1", interface, direction or "both"), ("vr1", interface, "both")]
    assert (result.interface, result.direction) == (interface, direction)


def test_a_move_drill_clears_its_location_constraint():
    world = World()
    assert world.drill("move").ok
    assert world.healed > world.fault


def test_a_fault_without_recovery_is_still_healed_and_the_drill_fails() -> None:
    world = World(back_after=None, moves=False)
    result = world.drill("freeze", within=10.0)
    assert not result.ok
    assert (result.recovered, result.rejoined) == (False, False)
    assert result.vips[0].outage_ms is None
    assert [a[0] for a in world.acts] == ["freeze", "thaw"]


@pytest.mark.parametrize(("engine", "kind"), [("pacemaker", "hang"), ("keepalived", "freeze")])
def test_a_drill_waits_until_all_nodes_see_the_healed_node_and_there_is_one_master(engine: str, kind: Kind) -> None:
    world = World(rejoin_after=8.0, engine=engine)

    result = world.drill(kind)

    assert result.ok, result.problems
    assert world.now_ns - world.healed >= 13 * NS_PER_S, "did not wait for vr1 to rejoin, and 5 s more"


def drawn(world):
    """Run a power cut drill, and return its report and its timeline."""
    records = []
    result = world.drill("kill", keep=records.append, within=20)
    return result, timeline.of_drill(records[0], result)


def test_an_outage_caused_by_healing_is_reported_separately_from_the_failover() -> None:
    result, picture = drawn(World(blip_after_heal=5.0))
    assert result.rejoined
    assert [v.healing_ms for v in result.vips] == [pytest.approx(300, abs=10)] * 2
    assert result.vips[0].outage_ms == 2100.0
    pod1, _, flow = picture.lanes
    assert pod1.outages[0] == flow.outages[0] == Outage(0, 2100)
    assert ([held.node for held in pod1.held], flow.held) == (["vr1", "vr2", "vr2"], ())
    assert (pod1.held[0].end, pod1.held[1].start) == (-10, 2100)
    assert {(line.node, line.at) for line in picture.journal} == {("vr2", 1000), ("vr3", 1000)}


def test_the_html_timeline_flags_an_outage_that_never_ended():
    _, picture = drawn(World(back_after=None))
    assert picture.lanes[0].outages == (Outage(0, None),)
    assert picture.problems


@pytest.mark.parametrize(
    ("world", "node", "reason", "acts"),
    [
        (World(answers=False), None, r"before any fault.* pod1, pod2, c1 → c2", []),
        (World(), "vr9", "node 'vr9': expected one of vr1, vr2, vr3", []),
        (World(refuses=True), None, "the fabric said no", ["start"]),
    ],
)
def test_an_aborted_drill_heals_its_fault_and_stops_its_probe(world, node, reason, acts):
    with pytest.raises(LabError, match=reason):
        world.drill("kill", node, within=5.0)
    assert [act[0] for act in world.acts] == acts
    assert not world.probing


@pytest.mark.parametrize(
    ("world", "problem"),
    [
        (World(rebooted_ids=True), "pod1: 10.0.2.50 was ip-pod1 and is ip-pod1-new"),
        (World(stale_address=True), "pod1: 10.0.2.50 is delivered to vr2, configured on vr1, vr2"),
    ],
    ids=["a new object", "on two nodes"],
)
def test_a_recreated_private_ip_or_a_vip_on_two_nodes_fails_the_drill(world: World, problem: str) -> None:
    result = world.drill("kill")
    assert problem in result.problems
    assert not result.ok


def test_packets_answered_by_two_hosts_are_a_problem(monkeypatch: pytest.MonkeyPatch) -> None:
    world = World()
    single: Callable[..., list[Sample]] = world.samples

    def double(target: Target, since: int = 0) -> list[Sample]:
        samples = single(target, since)
        return [Sample(s.sequence, s.sent, s.answered, s.by, ("vr3",) if s.by else ()) for s in samples]

    monkeypatch.setattr(world, "samples", double)
    assert any("answered by two hosts" in p for p in world.drill("kill").problems)


def test_a_holder_that_fences_the_other_node_keeps_the_vips() -> None:
    result = World(moves=False, back_after=0.0, off=("vr2",)).drill("partition")
    text = io.StringIO()

    print_report(result, Console(file=text, width=120))

    assert result.ok, result.problems
    assert "vr2 was fenced, vr1 kept the VIPs." in text.getvalue()


def test_a_drill_fails_if_the_vips_do_not_answer_after_a_fencing() -> None:
    assert not World(moves=False, back_after=None, off=("vr2",)).drill("partition").ok


@pytest.mark.parametrize(("kind", "fenced"), [("kill", ()), ("stop", ()), ("freeze", ("vr1",))])
def test_a_node_that_the_drill_powers_off_is_not_reported_as_fenced(kind: Kind, fenced: tuple[str, ...]) -> None:
    assert World(off=("vr1",)).drill(kind).fenced == fenced


def api(ms, instance="vr2"):
    return {"t": (ms + 20) * NS_PER_MS, "kind": "api", "instance": instance, "started": ms * NS_PER_MS}


def moved(ms, port="cv-vr2-ens5", ip="ip1"):
    return {"t": ms * NS_PER_MS, "kind": "moved", "private_ip_id": ip, "port": port}


def breakdown(events, journal, answered):
    """The breakdown of vr2's takeover. Times are ms after the fault, and a line is (time, node, message)."""
    lines = [Line(node, ms * NS_PER_MS, "x", message) for ms, node, message in journal]
    return timing.breakdown(
        fault_at=0, holder="vr2", private_ip_id="ip1", ports=frozenset({"cv-vr2-ens5"}),
        events=events, journal=lines, answered_at=answered and answered * NS_PER_MS,
    )  # fmt: skip


UNRELATED = [api(5), api(22, "vr3"), moved(24, ip="ip2"), moved(26, "cv-vr3-ens5")]


@pytest.mark.parametrize(
    ("events", "noticed", "answered", "expected"),
    [
        pytest.param([*UNRELATED, api(30), moved(45)], [20], 50, (20, 10, 15, 5), id="all four steps"),
        pytest.param([api(30), moved(45)], [-5, 60], 50, (None, 30, 15, 5), id="noticed too early and too late"),
        pytest.param([moved(45)], [20], 50, (20, None, 25, 5), id="no request"),
        pytest.param([], [20], 50, (20, None, None, 30), id="no move"),
        pytest.param([api(30), moved(45)], [20], None, (20, 10, 15, None), id="no packet lost"),
        pytest.param([{**moved(45), "announced": True}], [20], 50, (20, 25, None, 5), id="no cloud"),
        pytest.param([api(30), moved(45)], [20], 40, (20, 10, 15, 0), id="answered before the move"),
    ],
)
def test_a_takeover_is_broken_down_into_detection_decision_api_and_data_plane_time(events, noticed, answered, expected):
    result = breakdown(events, [(ms, "vr2", MEMBERSHIP) for ms in noticed], answered)
    assert (result.detection_ms, result.decision_ms, result.api_ms, result.data_plane_ms) == expected


@pytest.mark.parametrize(
    ("node", "message", "counts"),
    [
        ("vr1", MEMBERSHIP, False),
        ("vr2", "(VI_1) Entering MASTER STATE", True),
        ("vr1", "(VI_1) Entering MASTER STATE", False),
        ("vr1", "(VI_1) Entering FAULT STATE", True),
        ("vr2", "(VI_1) Entering BACKUP STATE (init)", False),
        ("vr1", "Result of monitor operation for cloudvip-main on vr1: not running", True),
        ("vr1", "Result of monitor operation for cloudvip-main on vr1: ok", False),
        ("vr3", "State transition S_IDLE -> S_POLICY_ENGINE", True),
        ("vr3", "State transition S_POLICY_ENGINE -> S_TRANSITION_ENGINE", False),
    ],
)
def test_only_journal_lines_that_show_the_failure_count_as_its_detection(node, message, counts):
    assert breakdown([], [(20, node, message)], 50).detected_by == (f"{node} x: {message}" if counts else None)
