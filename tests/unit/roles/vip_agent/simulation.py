# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster of real health services with fake clocks. The probes, the engine, the network and the disks are faked."""

import bisect
import contextlib
import heapq
import itertools
import json
import os
import random
from types import SimpleNamespace
from unittest.mock import Mock

from cloudvip.base.clock import Clock
from cloudvip.base.model import Claim
from cloudvip.base.state import FAILING_BACK, HANDING_OVER, State
from cloudvip.cli import targets
from cloudvip.core.maintenance import Maintenance
from cloudvip.core.mover import Mover
from cloudvip.engines.exchange import HealthExchange, decode
from cloudvip.policy import attempt, examiner, fitness, health
from cloudvip.report.doctor import staying
from cloudvip.report.verdict import UNKNOWN, UNSERVED, NodeVerdict, VerdictReason

from tests.unit.roles.vip_agent.fakes import POD1, TRANSIT, FakeLog, vip

HOUR = 3600
GROUPS = {"main": [TRANSIT, POD1], "other": [vip("other", "10.0.0.9", "ens5")]}
# Seconds. To save time, the rounds are far apart when nothing has happened for a while.
ROUND, IDLE_ROUND, BUSY = 2, 120, 40
# The number of rounds for which a peer's message stays valid.
REMEMBERED = 3


class InMemoryState(State):
    def __init__(self):
        # No directory can be made below this path, so nothing reaches this machine's disk.
        super().__init__(os.devnull)
        self._files, self._locks, self.events = {}, set(), []

    def read(self, name):
        return json.loads(self._files.get(name, "null"))

    def write(self, name, data):
        self._files[name] = json.dumps(data)

    def remove(self, name):
        self._files.pop(name, None)

    def spool(self, _folder, _name, data):
        self.events.append(data)

    @contextlib.contextmanager
    def lock(self, name, **_):
        self._locks.add(name)
        yield
        self._locks.remove(name)

    def is_locked(self, name):
        return name in self._locks

    def has_claim(self, group):
        return "claimed-" + group in self._files

    def claimed_groups(self):
        return [group for group in GROUPS if self.has_claim(group)]


class NodeClock(Clock):
    def __init__(self, cluster):
        self._cluster, self._booted, self.offset = cluster, cluster.time, 0

    def now(self):
        return 1.8e9 + self._cluster.time + self.offset

    def monotonic(self):
        return self._cluster.time - self._booted

    uptime = monotonic

    def sleep(self, seconds):
        self._cluster.run(seconds)


