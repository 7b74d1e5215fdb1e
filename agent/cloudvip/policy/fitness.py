# SPDX-License-Identifier: GPL-3.0-or-later
"""Derive this node's fitness for each group from doctor's findings, maintenance, staleness and recent failures."""

import math
from typing import Dict, FrozenSet, List, NamedTuple, Optional, Sequence

from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config
from cloudvip.base.findings import UNTESTED, Finding
from cloudvip.base.fitness import (
    BARRED,
    BEHIND,
    DEGRADED,
    FAILED,
    FLAPPING,
    NO_FORWARDING,
    NOT_CONFIGURED,
    REFUSED_BEFORE,
    SERVICE_FAILS,
    STALE,
    SUSPECT,
    UNCERTAIN,
    UNFIT,
    UNPROVEN,
    UNSYNCED,
    UNTRIED,
    Fitness,
    Loss,
    condensed,
    losses_of,
)
from cloudvip.base.model import Group
from cloudvip.base.netdev import Interface, link_faults
from cloudvip.core.budget import HOUR
from cloudvip.core.failures import CLAIM, PACE, SERVICE
from cloudvip.core.losses import has_expired_failure, total_losses
from cloudvip.core.maintenance import LEAVE_COMMAND
from cloudvip.core.mover import Mover
from cloudvip.core.turns import TURN
from cloudvip.engines.engine import MAINTENANCE, Engine
from cloudvip.engines.peers import peers
from cloudvip.report.connections import connections
from cloudvip.report.doctor import SERVING, router
from cloudvip.report.doctor.generation import OUT_OF_DATE, missed_change
from cloudvip.report.doctor.node import ExaminedNode
from cloudvip.report.doctor.services import failed_services
from cloudvip.report.verdict import BROKEN, CHECK, NOT_FORWARDING, UNKNOWN, UNSERVED, NodeVerdict, VerdictReason

# The flaw for each kind of failure. All other kinds make the node UNFIT.
_FLAWS = {UNSERVED: DEGRADED, NOT_FORWARDING: DEGRADED, UNKNOWN: UNCERTAIN, OUT_OF_DATE: STALE, UNTESTED: UNTRIED}
# The further flaws of some kinds: fresh facts, which a failover has to respect.
_FACTS = {MAINTENANCE: BARRED, CHECK: BARRED, BROKEN: SERVICE_FAILS}
# Maximum total length of the texts and remedies in a fitness, which has to fit into a packet.
_MAX_TEXT = 640
# How long a failed claim or service makes one of three or more nodes the last choice.
_LAST_CHOICE_SECONDS = 600
# The number of failures within an hour that keeps a node from preempting.
_FAILURES_UNTIL_NO_PREEMPTION = 3


class Probe(NamedTuple):
    """The failures of some of doctor's steps, and what they cost the VIPs' clients.

    partial_losses: closed ports and lost routing. without_link: kept apart, because the links are read more often.
    """

    reasons: Sequence[VerdictReason] = ()
    partial_losses: FrozenSet[Loss] = frozenset()
    without_link: FrozenSet[str] = frozenset()

    @property
    def failures(self) -> List[str]:
        return [reason.text for reason in self.reasons if reason.kind != UNTESTED]

    def plus(self, other: "Probe") -> "Probe":
        losses = condensed(self.partial_losses | other.partial_losses)
        return Probe([*self.reasons, *other.reasons], losses, self.without_link | other.without_link)


def probe(mover: Mover, config: Config, is_router_intact: bool = False) -> Probe:
    """Run the steps of doctor that only query the kernel and the state files. Raises ConfigError.

    is_router_intact: skip the router's table and routes, which take long to compare if there are many networks.
    """
    node = ExaminedNode(mover, config, Deadline(mover.clock, math.inf))
    node.only_failures = True
    steps = [step for step in SERVING if not (is_router_intact and step is router.examine)]
    reasons = NodeVerdict([finding for step in steps for finding in step(node)]).objections()
    # If the interfaces could not be read, the later findings wrongly report them as missing.
    if not node.interfaces:
        return Probe(reasons[:1])
    lost = without_link(config, node.interfaces)
    return Probe(reasons, losses_of(node.unserved - lost, NO_FORWARDING), lost)


def of_firewall(findings: Sequence[Finding]) -> Probe:
    """Return what the firewall drops according to these findings, and the groups for which it is not tried."""
    dropping = [each for each in findings if each.losses]
    untried = [
        VerdictReason(each.text, temporary=True, kind=UNTESTED, groups=each.groups)
        for each in findings
        if each.kind == UNTESTED and each.groups
    ]
    losses = {loss for each in dropping for loss in each.losses}
    return Probe([*NodeVerdict(dropping).objections(), *untried], condensed(losses))


def without_link(config: Config, interfaces: Optional[Sequence[Interface]]) -> FrozenSet[str]:
    """Return the addresses of the VIPs whose interface is missing or has no carrier."""
    return frozenset(link_faults(interfaces, (vip for group in config.groups.values() for vip in group.vips)))


