"""What a cluster promises while some of its parts are broken, checked on one simulated case. Times are in seconds.

A phase is the time between two changes of the faults.
"""

import itertools
import json
from functools import partial

from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.statuses import ClusterStatuses
from ansible_collections.cloudvip.ha.plugins.plugin_utils._reports.verdict import judge

from tests.unit.agent.fakes import status
from tests.unit.agent.faults import cases
from tests.unit.agent.faults.cases import (
    API_LOSES,
    CHECK,
    COMMAND,
    DEAD,
    DELETED,
    FIRST,
    LINKS,
    LONG,
    NO_ADDRESS,
    OF_API,
    REFUSED,
    SILENT,
    SPLIT,
)
from tests.unit.agent.faults.cluster import Cluster

# After a change of the faults, the group rests within the first time. After their end, all is served within the second.
RESTS_WITHIN, WHOLE_WITHIN = 120, 90
# A node whose heartbeat's link is down has released within this time.
GIVES_WAY_WITHIN = 30
# The longest failovers of version 0.7.0 in this simulation, without the start of a service.
FAILOVERS = {
    "keepalived": {"link": 0.75, FIRST: 1.95, CHECK: 3.75, DEAD: 1.95},
    "pacemaker": {"link": 6.2, FIRST: 2.95, CHECK: 11.4, DEAD: 2.95},
}
# A lost link may take one question to the API longer. A service is polled for after its start.
_QUESTION, _POLL = 0.1, 0.1
# The seconds that a planned move may cost, without the start of a service.
_PLANNED_MOVE = 1.5
# After a split has ended, the VIPs of a node that has died on its other side are claimed within this time.
REJOINED_WITHIN = 15
# The seconds for which the cloud's refusal counts.
REMEMBERED = 600
# The longest turn that fails; the longest wait for a peer that is silent; the least mean of turns that serve nothing.
TURN, _ASKING, _PACE = 60, 2, 25
# The defects that may hide from a holder what has become of a peer, or keep it from making a planned move.
_HIDING = (*SILENT, COMMAND, cases.DAMAGED, cases.READ_ONLY)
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
        for split in (fault for fault in case.faults if fault.kind == SPLIT):
            after(split.until + REJOINED_WITHIN, partial(report, _rejoined, split))
        vetoes = {group: _NoVeto(group) for group in case.groups}
        for at in range(int(phases[0][0]), int(phases[-1][1]), 2):
            after(at, lambda: [report(each.check) for each in vetoes.values()])
        after(_end_of_first_fault(case) - 0.01, partial(report, _first_fault))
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
    # In a pair, no third node can tell the survivor that the split has ended.
    fight = 0 if len(cluster.nodes) == 2 else 20
    deaths = [fault.since for fault in cluster.faults if fault.kind == DEAD]
    return any(split.since + fight < death <= split.until for split in splits for death in deaths)


def _lacks_heartbeat(cluster, node, group):
    vips = (vip for vip in cluster.case.groups[group] if not cluster.has_had(node, 0, [DELETED], vip.address))
    return not node.has_link(FIRST) and any(vip.interface == FIRST for vip in vips)


def _usable(cluster):
    nodes = [node for node in cluster.nodes if node.has_link(FIRST)]
    has_quorum = cluster.engine.name != "pacemaker" or cluster.engine.has_quorum(nodes)
    return [node for node in nodes if has_quorum and not node.has(CHECK) and not node.has(COMMAND, subject="ip")]


def _may_be_held_down(cluster):
    is_in_split = any(fault.kind == SPLIT for fault in cluster.faults) and _is_split(cluster)
    return is_in_split or _has_died_in_a_split(cluster)


def _has_defect(cluster, nodes, since, kinds, subject=None):
    return any(cluster.has_had(node, since, kinds, subject) for node in nodes)


def _has_forgotten(cluster):
    """Return whether a node may have lost its record, and so cannot know in an outage of the API that it serves."""
    return all(_has_defect(cluster, cluster.nodes, 0, kinds) for kinds in ([cases.DAMAGED], OF_API))