class Node(HealthExchange):
    """A simulated node, whose attributes inject faults.

    defects: if not empty, the node can serve no VIP. unserved: single addresses that it cannot serve.
    is_unknown: its probes time out. findings, cloud_findings: the results of doctor, which takes `seconds`.
    loss: the fraction of its messages that are lost.
    """

    def __init__(self, cluster, name, directory):
        self._cluster, self.name, self._directory, self._disk = cluster, name, directory, InMemoryState()
        self.defects, self.unserved, self.is_unknown, self.loss, self.last_choice = set(), set(), False, 0, ()
        self.findings, self.cloud_findings, self.seconds, self.examinations, self.sync = [], [], 0, 0, None
        self._seen = self._recorded = None
        self.settings = {}
        self.boot()

    def boot(self):
        file = self._directory / f"{self.name}.json"
        self.mover = Mover(str(file), InMemoryState(), log=FakeLog(), clock=NodeClock(self._cluster))
        self.mover.maintenance = Maintenance(self.mover.state, State(str(self._directory / self.name)))
        self.mover.durable, self.mover.node, self.is_alive = self._disk, self, True
        self.configure()

    def configure(self, groups=GROUPS, **settings):
        self.settings |= settings
        addresses = {name: f"10.0.1.{name[1]}" for name in self._cluster.names}
        config = {"version": 1, "cloud": "none", "node": self.name, "routed_groups": ["main"], **self.settings}
        config["site"] = {"addresses": addresses, **self.settings.get("site", {})}
        config["groups"] = {name: {"revision": f"r{len(vips)}", "vips": vips} for name, vips in groups.items()}
        (self._directory / f"{self.name}.json").write_text(json.dumps(config))
        self.config = self.mover.config()
        self.restart()

    def restart(self):
        self.inbox, self.tokens = {}, set()
        self._loop = health.HealthLoop(self.mover, self.config, self._cluster, self)

    def step(self):
        before, self._seen = self._seen, self.probe()
        self._loop.step(has_changed=self._seen != before and self._cluster.kernel_reports_changes)

    def probe(self):
        if self.is_unknown:
            return fitness.Probe([VerdictReason("a timeout", kind=UNKNOWN)], set())
        if self.defects:
            addresses = {each["address"] for vips in GROUPS.values() for each in vips}
            return fitness.Probe([VerdictReason("a defect", kind=UNSERVED)], addresses)
        reason = VerdictReason("forwarding is off", "sysctl -w net.ipv4.ip_forward=1", False, UNSERVED, ("main",))
        return fitness.Probe([reason] if self.unserved else [], set(self.unserved))

    def start_doctor(self, argv):
        run, is_local = argv[argv.index("--verdict") + 1], "--readiness" in argv
        if is_local:
            examiner.write_verdict(self.mover, run, is_local)
        else:
            self.examinations += 1
            self._cluster.after(self.seconds, lambda: examiner.write_verdict(self.mover, run, is_local))

    def publish(self, health, last_choice, _seconds):
        self.message, self.last_choice = health.encode(), last_choice
        received = decode(self.message)
        for peer in self._reached():
            peer.inbox[self.name] = self._cluster.rounds, received
        news = health.fitness, health.answered, [move.key for move in health.moves]
        if news != self._recorded:
            self._recorded = news
            self._cluster.wake()

    def _reached(self):
        return [peer for peer in self._cluster.nodes if peer is not self and self._cluster.random.random() >= self.loss]

    def query(self):
        return {name: said for name, (at, said) in self.inbox.items() if self._cluster.rounds - at <= REMEMBERED}

    def listen(self, seconds):
        self._cluster.run(seconds)
        return self.query()

    def request(self, token, nodes):
        self._cluster.wake()
        for peer in self._reached():
            if peer.name in nodes:
                peer.tokens.add(token)

    def requests(self):
        tokens, self.tokens = self.tokens, set()
        return tokens

    def events(self, kind):
        return [each["reason"] for each in self.mover.state.events if (each["event"], each["group"]) == (kind, "main")]

    def failback(self):
        return staying.failback(self.mover, self.config, "main")

    def targets(self, at_shutdown=False):
        return targets.MoveTargets(self._cluster, self.mover, self.config, at_shutdown)


