# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Judge the health of clusters from the ``cloudvip status --json`` of their nodes.

A cluster is well if every VIP has exactly one holder, and `takeover.objections` finds nothing against any node.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from .._engines import engine_of
from .._security.links import RuleFinding
from . import reachability, standbys, takeover
from .statuses import ClusterStatuses, Status
from .takeover import Occasion, is_withdrawn, objection_kinds

ALL_IS_WELL = "All is well: each node would take over."
# The traffic that a node tries in a copy of its network, by the subjects of its findings.
_TRIED_TRAFFIC = {
    "ports": "the VIPs' ports",
    "forwarding": "the routed traffic",
    "routed networks": "the routed traffic",
    "firewall": "the traffic between the nodes",
}
_NOBODY = "nobody"
_RESET = "if it lasts, run site.yml, which puts back the settings of the engine"
_ASK_OWNER = "if it lasts, look for a constraint, a pending fencing or a stopped resource before it: pcs status --full"
# Kinds of objections that are printed without the prefix "would not take over:".
_PRESENCE_KINDS = (takeover.ABSENT, takeover.NOT_ASKED, takeover.NO_ANSWER, takeover.NO_ENGINE)
_RUNNING = ("active", "reloading", "Started")
# Seconds to wait for problems that would not fail the run: just long enough for a node or a service to start.
_SETTLING = 15
# Seconds for which even a permanent problem is polled again before a run fails, in case a node was in mid-change.
_CONFIRMING = 4


class Problem(NamedTuple):
    """One problem of a cluster or of one of its nodes.

    :param is_temporary: whether the problem may go away by itself
    """

    text: str
    is_temporary: bool = True
    remedy: str = ""


class ClusterVerdict(NamedTuple):
    """The result of judging a cluster.

    :param is_critical: whether VIPs are not served or a failover would fail, other than by an operator's choice
    :param result: the summary sentence for the user
    """

    cluster: ClusterStatuses
    problems: list[Problem]
    is_critical: bool
    result: str

    def fails(self, strict: bool) -> bool:
        """Return whether a playbook must fail for this cluster. With `strict`, any problem is enough."""
        return self.is_critical or (strict and bool(self.problems))

    def should_poll_again(self, waited: float, timeout: float) -> bool:
        """Return whether to poll the nodes again after `waited` seconds, because the problems may still go away."""
        limit = timeout if self.is_critical else min(timeout, _SETTLING)
        if not any(problem.is_temporary for problem in self.problems):
            limit = min(limit, _CONFIRMING) if self.is_critical else 0
        return waited < limit

    def lines(self) -> list[str]:
        """Return the problems as output lines, each followed by its remedy."""
        return [
            line
            for problem in self.problems
            for line in (problem.text, *(f"  -> {step}" for step in problem.remedy.splitlines()))
        ]


class _Redundancy(NamedTuple):
    """What a cluster has in reserve for a failover.

    :param holders: the nodes that serve a VIP
    :param without_successor: the holders from which no other node would take over
    :param withdrawn: the nodes that an operator has taken out of service
    :param has_no_spare_vote: whether the loss of one more node would end the quorum
    """

    holders: list[str]
    without_successor: list[str]
    withdrawn: list[str]
    has_no_spare_vote: bool

    @classmethod
    def of(cls, cluster: ClusterStatuses) -> _Redundancy:
        serving = {node for nodes in _holders(cluster).values() for node in nodes}
        holders = [node for node in cluster.nodes if node in serving]
        return cls(
            holders=holders,
            without_successor=[holder for holder in holders if not _successors(cluster, holder)],
            withdrawn=[node for node in cluster.nodes if is_withdrawn(cluster, node)],
            has_no_spare_vote=any(status.get("quorum_survives_loss") is False for status in cluster.statuses.values()),
        )


