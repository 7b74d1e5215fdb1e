# SPDX-License-Identifier: GPL-3.0-or-later
"""The health service: publish this node's fitness to the peers and the engine, and move the groups that are due."""

import contextlib
import hashlib
import os
from typing import Any, Dict, Mapping, NoReturn, Optional, Set

from cloudvip.base import systemd
from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.config import Config, ConfigError
from cloudvip.base.failover import SILENT, successors
from cloudvip.base.fitness import FLAPPING, INCOMPLETE, LAST_CHOICE_IN_MOVE, PENDING, UNCERTAIN, UNFIT, Fitness
from cloudvip.base.generation import generation_of
from cloudvip.base.interfaces import InterfaceConfigurator, as_command, vip_interfaces
from cloudvip.base.mtu import Mtus
from cloudvip.base.netdev import NetdevError
from cloudvip.base.netlink import WITH_IPV6, NetlinkWatcher
from cloudvip.base.state import HANDING_OVER, HINTS, MOVING
from cloudvip.core.budget import MoveBudget
from cloudvip.core.mover import Mover
from cloudvip.core.pins import Pin, merge_pins
from cloudvip.core.router.settings import routing_of
from cloudvip.core.services import starting_groups
from cloudvip.engines.engine import Engine
from cloudvip.engines.exchange import HealthExchange, HealthMessage
from cloudvip.engines.peers import peers
from cloudvip.engines.registry import active_engine
from cloudvip.engines.steering import MoveError
from cloudvip.policy.decision import failback_reason, is_last_choice
from cloudvip.policy.examiner import Examiner
from cloudvip.policy.fitness import Probe, fitness_of, probe, with_vips, without_link
from cloudvip.policy.outdated import GenerationCheck, addresses_of
from cloudvip.policy.placement import Placement
from cloudvip.policy.source_check_watch import SourceCheckWatch
from cloudvip.policy.turns import TurnReview
from cloudvip.policy.upkeep import Upkeep
from cloudvip.report.doctor.generation import missed_change

# Seconds between two rounds of the service, and between two probes if no netlink event arrives.
_ROUND, _PROBE_EVERY = 2.0, 30.0
# Seconds between two rounds while a peer waits for this node's verdict.
_SHORT_ROUND = 0.25
# Without this message, systemd restarts the service after its `WatchdogSec`.
_ALIVE = "WATCHDOG=1"
# A playbook's controller renews this file. Its second line is the uptime, in seconds, at which the lease expires.
_RUN_LEASE = "/run/cloudvip-run.lock"


def revision_of(config: Config) -> str:
    """Return a digest of the VIP groups, routing, failback and agent version."""
    routing = routing_of(config)
    work = [
        sorted((name, group.revision) for name, group in config.groups.items()),
        sorted(config.routed),
        [(s.vip.address, s.snat, s.isolated, [n._replace(via="") for n in s.networks]) for s in routing.subnets],
        [(alias.vip.address, alias.inside) for alias in routing.aliases],
        routing.sync and routing.sync.group,
        sorted(config.preferred_nodes.items()),
        config.site.get("program"),
    ]
    return hashlib.sha256(repr(work).encode("utf-8")).hexdigest()[:12]


