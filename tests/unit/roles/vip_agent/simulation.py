# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster of real health services with fake clocks. The probes, the engine, the network and the disks are faked."""

import bisect
import contextlib
import heapq
import itertools
import json
import os
import random

from cloudvip.base.clock import Clock
from cloudvip.base.model import Claim
from cloudvip.base.state import State
from cloudvip.core.mover import Mover
from cloudvip.engines.exchange import HealthExchange, HealthMessage, decode
from cloudvip.report import give_way, health

from tests.unit.roles.vip_agent.fakes import FakeLog

HOUR = 3600
GROUPS = ("main", "other")
# Seconds. To save time, the rounds are far apart when nothing has happened for a while.
ROUND, IDLE_ROUND, BUSY = 2, 120, 24
# Rounds for which a peer's message counts.
REMEMBERED = 3


class Files(State):
    def __init__(self):
        # No directory can be made below this path, so nothing reaches this machine's disk.
        super().__init__(os.devnull)
        self._files = {}

    def read(self, name):
        return json.loads(self._files.get(name, "null"))

    def write(self, name, data):
        self._files[name] = json.dumps(data)

    def remove(self, name):
        self._files.pop(name, None)

    def lock(self, *_, **__):
        return contextlib.nullcontext()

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


class Node(HealthExchange):
    """defects: the active ones. is_unknown: the probes time out. loss: the share of its messages that are lost."""

    def __init__(self, cluster, name, config_file):
        self._cluster, self.name, self._config_file, self._disk = cluster, name, config_file, Files()
        self.defects, self.is_unknown, self.loss, self.last_choice = set(), False, 0, ()
        self._seen = self._recorded = None
        self.boot()

    def boot(self):
        self.mover = Mover(self._config_file, Files(), log=FakeLog(), clock=NodeClock(self._cluster))
        self.mover.durable, self.is_alive = self._disk, True
        self.restart()

    def restart(self):
        self.inbox = {}
        self._watcher = health.HealthLoop(self.mover, self.mover.config(), self._cluster, self)

    def step(self):
        before, self._seen = self._seen, self.examine()
        self._watcher.step(has_changed=self._seen != before and self._cluster.kernel_reports_changes)

    def examine(self):
        unserved = {group: ["10.0.0.4"] for group in GROUPS if self.defects and not self.is_unknown}
        return HealthMessage("r1", unserved, "a defect" if unserved else "", "", unknown=self.is_unknown)

    def publish(self, health, last_choice, _seconds):
        cluster, received, self.last_choice = self._cluster, decode(health.encode()), last_choice
        for peer in cluster.nodes:
            if peer is not self and cluster.random.random() >= self.loss:
                peer.inbox[self.name] = cluster.rounds, received
        news = health.unserved, [move.key for move in health.moves]
        if news != self._recorded:
            self._recorded = news
            cluster.wake()

    def query(self):
        return {name: said for name, (at, said) in self.inbox.items() if self._cluster.rounds - at <= REMEMBERED}


class Cluster:
    """Also the engine. moves: for each group, the times at which a holder began to give way."""

    def __init__(self, directory, monkeypatch, count, seed):
        self.random = random.Random(seed)
        self.time = self.rounds = self._busy_until = 0
        self._events, self._order = [], itertools.count()
        self.chooses_target, self.kernel_reports_changes = (self.random.random() < 0.5 for _ in range(2))
        # Seconds after a claim at which the holder gets a defect, or None; and the share of moves that fail.
        self.follows_after, self.failing_moves = None, 0
        monkeypatch.setattr(health, "health_of", lambda _mover, config: self._named(config.node).examine())
        monkeypatch.setattr(give_way, "move", self._move)
        monkeypatch.setattr(give_way, "delivered_to", lambda *_: set())
        self.nodes = []
        for name in ["n1", "n2", "n3"][:count]:
            groups = {group: {"revision": "r1", "vips": []} for group in GROUPS}
            (directory / name).write_text(json.dumps({"version": 1, "cloud": "none", "node": name, "groups": groups}))
            self.nodes.append(Node(self, name, str(directory / name)))
        self.holders, self._claimed_at, self.moves = {}, {}, {group: [] for group in GROUPS}
        self.run(10)

    def _named(self, name):
        return next(node for node in self.nodes if node.name == name)

    def exchange(self, _mover, config):
        return self._named(config.node)

    def apply_damping(self, _mover, _config):
        """No claim fails here."""

    def steering(self, _mover, _config, _group, target):
        return target

    def _move(self, _mover, config, steerings, _ended):
        for group, target in steerings.items():
            self.moves[group].append(self.time)
            others = [node for node in self.nodes if node.name != config.node and target in ("", node.name)]
            if self.random.random() >= self.failing_moves:
                self._elect(group, others)

    def _elect(self, group, nodes):
        alive = [node for node in nodes if node.is_alive]
        if alive:
            if group in self.holders:
                self.holders[group].mover.state.remove_claim(group)
            new = self.holders[group] = min(alive, key=lambda node: (group in node.last_choice, self.random.random()))
            new.mover.state.write_claim(Claim(group, "r1", True, (), {}, {}))
            self._claimed_at[group] = self.time
            self.after(self.follows_after or 0, lambda: None)

    def wake(self):
        self._busy_until = self.time + BUSY

    def after(self, seconds, action):
        heapq.heappush(self._events, (self.time + seconds, next(self._order), action))

    def cancel_events(self):
        self._events.clear()

    def run(self, seconds):
        end = self.time + seconds
        self.wake()
        while self.time < end:
            while self._events and self._events[0][0] <= self.time:
                heapq.heappop(self._events)[2]()
                self.wake()
            self._round()
            idle = min(IDLE_ROUND, self._events[0][0] - self.time if self._events else IDLE_ROUND, end - self.time)
            self.time += ROUND if self.time < self._busy_until else max(ROUND, idle)

    def _round(self):
        self.rounds += 1
        for group in GROUPS:
            holder = self.holders.get(group)
            if not (holder and holder.is_alive and holder.mover.state.has_claim(group)):
                self._elect(group, self.nodes)
        for node in self.nodes:
            node.defects.discard("follows")
        if self.follows_after is not None and self.time >= self._claimed_at["main"] + self.follows_after:
            self.holders["main"].defects.add("follows")
        for node in self.random.sample(self.nodes, len(self.nodes)):
            if node.is_alive:
                node.step()

    def most_moves_in_an_hour(self):
        return max(
            (bisect.bisect_right(times, at + HOUR) - i for times in self.moves.values() for i, at in enumerate(times)),
            default=0,
        )
