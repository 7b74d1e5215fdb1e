# SPDX-License-Identifier: GPL-3.0-or-later
"""The simulated cluster for a test that changes its nodes step by step, and lets time pass in between."""

import contextlib
import math
import random
from types import SimpleNamespace

from cloudvip.base.findings import failure
from cloudvip.cli.targets import MoveTargets
from cloudvip.core.config_file import parse
from cloudvip.engines.keepalived.exchange import VrrpHealthExchange
from cloudvip.engines.move import move
from cloudvip.engines.pacemaker.exchange import AttributeHealthExchange
from cloudvip.engines.registry import ENGINES
from cloudvip.policy import examiner, fitness
from cloudvip.report import doctor
from cloudvip.report.verdict import UNKNOWN

from tests.unit.agent.faults.cases import DEAD, FIRST, NO_CARRIER, Case, Fault, vip
from tests.unit.agent.faults.cluster import Cluster

VIPS = vip(0), vip(1), vip(1, 9, "other")
A, B, OTHER = (each.address for each in VIPS)
# Seconds after which a cluster has started and its nodes know each other's health.
_STARTED = 12


class Controls:
    """The condition of one node, which a test sets, and its observed behaviour.

    unserved: the addresses that it can claim but not serve, because of the finding `defect`.
    is_unknown: its probe times out. sync: the result of connections().
    findings, cloud_findings: further results of doctor, whose full run takes `seconds` more. examinations: those runs.
    loss: the share of the peers' health messages that it misses. message, last_choice: what it has last published.
    """

    def __init__(self, cluster, node):
        self._cluster, self._node, self.name, self._settings = cluster, node, node.name, {"routed_groups": ["main"]}
        self.unserved, self.is_unknown, self.sync, self.findings, self.cloud_findings = (), False, None, [], []
        self.seconds = self.examinations = self.loss = self.version = 0
        self.defect, self.message, self.last_choice = failure("forwarding", "is off", "switch it on"), None, set()
        self.configure()

    def __setattr__(self, name, value):
        super().__setattr__(name, value)
        if name in ("unserved", "is_unknown"):
            # The netlink event makes the health service probe at once.
            self._node.fault_changed(Fault(NO_CARRIER, (self.name,), 0, 0, FIRST))

    def set(self, **condition):
        for name, value in condition.items():
            setattr(self, name, value)

    def configure(self, added=None, **settings):
        """Set keys of config.json, which restarts the health service's loop. added: a further address of `main`."""
        self._settings |= settings
        config = self._node.config()
        config |= self._settings | {"site": config["site"] | self._settings.get("site", {})}
        if added:
            vips = config["groups"]["main"]["vips"]
            config["groups"]["main"] = {"revision": added, "vips": [*vips, vips[0] | {"address": added, "id": added}]}
        self.config, self.version = parse(config, "config.json"), self.version + 1

    @contextlib.contextmanager
    def mover(self):
        """Let the test run on this node, with a Mover."""
        with self._cluster.simulation.on(self.name):
            yield self._cluster.mover()

    def call(self, function, *arguments):
        """Return `function(mover, *arguments)` on this node."""
        with self.mover() as mover:
            return function(mover, *arguments)

    def suffer(self, kind, subject="", status=0):
        """Begin a fault, and return the function that ends it."""
        fault = Fault(kind, (self.name,), self._cluster.simulation.now, math.inf, subject, status)
        self._cluster.begin(fault)
        return lambda: self._cluster.end(fault)

    def reboot(self):
        self.suffer(DEAD)()

    def events(self, kind):
        """Return the reasons of the events of `main`."""
        return [each["reason"] for each in self._node.state.events if (each["event"], each["group"]) == (kind, "main")]

    def targets(self, at_shutdown=False):
        """Return the part of `cloudvip move` that chooses targets, as a function of the group and the wanted node."""
        targets = self.call(lambda mover: MoveTargets(self._cluster.real_engine, mover, self.config, at_shutdown))
        return lambda group="main", wanted="": self.call(lambda _: targets.steering(group, wanted))


