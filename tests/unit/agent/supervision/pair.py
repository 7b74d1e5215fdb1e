# SPDX-License-Identifier: GPL-3.0-or-later
"""Two simulated nodes, on which the agent's real code finds its clock, its state files, systemd and the checks."""

import json
from collections import defaultdict
from types import SimpleNamespace

from cloudvip.base.clock import Clock
from cloudvip.base.config import Reader
from cloudvip.base.state import State
from cloudvip.core.evidence import OF_SERVICE
from cloudvip.core.failures import Failures
from cloudvip.core.record_file import RecordFile
from cloudvip.engines.schedule import MONITOR_EVERY
from cloudvip.engines.services import ServiceRunner

from tests.unit.agent.supervision.cases import NODES
from tests.unit.agent.supervision.simulation import Condition, Simulation
from tests.unit.agent.supervision.systemd import Systemd

CHECK = {"name": "check", "type": "tcp", "host": "127.0.0.1", "port": 80, "timeout": 5, "fall": 2, "start_period": 60}


class Pair:
    """The nodes of a case.

    holders: (time, node) for each claim of the group. departures: (time, node, whether it then counted as tested).
    """

    def __init__(self, case, monkeypatch, directory):
        self.case, self.simulation, self.monkeypatch = case, Simulation(), monkeypatch
        self.systemd = {node: Systemd(self.simulation, node, case.units, case.faults.get(node)) for node in NODES}
        self.holders, self.departures = [], []
        self._files = defaultdict(dict)
        for node in NODES if case.was_tested else ():
            self._files[node] = {OF_SERVICE + unit.name: {"at": 1.0, "problem": ""} for unit in case.units}
        for stale in directory.glob("check-*"):
            stale.unlink()
        for unit in (unit for unit in case.units if unit.has_check):
            (directory / f"check-{unit.name}.service").write_text(json.dumps({**CHECK, "host": unit.name}))
        monkeypatch.setattr("cloudvip.core.service_check.ACTIVE_CHECK_FILE", str(directory / "check-{}"))
        monkeypatch.setattr("cloudvip.core.checks.run_checks", self._run_checks)
        self._replace_system(monkeypatch)

    def _replace_system(self, monkeypatch):
        simulation, files = self.simulation, self._files
        for module in ("base.clock", "base.systemd", "engines.pacemaker.unit"):
            monkeypatch.setattr(f"cloudvip.{module}.time", simulation)
        monkeypatch.setattr(State, "read", lambda _, name: files[simulation.node].get(name))
        monkeypatch.setattr(State, "write", lambda _, name, data: files[simulation.node].update({name: data}))
        monkeypatch.setattr(State, "remove", lambda _, name: files[simulation.node].pop(name, None))
        monkeypatch.setattr(State, "spool", lambda *_: None)
        monkeypatch.setattr(State, "claimed_groups", lambda _: [])
        for method in ("permit", "forbid"):
            monkeypatch.setattr(f"cloudvip.base.systemd.Unit.{method}", lambda *_: None)
        monkeypatch.setattr("cloudvip.base.systemd.unit_of_process", lambda _: "engine")
        monkeypatch.setattr("cloudvip.base.crash.report", _raise)
        monkeypatch.setattr("cloudvip.base.crash.start_thread", lambda run: simulation.spawn(simulation.node, run) or 1)
        threading = SimpleNamespace(Condition=lambda: Condition(simulation))
        monkeypatch.setattr("cloudvip.engines.services.threading", threading)

    def _run_checks(self, checks, seconds):
        (check,) = checks
        service = self.systemd[self.simulation.node].services[check.definition["host"]]
        if service.hangs:
            self.simulation.sleep(min(seconds, check.timeout))
            return {check.name: "timed out"}
        return {} if service.answers else {check.name: "connection refused"}

    def claim(self, node):
        if self.holders and self.holders[-1][1] != node:
            self.departures.append((self.simulation.now, self.holders[-1][1], self.is_tested(self.holders[-1][1])))
        if not self.holders or self.holders[-1][1] != node:
            self.holders.append((self.simulation.now, node))
            self.simulation.log(node, "GETS THE GROUP")

    def is_tested(self, node):
        """Return whether doctor would say of every service that it has last started on a node."""
        results = (self._files[node].get(OF_SERVICE + unit.name) for unit in self.case.units)
        return all(result and not result["problem"] for result in results)


def _raise(error):
    raise error


def keepalived(pair):
    """Run the services as a GroupWorker does, which steps down when one has failed. The other node is then elected."""
    simulation = pair.simulation
    config = SimpleNamespace(file=Reader({"services": {"main": [{"unit": u.name} for u in pair.case.units]}}, "config"))
    config.groups = {"main": SimpleNamespace(name="main", vips=())}
    mover = SimpleNamespace(state=State(), clock=Clock(), config=lambda: config)
    mover.log = SimpleNamespace(warning=_raise, decision=lambda *_, **__: None)
    record = RecordFile(mover.state, mover.state, mover.clock, "main")
    mover.failures = lambda group: Failures(mover.state, mover.clock, group, record)
    elections = {node: [] for node in NODES}

    def work(node, peer):
        runner = ServiceRunner(mover, "main", pair.systemd[node])
        while True:
            simulation.wait(elections[node])
            pair.claim(node)
            while not runner.failed():
                runner.want(True)
                simulation.sleep(MONITOR_EVERY)
            runner.want(False)
            simulation.sleep(1)
            simulation.wake(elections[peer])

    for node, peer in (NODES, NODES[::-1]):
        simulation.spawn(node, lambda node=node, peer=peer: work(node, peer))
    simulation.after(0, lambda: simulation.wake(elections[NODES[0]]))
