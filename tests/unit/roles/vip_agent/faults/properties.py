"""What a cluster promises while some of its parts are broken, checked on one simulated case. Times are in seconds.

A phase is the time between two changes of the faults.
"""

import itertools
import json
from functools import partial

from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.statuses import ClusterStatuses
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.verdict import judge
from cloudvip.report.status import status

from tests.unit.roles.vip_agent.faults.cases import (
    API_LOSES,
    CHECK,
    DEAD,
    FIRST,
    LINKS,
    LONG,
    NO_ADDRESS,
    OF_API,
    REFUSED,
    SPLIT,
)
from tests.unit.roles.vip_agent.faults.cluster import Cluster

# After a change of the faults, the group rests within the first time. After their end, all is served within the second.
RESTS_WITHIN, WHOLE_WITHIN = 120, 90
# A node whose heartbeat's link is down has released within this time.
GIVES_WAY_WITHIN = 30
# The longest failovers of version 0.7.0 in this simulation, without the start of a service.
FAILOVERS = {
    "keepalived": {"link": 0.75, FIRST: 1.95, CHECK: 3.75, DEAD: 1.95},
    "pacemaker": {"link": 6.2, FIRST: 2.95, CHECK: 11.4, DEAD: 2.95},
}
_SERVICE_START = 1.1
_SHOWN = 90


def play(case, engine, monkeypatch, directory):
    """Run a case with an engine, and return its cluster with the broken promises in `problems`."""
    phases = list(itertools.pairwise([*case.changes, case.changes[-1] + WHOLE_WITHIN + 20]))
    with monkeypatch.context() as patch:
        cluster = Cluster(case, engine, patch, directory)
        after = cluster.simulation.after

        def report(check, *arguments):
            cluster.problems += [(cluster.simulation.now, text) for text in check(cluster, *arguments)]

        for began, ended in phases:
            after(ended - 0.01, partial(report, _calm, began))
            if ended - began > GIVES_WAY_WITHIN:
                after(began + GIVES_WAY_WITHIN, partial(report, _safe))
            if ended - began >= LONG - 0.01:
                after(ended - 0.01, partial(report, _served, began))
                after(ended - 30, lambda: cluster.simulation.spawn("", partial(report, _honest)))
        after(phases[0][1] - 0.01, partial(report, _first_fault))
        after(phases[-1][1] - 0.01, partial(report, _whole_again))
        cluster.simulation.run(phases[-1][1])
    return cluster


def check(case, engine, monkeypatch, directory):
    """Fail with the case and its history if a promise is broken."""
    cluster = play(case, engine, monkeypatch, directory)
    for at, problem in cluster.problems:
        lines = [f"{then:.2f} {node} {text}" for then, node, text in cluster.simulation.history if then <= at]
        raise AssertionError("\n".join([f"at {at:.1f}: {problem}", str(case), *lines[-_SHOWN:]]))


def _up_since(cluster, vip):
    """Return since when a VIP has been served, or None."""
    at, is_up = cluster.answers[vip][-1]
    return at if is_up else None


def _is_split(cluster):
    """Return whether two living nodes do not hear each other. Both may then hold a group, and pace their claims."""
    return any(a.is_on and b.is_on and not a.hears(b) for a, b in itertools.combinations(cluster.nodes, 2))


def _has_died_in_a_split(cluster):
    """Return whether a node is off that may have won a fight for a group. Its peers cannot tell that it has died."""
    splits = [fault for fault in cluster.case.faults if fault.kind == SPLIT]
    return any(
        each.since + 20 < off.since <= each.until for each in splits for off in cluster.faults if off.kind == DEAD
    )


def _lacks_heartbeat(cluster, node, group):
    return not node.has_link(FIRST) and any(vip.interface == FIRST for vip in cluster.case.groups[group])


def _usable(cluster):
    nodes = [node for node in cluster.nodes if node.has_link(FIRST)]
    has_quorum = cluster.engine.name != "pacemaker" or cluster.engine.has_quorum(nodes)
    return [node for node in nodes if has_quorum and not node.has(CHECK)]


def _could_serve(cluster, node, vip):
    is_addable = vip.address in node.addresses[vip.interface] or not node.has(NO_ADDRESS, subject=vip.address)
    return node.has_link(vip.interface) and is_addable and cluster.network.can_deliver(vip, node)


def _cannot_know(cluster, node, vip):
    """Return whether only another turn would show that a standby can serve a VIP now, which would not be calm."""
    turn = max((at for at, name in cluster.turns[vip.group] if name == node.name), default=-1)
    refusals = (f for f in cluster.case.faults if f.kind in (REFUSED, NO_ADDRESS) and f.subject == vip.address)
    has_tried = any(node.name in each.nodes and 0 <= turn < each.until for each in refusals)
    return has_tried or node.has(API_LOSES) or vip.address in cluster.network.unnoticed


