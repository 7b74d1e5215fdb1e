# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a sequence of faults and admin actions on a two-node cluster, and check after each that the VIPs answer."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

from lab.campaign import oracle
from lab.campaign.evidence import save_evidence
from lab.campaign.history import Episode
from lab.campaign.model import LOST_LINKS, MENDS, Model, Step
from lab.campaign.observer import Observer
from lab.campaign.pair import NODES, Pair, peer_of
from lab.clock import Clock
from lab.control import LabError
from lab.probe import IN_FLIGHT_NS, NS_PER_S, Probe, Target, plan_targets
from lab.shell import exec_in

_PROBE_MS = 50.0
# Seconds: longer than a holder's monitor, and than the grace period and the work of a planned move.
_BEYOND_A_MOVE = 20.0
_MOVES = ("move", "kill move", "kill move --stand-aside")


@dataclass
class Result:
    """The result of one injected fault or admin action.

    `seconds` is the time until clients got answers again. `refusal` is the error message if a planned move was refused.
    """

    number: int
    step: Step
    node: str
    could_serve: list[str] = field(default_factory=list)
    holder: str | None = None
    seconds: float = 0.0
    refusal: str = ""
    verdict: str = ""
    power_cut: bool = False
    problems: list[str] = field(default_factory=list)

    def to_json(self) -> dict[str, Any]:
        return {"ok": not self.problems, **asdict(self)}

    def __str__(self) -> str:
        if self.problems:
            verdict = f"FAILED; could serve: {', '.join(self.could_serve) or 'nobody'}"
        elif self.could_serve:
            verdict = f"served by {self.holder or 'both'} after {self.seconds:.1f} s"
        else:
            verdict = "no node has to serve"
        notes = [f"refused: {self.refusal}"] if self.refusal else []
        notes += self.verdict.splitlines()
        notes += [f"cut the power of {self.node}"] if self.power_cut else []
        notes += [f"problem: {problem}" for problem in self.problems]
        return "\n  ".join([f"{self.number} {self.step} ({self.node}): {verdict}", *notes])


