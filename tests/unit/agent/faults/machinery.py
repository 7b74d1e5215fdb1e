"""The agent's services under systemd, and the defects that break only them, or only show in doctor's findings."""

import math
import random
from types import SimpleNamespace

from cloudvip.base.clock import Deadline
from cloudvip.base.findings import defect, failure
from cloudvip.base.fitness import CLOSES_PORTS, Loss
from cloudvip.base.netdev import NetdevError
from cloudvip.base.process import ProcessError, TimedOutError
from cloudvip.core.evidence import OF_SERVICE, record_evidence
from cloudvip.policy import fitness, health
from cloudvip.report.doctor import firewall
from cloudvip.report.doctor.node import ExaminedNode
from cloudvip.report.verdict import UNKNOWN, UNSERVED

from tests.unit.agent.faults import cases

HEALTH = "health"
# Seconds: RestartSec of the services, the health service's WatchdogSec, and its delay in each probe while it is slow.
_RESTART, _WATCHDOG, _SLOW = {HEALTH: 2, "vrrp": 0.1}, 60, 3


class CopyCrashError(Exception):
    """An exception that the health service's trial does not expect."""


class Machinery:
    def __init__(self, cluster):
        self._cluster, self._simulation, self._mains = cluster, cluster.simulation, {}
        self._random, self._fitness_of = random.Random(0), fitness.fitness_of
        # The closed ports that each node's stored result has, although its rules have not changed.
        self._noticed = set()
        clock = SimpleNamespace(time=self._wall_clock, monotonic=self._simulation.monotonic)
        clock.sleep, clock.clock_gettime = self._simulation.sleep, self._simulation.clock_gettime
        cluster.patch("base.clock.time", clock)
        cluster.patch("policy.health_loop.fitness_of", self._fitness)

    def _wall_clock(self):
        wrong = self._cluster.current().has(cases.CLOCK)
        return 1.8e9 + self._simulation.now + (wrong.status if wrong else 0)

    def start(self, node, unit, main):
        """Start a service, unless it runs or a person has stopped it."""
        self._mains[node, unit] = main
        is_stopped = unit == HEALTH and node.has(cases.NO_HEALTH)
        if node.is_on and not is_stopped and not self._simulation.processes(node.name, unit):
            self._simulation.spawn(node.name, lambda: self.supervise(main), unit)

    def supervise(self, work):
        """Run a thread of a service, which systemd restarts if the thread fails."""
        try:
            work()
        except (OSError, NetdevError) as error:
            node, unit = self._cluster.current(), self._simulation.process.unit
            self._simulation.log(node.name, f"{unit} has crashed: {error}")
            self._stop(node, unit)

    def _stop(self, node, unit):
        self._simulation.kill(node.name, unit)
        node.sockets = [each for each in node.sockets if each.unit != unit]
        if unit == HEALTH and node.is_on:
            self._simulation.spawn(node.name, self._withdraw, "")
        self._simulation.after(_RESTART[unit], lambda: self.start(node, unit, self._mains[node, unit]))

    def _withdraw(self):
        try:
            health.withdraw(self._cluster.mover())
        except (ProcessError, OSError) as error:
            self._cluster.current().warning(str(error))

    def changed(self, node, fault):
        """Let a defect begin or end."""
        simulation, has_begun = self._simulation, fault in self._cluster.faults
        if fault.kind == cases.NO_HEALTH:
            self._stop(node, HEALTH) if has_begun else self.start(node, HEALTH, self._mains[node, HEALTH])
        elif fault.kind == cases.FROZEN_HEALTH and has_begun:
            simulation.freeze(node.name, HEALTH, min(_WATCHDOG + 1, fault.until - fault.since))
            simulation.after(_WATCHDOG, lambda: fault in self._cluster.faults and self._stop(node, HEALTH))
        elif fault.kind == cases.DAMAGED and has_begun:
            for state in (node.state, node.durable):
                state.damage(fault.subject, self._random)
        elif fault.kind == cases.OLD_FAILURE and has_begun and node.is_on:
            node.spawn(self._record_old_failure)

    def _record_old_failure(self):
        mover = self._cluster.mover()
        for name in self._cluster.case.served:
            record_evidence(mover.state, mover.clock, OF_SERVICE + name, "it has failed to start")

    def run(self, argv, data=b"", timeout=10, **_):
        broken = self._cluster.current().has(cases.COMMAND, subject=argv[0])
        if broken and broken.status:
            self._simulation.sleep(timeout)
            raise TimedOutError(f"{argv[0]} did not finish")
        if broken:
            raise ProcessError(f"{argv[0]} failed with status 1")
        return self._cluster.commands[argv[0]](list(argv), data)

    def examine(self, examined):
        """A step of doctor, which finds the node's defects."""
        node = self._cluster.current()
        if node.has(cases.FINDING, subject="failure"):
            yield failure("something", "is not as it should be", "repair it")
        if node.has(cases.FINDING, subject="defect"):
            yield defect("something", "is not as it should be", "repair it")
        if node.has(cases.FINDING, subject="timeout"):
            yield failure("something", "does not answer", "wait")._replace(kind=UNKNOWN)
        for vip in examined.vips:
            if node.has(cases.NO_FORWARDING, subject=vip.address):
                yield examined.cannot_serve([vip], failure("routing", "lacks a route", "add it"))

    def try_firewall(self, examined):
        """The step of doctor that uses a copy of the network."""
        node = self._cluster.current()
        broken = next(filter(None, (node.has(cases.NO_COPY, subject=how) for how in cases.COPY_FAILURES)), None)
        if broken:
            yield self._fail_to_copy(examined, broken)
            return
        for vip in examined.vips:
            fault = node.has(cases.CLOSED_PORTS, subject=vip.address) or node.has(
                cases.CLOSED_PORT, subject=vip.address
            )
            if fault and (examined.tries_afresh or not fault.status):
                self._noticed.add((node, fault))
            if (node, fault) in self._noticed:
                causes = ("port 443", CLOSES_PORTS) if fault.kind == cases.CLOSED_PORTS else ("port 443",)
                losses = tuple(Loss(vip.address, cause) for cause in causes)
                closed = failure("firewall", f"closes port 443 of {vip.address}", "open it")
                yield closed._replace(kind=UNSERVED, groups=examined.groups_of([vip.address]), losses=losses)

    def try_in_no_time(self, mover, config, afresh):
        """The health service's trial. Like the other steps of its probe, it takes no time unless it is broken."""
        examined = ExaminedNode(mover, config, Deadline(mover.clock, math.inf))
        examined.tries_afresh = afresh
        return fitness.of_firewall(list(self.try_firewall(examined)))

    def _fail_to_copy(self, examined, fault):
        is_health_service = self._simulation.process.unit == HEALTH
        if fault.subject == "crash" and is_health_service:
            raise CopyCrashError
        while fault.subject == "hang" and is_health_service and fault in self._cluster.faults:
            self._simulation.sleep(firewall.SECONDS)
        if fault.subject == "timeout":
            self._simulation.sleep(examined.at_most(firewall.SECONDS))
        return firewall.not_tried("ports", fault.subject, examined.config.groups)

    def _fitness(self, *arguments):
        node = self._cluster.current()
        if node.has(cases.SLOW_HEALTH):
            self._simulation.sleep(_SLOW)
        found = self._fitness_of(*arguments)
        for fault in self._cluster.faults:
            if fault.kind == cases.FLAW and node.name in fault.nodes:
                found = {name: each.with_flaw(fault.subject, "a flaw") for name, each in found.items()}
        return found