def _served(cluster, began):
    """The holder serves every VIP that it can, and no usable node could serve those and more."""
    if (any(fault.kind == SPLIT for fault in cluster.faults) and _is_split(cluster)) or _has_died_in_a_split(cluster):
        return
    for group, vips in cluster.case.groups.items():
        holders = [node for node in cluster.holders(group) if node.has_link(FIRST)]
        served = {vip for vip in vips if (_up_since(cluster, vip) or began + LONG) < began + RESTS_WITHIN}
        if len(holders) > 1:
            yield f"Safe: {group} has two holders"
        for node in _usable(cluster) if len(cluster.holders(group)) == len(holders) else ():
            could = {vip for vip in vips if _could_serve(cluster, node, vip)}
            could -= {vip for vip in vips if node not in holders and _cannot_know(cluster, node, vip)} - served
            if could > served or (node in holders and could - served):
                yield f"Served: {node.name} could serve {', '.join(sorted(vip.address for vip in could - served))} too"


def _calm(cluster, began):
    """Each node gets at most one turn. The group then rests, which may be on a node that has had its turn."""
    for group, turns in cluster.turns.items() if not _is_split(cluster) else ():
        names = [name for at, name in turns if at > began]
        if len(set(names[:-1])) < len(names[:-1]):
            yield f"Calm: {group} has gone to {', '.join(names)}"
        if turns and turns[-1][0] > began + RESTS_WITHIN:
            yield f"Calm: {group} does not rest"


def _safe(cluster):
    for group in cluster.case.groups:
        for node in cluster.holders(group):
            if _lacks_heartbeat(cluster, node, group):
                yield f"Safe: {node.name} holds {group} without the link of its heartbeat"


def failover(cluster):
    """Return the kind and the seconds of each failover after a first fault that only a group's holder has."""
    case = cluster.case
    fault = case.faults[0]
    end = min([fault.until, *(each.since for each in case.faults[1:])])
    kind = FIRST if fault.subject == FIRST else "link" if fault.kind in LINKS else fault.kind
    for group, vips in case.groups.items():
        holder = [name for at, name in cluster.turns[group] if at < fault.since][-1]
        is_hit = fault.kind in (CHECK, DEAD) or any(vip.interface == fault.subject for vip in vips)
        if fault.nodes == (holder,) and is_hit and end - fault.since >= 20:
            changes = [[each for each in cluster.answers[vip] if each[0] < end][-1] for vip in vips]
            back = max(at if is_up else end for at, is_up in changes)
            yield kind, back - fault.since - _SERVICE_START * (group in case.served)


def _first_fault(cluster):
    """A fault of the holder alone fails over fast, and one that all nodes share costs the other VIPs no packet."""
    fault = cluster.case.faults[0]
    for kind, seconds in failover(cluster):
        if seconds > 1.1 * FAILOVERS[cluster.engine.name][kind]:
            yield f"Fast: the failover has taken {seconds:.2f} s"
    is_shared = fault.nodes == cluster.case.nodes and fault.kind in (*LINKS, NO_ADDRESS, REFUSED, *OF_API)
    for vip in cluster.case.vips if is_shared and fault.subject != FIRST else ():
        if vip.interface != fault.subject and (_up_since(cluster, vip) or fault.since) >= fault.since:
            yield f"Calm: {vip.address} has lost packets"


def _whole_again(cluster):
    for vip in cluster.case.vips:
        if (_up_since(cluster, vip) or cluster.simulation.now) > cluster.case.changes[-1] + WHOLE_WITHIN:
            yield f"Whole again: {vip.address} is not served in time"
    for group in cluster.case.groups:
        claims = [node.state.claim(group) for node in cluster.holders(group)]
        if len(claims) != 1 or claims[0].pending:
            yield f"Whole again: {group} has {len(claims)} holders, or a VIP is still pending"


def _honest(cluster):
    """While a VIP is not served or not confirmed, the verdict names it, and the reason that its holder has."""
    claims = [node.state.claim(group) for group in cluster.case.groups for node in cluster.holders(group)]
    reasons = {address: reason for claim in claims for address, reason in claim.pending.items()}
    lost = [vip for vip in cluster.case.vips if not cluster.answerer(vip) or vip.address in reasons]
    reached = [node for node in cluster.nodes if node.has_link(FIRST)]
    if not lost or not reached or _is_split(cluster):
        return
    answers = {node.name: {"unreachable": True} for node in cluster.nodes}

    def ask(node):
        answers[node.name] = {"rc": 0, "stdout": json.dumps(status(cluster.mover()))}

    for process in [node.spawn(partial(ask, node)) for node in reached]:
        process.join()
    lines = judge(ClusterStatuses.of(answers, "drawn")).lines()
    for vip in lost:
        wanted = " pending: " if cluster.holders(vip.group) else ""
        if not any(vip.address in line and wanted in line for line in lines):
            yield f"Honest: the verdict does not say why {vip.address} is not served: {lines}"