def judge(cluster: ClusterStatuses, with_clients: bool = True) -> ClusterVerdict:
    """Return the verdict on whether a cluster serves its VIPs, and whether another node would take them over.

    :param with_clients: whether it counts that clients do not get through, which only the user can mend
    """
    if not cluster.statuses:
        result = f"No node of cluster '{cluster.name}' has reported where the VIPs are."
        return ClusterVerdict(cluster, list(_all_node_problems(cluster)), True, result)
    if _has_no_leader(cluster):
        return _judge_without_leader(cluster)
    if lacking_resources := takeover.groups_without_resource(cluster):
        return _judge_without(cluster, lacking_resources, with_clients)
    serving = [*_serving_problems(cluster), *map(Problem, split_groups(cluster.statuses))]
    not_forwarded = _certain(reachability.not_forwarded(cluster)) if with_clients else []
    unreachable = _certain(reachability.unreachable_services(cluster)) if with_clients else []
    rule_defects = _certain(reachability.defects(cluster)) if with_clients else []
    problems = [
        *serving,
        *_stale_holder_problems(cluster),
        *_cloud_problems(cluster),
        *_heartbeat_problems(cluster),
        *_all_node_problems(cluster),
        *_service_problems(cluster),
        *_defect_problems(cluster),
        *not_forwarded,
        *unreachable,
        *rule_defects,
    ]
    redundancy = _Redundancy.of(cluster)
    critical = [
        *_service_failures(cluster, has_serving_problems=bool(serving)),
        *_routing_failures(cluster, redundancy.holders, is_refused_by_cloud=bool(not_forwarded)),
        *_failover_failures(cluster, redundancy),
    ]
    if critical:
        result = " and ".join(critical)
    else:
        result = _uncritical_result(cluster, redundancy, is_unreachable=bool(unreachable), has_problems=bool(problems))
    return ClusterVerdict(cluster, list(dict.fromkeys(problems)), bool(critical), f"Cluster '{cluster.name}' {result}.")


def _judge_without_leader(cluster: ClusterStatuses) -> ClusterVerdict:
    """Return the verdict on a cluster whose elector has chosen no node. Waiting would mend none of its problems."""
    addresses = ", ".join(_holders(cluster))
    problem = Problem(f"nobody serves {addresses}: the elector has chosen no node", False)
    result = f"No node of cluster '{cluster.name}' has the VIPs. A new cluster gets them when a leader is elected."
    others = [*_cloud_problems(cluster), *_all_node_problems(cluster)]
    permanent = dict.fromkeys(each._replace(is_temporary=False) for each in others)
    return ClusterVerdict(cluster, [problem, *permanent], False, result)


def _certain(findings: Iterable[RuleFinding]) -> list[Problem]:
    return [Problem(each.text, False, each.remedy) for each in findings if each.is_certain]


def _service_failures(cluster: ClusterStatuses, has_serving_problems: bool) -> Iterator[str]:
    """Yield the parts of the summary sentence that say which VIPs are not served, or not for all clients."""
    if unserved := [address for address, holders in _holders(cluster).items() if not holders]:
        yield f"has no node that is known to serve {', '.join(unserved)}"
    elif has_serving_problems:
        yield "does not have exactly one holder for each VIP"
    lacking = {vip["address"] for status in cluster.statuses.values() for vip in _vips(status) if _is_lost(vip)}
    if lacking:
        yield f"cannot serve all clients of {', '.join(sorted(lacking))}"
    elif cluster.cloud_problems:
        yield "lacks something in the cloud that its clients or a failover need"


def _routing_failures(cluster: ClusterStatuses, holders: Sequence[str], is_refused_by_cloud: bool) -> Iterator[str]:
    """Yield the parts of the summary sentence that say how routers fail their clients."""
    if not_forwarding := [node for node in holders if takeover.NOT_FORWARDING in objection_kinds(cluster, node)]:
        yield f"does not route everything: {not_forwarding[0]} has the VIPs and does not forward"
    if is_refused_by_cloud:
        yield "routes no client's packets: the cloud's security rules refuse them"
    unsynced = [node for node, status in cluster.statuses.items() if not _shares_connections(cluster, node, status)]
    if unsynced:
        yield f"would lose its connections in a failover: they are not shared on {', '.join(unsynced)}"


