# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Decide whether a node can take over a VIP group. All playbooks use `objections` for that.

Each node reports its own verdict in its status. This file adds only the checks that need data from other nodes. No
other file of the controller may read a node's verdict, which tests/unit/test_boundaries.py checks.
"""

from __future__ import annotations

import enum
from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Any, NamedTuple

from .._engines import engine_of
from .generations import outdated_nodes
from .reachability import refused_on_standby
from .standbys import port_problems
from .statuses import ClusterStatuses, Status

# Kinds of objections that the nodes report. OUT_OF_SERVICE has the kinds that an operator causes on purpose.
OUT_OF_SERVICE = ("standby", "maintenance")
OUT_OF_DATE = "out of date"
NO_MEMBER = "no member"
NO_ENGINE = "no engine"
NO_ELECTOR = "silent"
NOT_FORWARDING = "not forwarding"
NO_RESOURCE = "no resource"
# Kinds of objections that the controller adds.
ABSENT = "absent"
NOT_ASKED = "not asked"
NO_ANSWER = "no answer"
NO_HEARTBEAT = "unheard"
CONNECTIONS = "connections"
QUORUM = "quorum"
PORT = "port"
SECURITY_RULES = "security rules"

_SITE = "run site.yml"
_LEAVE = "cloudvip maintenance off"


class Occasion(enum.IntEnum):
    """The situation in which a node would take over a group. Each value adds requirements to the previous one."""

    # The holder has failed, or a person accepts the loss of its connections.
    FAILOVER = 1
    # A planned move: the node must also have the holder's connections.
    MOVE = 2
    # The holder then stops its engine: the cluster must also keep its quorum without that vote.
    DEPARTURE = 3


class Objection(NamedTuple):
    """One reason why a node cannot take a group over.

    :param is_temporary: whether the cause may go away by itself
    """

    kind: str
    text: str
    remedy: str = ""
    is_temporary: bool = False

    def __str__(self) -> str:
        """Return the cause and the remedy in one line."""
        return f"{self.text} ({'; '.join(self.remedy.splitlines())})" if self.remedy else self.text


def objections(
    cluster: ClusterStatuses, node: str, group: str = "", occasion: Occasion = Occasion.MOVE
) -> list[Objection]:
    """Return why a node cannot take over `group` (all groups if it is empty). An empty list means that it can."""
    if node in cluster.absent:
        return [Objection(ABSENT, "is listed in cloudvip_absent_nodes")]
    if node in cluster.errors:
        return [Objection(NO_ANSWER, cluster.errors[node], _SITE if node in cluster.broken else "", True)]
    if node not in cluster.statuses:
        return [Objection(NOT_ASKED, "is not part of this run")]
    status = cluster.statuses[node]
    found = list(_reported_objections(status, group, _lacked_like_the_holder(cluster, node)))
    holders = [holder for holder in cluster.holders(group) if holder != node]
    if holders_without_heartbeat := [holder for holder in holders if holder in peers_without_heartbeat(cluster, node)]:
        text = f"it does not hear {' and '.join(holders_without_heartbeat)}"
        found.append(Objection(NO_HEARTBEAT, text, status.get("hearing_remedy", ""), True))
    # A node may not detect a missed change itself, as while its engine is stopped.
    if not _reports(status, OUT_OF_DATE) and (missed := _missed_change(cluster, node)):
        found.append(Objection(OUT_OF_DATE, missed, _SITE))
    found += [Objection(PORT, p.text, p.remedy) for p in port_problems(cluster, status, group) if p.is_essential]
    refused = (each for each in refused_on_standby(cluster, node, group) if each.is_certain)
    # Traffic that the inventory does not name refuses a planned move, but fails no run.
    found += [
        Objection(SECURITY_RULES, r.text, r.remedy) for r in refused if r.is_declared or occasion >= Occasion.MOVE
    ]
    shared = status.get("connections", {})
    # A node whose connection sync is still catching up is acceptable: `cloudvip move` waits for it.
    if occasion >= Occasion.MOVE and shared.get("problem") and shared.get("catching_up") is False:
        text = f"it would lose the connections: {shared['problem']}"
        found.append(Objection(CONNECTIONS, text, shared.get("remedy", ""), True))
    if occasion >= Occasion.DEPARTURE and status.get("quorum_problem") and engine_of(status).has_quorum:
        found.append(Objection(QUORUM, status["quorum_problem"], "see cloudvip doctor there", True))
    return list(dict.fromkeys(found))


def ready_nodes(
    cluster: ClusterStatuses, nodes: Iterable[str], group: str = "", occasion: Occasion = Occasion.MOVE
) -> list[str]:
    """Filter `nodes` down to the ones that can take over the group."""
    return [node for node in nodes if not objections(cluster, node, group, occasion)]


def refusals(
    cluster: ClusterStatuses, nodes: Iterable[str], group: str = "", occasion: Occasion = Occasion.MOVE
) -> list[str]:
    """Return a message, with causes and remedies, for each of `nodes` that cannot take over the group."""
    sentences = []
    for node in nodes:
        found = objections(cluster, node, group, occasion)
        if node in cluster.errors:
            remedy = found[0].remedy or "start it, or restore the controller's access to it"
            found = [found[0]._replace(text=f"it does not answer: {found[0].text}", remedy=remedy)]
        if found:
            sentences.append(f"{node} would not take over: {'; '.join(map(str, found))}")
    return sentences


def unseen_refusals(cluster: ClusterStatuses, holder: str, groups: Iterable[str]) -> list[str]:
    """Return the reasons not to let the holder's agent choose the groups' next node.

    The nodes cannot read the cloud's security rules, so the agent may choose a node that refuses the clients.
    """
    others = [node for node in cluster.nodes if node != holder and is_electable(cluster, node)]
    return [
        f"{refusal}. Or move group {group} first, with playbooks/move.yml"
        for group in groups
        for node in others
        if SECURITY_RULES in {each.kind for each in objections(cluster, node, group)}
        for refusal in refusals(cluster, [node], group)
    ]


def failed_starts(cluster: ClusterStatuses, nodes: Iterable[str], group: str = "") -> list[str]:
    """Return a message for each essential service of `group`, or of any, whose last start has failed on a node."""
    return [
        f"{service} has failed on {node} (repair it; then move its group there, or run cloudvip reset-damping there)"
        for node in nodes
        for service in _failed_services(cluster.statuses.get(node, {}), group)
    ]


def _failed_services(status: Status, group: str) -> Iterable[str]:
    """Return the failed services of a group, or of the whole node if it has no such group."""
    return list(status.get("groups", {}).get(group, status).get("failed_services", ()))


def objection_kinds(cluster: ClusterStatuses, node: str) -> set[str]:
    """Return the kinds of all reasons why a node could not take over in a failover."""
    return {objection.kind for objection in objections(cluster, node, occasion=Occasion.FAILOVER)}


def is_withdrawn(cluster: ClusterStatuses, node: str) -> bool:
    """Return whether an operator has taken the node out of service: standby, maintenance, or listed as absent."""
    return not objection_kinds(cluster, node).isdisjoint((ABSENT, *OUT_OF_SERVICE))


def is_electable(cluster: ClusterStatuses, node: str) -> bool:
    """Return whether the engine might elect the node, even if the node then could not serve the group."""
    return objection_kinds(cluster, node).isdisjoint(
        (ABSENT, NOT_ASKED, NO_ANSWER, NO_ENGINE, NO_MEMBER, *OUT_OF_SERVICE)
    )


def peers_without_heartbeat(cluster: ClusterStatuses, node: str) -> list[str]:
    """Return the peers whose engine runs, but whose heartbeats `node` does not receive."""
    own = cluster.statuses[node]
    # Two VRRP masters of one group cannot be receiving each other's advertisements, or one would have stepped down.
    mastered = set(own.get("master_of", ())) if engine_of(own).has_virtual_routers else set()
    return [
        other
        for other, status in cluster.statuses.items()
        if other != node
        and (other in own.get("unheard", ()) or mastered & set(status.get("master_of", ())))
        and not _reports(status, NO_MEMBER)
    ]


def groups_without_resource(cluster: ClusterStatuses) -> dict[str, Objection]:
    """Return the groups for which every node reports that the cluster's owner has not created a resource yet."""
    reports = [
        {
            group: each
            for group in status["groups"]
            for each in _reported_objections(status, group)
            if each.kind == NO_RESOURCE
        }
        for status in cluster.statuses.values()
    ]
    return {group: each for group, each in reports[0].items() if all(group in report for report in reports)}


