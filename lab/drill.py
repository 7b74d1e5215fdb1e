# SPDX-License-Identifier: GPL-3.0-or-later
"""A failover drill: inject a fault into the holder of the VIPs, and measure the outage that clients see.

The drill probes all VIPs and flows until they answer steadily, injects the fault, and waits for the failover. It then
ends the fault, waits for the node to rejoin, and reports.

The lab does not depend on how the nodes were set up. It finds the holder through its network, and takes the time of
detection from the journal messages of corosync, Pacemaker and keepalived.
"""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from typing import Any, Protocol

from lab import engines
from lab.clock import Clock, poll
from lab.control import Act, Direction, LabError, Status
from lab.engines import Engine
from lab.probe import IN_FLIGHT_NS, NS_PER_S, Probe, Sample, Target, plan_targets
from lab.report import DrillReport, Kind, Record, fenced, report
from lab.shell import Exec, attempt, exec_in
from lab.timing import Line, parse_journal

HEAL: Mapping[Act, Act] = {
    "kill": "start",
    "stop": "start",
    "freeze": "thaw",
    "hang": "unhang",
    "partition": "heal",
    "linkdown": "linkup",
}
"""Maps each fault of a node to the action that ends it."""

STEADY_NS = NS_PER_S
"""How long all probed VIPs and flows must answer without a lost packet to count as recovered."""
AFTERWARDS_NS = 5 * NS_PER_S
"""How long all probed VIPs and flows must keep answering after the failed node has rejoined and VIPs stop moving."""
_POLL_SECONDS = 0.2


class Controller(Protocol):
    """The methods of the lab daemon's client (lab.control.Control) that a failover drill uses."""

    def status(self) -> Status: ...

    def events(self, since: int) -> list[dict[str, Any]]: ...

    def nemesis(self, act: Act, node: str, *, interface: str | None = None, direction: Direction = "both") -> None: ...


class Prober(Protocol):
    """The methods of the packet prober (lab.probe.Probe) that a failover drill uses."""

    def start(self) -> None: ...

    def stop(self) -> None: ...

    def samples(self, target: Target, since: int = 0) -> list[Sample]: ...

    def steady(self, target: Target, now: int, window: int, since: int = 0) -> bool: ...


def run(
    kind: Kind,
    node: str | None = None,
    *,
    control: Controller,
    interface: str | None = None,
    direction: Direction = "both",
    within: float = 60.0,
    exec_on: Exec = exec_in,
    probe_of: Callable[[Sequence[Target]], Prober] = Probe,
    clock: Clock | None = None,
    progress: Callable[[str], None] = lambda _: None,
    keep: Callable[[Record], None] = lambda _: None,
) -> DrillReport:
    """Run one drill and return its report. `within` is the timeout in seconds of each wait: recovery and rejoin.

    `node` is the node to break (default: the holder of the most VIPs). `interface` is the interface that `linkdown`
    unplugs, and `direction` the direction of a partition. `keep` is called with the raw observations. The fault is
    always ended, also after an error. Raises LabError if there are no VIPs, or if a target does not answer before the
    fault.
    """
    return _Drill(control, exec_on, clock or Clock(), within, progress).run(
        kind, node, interface, direction, probe_of, keep
    )