def _failover_failures(cluster: ClusterStatuses, redundancy: _Redundancy) -> Iterator[str]:
    """Yield the part of the summary sentence that says why a failover would fail, unless withdrawn nodes explain it."""
    in_service = set(cluster.nodes) - set(redundancy.withdrawn)
    if stuck := [holder for holder in redundancy.without_successor if in_service - {holder}]:
        yield f"cannot fail over: no other node would take over from {' or '.join(stuck)}"
    elif redundancy.has_no_spare_vote and len(cluster.nodes) > 1 and not redundancy.withdrawn:
        yield "cannot fail over: it would lose its quorum with the next node"


def _uncritical_result(
    cluster: ClusterStatuses, redundancy: _Redundancy, is_unreachable: bool, has_problems: bool
) -> str:
    """Return the summary, after the cluster's name, of a cluster without a critical failure."""
    if down := [name for name, (_node, state) in _services(cluster).items() if state not in _RUNNING]:
        return f"serves its VIPs, but runs {' and '.join(down)} on no node"
    if is_unreachable:
        return "has its VIPs, but no client can reach its services"
    if redundancy.withdrawn and (redundancy.without_successor or redundancy.has_no_spare_vote):
        return f"serves its VIPs, but cannot fail over without {' and '.join(redundancy.withdrawn)}"
    if failed := [node for node, status in cluster.statuses.items() if status.get("has_failed_before")]:
        return f"serves its VIPs, but a failover to {' or '.join(failed)} may fail, as the last attempt there did"
    if not has_problems:
        return "is well"
    # A paused elector starts no failover, although every node is ready.
    if redundancy.without_successor or any(engine_of(status).has_elector for status in cluster.statuses.values()):
        return "serves its VIPs, but not all is well"
    return "serves its VIPs and would fail over, but not all is well"


def _judge_without(
    cluster: ClusterStatuses, groups: Mapping[str, takeover.Objection], with_clients: bool
) -> ClusterVerdict:
    """Judge a cluster that lacks the resources of some groups. A run precedes them, so only other groups fail it."""
    statuses = {node: takeover.without_groups(status, groups) for node, status in cluster.statuses.items()}
    # The cloud's objects that point at a VIP, such as its public IP, have to wait for the resource too.
    rest = judge(replace(cluster, statuses=statuses, cloud_problems=()), with_clients)
    problems = [Problem(each.text, False, each.remedy) for each in groups.values()]
    problems += [*_cloud_problems(cluster), *rest.problems]
    result = f"Cluster '{cluster.name}' needs a resource to start or move each of these groups: {', '.join(groups)}."
    problems = list(dict.fromkeys(problems))
    return ClusterVerdict(cluster, problems, rest.is_critical, rest.result if rest.is_critical else result)


def _vips(status: Status) -> Iterator[Mapping[str, Any]]:
    return (vip for group in status["groups"].values() for vip in group["vips"])


def _is_lost(vip: Mapping[str, Any]) -> bool:
    return bool(vip.get("missing") or (vip["claimed"] and vip["cloud"] == "elsewhere"))


def _holders(cluster: ClusterStatuses) -> dict[str, list[str]]:
    """Return the nodes that have claimed each address."""
    found: dict[str, list[str]] = {}
    for node, status in cluster.statuses.items():
        for vip in _vips(status):
            found.setdefault(vip["address"], []).extend([node] if vip["claimed"] else [])
    return found


def _shares_connections(cluster: ClusterStatuses, node: str, status: Status) -> bool:
    """Return whether connection sync runs on a node, or need not: it is off, or the node is out of service."""
    return bool(status.get("connections", {}).get("running", True)) or is_withdrawn(cluster, node)