class _NoVeto:
    """If a group serves nothing, and a node could serve any of it, it is served within a minute for each failed turn.

    No node waits for its turn for ever, unless two health services are silent: they rank the standbys.
    """

    def __init__(self, group):
        self._group, self._since = group, {}

    def check(self, cluster):
        vips, now, holders = cluster.case.groups[self._group], cluster.simulation.now, cluster.holders(self._group)
        is_exempt = any(cluster.answers[vip][-1][1] or cluster.answers[vip][-1][0] > now - 2 for vip in vips)
        # Without `ip`, a holder cannot see its links, nor release its addresses, and a claim takes all of its time.
        lacks_ip = _has_defect(cluster, cluster.nodes, now, [COMMAND], "ip")
        is_exempt = is_exempt or _may_be_held_down(cluster) or lacks_ip
        is_exempt = is_exempt or any(_is_misled(cluster, node, vip) for node in holders for vip in vips)
        able = () if is_exempt else (n for n in _usable(cluster) if any(_could_serve(cluster, n, v) for v in vips))
        self._since = {node: self._since.get(node, now) for node in able}
        for node, since in self._since.items():
            turns = [at for at, _name in cluster.turns[self._group] if at > since]
            is_ranked = (
                sum(cluster.has_had(each, since, (*SILENT, COMMAND, cases.READ_ONLY)) for each in cluster.nodes) < 2
            )
            if now > max([since, *turns]) + TURN or (is_ranked and len(turns) > 2 * len(cluster.nodes)):
                yield f"No veto: {self._group} serves nothing, although {node.name} could since {since}"


def _is_misled(cluster, node, vip):
    """Return whether a node has had a VIP, and neither the cloud nor a peer can tell it that another has got it."""
    is_unaware = vip.address in cluster.network.unnoticed or _has_defect(cluster, cluster.nodes, 0, _HIDING)
    has_had_it = (node, vip.address) in cluster.network.deliveries
    return (
        has_had_it and is_unaware and not cluster.network.can_deliver(vip, node) and cluster.network.is_mute(vip, node)
    )


def _could_serve(cluster, node, vip):
    is_addable = vip.address in node.addresses[vip.interface] or not node.has(NO_ADDRESS, subject=vip.address)
    # Only a read shows that a deleted VIP exists again.
    is_unseen = node.has(cases.API_SLOW) and cluster.has_had(node, 0, [DELETED], vip.address)
    is_known = not node.has(cases.MISSED, subject=vip.address) and not is_unseen
    return is_known and node.has_link(vip.interface) and is_addable and cluster.network.can_deliver(vip, node)


def _cannot_know(cluster, node, vip):
    """Return whether only another try would show that a standby can serve a VIP now, and that try is not due."""
    turn = max((at for at, name in cluster.turns[vip.group] if name == node.name), default=-1)
    refusals = (f for f in cluster.case.faults if f.kind in (REFUSED, NO_ADDRESS) and f.subject == vip.address)
    was_refused = any(node.name in each.nodes and 0 <= turn < each.until for each in refusals)
    released_at = min((at for at, _name in cluster.turns[vip.group] if at > turn), default=turn)
    is_remembered = was_refused and cluster.simulation.now < released_at + REMEMBERED + RESTS_WITHIN
    is_doubtful = _has_defect(cluster, cluster.nodes, 0, _HIDING) or cluster.has_had(node, 0, [cases.OLD_FAILURE])
    is_unconfirmed = node.has(API_LOSES, cases.API_SLOW) or vip.address in cluster.network.unnoticed
    return is_remembered or is_doubtful or is_unconfirmed


def _may_give_way(cluster, holders, node):
    """Return whether the manual promises a voluntary move: the target passes doctor, and the API answers both."""
    passes_doctor = not cluster.has_had(node, 0, [cases.FINDING, cases.MISSED, REFUSED, DELETED, *LINKS])
    has_api = not _has_defect(cluster, [node, *holders], 0, OF_API)
    return passes_doctor and has_api and not _has_defect(cluster, cluster.nodes, 0, (*_HIDING, cases.OLD_FAILURE))


def _served(cluster, began):
    """The holder serves all clients that it can, and no usable node could serve those and more."""
    if _may_be_held_down(cluster) or _has_forgotten(cluster):
        return
    for group, vips in cluster.case.groups.items():
        holders = [node for node in cluster.holders(group) if node.has_link(FIRST)]
        clients = set(itertools.product(vips, cases.CLIENTS))
        served = {each for each in clients if _is_served_since(cluster.clients[each], began + RESTS_WITHIN)}
        # With keepalived, a holder releases when it has heard the next one.
        if len(holders) > 1 and cluster.turns[group][-1][0] < cluster.simulation.now - 1:
            yield f"Safe: {group} has two holders"
        for node in _usable(cluster) if len(cluster.holders(group)) == len(holders) else ():
            could = {
                (vip, kind) for vip, kind in clients if _could_serve(cluster, node, vip) and node.admits(vip, kind)
            }
            gain = could - served
            if node not in holders:
                gain = _owed_gain(cluster, holders, node, gain, served) if could > served else set()
            if gain:
                names = ", ".join(sorted(f"{kind} of {vip.address}" for vip, kind in gain))
                yield f"Served: {node.name} could serve {names} too"


