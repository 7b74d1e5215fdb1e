# SPDX-License-Identifier: GPL-3.0-or-later
"""One round of the health service: read the peers' health, publish this node's, and move the groups that are due."""

import contextlib
import hashlib
import math
from typing import Any, Dict, Mapping, Set

from cloudvip.base.clock import Clock, Deadline
from cloudvip.base.config import Config
from cloudvip.base.fitness import (
    CLAIM_FAILED,
    FLAPPING,
    NO_LINK,
    NOT_CONFIGURED,
    UNCERTAIN,
    UNFIT,
    Fitness,
    Loss,
    losses_of,
)
from cloudvip.base.generation import generation_of
from cloudvip.base.process import ProcessError
from cloudvip.base.state import HINTS, MOVING
from cloudvip.core.budget import MoveBudget
from cloudvip.core.mover import Mover
from cloudvip.core.pins import Pin, merge_pins
from cloudvip.core.router.settings import routing_of
from cloudvip.core.services import starting_groups
from cloudvip.engines.engine import Engine
from cloudvip.engines.exchange import TAKEOVER_CHECK, HealthExchange, HealthMessage
from cloudvip.engines.peers import peers
from cloudvip.policy.decision import failback_reason
from cloudvip.policy.deliveries import with_deliveries
from cloudvip.policy.examiner import Examiner
from cloudvip.policy.failed_claims import forget_needless_failures
from cloudvip.policy.firewall_watch import FirewallWatch
from cloudvip.policy.fitness import Probe, fitness_of, probe, with_losses, without_link
from cloudvip.policy.last_choice import Election, is_last_choice
from cloudvip.policy.outdated import GenerationCheck, addresses_of
from cloudvip.policy.placement import Placement
from cloudvip.policy.source_check_watch import SourceCheckWatch
from cloudvip.policy.takeover_check import TakeoverCheck, is_wanted