class HealthLoop:
    """The state of the health service's loop. A new instance is made when the configuration or the engine changes."""

    def __init__(self, mover: Mover, config: Config, engine: Engine, exchange: HealthExchange) -> None:
        self._mover, self._config, self._engine, self._exchange = mover, config, engine, exchange
        self._message = HealthMessage(revision_of(config), {}, (), generation_of(config), addresses_of(config))
        self._probed, self._probed_at = Probe((), set()), -_PROBE_EVERY
        self._last_choice: Set[str] = set()
        self._preferring = [group for group, node in config.preferred_nodes.items() if node == config.node]
        self._generation_check = GenerationCheck(mover, config, exchange)
        self._turn_review = TurnReview(mover, config)
        self._source_check_watch = SourceCheckWatch(mover, config)
        self._examiner, self._placement = Examiner(mover), Placement(mover, config, engine, exchange)
        exchange.renew = self._renewed
        for group in config.groups:
            # Reading a record that has no file yet costs a search on the disk.
            mover.record(group).change()

    def step(self, has_changed: bool) -> None:
        """Run one round: read the peers' health, update this node's, move groups if due, and publish the result.

        has_changed: a netlink event has arrived since the last round. Raises ConfigError and OSError.
        """
        mover, examiner = self._mover, self._examiner
        budget = MoveBudget(mover)
        others = self._exchange.cached()
        self._generation_check.step(others)
        self._turn_review.step(self._message, others)
        has_changed |= self._source_check_watch.step(others)
        budget.merge(move for health in others.values() for move in health.moves)
        pins = merge_pins(mover, self._config.node, (health.pins for health in others.values()))
        away = {group for health in others.values() for group in health.held if not pins.get(group, Pin()).node}
        holders = {g: h.fitness.get(g, Fitness()) for h in (self._message, *others.values()) for g in h.held}
        was_busy = examiner.is_busy
        is_wanted = any(self._is_wanted(group, holder) for group, holder in holders.items())
        examiner.step(self._exchange.requests(), awaits_group=is_wanted or not away.isdisjoint(self._preferring))
        # Not every change causes a netlink event, so probe more often while a move may depend on the result.
        interval = 2 * _ROUND if any(holder.defects() for holder in holders.values()) else _PROBE_EVERY
        if has_changed or (was_busy and not examiner.is_busy) or mover.clock.monotonic() >= self._probed_at + interval:
            self._probe()
        own = self._refreshed(others)._replace(
            answered=examiner.answered,
            routers=self._exchange.routers(),
            holders={g: at for at, node in peers(self._config).items() if node in others for g in others[node].held},
            in_run=is_playbook_running(mover.clock),
            pins=pins,
        )
        self._message = own._replace(failing_back=self._placement.step(own, others), moves=budget.moves())
        self._publish(holders, others, _SHORT_ROUND if examiner.is_busy else _ROUND)

    def _publish(self, holders: Mapping[str, Fitness], others: Mapping[str, HealthMessage], seconds: float) -> None:
        """Publish this node's health for `seconds`, and again as soon as a link or an address changes.

        A holder that has lost a link reads the peers' health at once, and must learn whether they have lost it too.
        """
        pause = Deadline(self._mover.clock, seconds)
        while True:
            own = self._message
            self._mover.state.update(HINTS, {group: self._hints(group, others) for group in own.fitness})
            # A holder is never the last choice: the engine might move its group to a node of unknown health.
            self._last_choice = {g for g in own.fitness if g not in own.held and self._is_last(g, holders, others)}
            self._exchange.publish(own, self._last_choice, max(0.0, pause.remaining()))
            if self._exchange.interrupt is None or pause.remaining() <= 0:
                return
            self._probed = self._probed._replace(without_link=without_link(self._config, self._mover.interfaces()))
            self._message = self._refreshed(others)

    def _refreshed(self, others: Mapping[str, HealthMessage]) -> HealthMessage:
        """Return the latest message with what this node holds and can serve now."""
        mover, held = self._mover, self._mover.state.claimed_groups()
        # First, because the fitness depends on the deliveries.
        return self._turn_review.deliveries(self._message, others)._replace(
            held=held,
            starting=starting_groups(self._config.file, mover.state, held),
            fitness=self._fitness(others),
        )

    def _renewed(self, message: HealthMessage) -> HealthMessage:
        """Return a message with the present state of the links. This runs in the thread that answers the peers."""
        mover, groups = self._mover, self._config.groups
        probed = self._probed._replace(without_link=without_link(self._config, mover.interfaces()))
        return message._replace(fitness={g: with_vips(f, mover, groups[g], probed) for g, f in message.fitness.items()})

    def _is_wanted(self, group: str, holder: Fitness) -> bool:
        """Return whether a holder would hand its group to this node in a recovery, unless doctor objects."""
        own = self._message.fitness.get(group, holder)
        return group not in self._message.held and (
            holder.has(INCOMPLETE) or (holder.has(PENDING) and set(own.failed) < set(holder.failed))
        )

    def _probe(self) -> None:
        before, self._probed = self._probed, probe(self._mover, self._config)
        self._probed_at = self._mover.clock.monotonic()
        if self._probed.reasons and self._probed.reasons != before.reasons:
            self._mover.log.warning(f"health: cannot serve all VIPs: {self._probed.reasons[0].text}")
        elif before.reasons and not self._probed.reasons:
            self._mover.log.info("health: can serve all groups again")

    def _fitness(self, others: Mapping[str, HealthMessage]) -> Dict[str, Fitness]:
        fitness = fitness_of(self._mover, self._config, self._engine, self._probed, self._examiner.verdict)
        for group in self._generation_check.incomplete(others):
            fitness[group] = fitness[group].with_flaw(INCOMPLETE)
        for group in self._preferring:
            # An administrator's move pins the group only at its end, and no failback may begin before that.
            if not self._mover.state.has_claim(group) and self._mover.state.is_locked(MOVING + group):
                fitness[group] = fitness[group].with_flaw(UNCERTAIN, "it is still moving the group")
        return fitness

    def _is_last(self, group: str, holders: Mapping[str, Fitness], others: Mapping[str, HealthMessage]) -> bool:
        fitness = self._message.fitness[group]
        # An engine that cannot be given a target must not elect a node that a planned move has just rejected.
        is_rejected = self._examiner.is_asked and not self._engine.chooses_target and fitness.has(*LAST_CHOICE_IN_MOVE)
        rivals = [health.fitness.get(group, Fitness()) for health in others.values()]
        # A peer's turn that has only begun may fail at any moment, and the engine then elects the next node at once.
        settled = [health.fitness.get(group, Fitness()) for health in others.values() if group not in health.starting]
        holder = holders.get(group, Fitness())
        if self._is_next(group, holder, others) or (settled and all(map(fitness.is_healthier_than, settled))):
            return is_rejected
        return (
            is_rejected
            or bool(fitness.last_turn and holder.failed)
            or is_last_choice(fitness, holder, group in self._last_choice, rivals)
        )

    def _is_next(self, group: str, holder: Fitness, others: Mapping[str, HealthMessage]) -> bool:
        """Return whether this node is the first to which a holder with failed VIPs would leave the group."""
        if not holder.failed:
            return False
        own, addresses = self._message.fitness[group], {vip.address for vip in self._config.groups[group].vips}
        # A silent node may be dead, so it comes first only in every other turn.
        standbys = {
            node: SILENT for node in peers(self._config).values() if node not in others and holder.last_turn % 2 == 0
        }
        standbys.update(
            (n, h.fitness_for(group, self._message.generation)) for n, h in others.items() if group not in h.held
        )
        return successors(holder, {**standbys, self._config.node: own}, addresses, True)[:1] == [self._config.node]

    def _hints(self, group: str, others: Mapping[str, HealthMessage]) -> Dict[str, Any]:
        own, rivals = self._message.fitness[group], [health.fitness.get(group, Fitness()) for health in others.values()]
        hints: Dict[str, Any] = {"flaws": list(own.flaws), "unserved": list(own.unserved)}
        if all(peer.has(FLAPPING, UNFIT) for peer in rivals):
            hints["flaps_on_peer"] = any(peer.has(FLAPPING) for peer in rivals)
        if group in self._preferring and any(group in health.failing_back for health in others.values()):
            hints["failback"] = failback_reason(self._config.node, self._config.failback_delay)
        return hints