def _has_no_leader(cluster: ClusterStatuses) -> bool:
    """Return whether the only problem is that the external elector, which may be set up later, has chosen no leader."""
    holders = _holders(cluster)
    return (
        bool(holders)
        and not any(holders.values())
        and not cluster.errors
        and all(engine_of(status).has_elector for status in cluster.statuses.values())
        and not any(status.get("master_of") for status in cluster.statuses.values())
        and all(objection_kinds(cluster, node) <= {takeover.NO_ELECTOR} for node in cluster.statuses)
    )


def _successors(cluster: ClusterStatuses, holder: str) -> list[str]:
    """Return the nodes that would take over from a holder."""
    return takeover.ready_nodes(cluster, (node for node in cluster.nodes if node != holder), occasion=Occasion.FAILOVER)


def split_groups(statuses: Mapping[str, Status]) -> Iterator[str]:
    """Describe each group whose VIPs are served by more than one node."""
    served: dict[str, dict[str, list[str]]] = {}
    for node, status in sorted(statuses.items()):
        for name, group in status["groups"].items():
            for vip in group["vips"]:
                if vip.get("wanted") and vip["claimed"] and vip["cloud"] == "here":
                    served.setdefault(name, {}).setdefault(node, []).append(vip["address"])
    for name, nodes in served.items():
        if len(nodes) > 1:
            parts = "; ".join(f"{node} has {', '.join(addresses)}" for node, addresses in nodes.items())
            yield f"group {name} is on more than one node: {parts}"


def _serving_problems(cluster: ClusterStatuses) -> Iterator[Problem]:
    # For each address: what each node reports of it, and the group in which each node has it.
    reports: dict[str, list[Mapping[str, Any]]] = {}
    groups: dict[str, dict[str, str]] = {}
    for node, status in cluster.statuses.items():
        for name, vip in ((name, vip) for name, group in status["groups"].items() for vip in group["vips"]):
            reports.setdefault(vip["address"], []).append(vip)
            groups.setdefault(vip["address"], {})[node] = name
    remedy = _remedy_for_nobody(cluster)
    for address, holders in _holders(cluster).items():
        cloud_holders = {vip.get("cloud_node") for vip in reports[address]}
        without_status = [node for node in cluster.nodes if node in cloud_holders and node not in cluster.statuses]
        if len(holders) > 1:
            yield Problem(f"split brain: {' and '.join(holders)} serve {address}")
        elif any(vip.get("pending_cause") for vip in reports[address]):
            continue
        elif not holders and without_status:
            text = f"the cloud delivers {address} to {without_status[0]}, which has not reported its status"
            yield Problem(
                text,
                True,
                "if no other node takes over, cloudvip doctor on each node that is up says why (docs/diagnosis.md, "
                "'Nobody serves a VIP')",
            )
        elif not holders and (outdated := _outdated_holder(cluster, groups[address])):
            text = f"nobody serves {address}: {outdated} holds its group, but its configuration lacks this VIP"
            yield Problem(text, False, "run site.yml")
        elif not holders:
            yield Problem(f"nobody serves {address}", True, remedy)


def _stale_holder_problems(cluster: ClusterStatuses) -> Iterator[Problem]:
    """Yield a problem for each out-of-date holder if a node is silent, because no status may list its missing VIPs."""
    if silent := [node for node in cluster.nodes if node not in cluster.statuses]:
        for node in cluster.holders():
            if takeover.OUT_OF_DATE in objection_kinds(cluster, node):
                text = f"{node} serves with an outdated configuration, which lacks any VIP that was added since"
                yield Problem(text, False, f"run site.yml with -e cloudvip_absent_nodes={','.join(silent)}")


def _outdated_holder(cluster: ClusterStatuses, groups: Mapping[str, str]) -> str:
    """Return the node that holds a VIP's group but lacks the VIP in its configuration, or "".

    :param groups: the VIP's group on each node that has the VIP in its configuration
    """
    lacking = (node for node in cluster.statuses if node not in groups)
    return next((node for node in lacking if set(cluster.held_by(node)) & set(groups.values())), "")


