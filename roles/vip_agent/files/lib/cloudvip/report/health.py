# SPDX-License-Identifier: GPL-3.0-or-later
"""The health service: check this node, publish its health to the peers and the engine, give way, and fail back.

A standby that could claim a group but not serve it is marked, so that the engine picks it last for that group.
"""

import contextlib
import hashlib
import math
import os
import signal
import sys
from typing import NoReturn, Optional, Set

from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config
from cloudvip.base.generation import generation_of
from cloudvip.base.interfaces import InterfaceConfigurator, vip_interfaces
from cloudvip.base.netdev import NetdevError
from cloudvip.base.netlink import NetlinkWatcher
from cloudvip.core.budget import MoveBudget
from cloudvip.core.damping import damped_groups, flapping_groups, store_stable_standbys
from cloudvip.core.mover import Mover
from cloudvip.core.pins import merge_pins
from cloudvip.core.router.settings import routing_of
from cloudvip.core.run_lease import is_playbook_running
from cloudvip.engines.engine import Engine
from cloudvip.engines.exchange import HealthExchange, HealthMessage
from cloudvip.engines.registry import active_engine
from cloudvip.engines.steering import MoveError
from cloudvip.report.connections import connections
from cloudvip.report.doctor import SERVING
from cloudvip.report.doctor.node import ExaminedNode
from cloudvip.report.failback import Failback
from cloudvip.report.give_way import GiveWay
from cloudvip.report.inquiry import store_responders
from cloudvip.report.outdated import GenerationCheck, addresses_of
from cloudvip.report.readiness import Readiness
from cloudvip.report.responder import Responder
from cloudvip.report.verdict import UNKNOWN, NodeVerdict

# Seconds between two rounds of the service, and between two health examinations if no netlink event arrives.
_ROUND, _EXAMINE_EVERY = 2.0, 30.0
# Seconds between two rounds while a peer waits for this node's verdict.
_SHORT_ROUND = 0.25


def revision_of(config: Config) -> str:
    """Return a digest of the VIP groups, routing and agent version. Nodes compare their health only if it matches."""
    routing = routing_of(config)
    work = [
        sorted((name, group.revision) for name, group in config.groups.items()),
        sorted(config.routed),
        [(s.vip.address, s.snat, s.isolated, [n.destination for n in s.networks]) for s in routing.subnets],
        [(alias.vip.address, alias.inside) for alias in routing.aliases],
        routing.sync and routing.sync.group,
        config.site.get("program"),
    ]
    return hashlib.sha256(repr(work).encode("utf-8")).hexdigest()[:12]


def health_of(mover: Mover, config: Config) -> HealthMessage:
    """Return which VIPs this node could not serve, and why. Connection sync is not checked. Raises ConfigError."""
    node = ExaminedNode(mover, config, Deadline(mover.clock, math.inf))
    findings = [finding for step in SERVING for finding in step(node)]
    if not node.interfaces:
        # The interfaces could not be read, so the findings wrongly report them as missing.
        return HealthMessage(revision_of(config), {}, "", "", unknown=True, generation=generation_of(config))
    reasons = [reason["text"] for reason in NodeVerdict(findings).reasons() if reason["kind"] != UNKNOWN]
    unserved = {
        name: sorted({vip.interface: vip.address for vip in group.vips if vip.address in node.unserved}.values())
        for name, group in config.groups.items()
    }
    return HealthMessage(
        revision_of(config),
        {name: addresses for name, addresses in unserved.items() if addresses},
        reasons[0][:300] if reasons else "",
        "",
        unknown=any(finding.kind == UNKNOWN for finding in findings),
        generation=generation_of(config),
    )