def without_groups(status: Status, groups: Collection[str]) -> Status:
    """Return a node's status as if it did not have these groups."""
    reasons = [each for each in status["reasons"] if not set(each.get("groups") or [""]) <= set(groups)]
    rest = {name: group for name, group in status["groups"].items() if name not in groups}
    return {**status, "groups": rest, "reasons": reasons, "would_take_over": not reasons}


def without_fencing_of(status: Status, node: str) -> Status:
    """Return a status without its failures to fence a leaving node, whose instance may be gone.

    The preflight of the role `pacemaker` refuses the removal if a resource waits for that fencing.
    """
    reasons = [each for each in status.get("reasons", ()) if f"fencing of {node}:" not in each["text"]]
    if len(reasons) == len(status.get("reasons", ())):
        return status
    return {**status, "reasons": reasons, "would_take_over": not reasons}


def failures(findings: Iterable[Mapping[str, Any]], with_engine: bool) -> list[dict[str, Any]]:
    """Return the failures among the findings of ``cloudvip doctor --json``. They also name missing permissions.

    :param with_engine: whether to include the engine's failures; false until the run has started the engine
    """
    return [dict(f) for f in findings if f["level"] == "failure" and (with_engine or f["subject"] != "cluster")]


def is_out_of_service(findings: Iterable[Mapping[str, Any]]) -> bool:
    """Return whether the findings of ``cloudvip doctor --json`` show that the node is in maintenance."""
    return any(finding.get("kind") in OUT_OF_SERVICE and _LEAVE in finding["remedy"] for finding in findings)