class _Drill:
    def __init__(
        self, control: Controller, exec_on: Exec, clock: Clock, within: float, progress: Callable[[str], None]
    ) -> None:
        self._control = control
        self._exec = exec_on
        self._clock = clock
        self._within = within
        self._progress = progress
        self._engine: Engine = engines.NoEngine()
        self._members: list[str] = []

    def run(
        self,
        kind: Kind,
        name: str | None,
        interface: str | None,
        direction: Direction,
        probe_of: Callable[[Sequence[Target]], Prober],
        keep: Callable[[Record], None],
    ) -> DrillReport:
        before = self._control.status()
        node = before.node(name or _main_holder(before)).name
        if kind == "linkdown":
            interface = interface or _vip_interface(before, node)
        self._engine = engines.find([node], self._exec)
        members = (n.name for n in before.nodes)
        self._members = [n for n in members if engines.running(n, self._exec) == self._engine.name]
        targets = plan_targets(before)
        probe = probe_of(targets)
        probe.start()
        try:
            self._progress("probing until everything answers")
            if not self._wait(lambda: self._steady(probe, targets, 0)):
                now = self._clock.now()
                silent = [t.name for t in targets if not probe.steady(t, now, STEADY_NS)]
                raise LabError(f"no drill: before any fault, no steady answer from {', '.join(silent)}")
            self._progress(f"{kind} {node}")
            wall = self._clock.wall()
            fault_at = self._clock.now()
            try:
                self._break(kind, node, interface, direction)
                recovered = self._recovered(probe, targets, before, kind, node, fault_at)
                moved = self._control.status()
                journal = journals(moved, wall, self._exec)
            finally:
                self._progress("healing")
                heal_at = self._clock.now()
                self._mend(kind, node, interface)
            rejoined = self._rejoined(probe, targets, node)
        finally:
            probe.stop()
        after = self._control.status()
        record = Record(
            kind=kind, node=node, interface=interface if kind == "linkdown" else None,
            direction=direction if kind == "partition" else None, engine=self._engine.name,
            wall=wall, fault_at=fault_at, heal_at=heal_at, recovered=recovered, rejoined=rejoined,
            before=before, moved=moved, after=after, samples={t: probe.samples(t) for t in targets},
            events=self._control.events(fault_at), journal=journal, configured=self._configured(after),
        )  # fmt: skip
        keep(record)
        return report(record)

    # -- waiting -------------------------------------------------------------------------------------------------------

    def _wait(self, condition: Callable[[], bool]) -> bool:
        return poll(condition, self._within, _POLL_SECONDS, self._clock)

    def _steady(self, probe: Prober, targets: Sequence[Target], since: int, window: int = STEADY_NS) -> bool:
        now = self._clock.now()
        return all(probe.steady(t, now, window, since) for t in targets)

    def _recovered(
        self, probe: Prober, targets: Sequence[Target], before: Status, kind: Kind, node: str, fault_at: int
    ) -> bool:
        """Wait until all probed VIPs and flows answer again after the fault, and return whether they did in time.

        A node that is being shut down or cut off keeps serving for a while. So answers only count after its VIPs have
        moved or it has fenced another node. If the node held no VIP, the answers must last several seconds.
        """
        held = {ip.address for ip in before.floating if before.holder(ip) == node}

        def moved() -> bool:
            status = self._control.status()
            holders = {ip.address: status.holder(ip) for ip in status.floating}
            return all(holders.get(address) not in (node, None) for address in held)

        def has_fenced() -> bool:
            return any(other != node for other in fenced(kind, node, self._control.events(fault_at)))

        moved_at: list[int] = [] if held else [self._clock.now()]

        def well() -> bool:
            if not moved_at:
                if not (moved() or has_fenced()):
                    return False
                moved_at.append(self._clock.now())
            return self._steady(probe, targets, moved_at[0], STEADY_NS if held else AFTERWARDS_NS)

        return self._wait(well)

    def _rejoined(self, probe: Prober, targets: Sequence[Target], node: str) -> bool:
        self._progress(f"waiting for {node}")
        if not self._wait(lambda: self._back(node)):
            return False
        back = self._clock.now()
        self._progress(f"{node} is back; watching a little longer")

        def at_rest() -> bool:
            # Only count answers since the last VIP move: a cloud that moves VIPs one by one may still be busy while the
            # old node answers for the rest.
            moves = [int(event["t"]) for event in self._control.events(back) if event["kind"] == "moved"]
            return self._steady(probe, targets, max([back, *moves]) - IN_FLIGHT_NS, AFTERWARDS_NS)

        return self._wait(at_rest)

    # -- injecting and ending faults -----------------------------------------------------------------------------------

    def _break(self, kind: Kind, node: str, interface: str | None, direction: Direction) -> None:
        if kind == "move":
            self._engine.move(node)
        else:
            self._control.nemesis(kind, node, interface=interface, direction=direction)

    def _mend(self, kind: Kind, node: str, interface: str | None) -> None:
        if kind == "move":
            self._engine.settle(node)
        else:
            # Pass no direction: ending a partition restores both directions, even if only one was blocked.
            self._control.nemesis(HEAL[kind], node, interface=interface)

    # -- querying the nodes --------------------------------------------------------------------------------------------

    def _back(self, node: str) -> bool:
        """Return whether the node is running and has rejoined the cluster."""
        return self._control.status().node(node).state == "RUNNING" and self._engine.whole(self._members)

    def _configured(self, status: Status) -> dict[str, frozenset[str]]:
        configured = {}
        for node in status.nodes:
            text = attempt(self._exec, node.name, ["ip", "-json", "address"])
            if text is not None:
                # Ignore lo: a node that has given up a VIP may keep it there for a while, where it attracts no traffic.
                links = (link for link in json.loads(text) if link.get("ifname") != "lo")
                configured[node.name] = frozenset(a["local"] for link in links for a in link["addr_info"])
        return configured


def journals(status: Status, since: float, exec_on: Exec) -> list[Line]:
    """Return the journal lines of all reachable nodes, from the Unix time `since` on."""
    argv = ["journalctl", "--no-pager", "--output=json", f"--since=@{int(since)}"]
    return [line for n in status.nodes for line in parse_journal(n.name, attempt(exec_on, n.name, argv) or "")]


def _main_holder(status: Status) -> str:
    holders = Counter(h for ip in status.floating if (h := status.holder(ip)))
    if not holders:
        raise LabError("no node holds a floating address: set up a cluster on the nodes first")
    return min(holders, key=lambda name: (-holders[name], name))


def _vip_interface(status: Status, node: str) -> str:
    """Return an interface of `node` with a VIP. Prefer a secondary one: the primary also carries other traffic."""
    vnics = status.node(node).vnics
    carrying = {ip.vnic_id for ip in status.floating}
    candidates = [v.interface for v in vnics if v.vnic_id in carrying] or [v.interface for v in vnics]
    return candidates[-1]