def _remedy_for_nobody(cluster: ClusterStatuses) -> str:
    """Return the remedy for a VIP or service that runs nowhere; "" if a node's own problem explains it."""
    if cluster.errors or any(objection_kinds(cluster, node) for node in cluster.statuses):
        return ""
    return _ASK_OWNER if any(engine_of(status).is_foreign for status in cluster.statuses.values()) else _RESET


def _cloud_problems(cluster: ClusterStatuses) -> Iterator[Problem]:
    """Yield the problems of missing or misconfigured cloud objects, which affect all nodes alike."""
    for status in cluster.statuses.values():
        yield from (Problem(each["text"], False, each["remedy"]) for each in status.get("missing", ()))
    yield from (
        Problem(f"the cloud is not as the inventory says: {text}", False, "run site.yml")
        for text in cluster.cloud_problems
    )


def _defect_problems(cluster: ClusterStatuses) -> Iterator[Problem]:
    for node, status in cluster.statuses.items():
        is_detached = any(vip.get("link") == "missing" for vip in _vips(status))
        may_heal = not (is_withdrawn(cluster, node) or status.get("has_failed_before") or is_detached)
        yield from (Problem(f"{node}: {each['text']}", may_heal, each["remedy"]) for each in status.get("defects", ()))
        ports = (each for each in standbys.port_problems(cluster, status) if each.unit and not each.is_essential)
        yield from (Problem(f"{node}: {each.text}", False, each.remedy) for each in ports)
    yield from (Problem(text, False, remedy) for text, remedy in standbys.unequal_files(cluster))


def _heartbeat_problems(cluster: ClusterStatuses) -> Iterator[Problem]:
    for node, status in cluster.statuses.items():
        if others := takeover.peers_without_heartbeat(cluster, node):
            text = f"{node} does not hear {' and '.join(others)}, although the engine runs there"
            yield Problem(text, True, status.get("hearing_remedy", ""))


def _all_node_problems(cluster: ClusterStatuses) -> Iterator[Problem]:
    for node in cluster.nodes:
        may_heal = not is_withdrawn(cluster, node)
        for text, is_temporary, remedy in node_problems(cluster, node):
            yield Problem(f"{node}: {text}", is_temporary and may_heal, remedy)
    if len(cluster.nodes) <= 1:
        return
    for node, status in cluster.statuses.items():
        if status.get("quorum_problem"):
            is_temporary = not any(is_withdrawn(cluster, each) for each in cluster.nodes)
            yield Problem(f"{node}: {status['quorum_problem']}", is_temporary)


def node_problems(cluster: ClusterStatuses, node: str) -> Iterator[Problem]:
    """Yield the reasons why a node would not take over, and the problems of the VIPs on it."""
    # Leave out missing heartbeats, which _heartbeat_problems reports.
    found = [
        o for o in takeover.objections(cluster, node, occasion=Occasion.FAILOVER) if o.kind != takeover.NO_HEARTBEAT
    ]
    for kind, text, remedy, is_temporary in found:
        yield Problem(text if kind in _PRESENCE_KINDS else f"would not take over: {text}", is_temporary, remedy)
    if node not in cluster.statuses:
        return
    for vip in _vips(cluster.statuses[node]):
        if vip.get("pending_cause"):
            # The node reports it as a defect or as missing, with a remedy.
            continue
        if vip["cloud"] == "unknown":
            if not found:
                yield Problem(f"who has {vip['address']} is unknown: {vip['detail']}")
        elif vip.get("missing"):
            # A missing cloud object is not this node's problem: _cloud_problems reports it.
            continue
        elif vip["pending"]:
            yield Problem(f"{vip['address']} is not served yet: {vip['pending']}")
        elif vip["claimed"] and (vip["cloud"], vip["local"]) != ("here", "here"):
            yield Problem(f"serves {vip['address']}, which {vip.get('cloud_node') or _NOBODY} has")
        elif vip.get("rival"):
            yield Problem(f"{vip['address']}: {vip['rival']}")


