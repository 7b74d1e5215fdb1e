# SPDX-License-Identifier: GPL-3.0-or-later
"""A holder that asks its peers for their verdicts: the real code of both sides, with an engine in memory."""

import json
from types import SimpleNamespace

from cloudvip.base.generation import Generation
from cloudvip.base.state import State
from cloudvip.cli import targets
from cloudvip.engines.exchange import HealthExchange, HealthMessage
from cloudvip.engines.reply import VerdictChannel, VerdictReply, decode_reply
from cloudvip.report import inquiry, responder

from tests.unit.roles.vip_agent.fakes import FakeClock

WELL = HealthMessage("r1", {}, "", "", generation=Generation(2, "two", "r1"))


class Peer(VerdictChannel):
    """`seconds`: how long its examination takes. `health`: None if it reports none."""

    def __init__(self, cluster, directory):
        self.findings, self.health, self.seconds, self.replies, self.examinations = [], WELL, 3, True, 0
        self.mover = SimpleNamespace(state=State(str(directory)), clock=cluster.clock, peer=self)
        self.responder = responder.Responder(self.mover, cluster.config, self)
        self._tokens, self._message, self._running = set(), json.dumps(VerdictReply()), None

    def requests(self):
        tokens, self._tokens = self._tokens, set()
        return tokens

    def publish(self, reply):
        self._message = json.dumps(reply)

    def start(self, argv):
        self.examinations += 1
        self._running = self.mover.clock.monotonic() + self.seconds, argv[argv.index("--verdict") + 1 :]

    def answer(self, token):
        if self._running and self.mover.clock.monotonic() >= self._running[0]:
            responder.write_verdict(self.mover, self._running[1])
            self._running = None
        self._tokens = {token}
        self.responder.step()
        self.responder.publish()
        return decode_reply(self._message.encode())

    def die(self):
        self.health, self.replies = None, False


class Cluster(VerdictChannel):
    """n1 holds the groups `main` and `db`. The class is also its engine."""

    def __init__(self, directory, monkeypatch, names=("n2", "n3"), chooses_target=True):
        self.clock, self.chooses_target, self.own = FakeClock(), chooses_target, WELL
        addresses = {name: f"10.0.0.{name[1:]}" for name in ("n1", *names)}
        self.config = SimpleNamespace(node="n1", groups=["main", "db"], routed=["main"], site={"addresses": addresses})
        self.config.former_groups = {}
        self.mover = SimpleNamespace(
            state=State(str(directory / "n1")), durable=State(str(directory)), clock=self.clock
        )
        self.peers = {name: Peer(self, directory / name) for name in names}
        monkeypatch.setattr(responder, "doctor", lambda mover: mover.peer.findings)
        monkeypatch.setattr(responder, "process", SimpleNamespace(run=lambda argv: self._asked.start(argv)))
        monkeypatch.setattr(targets, "health_of", lambda *_: self.own)
        monkeypatch.setattr(targets, "connections", lambda *_: None)

    def told(self):
        return {name: peer.health for name, peer in self.peers.items() if peer.health}

    def run_health_service(self):
        inquiry.store_responders(self.mover, self.told())

    def exchange(self, mover, config):
        exchange = HealthExchange(mover, config)
        exchange.query, exchange.verdict_channel = self.told, lambda: self
        return exchange

    def request(self, token, nodes):
        replies = {}
        for name in nodes:
            self._asked = self.peers[name]
            if self._asked.replies:
                replies[name] = self._asked.answer(token)
        return replies

    def steering(self, _mover, _config, _group, target):
        return SimpleNamespace(source="n1", target=target or ("n2" if self.chooses_target else ""))

    def targets(self, at_shutdown=False):
        return targets.MoveTargets(self, self.mover, self.config, at_shutdown)