class Cluster:
    """A simulated cluster that also acts as the engine. At first, n1 holds all groups.

    moves: for each group, the times at which a holder began to move it.
    A seed also chooses the kind of engine, and whether a defect causes a netlink event.
    """

    def __init__(self, directory, monkeypatch, count, seed=None):
        self.random, self.names = random.Random(seed or 0), ["n1", "n2", "n3"][:count]
        self.time = self.rounds = self._busy_until = 0
        self._events, self._order = [], itertools.count()
        self.chooses_target, self.kernel_reports_changes = (not seed or self.random.random() < 0.5 for _ in range(2))
        # Seconds after a claim at which the holder gets a defect, or None; and the share of moves that fail.
        self.follows_after, self.failing_moves = None, 0
        self.in_run, self.cloud, self.preempts = False, Mock(), bool
        for module, name, fake in (
            (health, "probe", lambda mover, _config: mover.node.probe()),
            (targets, "probe", lambda mover, _config: mover.node.probe()),
            (health, "is_playbook_running", lambda _clock: self.in_run),
            (fitness, "connections", lambda mover, _config: mover.node.sync),
            (examiner, "doctor", lambda mover: mover.node.findings + mover.node.cloud_findings),
            (examiner, "local_verdict", lambda mover, _config: NodeVerdict(mover.node.findings)),
            (examiner, "process", SimpleNamespace(run=lambda argv: self._stepping.start_doctor(argv))),
            (attempt, "crash", SimpleNamespace(start_thread=lambda work: work() or SimpleNamespace(is_alive=bool))),
            (attempt, "move", self._move),
            (attempt, "delivered_to", self.cloud),
        ):
            monkeypatch.setattr(module, name, fake)
        self.nodes = [Node(self, name, directory) for name in self.names]
        vars(self).update(zip(self.names, self.nodes, strict=True))
        self.holders, self._claimed_at, self.moves = {}, {}, {group: [] for group in GROUPS}
        for group in GROUPS:
            self.elect(group, self.nodes[:1])
        self.run(12)

    def configure(self, **settings):
        for node in self.nodes:
            node.configure(**settings)

    def exchange(self, mover, _config):
        return mover.node

    def steering(self, _mover, _config, group, target):
        return SimpleNamespace(source=self.holders[group].name, target=target or "n2" * self.chooses_target)

    def _move(self, mover, _config, steerings, ended):
        for group, steering in steerings.items():
            self.moves[group].append(self.time)
            others = [node for node in self.nodes if node is not mover.node and steering.target in ("", node.name)]
            self.reasons = mover.state.read(HANDING_OVER + group), others[0].mover.state.read(FAILING_BACK + group)
            failure = "503" if self.random.random() < self.failing_moves else ""
            if not failure:
                self.elect(group, others)
            ended(SimpleNamespace(group=group, failure=failure, result=failure))

    def elect(self, group, nodes):
        alive = [node for node in nodes if node.is_alive]
        if alive:
            if group in self.holders:
                self.holders[group].mover.state.remove_claim(group)
            new = self.holders[group] = min(alive, key=lambda node: (group in node.last_choice, self.random.random()))
            name, revision, vips = new.config.groups[group]
            since = {each.address: new.mover.clock.now() for each in vips}
            new.mover.state.write_claim(Claim(name, revision, True, vips, {}, since))
            self._claimed_at[group] = self.time
            self.after(self.follows_after or 0, lambda: None)

    def wake(self):
        self._busy_until = max(self._busy_until, self.time + BUSY)

    def after(self, seconds, action):
        heapq.heappush(self._events, (self.time + seconds, next(self._order), action))

    def cancel_events(self):
        self._events.clear()

    def run(self, seconds):
        """Simulate `seconds` of time, and return the name of the node that then holds `main`."""
        end = self.time + seconds
        self._busy_until = self.time + min(seconds, 300)
        while self.time < end:
            while self._events and self._events[0][0] <= self.time:
                heapq.heappop(self._events)[2]()
                self.wake()
            self._round()
            idle = min(IDLE_ROUND, self._events[0][0] - self.time if self._events else IDLE_ROUND, end - self.time)
            self.time += ROUND if self.time < self._busy_until else max(ROUND, idle)
        return self.holders["main"].name

    def _round(self):
        self.rounds += 1
        for group in GROUPS:
            holder = self.holders.get(group)
            if not (holder and holder.is_alive and holder.mover.state.has_claim(group)):
                self.elect(group, self.nodes)
        for node in self.nodes:
            node.defects.discard("follows")
        if self.follows_after is not None and self.time >= self._claimed_at["main"] + self.follows_after:
            self.holders["main"].defects.add("follows")
        for node in self.random.sample(self.nodes, len(self.nodes)):
            if node.is_alive:
                self._stepping = node
                node.step()

    def most_moves_in_an_hour(self):
        return max(
            (bisect.bisect_right(times, at + HOUR) - i for times in self.moves.values() for i, at in enumerate(times)),
            default=0,
        )