class Player:
    """Runs generated sequences of faults and admin actions on a two-node cluster, and checks that the VIPs answer.

    The logs of a failed step are saved below the directory `evidence`. After all faults are repaired, the cluster has
    `within` seconds to become healthy.
    """

    def __init__(self, pair: Pair, evidence: Path, within: float = 120.0) -> None:
        self._pair = pair
        self._evidence = evidence
        self._within = within
        self._clock = Clock()
        self._model = Model(pair.engine_name)
        self._names = NODES
        self._targets: list[Target] = []
        self._ids: dict[str, str] = {}
        self._crashed_at: int | None = None

    def play(self, episodes: Iterable[Episode], *, keep_going: bool = False) -> Iterator[Result]:
        """Yield each step's result. Raises LabError if the cluster is unhealthy at the start or after a restart.

        A failed step ends the run and leaves the cluster as it is. With `keep_going`, the cluster is restarted instead,
        and the run continues with the next episode (a series of faults that ends with a repair).
        """
        self._find_vips()
        self._wait_until_well()
        for episode in episodes:
            holder = self._pair.holder() or NODES[0]
            self._names = holder, peer_of(holder)
            began = self._clock.now()
            wall = self._clock.wall()
            for number, step in episode.items():
                result = self._play(number, step)
                if result.problems:
                    self._save(result, began, wall)
                yield result
                if result.problems:
                    if not keep_going:
                        return
                    self._restart()
                    break

    def _play(self, number: int, step: Step) -> Result:
        is_intact = self._model == Model(self._pair.engine_name)
        if step.action in MENDS and is_intact and self._names[step.node] == self._pair.holder():
            # This fault, such as a denied cloud permission, is meant to lie unnoticed on the standby until a takeover.
            # The step would hit the node that holds the VIPs, so swap the nodes' roles: neither has a fault yet.
            self._names = self._names[1], self._names[0]
        result = Result(number, step, self._names[step.node])
        try:
            if step.action == "repair":
                self._repair(result)
            elif step.action == "verdict":
                self._test_verdict(result)
            elif step.action == "fail over":
                self._test_failover(result)
            elif step.action in LOST_LINKS:
                self._test_lost_link(result)
            elif step.action in _MOVES:
                self._move(result)
            else:
                began = self._clock.now()
                self._perform(step)
                # For `maintenance off --force`, the command's own duration counts as outage. For other actions, such as
                # a boot or a playbook run, the outage is timed from the end of the action.
                self._judge(result, began if step.action == "maintenance off --force" else self._clock.now())
        except LabError as error:
            result.problems.append(str(error))
        result.could_serve = sorted(self._names[index] for index in self._model.servers())
        result.holder = self._pair.holder()
        return result

    def _perform(self, step: Step) -> None:
        was_connected = self._model.connected
        self._model.apply(step)
        self._pair.perform(step, self._names[step.node])
        if self._model.connected and not was_connected:
            self._pair.wait_for_members()
        if step.action == "crash service":
            self._crashed_at = self._clock.now()
        if step.action == "add VIP":
            self._find_vips()

    def _move(self, result: Result) -> None:
        """Request a planned move of the VIPs, and check that clients still get answers. A refused move is no failure.

        `cloudvip move` runs on the node with the VIPs, or with `--stand-aside` on its peer.
        """
        holder = self._pair.holder() or result.node
        result.node = peer_of(holder) if result.step.action == "kill move --stand-aside" else holder
        try:
            self._pair.perform(result.step, result.node)
        except LabError as error:
            result.refusal = " ".join(str(error).split())
        self._judge(result, self._clock.now())

    def _test_verdict(self, result: Result) -> None:
        """If status.yml reports "All is well", verify it: power off the node with the VIPs, and require a failover."""
        result.verdict = self._pair.verdict()
        if not result.verdict.startswith("All is well:"):
            self._judge(result, self._clock.now())
            return
        result.node, result.power_cut = self._pair.holder() or result.node, True
        holder = self._names.index(result.node)
        self._perform(Step("kill", holder))
        self._judge(result, self._clock.now(), promised=[1 - holder])
        if not result.problems:
            result.problems = self._play(result.number, Step("revive", holder)).problems

    def _test_failover(self, result: Result) -> None:
        """Give the standby a harmless defect, break the holder's link, and require a failover. Then repair both."""
        holder = self._pair.holder() or result.node
        result.node = peer_of(holder)
        self._pair.plant(result.step.defect, result.node)
        self._perform(Step(self._pair.link_fault, self._names.index(holder)))
        self._judge(result, self._clock.now())
        if not result.problems:
            self._pair.remove(result.step.defect, result.node)
            result.problems = self._play(result.number, Step("repair")).problems

    def _test_lost_link(self, result: Result) -> None:
        """Let a link go and return while no node could serve more. The group's other VIPs must lose no packet."""
        pair = self._pair
        if pair.side_state != "present":
            pair.side_state = "present"
            pair.converge()
            self._find_vips()
        pair.move_there_and_back()
        self._wait_until_well()
        holder = result.node = pair.holder() or result.node
        unplugged = [peer_of(holder), holder]
        if result.step.action == "lose a link beside a stale node":
            unplugged = [holder]
            index = self._names.index(holder)
            for step in (Step("kill", 1 - index), Step("add VIP", index), Step("revive", 1 - index)):
                self._perform(step)

        others = [target for target in self._targets if target.address in pair.vips_beside_the_link]
        with Probe(others, interval_ms=_PROBE_MS) as probe:
            for is_up in (False, True):
                pair.set_link(unplugged, is_up=is_up)
                self._clock.sleep(_BEYOND_A_MOVE)
        self._judge(result, self._clock.now())
        result.problems += oracle.disturbed({target: probe.measure(target) for target in others}, holder)

    def _judge(self, result: Result, since: int, promised: Sequence[int] = ()) -> None:
        """Wait until the VIPs answer clients, and record the time and any problems in `result`.

        Nodes in `promised` must serve despite their injected faults, because status.yml has reported "All is well".
        """
        servers = promised or self._model.servers()
        if not servers:
            self._clock.sleep(result.step.seconds)
            return
        vips = self._pair.vips if promised else oracle.owed_vips(self._model, self._pair.vips)
        barred = [self._names[i] for i, node in enumerate(self._model.nodes) if node.missed and i not in servers]
        with Probe([target for target in self._targets if target.address in vips], interval_ms=_PROBE_MS) as probe:

            def look() -> list[str]:
                end = self._clock.now() - IN_FLIGHT_NS
                samples = {t: [s for s in probe.samples(t, end - NS_PER_S) if s.sent <= end] for t in probe.targets}
                return list(oracle.unserved(samples, self._pair.runs_programs, barred))

            result.seconds, result.problems = oracle.wait_for_service(
                result.step, since, look, self._clock, self._crashed_at
            )
        is_stale_return = result.step.action == "revive" and result.node in barred and not self._model.partitioned
        if is_stale_return and any(result.node in probe.measure(target).hosts for target in probe.targets):
            result.problems.append(f"{result.node} is out of date, and has taken a VIP from a live holder")

    def _repair(self, result: Result) -> None:
        for step in list(self._model.repairs()):
            self._perform(step)
        self._judge(result, self._clock.now())
        if result.problems:
            return
        has_side_vip = self._pair.side_state == "present"
        if has_side_vip:
            self._pair.side_state = "absent"
            self._ids.pop(self._pair.side_vip, None)
        if self._model.has_stale_node or has_side_vip:
            self._pair.converge()
            self._model.apply(Step("repair"))
            self._find_vips()
        self._wait_until_well()

    def _restart(self) -> None:
        """Rebuild or reboot the cluster after a failed step, so that later steps do not fail for the same cause."""
        if self._model.has_stale_node:
            # Rebuild the cluster: a node that was off during a playbook run keeps its old configuration after a reboot.
            self._pair.build()
            self._model = Model(self._pair.engine_name)
            self._ids = {}
            self._find_vips()
        else:
            self._reboot()
        self._wait_until_well()

    def _reboot(self) -> None:
        """Cut the power of both nodes, undo all injected faults, and start the nodes again."""
        for index, node in enumerate(self._model.nodes):
            if node.fault and not node.is_off:
                self._pair.perform(Step("revive"), self._names[index])
            self._perform(Step("kill", index))
        for node in self._model.nodes:
            # Assume that both nodes are in maintenance mode with Pacemaker or keepalived disabled, because a failed
            # command may have left either one so. The repair steps then end that.
            node.maintenance = node.engine_stopped = True
        for step in list(self._model.repairs()):
            self._perform(step)

    def _find_vips(self) -> None:
        """Update the list of VIPs to probe. Raises LabError if a configured VIP is not found in the lab.

        Without a cloud API, the lab only finds the VIPs that are currently on a node's interface.
        """
        status = self._pair.control.status()
        if missing := set(self._pair.vips) - {ip.address for ip in status.floating}:
            raise LabError(f"after site.yml, nobody has {', '.join(sorted(missing))}")
        self._targets = plan_targets(status)
        self._ids = {ip.address: ip.id for ip in status.floating} | self._ids

    def _wait_until_well(self) -> None:
        with Probe(self._targets, interval_ms=_PROBE_MS) as probe:
            wrong = Observer(self._pair.control, self._ids).wait(probe, self._within)
        if wrong:
            raise LabError(f"not well after {self._within:.0f} s without any fault: {'; '.join(wrong)}")

    def _save(self, result: Result, began: int, wall: float) -> None:
        control = self._pair.control
        records = {
            "step.json": {**result.to_json(), "nodes": self._names, "injected": asdict(self._model)},
            "events.json": control.events(began),
        }
        directory = self._evidence / f"step-{result.number}"
        save_evidence(directory, records, control.status(), self._pair.engine, wall, exec_in)
