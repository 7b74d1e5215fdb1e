# SPDX-License-Identifier: GPL-3.0-or-later
"""Remove one piece of a cluster's configuration, such as a file or a route, and check how the cluster reacts.

It has to restore the piece by itself, report it with a suggested fix that works, or still fail over after a power cut.
"""

from __future__ import annotations

import contextlib
import json
import subprocess
import sys
import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, NamedTuple

from lab.clock import poll
from lab.connections import held
from lab.control import Control, LabError
from lab.probe import NS_PER_S, Probe, plan_targets
from lab.shell import attempt, exec_in
from lab.sweep.items import Item

REPAIRED = "repaired"
REPORTED = "reported"
HARMLESS = "harmless"
FAILED = "FAILED"
_CONNECTIONS = 50
# Seconds to wait for the cluster to become healthy.
_WITHIN = 120.0
# Seconds to wait for cloudvip's daemons to restore a removed setting.
_NOTICED = 1.0
_POLL = 0.25


class Remedy(NamedTuple):
    """The fix that the cluster's status report suggests for a problem.

    `text` is a command to run on `node`. If `node` is empty, the fix is to run the playbook.
    """

    text: str
    node: str = ""


def _await(what: str, condition: Callable[[], object]) -> None:
    if not poll(condition, _WITHIN, _POLL):
        raise LabError(f"not within {_WITHIN:.0f} s: {what}")


def _status(node: str) -> dict[str, Any]:
    return dict(json.loads(attempt(exec_in, node, ["cloudvip", "status", "--json"]) or "{}"))


def _findings(status: dict[str, Any]) -> list[dict[str, Any]]:
    return [each for key in ("defects", "missing", "reasons") for each in status.get(key, ())]