def _missed_change(cluster: ClusterStatuses, node: str) -> str:
    """Describe the configuration change that a node has missed, or return "".

    Configurations without a generation number cannot be ordered, so among those the holder's counts as current.
    """
    references = {node, *(cluster.holders() or cluster.statuses)}
    compared = {
        name: status
        for name, status in cluster.statuses.items()
        if name in references or status.get("generation", {}).get("number")
    }
    return outdated_nodes(compared).get(node, "")


def _reports(status: Status, kind: str) -> bool:
    return any(objection.kind == kind for objection in _reported_objections(status, ""))


def _lacked_like_the_holder(cluster: ClusterStatuses, node: str) -> set[str]:
    """Return the addresses whose links a node lacks, and which no other would lose by handing its groups to it."""
    vips = {
        name: [vip for group in status["groups"].values() for vip in group.get("vips", ())]
        for name, status in cluster.statuses.items()
    }
    lacked = {vip["address"] for vip in vips[node] if vip.get("link") in ("missing", "no carrier")}
    pending = {vip["address"] for each in vips.values() for vip in each if vip.get("pending") and not vip["claimed"]}
    return lacked if cluster.nodes == [node] else lacked & pending


def _reported_objections(status: Status, group: str, excused: Collection[str] = ()) -> Iterator[Objection]:
    """Yield the objections that a node reports about the group, except those that concern only `excused` addresses."""
    if "reasons" not in status:
        yield Objection("", "its cloudvip is too old to tell", _SITE)
        return
    reported = status["reasons"]
    for reason in reported:
        is_excused = set(reason.get("vips") or [""]) <= set(excused)
        if not is_excused and (not group or group in (reason.get("groups") or [group])):
            yield Objection(reason["kind"], reason["text"], reason["remedy"], reason["temporary"])
    if status.get("engine") == "":
        yield Objection(NO_ENGINE, "has no engine set up to start a takeover", _SITE)
    elif not reported and not status.get("would_take_over", True):
        yield Objection("", "its verdict is unknown", "see cloudvip doctor there", True)