def _is_served_since(changes, time):
    at, is_up = changes[-1]
    return is_up and at < time


def _owed_gain(cluster, holders, standby, gain, served):
    """Return the part of a standby's gain for which invariant 15 owes it the group."""
    gain = {(vip, kind) for vip, kind in gain if not _cannot_know(cluster, standby, vip)}
    if served and standby.missed_changes() and not all(each.missed_changes() for each in holders):
        return set()
    brings_a_vip_back = any(kind == cases.OF_OTHER_PORTS for _vip, kind in gain)
    is_grave = any(kind == cases.ROUTED or _opens_a_vip(cluster, holders, standby, vip) for vip, kind in gain)
    return gain if brings_a_vip_back or (is_grave and _may_give_way(cluster, holders, standby)) else set()


def _opens_a_vip(cluster, holders, standby, vip):
    """Return whether the holders close all ports of a VIP, and they and the standby can find that out."""
    is_closed = all(holder.has(cases.CLOSED_PORTS, subject=vip.address) for holder in holders)
    return is_closed and not _has_defect(cluster, [standby, *holders], 0, [cases.NO_COPY])


def _rejoined(cluster, split):
    """When a split ends, the cloud soon delivers to a living node, although the other side's holder has died."""
    case = cluster.case
    has_only_deaths = all(each.kind == DEAD and each.since < split.until for each in case.faults if each is not split)
    reunited = {node.name in split.nodes for node in _usable(cluster)} == {True, False}
    if has_only_deaths and reunited and not _has_defect(cluster, cluster.nodes, 0, (*_HIDING, cases.MISSED)):
        yield from (f"Rejoined: {vip.address} does not answer" for vip in case.vips if not cluster.answerer(vip))


def _calm(cluster, began):
    """Each node gets at most one turn, and the group rests. Only while nothing is served do the turns go on, slowly."""
    for group, turns in cluster.turns.items() if not _is_split(cluster) else ():
        recent = [(at, name) for at, name in turns if at > began]
        # Giving way has a budget of its own, and each attempt may begin another round of turns.
        gives_way = _has_defect(cluster, cluster.nodes, began, cases.COSTLY)
        is_exempt = _has_forgotten(cluster) or (gives_way and _has_defect(cluster, cluster.nodes, began, OF_API))
        costly = [(at, name) for at, name in recent if _was_served(cluster, group, at) and not is_exempt]
        names = [name for _at, name in costly]
        is_rushed = len(recent) > 2 * len(cluster.nodes) + (cluster.simulation.now - began) / _PACE
        if is_rushed or len(set(names[:-1])) < len(names[:-1]):
            yield f"Calm: {group} has gone to {', '.join(name for _at, name in recent)}"
        if costly and costly[-1][0] > began + RESTS_WITHIN:
            yield f"Calm: {group} does not rest"


def _was_served(cluster, group, at):
    """Return whether a VIP of a group was served shortly before a time."""
    # An address that cannot be added answers only by chance, from the loopback interface.
    refused = {each.subject for each in cluster.case.faults if each.kind == NO_ADDRESS and each.since < at < each.until}
    vips = (vip for vip in cluster.case.groups[group] if vip.address not in refused)
    changes = ([each for each in cluster.answers[vip] if each[0] < at][-1] for vip in vips)
    return any(is_up or then > at - 10 for then, is_up in changes)


def _safe(cluster):
    for group in cluster.case.groups:
        for node in cluster.holders(group):
            if _lacks_heartbeat(cluster, node, group):
                yield f"Safe: {node.name} holds {group} without the link of its heartbeat"


def _end_of_first_fault(case):
    return min([case.faults[0].until, *(each.since for each in case.faults[1:])])


def failover(cluster):
    """Return the kind and the seconds of each failover after a first fault that only a group's holder has."""
    case = cluster.case
    fault = case.faults[0]
    end = _end_of_first_fault(case)
    kind = FIRST if fault.subject == FIRST else "link" if fault.kind in LINKS else fault.kind
    for group, vips in case.groups.items():
        holder = [name for at, name in cluster.turns[group] if at < fault.since][-1]
        is_hit = fault.kind in (CHECK, DEAD) or any(vip.interface == fault.subject for vip in vips)
        is_lost = all(vip.interface == fault.subject for vip in vips)
        # A remembered failure, or a defect that would cost the other VIPs, may keep a group that serves a part.
        may_stay = _has_defect(cluster, cluster.nodes, 0, [cases.OLD_FAILURE]) and group in case.served
        may_stay |= _has_defect(cluster, cluster.nodes, 0, [COMMAND], "crm_mon")
        may_stay |= _has_defect(cluster, cluster.nodes, 0, cases.COSTLY)
        is_hit &= not any(_has_defect(cluster, cluster.nodes, 0, [cases.MISSED], vip.address) for vip in vips)
        is_hit &= kind != "link" or is_lost or not may_stay
        if fault.nodes == (holder,) and is_hit and end - fault.since >= 20 + case.start_seconds:
            changes = [[each for each in cluster.answers[vip] if each[0] < end][-1] for vip in vips]
            back = max(at if is_up else end for at, is_up in changes)
            yield kind, back - fault.since - (case.start_seconds + _POLL) * (group in case.served)