class Sweep:
    """Removes pieces of a lab cluster's configuration, and checks its reaction. Every method may raise LabError.

    :param play: the ansible-playbook arguments with which the cluster was built
    """

    def __init__(self, control: Control, play: Sequence[str]) -> None:
        self._control = control
        self._play = play
        self.nodes = [node.name for node in control.status().nodes]
        self._await_well()
        self.holder = min(self._holders())
        # Files for which the status report has suggested running the playbook. To save time, `prove_postponed` checks
        # at the end that one playbook run restores them all.
        self.postponed: list[Item] = []

    def gather(self) -> None:
        """Wait until the cluster is healthy, and move all VIPs back to the node that held them at the start."""
        self._await_well()
        if self._holders() != {self.holder}:
            self._run("playbooks/move.yml", "-e", f"move_to={self.holder}")

    def attempt(self, item: Item) -> tuple[str, str]:
        """Remove a piece of configuration, such as a file, and return the cluster's reaction and its suggested fix.

        The reaction is REPAIRED if the cluster restored the piece by itself, REPORTED if its status report suggested a
        fix that worked, and HARMLESS if it reported nothing and a failover still worked. Only REPORTED comes with a
        fix.
        """
        boots = self._boots()
        item.undo()
        if item.kind != "file" and poll(item.is_there, _NOTICED, _POLL):
            return REPAIRED, ""
        remedy = self._verdict()
        if item.is_there():
            return REPAIRED, ""
        if remedy is None:
            self._cut_the_power()
            self.restore(item)
            return HARMLESS, ""
        if remedy.node:
            attempt(exec_in, remedy.node, ["sh", "-c", remedy.text])
        elif item.kind == "file" and item.put_back and _status(item.node).get("would_take_over"):
            item.put_back()
            self.postponed.append(item)
        else:
            self._repair(boots)
        if not item.is_there():
            raise LabError(f"the remedy has not brought it back: {remedy.text}")
        return REPORTED, remedy.text

    def prove_postponed(self) -> None:
        """Delete all files for which the suggested fix was the playbook, and check that one playbook run restores them.

        A separate run for each file would take an hour.
        """
        for item in self.postponed:
            item.undo()
        self._run("site.yml")
        if lost := [item.name for item in self.postponed if not item.is_there()]:
            raise LabError(f"the playbook has not brought back {', '.join(lost)}")

    def restore(self, item: Item) -> None:
        """Restore a removed piece of configuration, directly if possible and otherwise by running the playbook."""
        if item.is_there():
            return
        if item.put_back:
            item.put_back()
        else:
            self._run("site.yml")

    def _boots(self) -> list[str | None]:
        """Return when each node has booted; None for one that is not up."""
        command = ["sh", "-c", "systemctl --quiet is-active multi-user.target && cut -d' ' -f22 /proc/1/stat"]
        return [attempt(exec_in, node, command) for node in self.nodes]

    def _repair(self, boots: list[str | None]) -> None:
        """Run the playbook.

        If it fails because a node was fenced meanwhile, wait for that node to boot and run it again.
        """
        try:
            self._run("site.yml")
        except LabError:
            if self._boots() == boots:
                raise
            _await("the fenced node's return", lambda: all(self._boots()))
            self._run("site.yml")

    def _holders(self) -> set[str]:
        status = self._control.status()
        return {status.holder(each) or "" for each in status.floating}

    def _statuses(self) -> dict[str, dict[str, Any]]:
        with ThreadPoolExecutor() as pool:
            return dict(zip(self.nodes, pool.map(_status, self.nodes), strict=True))

    def _await_well(self) -> None:
        def problems() -> list[str]:
            statuses = self._statuses()
            # A VIP takeover or a service start may have failed while the test had removed a piece of configuration. The
            # node remembers that failure even after the piece is restored, so clear it.
            for node in (node for node, status in statuses.items() if status.get("has_failed_before")):
                attempt(exec_in, node, ["cloudvip", "reset-damping"])
            found = [f"{node}: {each['text']}" for node, status in statuses.items() for each in _findings(status)]
            return found + [f"{node} has no status" for node, status in statuses.items() if not status]

        if not poll(lambda: not problems(), _WITHIN, _POLL):
            raise LabError(f"the cluster is not well: {'; '.join(problems())}")

    def _verdict(self) -> Remedy | None:
        """Return the first fix that the cluster's status suggests, or None if it reports no problem.

        Runs `cloudvip status` on the nodes first, because the playbook status.yml is slower.
        """
        found = [(node, each) for node, status in self._statuses().items() for each in _findings(status)]
        if found:
            node, finding = min(found, key=lambda each: "reset-damping" in each[1]["remedy"])
            return Remedy(finding["remedy"], "" if "playbook" in finding["remedy"] else node)
        said = self._playbook("playbooks/status.yml").stdout.rpartition("PLAY RECAP")[2]
        if "All is well" in said:
            return None
        if "site.yml" not in said and "playbook" not in said:
            raise LabError(f"the verdict names no remedy that the sweep can try: {said}")
        return Remedy("run site.yml")

    def _cut_the_power(self) -> None:
        """Cut the active node's power, check that VIPs, routing, services and connections fail over, and boot it."""
        status = self._control.status()
        before = _status(self.holder)
        standbys = [node for node in self.nodes if node != self.holder]
        with contextlib.ExitStack() as stack:
            opened = stack.enter_context(held(status.flows[0], _CONNECTIONS)) if "connections" in before else None
            if opened:
                _await(
                    "shared connections", lambda: (_status(standbys[0])["connections"]["known"] or 0) >= _CONNECTIONS
                )
            probe = stack.enter_context(Probe(plan_targets(status), interval_ms=100))
            self._control.nemesis("kill", self.holder)
            stack.callback(self._start_holder)
            _await("a takeover", lambda: self._holders() <= set(standbys))
            _await("answers", lambda: all(probe.steady(t, time.monotonic_ns(), NS_PER_S) for t in probe.targets))
            _await(
                "the services",
                lambda: _services(before, self.holder) <= {s for n in standbys for s in _services(_status(n), n)},
            )
            if opened and (survival := opened.survival()).survived < _CONNECTIONS:
                raise LabError(f"all was well, and then only {survival}")

    def _start_holder(self) -> None:
        # With fencing, the cluster may already be starting the node.
        with contextlib.suppress(LabError):
            self._control.nemesis("start", self.holder)
        _await("the holder's return", lambda: _status(self.holder).get("would_take_over"))

    def _playbook(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        argv = [str(Path(sys.executable).with_name("ansible-playbook")), *arguments, *self._play]
        return subprocess.run(argv, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)

    def _run(self, *arguments: str) -> None:
        done = self._playbook(*arguments)
        if done.returncode:
            raise LabError(f"{arguments[0]} has failed: {done.stdout.rpartition('PLAY RECAP')[2][-1500:]}")


def _services(status: dict[str, Any], node: str) -> set[str]:
    """Return the services that run on a node."""
    units = {
        unit for group in status["groups"].values() for unit, state in group["services"].items() if state == "active"
    }
    return units | {
        name for name, agent in status["agents"].items() if (agent["node"], agent["state"]) == (node, "Started")
    }