class HealthLoop:
    """The state of the health service's loop. A new instance is made when the configuration or the engine changes."""

    def __init__(self, mover: Mover, config: Config, engine: Engine, exchange: HealthExchange) -> None:
        self._mover, self._config, self._engine, self._exchange = mover, config, engine, exchange
        self._health = HealthMessage("", {}, "", "")
        # The groups that this node is known to be unable to serve. A probe that times out never removes a group.
        self._unserved: Set[str] = set()
        self._due = 0.0
        self._generation_check = GenerationCheck(mover, config)
        self._give_way = GiveWay(mover, config, engine)
        self._failback, self._readiness = Failback(mover, config), Readiness(mover, config)
        self._peers_trouble: object = None
        self._responder = Responder(mover, config, exchange.verdict_channel())

    def step(self, has_changed: bool) -> None:
        """Run one round: read the peers' health, update this node's, move groups if due, and publish the result.

        has_changed: a netlink event has arrived since the last round. Raises ConfigError and OSError.
        """
        mover, config = self._mover, self._config
        others = self._exchange.cached()
        store_stable_standbys(mover, [g for g in config.groups if any(h.is_stable(g) for h in others.values())])
        self._engine.apply_damping(mover, config)
        store_responders(mover, others)
        self._responder.step()
        outdated = config.groups if self._generation_check.step(others) else ()
        # This node may share a peer's defect, and not every change causes a netlink event. So re-examine this node
        # before the peer relies on its health, and before confirming the peer's move.
        trouble = {name: (h.unserved, [m.key for m in h.moves]) for name, h in others.items() if h.unserved}
        has_new_trouble, self._peers_trouble = trouble != self._peers_trouble, trouble
        if has_changed or has_new_trouble or self._give_way.is_pending or mover.clock.monotonic() >= self._due:
            self._examine()
        own = self._health._replace(in_run=is_playbook_running(mover.clock))
        self._give_way.step(own, others)
        sync = connections(mover, config) or {"problem": "", "running": True}
        unsynced = [] if sync["running"] else config.routed
        # A holder is never marked as the last choice: the engine might move its group to a node of unknown health.
        avoided = {*self._unserved, *unsynced, *outdated, *damped_groups(mover, config)}
        if not self._engine.chooses_target:
            avoided |= self._responder.last_choice(lacks_connections=bool(sync["problem"]))
        if mover.maintenance.in_force():
            # Somebody may have taken this node out of the engine's standby although it is in maintenance. It would then
            # refuse a claim, which delays a failover.
            avoided.update(config.groups)
        last_choice = avoided.difference(mover.state.claimed_groups())
        own = own._replace(
            connections=sync["problem"], moves=MoveBudget(mover).moves(), flapping=flapping_groups(mover, config)
        )
        own = own._replace(groups=addresses_of(config), held=mover.state.claimed_groups())
        own = own._replace(pins=merge_pins(mover, config.node, (health.pins for health in others.values())))
        own = own._replace(
            ready_since=self._readiness.step(own, others, avoided), failing_back=self._failback.step(own, others)
        )
        self._exchange.publish(own, last_choice, _SHORT_ROUND if self._responder.is_busy else _ROUND)
        self._responder.publish()

    def close(self) -> None:
        """Stop answering requests for this node's verdict."""
        self._responder.close()

    def _examine(self) -> None:
        before, self._health = self._health, health_of(self._mover, self._config)
        self._unserved = {*self._health.unserved, *(self._unserved if self._health.unknown else ())}
        self._due = self._mover.clock.monotonic() + _EXAMINE_EVERY
        if self._health.unserved and self._health != before:
            self._mover.log.warning(
                f"health: cannot serve all of {', '.join(self._health.unserved)}: {self._health.why}"
            )
        elif before.unserved and not self._health.unserved and not self._health.unknown:
            self._mover.log.info("health: can serve all groups again")


def compare_once(mover: Mover) -> None:
    """Check with the peers whether this node's configuration is out of date, before its engine can win an election.

    Raises ConfigError, MoveError, ProcessError and OSError.
    """
    # Do not delay the start of the engine on a node that already holds a group.
    if mover.state.claimed_groups():
        return
    config = mover.config()
    with contextlib.closing(active_engine(config).exchange(mover, config)) as exchange:
        if GenerationCheck(mover, config).update(exchange.query()):
            exchange.publish(health_of(mover, config), config.groups, 0.0)


def watch(mover: Mover) -> NoReturn:
    """Run the health service forever. Raises ConfigError and OSError, after which systemd restarts it."""
    # Turn SIGTERM into SystemExit, so that a move in progress can undo its temporary changes to the engine.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    changes = NetlinkWatcher()
    while True:
        written, config = os.stat(mover.config_file).st_mtime_ns, mover.config()
        engine = _engine(config)
        if engine is None:
            mover.clock.sleep(_ROUND)
            continue
        exchange = engine.exchange(mover, config)
        with contextlib.closing(exchange), contextlib.closing(HealthLoop(mover, config, engine, exchange)) as loop:
            while os.stat(mover.config_file).st_mtime_ns == written and _engine(config) is engine:
                loop.step(changes.wait(0))
        _configure_interfaces(mover)


def _configure_interfaces(mover: Mover) -> None:
    """Apply a new config.json to the interfaces before this node is checked against it. Raises ConfigError.

    A run does the same one step later. If it ended in between, the node would be unfit until the next timer run.
    """
    if mover.maintenance.in_force():
        return
    try:
        for line in InterfaceConfigurator(mover.clock).apply(vip_interfaces(mover.config().file), 0.0):
            mover.log.info(f"health: ip {line}")
    except NetdevError as error:
        mover.log.warning(f"health: the interfaces are not as the new configuration says: {error}")


def _engine(config: Config) -> Optional[Engine]:
    with contextlib.suppress(MoveError):
        return active_engine(config)
    return None