class SteppedCluster(Cluster):
    """A started cluster in which n1 holds `main`. n1, n2, n3 and `controls` are the nodes' Controls.

    moves: for each group, the times at which a health service began to move it. in_run: a playbook is running.
    failing_moves: the share of these moves that the engine refuses.
    """

    def __init__(self, count, engine, monkeypatch, directory):
        super().__init__(Case(("n1", "n2", "n3")[:count], VIPS, ()), engine, monkeypatch, directory)
        self.real_engine, self.random = ENGINES[engine.name], random.Random(0)
        self.moves, self.in_run, self.failing_moves = {group: [] for group in self.case.groups}, False, 0
        self.controls = [Controls(self, node) for node in self.nodes]
        vars(self).update((each.name, each) for each in self.controls)
        self._connect_controls()
        self.run(_STARTED)

    def own(self):
        """Return the Controls of the calling process's node."""
        return getattr(self, self.current().name)

    def _connect_controls(self):
        own, full_doctor = self.own, examiner.doctor

        def probe(view):
            if own().is_unknown:
                yield failure("interfaces", "a timeout", "wait", temporary=True)._replace(kind=UNKNOWN)
            elif vips := [each for each in view.vips if each.address in own().unserved]:
                yield view.cannot_serve(vips, own().defect)

        def examine(mover):
            own().examinations += 1
            self.simulation.sleep(own().seconds)
            return full_doctor(mover) + own().cloud_findings

        for name, fake in {
            "core.node.LocalNode.config": lambda _: own().config,
            "policy.attempt.move": self._move,
            "policy.examiner.doctor": examine,
            "policy.fitness.SERVING": (*fitness.SERVING, probe),
            "policy.fitness.connections": lambda *_: own().sync,
            "policy.health_loop.is_playbook_running": lambda _: self.in_run,
            "policy.health.os": SimpleNamespace(stat=lambda _: SimpleNamespace(st_mtime_ns=own().version)),
            "report.doctor._STEPS": (*vars(doctor)["_STEPS"], lambda _: own().findings),
        }.items():
            self.patch(name, fake)
        exchange = AttributeHealthExchange if self.real_engine.chooses_target else VrrpHealthExchange
        publish, cached = exchange.publish, exchange.cached

        def record(instance, message, last_choice, seconds):
            own().message, own().last_choice = message, set(last_choice)
            publish(instance, message, last_choice, seconds)

        def heard(instance):
            return {name: each for name, each in cached(instance).items() if self.random.random() >= own().loss}

        for name, fake in (("publish", record), ("cached", heard)):
            self.patch(f"engines.{self.engine.name}.exchange.{exchange.__name__}.{name}", fake)

    def _move(self, mover, config, steerings, ended, **options):
        for group in steerings:
            self.moves[group].append(self.simulation.now)
        if self.random.random() >= self.failing_moves:
            return move(mover, config, steerings, ended, **options)
        return [ended(SimpleNamespace(group=group, failure="503", result="503")) for group in steerings]

    def configure(self, **settings):
        for each in self.controls:
            each.configure(**settings)

    def shorten_the_budget(self, seconds):
        """Let voluntary moves count for `seconds` instead of an hour, which takes seconds of CPU to simulate."""
        self.patch("core.budget.WINDOW", seconds)

    def holder(self, group="main"):
        return "+".join(node.name for node in self.holders(group))

    def last_choices(self):
        """Return the nodes that the engine should elect for `main` only if no other is left."""
        return [each.name for each in self.controls if "main" in each.last_choice]

    def force_move(self, target):
        """Move `main` as `cloudvip move --force --temporary` does."""
        with getattr(self, self.holder()).mover() as mover:
            steering = self.real_engine.steering(mover, mover.config(), "main", target)
            move(mover, mover.config(), {"main": steering}, lambda _: None)

    def run(self, seconds):
        """Let time pass, and return the node that then holds `main`. Raises the exception of a simulated process."""
        self.simulation.sleep(seconds)
        return self.holder()