def fitness_of(
    mover: Mover, config: Config, engine: Engine, probed: Probe, verdict: Sequence[VerdictReason] = ()
) -> Dict[str, Fitness]:
    """Return this node's fitness by group. verdict: the failures of a recent run of doctor. Raises OSError."""
    reasons = _reasons(mover, config, probed, verdict)
    sync = connections(mover, config)
    found = {}
    for name, group in config.groups.items():
        fitness = _summary([reason for reason in reasons if reason.concerns(name)])
        if sync and sync["problem"] and name in config.routed:
            text = f"it would lose the connections: {sync['problem']} (see cloudvip doctor there)"
            fitness = fitness.with_flaw(BEHIND if sync["running"] else UNSYNCED, text)
        fitness = _with_failures(fitness, mover, config, engine, name)
        found[name] = with_losses(fitness, mover, group, probed)
    return found


def _reasons(mover: Mover, config: Config, probed: Probe, verdict: Sequence[VerdictReason]) -> List[VerdictReason]:
    """Return all reasons why this node would not take over, or would not serve everything."""
    reasons = []
    period = mover.maintenance.in_force()
    if period:
        reasons.append(VerdictReason(f"this node is {period}", LEAVE_COMMAND, kind=MAINTENANCE))
    missed = missed_change(mover, config)
    if missed:
        reasons.append(VerdictReason(f"{OUT_OF_DATE}: {missed}", "run site.yml", kind=OUT_OF_DATE))
    # The verdict is older than the other sources, so skip the failures that they would report too.
    further = (reason for reason in verdict if reason.kind not in (UNSERVED, NOT_FORWARDING, OUT_OF_DATE))
    return [*reasons, *probed.reasons, *further]


def _with_failures(fitness: Fitness, mover: Mover, config: Config, engine: Engine, group: str) -> Fitness:
    """Return a fitness with the flaws that follow from the group's earlier failures on this node."""
    failures = mover.failures(group)
    if failures.within(PACE):
        fitness = fitness.with_flaw(FAILED, "the group has just failed there")

    record = mover.record(group).read()
    services = failed_services(mover, config, group)
    if services:
        text = f"{services[0]} has failed there (repair it; then move the group there, or cloudvip reset-damping)"
        fitness = fitness.with_flaw(UNPROVEN).with_flaw(SERVICE_FAILS, text)
    elif record.last_claim.problem and not record.last_claim.is_transient:
        fitness = fitness.with_flaw(UNPROVEN, "its last attempt to serve has failed (see cloudvip doctor there)")
    if not mover.state.has_claim(group) and has_expired_failure(record, mover.clock.monotonic()):
        fitness = fitness.with_flaw(REFUSED_BEFORE)

    recent = failures.within(_LAST_CHOICE_SECONDS)
    has_failed_lately = SERVICE in recent or (CLAIM in recent and fitness.has(UNPROVEN))
    # A third node must get its turn even if a service takes minutes to fail.
    blocks_third_node = has_failed_lately and len(peers(config)) > 1
    # Only the priority limits keepalived's preemption.
    would_preempt = len(failures.within(HOUR)) >= _FAILURES_UNTIL_NO_PREEMPTION and engine.preempts()
    if blocks_third_node or would_preempt:
        fitness = fitness.with_flaw(SUSPECT, "the group has recently failed there (cloudvip reset-damping)")
    if failures.flapping():
        fitness = fitness.with_flaw(FLAPPING, "the group is flapping there")
    return fitness


def with_losses(fitness: Fitness, mover: Mover, group: Group, probed: Probe) -> Fitness:
    """Return a fitness with the present losses of the group's VIPs, and with this node's last turn or try."""
    record = mover.record(group.name).read()
    now = mover.clock.monotonic()
    addresses = {vip.address for vip in group.vips}
    present = total_losses(mover.state.held(group.name), record, probed.without_link, now) | probed.partial_losses
    missed = losses_of(fitness.addresses(NOT_CONFIGURED), NOT_CONFIGURED)
    fitness = fitness._replace(
        losses=missed.union(loss for loss in present if loss.address in addresses),
        last_turn=record.turns.last,
        has_just_left=now - record.turns.offered_at < TURN and not mover.state.has_claim(group.name),
    )
    if fitness.defects and not fitness.has(DEGRADED):
        return fitness.with_flaw(
            DEGRADED, f"it cannot serve {min(fitness.defects).address} (see cloudvip doctor there)"
        )
    return fitness


def _summary(reasons: Sequence[VerdictReason]) -> Fitness:
    """Return the fitness that follows from doctor's failures, with the first and most lasting one of each kind."""
    by_kind: Dict[str, VerdictReason] = {}
    for reason in sorted(reasons, key=lambda each: each.temporary):
        by_kind.setdefault(reason.kind, reason)
    fitness = Fitness()
    for kind, reason in by_kind.items():
        longest = _MAX_TEXT // (2 * len(by_kind))
        text = str(reason._replace(text=reason.text[:longest], remedy=reason.remedy[:longest]))
        fitness = fitness.with_flaw(_FLAWS.get(kind, UNFIT), text, reason.temporary)
        fitness = fitness.with_flaw(_FACTS[kind]) if kind in _FACTS else fitness
    return fitness