# Seconds between two rounds.
ROUND = 2.0
# The same while a peer waits for this node's verdict.
_SHORT_ROUND = 0.25
# Seconds between two probes if no netlink event arrives.
_PROBE_EVERY = 30.0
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
        self._mover = mover
        self._config = config
        self._engine = engine
        self._exchange = exchange
        self._message = HealthMessage(revision_of(config), {}, (), generation_of(config), addresses_of(config))
        # The result of the quick probe, and the same with all that is known of the firewall.
        self._probed = self._known = Probe()
        self._probed_at = -math.inf
        self._last_choice: Set[str] = set()
        self._preferring = [group for group, node in config.preferred_nodes.items() if node == config.node]
        # The VIPs of the held groups whose failure has made this node request a takeover check.
        self._reported_failures: Set[str] = set()
        self._generation_check = GenerationCheck(mover, config, exchange)
        self._source_check_watch = SourceCheckWatch(mover, config)
        self._firewall = FirewallWatch(mover, config, self._wake)
        self._takeover_check = TakeoverCheck(mover, config, engine, self._wake)
        self._examiner = Examiner(mover)
        self._placement = Placement(mover, config, engine, exchange)
        exchange.renew = self._renewed
        for group in config.groups:
            mover.record(group).create()

    def step(self, has_changed: bool) -> None:
        """Run one round: read the peers' health, update this node's, move groups if due, and publish the result.

        has_changed: a netlink event has arrived since the last round. Raises ConfigError and OSError.
        """
        mover = self._mover
        if self._exchange.interrupt:
            self._exchange.interrupt.is_woken = False
        requests = self._exchange.requests()
        others = self._exchange.cached()

        self._generation_check.step(others)
        forget_needless_failures(mover, self._config, self._message, others)
        budget = MoveBudget(mover)
        budget.merge(move for health in others.values() for move in health.moves)
        pins = merge_pins(mover, self._config.node, (health.pins for health in others.values()))

        has_changed |= self._source_check_watch.step(others)
        answered = self._examiner.answered
        has_check_begun = self._examine(requests, others, pins)
        has_answered = self._examiner.answered != answered
        is_awaited = has_check_begun or has_answered
        if has_changed or is_awaited or mover.clock.monotonic() >= self._probed_at + self._probe_interval(others):
            # A quota or the time of day changes what a firewall does, without a change of its rules.
            is_decisive = has_answered or any(loss.is_by_firewall for loss in self._reasons_to_leave(others))
            self._firewall.request(afresh=is_decisive, is_awaited=is_awaited)
            self._probe(is_routine=not (has_changed or is_awaited))
        self._collect_results()

        own = self._refreshed(others)._replace(
            # A peer takes the answer as proof that this node's fitness is fresh.
            answered=self._message.answered if self._firewall.is_awaited else self._examiner.answered,
            routers=self._exchange.routers(),
            holders={g: at for at, node in peers(self._config).items() if node in others for g in others[node].held},
            in_run=is_playbook_running(mover.clock),
            pins=pins,
        )
        self._message = own._replace(failing_back=self._placement.step(own, others), moves=budget.moves())
        is_busy = self._examiner.is_busy or self._is_check_incomplete()
        self._publish(others, _SHORT_ROUND if is_busy else ROUND)

    def _wake(self) -> None:
        """Have the next round begin now. Any thread may call this."""
        if self._exchange.interrupt:
            self._exchange.interrupt.wake()

    def _examine(self, requests: Set[str], others: Mapping[str, HealthMessage], pins: Mapping[str, Pin]) -> bool:
        """Go on with the takeover check and the runs of doctor. Return whether that check has just begun."""
        check = self._takeover_check
        examiner = self._examiner
        for_doctor = {token for token in requests if not token.startswith(TAKEOVER_CHECK)}
        wanted = (self._is_wanted(group, holder) for holder in others.values() for group in holder.held)
        has_begun = check.step(is_requested=requests != for_doctor, is_wanted=any(wanted))

        unpinned = {group for health in others.values() for group in health.held if not pins.get(group, Pin()).node}
        awaits_failback = not unpinned.isdisjoint(self._preferring)
        examiner.step(for_doctor | self._shared_requests(others), awaits_group=awaits_failback or check.needs_doctor)
        return has_begun

    def _shared_requests(self, others: Mapping[str, HealthMessage]) -> Set[str]:
        """Return the requests at which the peers have found a closed flow of a group that should leave this node.

        This node answers them too, because a flow that it closes as well must not keep the group here.
        """
        own = self._message
        tokens: Set[str] = set()
        for group in own.held:
            if own.fitness.get(group, Fitness()).grave_defects:
                closing = (peer for peer in others.values() if peer.fitness.get(group, Fitness()).closed_flows)
                tokens.update(token for peer in closing for token in (peer.answered or ())[-1:])
        return tokens

    def _is_check_incomplete(self) -> bool:
        check = self._takeover_check
        awaits_doctor = check.waits_for_doctor and not self._examiner.has_verdict
        return awaits_doctor or (check.waits_for_firewall and self._firewall.is_awaited)

    def _is_wanted(self, group: str, holder: HealthMessage) -> bool:
        if group in self._message.held or group not in self._message.fitness:
            return False
        own = self._message.fitness_for(group, holder.generation)
        return is_wanted(own, holder.fitness.get(group, Fitness()), self._vips(group))

    def _vips(self, group: str) -> Set[str]:
        return {vip.address for vip in self._config.groups[group].vips}

    def _probe_interval(self, others: Mapping[str, HealthMessage]) -> float:
        """Not every change causes a netlink event, so probe more often while a move may depend on the result."""
        return 2 * ROUND if self._reasons_to_leave(others) or self._takeover_check.is_running else _PROBE_EVERY

    def _reasons_to_leave(self, others: Mapping[str, HealthMessage]) -> Set[Loss]:
        """Return the grave defects of all holders."""
        nodes = self._message, *others.values()
        held = (node.fitness.get(group, Fitness()) for node in nodes for group in node.held)
        return {loss for fitness in held for loss in fitness.grave_defects}

    def _publish(self, others: Mapping[str, HealthMessage], seconds: float) -> None:
        """Publish this node's health for `seconds`, and again as soon as a link or an address changes.

        A holder that has lost a link reads the peers' health at once, and must learn whether they have lost it too.
        """
        pause = Deadline(self._mover.clock, seconds)
        interrupt = self._exchange.interrupt
        while True:
            own = self._message
            self._mover.state.update(HINTS, {group: self._hints(group, others) for group in own.fitness})
            # A holder is never the last choice: the engine might move its group to a node of unknown health.
            on_standby = (group for group in own.fitness if group not in own.held)
            self._last_choice = {group for group in on_standby if is_last_choice(self._election(group, others))}
            self._request_check_of_new_failures()
            self._exchange.publish(own, self._last_choice, max(0.0, pause.remaining()))
            if interrupt is None or interrupt.is_woken or pause.remaining() <= 0:
                return
            self._probed = self._probed._replace(without_link=without_link(self._config, self._mover.interfaces()))
            self._collect_results()
            self._message = self._refreshed(others)

    def _request_check_of_new_failures(self) -> None:
        """Have the standbys begin their takeover checks now, because Pacemaker's monitor may come 5 s later."""
        own = self._message
        held = (own.fitness[group] for group in own.held if group in own.fitness)
        failed = {address for fitness in held for address in fitness.addresses(NO_LINK, CLAIM_FAILED)}
        if failed - self._reported_failures:
            # The monitor asks too.
            with contextlib.suppress(ProcessError):
                self._exchange.request_takeover_check()
        self._reported_failures = failed

    def _refreshed(self, others: Mapping[str, HealthMessage]) -> HealthMessage:
        """Return the latest message with what this node holds and can serve now."""
        mover = self._mover
        held = mover.state.claimed_groups()
        # First, because the fitness depends on the deliveries.
        return with_deliveries(mover, self._config, self._message, others)._replace(
            held=held,
            starting=starting_groups(self._config.file, mover.state, held),
            fitness=self._fitness(others),
        )

    def _renewed(self, message: HealthMessage) -> HealthMessage:
        """Return a message with the present state of the links. This runs in the thread that answers the peers."""
        mover = self._mover
        groups = self._config.groups
        probed = self._known._replace(without_link=without_link(self._config, mover.interfaces()))
        fitness = {name: with_losses(each, mover, groups[name], probed) for name, each in message.fitness.items()}
        return message._replace(fitness=fitness)

    def _probe(self, is_routine: bool) -> None:
        # The kernel reports each change of the router's table and routes, so without an event they are as they were.
        events = self._exchange.interrupt
        gets_events = events is not None and not events.problem
        was_well = self._probed_at > -math.inf and not self._probed.reasons
        self._probed = probe(self._mover, self._config, is_router_intact=is_routine and gets_events and was_well)
        self._probed_at = self._mover.clock.monotonic()

    def _collect_results(self) -> None:
        before = self._known.failures
        self._firewall.collect()
        self._known = self._probed.plus(self._firewall.result).plus(self._examiner.closed_flows)
        failures = self._known.failures
        if failures and failures != before:
            self._mover.log.warning(f"health: cannot serve all VIPs: {failures[0]}")
        elif before and not self._known.reasons:
            self._mover.log.info("health: can serve all groups again")

    def _fitness(self, others: Mapping[str, HealthMessage]) -> Dict[str, Fitness]:
        state = self._mover.state
        fitness = fitness_of(self._mover, self._config, self._engine, self._known, self._examiner.verdict)
        for group, addresses in self._generation_check.missed_vips(others).items():
            fitness[group] = fitness[group].with_losses(losses_of(addresses, NOT_CONFIGURED))
        for group in [group for group in fitness if not state.has_claim(group)]:
            fitness[group] = self._takeover_check.applied_to(fitness[group], self._is_check_incomplete())
            # An administrator's move pins the group only at its end, and no failback may begin before that.
            if group in self._preferring and state.is_locked(MOVING + group):
                fitness[group] = fitness[group].with_flaw(UNCERTAIN, "it is still moving the group")
        return fitness

    def _election(self, group: str, others: Mapping[str, HealthMessage]) -> Election:
        holder = next((health for health in others.values() if group in health.held), None)
        generation = (holder or self._message).generation
        nodes = {**others, self._config.node: self._message}
        return Election(
            node=self._config.node,
            vips=self._vips(group),
            holder=holder.fitness.get(group, Fitness()) if holder else Fitness(),
            standbys={
                name: each.fitness_for(group, generation) for name, each in nodes.items() if group not in each.held
            },
            silent=set(peers(self._config).values()).difference(others),
            has_holder=holder is not None,
            starting=holder is not None and group in holder.starting,
            is_in_move=self._examiner.is_asked and not self._engine.chooses_target,
            was_last_choice=group in self._last_choice,
        )

    def _hints(self, group: str, others: Mapping[str, HealthMessage]) -> Dict[str, Any]:
        own = self._message.fitness[group]
        rivals = [health.fitness.get(group, Fitness()) for health in others.values()]
        hints: Dict[str, Any] = {"flaws": list(own.flaws), "losses": sorted(map(list, own.losses))}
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