def _services(cluster: ClusterStatuses) -> dict[str, tuple[str, str]]:
    """Return service -> (the node that should run it, its state there)."""
    found: dict[str, tuple[str, str]] = {}
    for node, status in cluster.statuses.items():
        for group in status["groups"].values():
            for unit, state in group.get("services", {}).items():
                if group["claimed"]:
                    found[unit] = (node, state)
                found.setdefault(unit, (_NOBODY, "inactive"))
        for name, agent in status.get("agents", {}).items():
            if agent["node"] or name not in found:
                found[name] = (agent["node"] or _NOBODY, agent["state"])
    return found


def _service_problems(cluster: ClusterStatuses) -> Iterator[Problem]:
    for name, (node, state) in _services(cluster).items():
        if node == _NOBODY:
            yield Problem(f"service {name} does not run", True, _remedy_for_nobody(cluster))
        elif state not in _RUNNING:
            yield Problem(f"service {name} does not run on {node}: {state}")


def tables(clusters: Sequence[ClusterStatuses]) -> list[str]:
    """Return the lines of a table of all VIPs, and of one of all services if there are any."""
    vips = [(cluster.name, *row) for cluster in clusters for row in _vip_rows(cluster)]
    lines = _table([("CLUSTER", "VIP", "ADDRESS", "NODE", "SINCE"), *vips])
    services = [(cluster.name, name, *place) for cluster in clusters for name, place in _services(cluster).items()]
    return [*lines, "", *_table([("CLUSTER", "SERVICE", "NODE", "STATE"), *services])] if services else lines


def _vip_rows(cluster: ClusterStatuses) -> list[tuple[str, ...]]:
    found: dict[str, tuple[str, ...]] = {}
    holders = _holders(cluster)
    for status in cluster.statuses.values():
        for vip in _vips(status):
            name = vip["name"]
            address = vip["address"]
            if vip["claimed"] and not vip.get("gone"):
                found[address] = (name, address, ", ".join(holders[address]), _duration(vip["claimed_seconds_ago"]))
            else:
                has_no_status = vip.get("cloud_node") in set(cluster.nodes) - set(cluster.statuses)
                found.setdefault(address, (name, address, "unknown" if has_no_status else _NOBODY, ""))
    return list(found.values())


def _table(rows: Sequence[Sequence[str]]) -> list[str]:
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    return ["  ".join(map(str.ljust, row, widths)).rstrip() for row in rows]


def _duration(seconds: float | None) -> str:
    """Format a duration with a single unit, such as "40 s" or "3 h"."""
    if seconds is None:
        return ""
    for unit, size in (("d", 86400), ("h", 3600), ("min", 60)):
        if seconds >= 2 * size:
            return f"{seconds / size:.0f} {unit}"
    return f"{seconds:.0f} s"


def report(verdicts: Sequence[ClusterVerdict], strict: bool, unfinished: Sequence[str] = ()) -> list[str]:
    """Return a playbook's final report. A failing cluster's problems are left out: its failure message has them.

    :param unfinished: the clusters for which the run has already failed in an earlier task
    """
    clusters = [verdict.cluster for verdict in verdicts]
    lines = tables(clusters) + (_versions(clusters) if strict else [])
    lines += [
        f"{node}: {group['failback']['text']}"
        for cluster in clusters
        for node, status in cluster.statuses.items()
        for group in status["groups"].values()
        if group.get("failback")
    ]
    lines += [
        f"{node}: warning: {text}"
        for cluster in clusters
        for node, status in cluster.statuses.items()
        for text in (*cluster.warnings(node), *standbys.socket_warnings(status))
    ]
    lines += [
        f"{node}: {name} was last tested by its start on {date}"
        for cluster in clusters
        for node, status in cluster.statuses.items()
        for name, date in status.get("tested_by_start", {}).items()
    ]
    lines += [
        f"Not examined: the routes, public addresses and security rules of cluster '{cluster.name}', and what else "
        f"only the controller can see in the cloud. {cluster.unexamined}"
        for cluster in clusters
        if cluster.unexamined
    ]
    if not unfinished and not any(verdict.problems or verdict.is_critical for verdict in verdicts):
        return [*lines, *all_is_well(clusters)]
    passed = [verdict for verdict in verdicts if not verdict.fails(strict)]
    without_problems = [verdict.cluster for verdict in passed if not verdict.problems]
    if healthy := [cluster.name for cluster in without_problems if not untested_traffic([cluster])]:
        lines.append(f"These clusters are well: {', '.join(healthy)}.")
    if unknown := untested_traffic(without_problems):
        lines.append(unknown)
    lines += [line for verdict in passed if verdict.problems for line in (*verdict.lines(), verdict.result)]
    return lines + [f"The run has failed for cluster '{name}'." for name in unfinished]