def _first_fault(cluster):
    """A fault of the holder alone fails over fast, and one that all nodes share costs the other VIPs no packet."""
    fault, nodes = cluster.case.faults[0], cluster.nodes
    if _has_defect(cluster, nodes, fault.since - 30, [COMMAND], "ip"):
        return
    is_hidden = _has_defect(cluster, nodes, 0, (*_HIDING, cases.NO_COPY))
    for kind, seconds in failover(cluster):
        if seconds > 1.1 * FAILOVERS[cluster.engine.name][kind] + _QUESTION * (kind == "link") + _ASKING * is_hidden:
            yield f"Fast: the failover has taken {seconds:.2f} s"
    if not is_hidden:
        yield from _stake(cluster)
    is_shared = fault.nodes == cluster.case.nodes and fault.kind in (*LINKS, NO_ADDRESS, REFUSED, DELETED, *OF_API)
    for vip in cluster.case.vips if is_shared and fault.subject != FIRST and not is_hidden else ():
        is_hit = vip.interface == fault.subject or (fault.kind, fault.subject) == (DELETED, vip.address)
        if not is_hit and (_up_since(cluster, vip) or fault.since) >= fault.since:
            yield f"Calm: {vip.address} has lost packets"


def _stake(cluster):
    """A holder's lost link costs the clients of its other links no more than one planned move."""
    case = cluster.case
    fault, end = case.faults[0], _end_of_first_fault(case)
    is_changing = any(fault.since - 10 < at < end for each in case.defects for at in (each.since, each.until))
    if fault.kind not in LINKS or fault.subject == FIRST or is_changing:
        return
    for (vip, kind), changes in cluster.clients.items():
        was_served = [is_up for at, is_up in changes if at < fault.since][-1]
        move = _PLANNED_MOVE + case.start_seconds * (vip.group in case.served)
        if was_served and vip.interface != fault.subject and seconds_lost(changes, fault.since, end) > move:
            yield f"Stake: {kind} of {vip.address} have lost more than a move"


def seconds_lost(changes, since, until):
    """Return for how long clients were not served between two times. changes: see Cluster.clients."""
    spans = itertools.pairwise([*changes, (until, False)])
    return sum(max(0, min(end, until) - max(begin, since)) for (begin, is_up), (end, _) in spans if not is_up)


def _whole_again(cluster):
    # A holder that has missed a VIP hands it over by a planned move.
    cannot_move = _has_defect(cluster, cluster.nodes, cluster.simulation.now, _HIDING)
    for vip in cluster.case.vips:
        if cannot_move and _has_defect(cluster, cluster.holders(vip.group), 0, [cases.MISSED], vip.address):
            continue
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
    if _has_defect(cluster, cluster.nodes, 0, OF_API):
        # Only the API can tell that a VIP is deleted.
        lost = [vip for vip in lost if not cluster.has_had(cluster.nodes[0], 0, [DELETED], vip.address)]
    reached = [node for node in cluster.nodes if node.has_link(FIRST)]
    # Only a node that has the change knows of a new VIP.
    lost = [vip for vip in lost if not all(node.has(cases.MISSED, subject=vip.address) for node in reached)]
    if not lost or not reached or _is_split(cluster):
        return
    answers = {node.name: {"unreachable": True} for node in cluster.nodes}

    def ask(node):
        answers[node.name] = {"rc": 0, "stdout": json.dumps(status(cluster.mover()))}

    for process in [node.spawn(partial(ask, node)) for node in reached]:
        process.join()
    lines = judge(ClusterStatuses.of(answers, "drawn")).lines()
    for vip in lost:
        is_deleted = cluster.has_had(cluster.nodes[0], 0, [DELETED], vip.address)
        holders = [node for node in cluster.holders(vip.group) if not node.has(cases.MISSED, subject=vip.address)]
        wanted = " pending: " if holders and not is_deleted else ""
        if not any(vip.address in line and (wanted in line or "has not got it back" in line) for line in lines):
            yield f"Honest: the verdict does not say why {vip.address} is not served: {lines}"