def is_playbook_running(clock: Clock) -> bool:
    """Return whether a playbook is running on this node: its lease exists and has not expired."""
    try:
        with open(_RUN_LEASE, "rb") as stream:
            return int(stream.readlines()[1]) > clock.uptime()
    except (OSError, IndexError, ValueError):
        return False


def compare_once(mover: Mover) -> None:
    """Check with the peers whether this node's configuration is out of date, before its engine can win an election.

    Raises ConfigError, MoveError, ProcessError and OSError.
    """
    # Do not delay the start of the engine on a node that already holds a group.
    if mover.state.claimed_groups():
        return
    config = mover.config()
    with contextlib.closing(active_engine(config).exchange(mover, config)) as exchange:
        GenerationCheck(mover, config, exchange).update(exchange.query())
        if missed_change(mover, config):
            exchange.publish(HealthMessage("", {}, generation=generation_of(config)), config.groups, 0.0)


def withdraw(mover: Mover) -> None:
    """Tell the peers that the health service has ended. Raises ProcessError and OSError."""
    # A teardown may have removed the configuration or the engine.
    with contextlib.suppress(ConfigError, MoveError):
        config = mover.config()
        active_engine(config).withdraw_health(mover, config)


def watch(mover: Mover) -> NoReturn:
    """Run the health service forever. Raises ConfigError and OSError, after which systemd restarts it."""
    try:
        _watch(mover)
    except (ConfigError, OSError):
        # Without the file, the restart would fail the unit's condition, and systemd would never try again.
        while not os.path.exists(mover.config_file):
            systemd.notify(_ALIVE)
            mover.clock.sleep(_ROUND)
        raise


def _watch(mover: Mover) -> NoReturn:
    for group in mover.config().groups:
        mover.state.remove(HANDING_OVER + group)
    changes = NetlinkWatcher(WITH_IPV6)
    upkeep = Upkeep(mover, changes)
    while True:
        written, config = os.stat(mover.config_file).st_mtime_ns, mover.config()
        engine = _engine(config)
        if engine is None:
            systemd.notify(_ALIVE)
            upkeep.step(config, changes.wait(0))
            mover.clock.sleep(_ROUND)
            continue
        with contextlib.closing(engine.exchange(mover, config)) as exchange:
            exchange.interrupt = changes
            loop = HealthLoop(mover, config, engine, exchange)
            while os.stat(mover.config_file).st_mtime_ns == written and _engine(config) is engine:
                systemd.notify(_ALIVE)
                has_changed = changes.wait(0)
                upkeep.step(config, has_changed)
                loop.step(has_changed)
        _configure_interfaces(mover)


def _configure_interfaces(mover: Mover) -> None:
    """Apply a new config.json to the interfaces before this node is checked against it. Raises ConfigError.

    A run does the same one step later. If it ended in between, the node would be unfit until the next repair.
    """
    if mover.maintenance.in_force():
        return
    file = mover.config().file
    try:
        for line in InterfaceConfigurator(mover.clock).apply(
            vip_interfaces(file), 0.0, Mtus(file, mover.state).prepare
        ):
            mover.log.info(f"health: {as_command(line)}")
    except NetdevError as error:
        mover.log.warning(f"health: the interfaces are not as the new configuration says: {error}")


def _engine(config: Config) -> Optional[Engine]:
    with contextlib.suppress(MoveError):
        return active_engine(config)
    return None
