# SPDX-License-Identifier: GPL-3.0-or-later
"""Derive this node's fitness for each group from doctor's findings, maintenance, staleness and recent failures."""

import math
from typing import Dict, FrozenSet, Mapping, NamedTuple, Optional, Sequence, Set

from cloudvip.base.clock import Deadline
from cloudvip.base.config import Config
from cloudvip.base.fitness import (
    BARRED,
    BEHIND,
    DEGRADED,
    FAILED,
    FLAPPING,
    PENDING,
    SERVICE_FAILS,
    STALE,
    SUSPECT,
    UNCERTAIN,
    UNFIT,
    UNPROVEN,
    UNSYNCED,
    Fitness,
)
from cloudvip.base.model import Group
from cloudvip.base.netdev import Interface, link_faults
from cloudvip.core.budget import HOUR
from cloudvip.core.failures import CLAIM, PACE, SERVICE
from cloudvip.core.maintenance import LEAVE_COMMAND
from cloudvip.core.mover import Mover
from cloudvip.engines.engine import MAINTENANCE, Engine
from cloudvip.engines.peers import peers
from cloudvip.report.connections import connections
from cloudvip.report.doctor import SERVING
from cloudvip.report.doctor.generation import OUT_OF_DATE, missed_change
from cloudvip.report.doctor.node import ExaminedNode
from cloudvip.report.doctor.services import failed_services
from cloudvip.report.verdict import BROKEN, CHECK, NOT_FORWARDING, UNKNOWN, UNSERVED, NodeVerdict, VerdictReason

# The flaw for each kind of failure. All other kinds make the node UNFIT.
_FLAWS = {UNSERVED: DEGRADED, NOT_FORWARDING: DEGRADED, UNKNOWN: UNCERTAIN, OUT_OF_DATE: STALE}
# The further flaws of some kinds: fresh facts, which a failover has to respect.
_FACTS = {MAINTENANCE: BARRED, CHECK: BARRED, BROKEN: SERVICE_FAILS}
# Maximum total length of the texts and remedies in a fitness, which has to fit into a packet.
_MAX_TEXT = 640
# How long a failed claim or service makes one of three or more nodes the last choice.
_LAST_CHOICE_SECONDS = 600
# The number of failures within an hour that keeps a node from preempting.
_FAILURES_UNTIL_NO_PREEMPTION = 3


class Probe(NamedTuple):
    """The failures of doctor's quick steps, and the addresses of the VIPs that they keep this node from serving.

    closed_ports: see ExaminedNode. without_link: the further addresses whose links are down.
    """

    reasons: Sequence[VerdictReason]
    unserved: Set[str]
    closed_ports: Mapping[str, Set[str]] = {}
    without_link: FrozenSet[str] = frozenset()


def probe(mover: Mover, config: Config) -> Probe:
    """Run the steps of doctor that only query the kernel and the state files. Raises ConfigError."""
    node = ExaminedNode(mover, config, Deadline(mover.clock, math.inf))
    node.only_failures = True
    reasons = NodeVerdict([finding for step in SERVING for finding in step(node)]).objections()
    # If the interfaces could not be read, the later findings wrongly report them as missing.
    if not node.interfaces:
        return Probe(reasons[:1], set())
    # A lost link is kept apart, because it is read more often.
    lost = without_link(config, node.interfaces)
    return Probe(reasons, node.unserved - lost, node.closed_ports, lost)


def without_link(config: Config, interfaces: Optional[Sequence[Interface]]) -> FrozenSet[str]:
    """Return the addresses of the VIPs whose interface is missing or has no carrier."""
    return frozenset(link_faults(interfaces, (vip for group in config.groups.values() for vip in group.vips)))


def fitness_of(
    mover: Mover, config: Config, engine: Engine, probed: Probe, verdict: Sequence[VerdictReason] = ()
) -> Dict[str, Fitness]:
    """Return this node's fitness by group. verdict: the failures of a recent run of doctor. Raises OSError."""
    period, missed, sync = mover.maintenance.in_force(), missed_change(mover, config), connections(mover, config)
    reasons = [VerdictReason(f"this node is {period}", LEAVE_COMMAND, kind=MAINTENANCE)] if period else []
    if missed:
        reasons.append(VerdictReason(f"{OUT_OF_DATE}: {missed}", "run site.yml", kind=OUT_OF_DATE))
    # The verdict is older than the other sources, so skip the failures that they would report too.
    reasons += [*probed.reasons, *(r for r in verdict if r.kind not in (UNSERVED, NOT_FORWARDING, OUT_OF_DATE))]
    found = {}
    for name, group in config.groups.items():
        fitness = _summary([reason for reason in reasons if reason.concerns(name)])
        if sync and sync["problem"] and name in config.routed:
            text = f"it would lose the connections: {sync['problem']} (see cloudvip doctor there)"
            fitness = fitness.with_flaw(BEHIND if sync["running"] else UNSYNCED, text)
        failures = mover.failures(name)
        if failures.within(PACE):
            fitness = fitness.with_flaw(FAILED, "the group has just failed there")
        record, services = mover.record(name).read(), failed_services(mover, config, name)
        if services:
            text = f"{services[0]} has failed there (repair it; then move the group there, or cloudvip reset-damping)"
            fitness = fitness.with_flaw(UNPROVEN).with_flaw(SERVICE_FAILS, text)
        elif record.problem and not record.is_transient:
            fitness = fitness.with_flaw(UNPROVEN, "its last attempt to serve has failed (see cloudvip doctor there)")
        # A third node must get its turn even if a service takes minutes to fail. Only the priority limits preemption.
        recent = failures.within(_LAST_CHOICE_SECONDS)
        has_had_turn = (SERVICE in recent or (CLAIM in recent and fitness.has(UNPROVEN))) and len(peers(config)) > 1
        if has_had_turn or (len(failures.within(HOUR)) >= _FAILURES_UNTIL_NO_PREEMPTION and engine.preempts()):
            fitness = fitness.with_flaw(SUSPECT, "the group has recently failed there (cloudvip reset-damping)")
        if failures.flapping():
            fitness = fitness.with_flaw(FLAPPING, "the group is flapping there")
        fitness = fitness._replace(closed_ports=tuple(sorted(probed.closed_ports.get(name, ()))))
        found[name] = with_vips(fitness, mover, group, probed)
    return found


def with_vips(fitness: Fitness, mover: Mover, group: Group, probed: Probe) -> Fitness:
    """Return a fitness with the VIPs that this node cannot serve."""
    held, record = mover.state.held(group.name), mover.record(group.name).read()
    addresses = {vip.address for vip in group.vips}
    addresses -= {address for address, each in held.pending.items() if each.is_gone} if held else set()
    failed = record.unserved(held, probed.without_link) & addresses
    if failed and not fitness.has(DEGRADED):
        fitness = fitness.with_flaw(DEGRADED, f"it cannot serve {min(failed)} (see cloudvip doctor there)")
    if held and failed.intersection(held.failed()):
        fitness = fitness.with_flaw(PENDING)
    unserved = failed | (probed.unserved & addresses)
    return fitness._replace(
        unserved=tuple(sorted(unserved)),
        failed=tuple(sorted(failed)),
        without_link=tuple(sorted(probed.without_link & addresses)),
        last_turn=record.last_turn,
    )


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