def all_is_well(clusters: Sequence[ClusterStatuses]) -> list[str]:
    """Return the verdict on clusters without problems, after a line for each untested thing and the way to test it."""
    single = [cluster.name for cluster in clusters if len(cluster.nodes) == 1]
    untested: dict[tuple[str, str], list[str]] = {}
    for cluster in clusters:
        for node, status in cluster.statuses.items():
            own = [(each["text"], each["remedy"]) for each in status.get("untested", ())]
            for caveat in dict.fromkeys([*own, *standbys.differences(cluster, status)]):
                untested.setdefault(caveat, []).append(node)
    caveats = [f"a single node has no failover: {', '.join(single)}"] if single else []
    lines = [f"untested: {text} on {' and '.join(nodes)}: {remedy}" for (text, remedy), nodes in untested.items()]
    lines += [
        f"untested: {each.text}: {each.remedy}" for cluster in clusters for each in reachability.untested(cluster)
    ]
    if unknown := untested_traffic(clusters):
        return [*lines, unknown]
    caveats += ["not everything is tested"] if lines or any(cluster.unexamined for cluster in clusters) else []
    return [*lines, f"All is well, but {'; '.join(caveats)}." if caveats else ALL_IS_WELL]


def untested_traffic(clusters: Sequence[ClusterStatuses]) -> str:
    """Return the sentence that names the declared traffic which some nodes have not tested, or ""."""
    nodes: dict[str, dict[str, None]] = {}
    for cluster in clusters:
        for node, status in cluster.statuses.items():
            for finding in status.get("untested", ()):
                if traffic := _TRIED_TRAFFIC.get(finding["subject"]):
                    nodes.setdefault(traffic, {})[node] = None
    parts = "; ".join(f"{traffic} on {' and '.join(names)}" for traffic, names in nodes.items())
    return f"Nothing has failed, but the firewall is not fully tested for {parts}." if nodes else ""


def _versions(clusters: Sequence[ClusterStatuses]) -> list[str]:
    """Return lines with the agent's version, and with the names of the nodes if their versions differ."""
    nodes: dict[str, list[str]] = {}
    for node, status in (each for cluster in clusters for each in cluster.statuses.items()):
        nodes.setdefault(status["program_version"], []).append(node)
    if len(nodes) == 1:
        return [f"The nodes run cloudvip {next(iter(nodes))}."]
    return [f"cloudvip {version} runs on {', '.join(names)}." for version, names in sorted(nodes.items())]


def left_out(clusters: Sequence[ClusterStatuses], expected: Sequence[str]) -> list[str]:
    """Return a reminder for each cluster that a run has changed without some of its nodes.

    :param expected: the nodes with which the run began
    """
    lines = []
    for cluster in clusters:
        if nodes := [node for node in cluster.absent if node in expected]:
            verb, pronoun = ("was", "it") if len(nodes) == 1 else ("were", "they")
            lines.append(
                f"{', '.join(nodes)} of cluster '{cluster.name}' {verb} left out. When up again, run site.yml without "
                f"cloudvip_absent_nodes: until then, {pronoun} may lack the changes of this run."
            )
    return lines
