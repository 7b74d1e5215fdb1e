# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Read the nodes' statuses, and evaluate whether each cluster serves its VIPs and could fail over (the verdict)."""

from __future__ import annotations

import time
from collections.abc import Mapping, Sequence
from typing import Any

from .._base.action import Action
from .._base.rounds import pause, rounds
from .._inventory.clusters import nodes_of
from .._reports.fact import StatusFact, status_fact, unchecked_fact
from .._reports.status import DOCTOR, STATUS, may_change
from .._reports.statuses import ClusterStatuses
from .._reports.takeover import Occasion, is_withdrawn, objections
from .._reports.verdict import judge, left_out, report

# A node that has just left standby may report it for a few more polls, until the engine has applied the change.
_STANDBY_POLLS = 8
# The minimum pause between two polling rounds of `judge_clusters`, in seconds.
_SHORTEST_PAUSE = 2


def read_node_status(
    task: Action,
    *,
    ask: bool = True,
    fresh: bool = False,
    wait: int = 0,
    quorum: bool = False,
    cluster: str = "",
    nodes: Sequence[str] = (),
    present: Sequence[str] = (),
    known: Mapping[str, Any] | None = None,
) -> dict[str, Any]:
    """Return in `answer` the result of `cloudvip status --json`, also for an unreachable node. Call it as root.

    :param ask: whether to connect to the node at all
    :param fresh: whether to bypass the node's cache of the cloud and the fence devices, as a planned move requires
    :param wait: for how many seconds to poll while the node is not ready for a takeover. The result's `obstacle` then
        has the reason. With `fresh`, a permanent cause ends the wait at once
    :param quorum: whether to wait also until the cluster would keep its quorum without one more node
    :param cluster: the node's cluster. It is returned for `judge_clusters`, as are its `nodes` and the `present` ones
    :param known: an answer that this run has already read and that nothing has outdated, to return instead of a new one
    """
    result: dict[str, Any] = {
        "ask": ask,
        "cluster": cluster,
        "nodes": list(nodes),
        "present": list(present),
        "answer": {},
    }
    occasion = Occasion.DEPARTURE if quorum else Occasion.MOVE
    standby_polls = 0

    def awaited() -> str:
        nonlocal standby_polls
        result["answer"] = task.try_command(STATUS)
        alone = ClusterStatuses.of({task.node: result["answer"]})
        found = objections(alone, task.node, occasion=occasion)
        result["obstacle"] = "; ".join(map(str, found))
        standby_polls = standby_polls + 1 if is_withdrawn(alone, task.node) else 0
        is_final = fresh and not all(objection.is_temporary for objection in found)
        may_heal = may_change(result["answer"]) and standby_polls < _STANDBY_POLLS and not is_final
        return str(result["obstacle"]) if may_heal else ""

    if not ask:
        return result
    if known:
        return {**result, "answer": known}
    # `cloudvip status` caches the responses of the cloud and of fence devices for minutes. `cloudvip doctor` clears
    # that cache if it finds a failure.
    if fresh and (examined := task.try_command(DOCTOR)).get("unreachable"):
        return {**result, "answer": examined}
    if wait:
        task.wait(awaited, wait, pause=2)
    else:
        result["answer"] = task.try_command(STATUS)
    return result


def judge_clusters(
    task: Action,
    *,
    hosts: list[str],
    answers: str,
    cloud: str = "",
    expected: Sequence[str] = (),
    strict: bool = False,
    timeout: int = 0,
    began: float = 0,
) -> dict[str, Any]:
    """Return the `report` for the user, the `failures` by node, and the nodes that `passed`. Call it once for the play.

    `statuses` has the `fact` cloudvip_status of each cluster, and its `nodes`.
    While a problem may be transient, pause instead and return the polling `rounds` in which to read the statuses again.
    In check mode, all hosts pass unless `strict` is set.

    :param answers: the variable in which each of the `hosts` has registered the result of `read_node_status`
    :param cloud: the variable in which a cluster's first node may have the cloud's problems, from `examine_cloud.yml`
    :param expected: the nodes with which the run began. A cluster with none of them among `hosts` has failed
    :param strict: whether every problem is a failure, and not only VIPs that are not served or would not fail over
    :param timeout: for how many seconds to wait for transient problems to clear
    :param began: the monotonic time of the first round, as the previous round returned it; 0 in the first round
    """
    clusters = _clusters(task, hosts, answers, cloud)
    reminders = [] if strict else left_out(clusters, expected)
    began = began or time.monotonic()
    undecided: dict[str, Any] = {"began": began, "rounds": [], "report": [], "passed": [], "failures": {}}
    undecided["statuses"] = []
    if task.check_mode and not strict:
        statuses = [_status(cluster, unchecked_fact("Check mode has not asked the nodes.")) for cluster in clusters]
        return {**undecided, "report": reminders, "passed": hosts, "statuses": statuses}
    waited = time.monotonic() - began
    verdicts = [judge(cluster) for cluster in clusters]
    if healing := [verdict for verdict in verdicts if verdict.should_poll_again(waited, timeout)]:
        awaited = "; ".join(problem.text for verdict in healing for problem in verdict.problems)
        task.display(f"Waiting, {waited:.0f} of at most {timeout} s: {awaited[:300]}")
        time.sleep(min(pause(waited, _SHORTEST_PAUSE), timeout - waited))
        return {**undecided, "rounds": rounds(timeout, _SHORTEST_PAUSE)}
    lost = [host for host in expected if host not in hosts]
    names = dict.fromkeys(nodes_of(host, task.hostvars, task.variables["groups"])[0] for host in lost)
    unfinished = [name for name in names if name not in {cluster.name for cluster in clusters}]
    failures = {
        node: "\n".join([*verdict.lines(), verdict.result])
        for verdict in verdicts
        if verdict.fails(strict)
        for node in verdict.cluster.nodes
    }
    return {
        **undecided,
        "report": [*reminders, *report(verdicts, strict, unfinished)],
        "passed": [host for host in hosts if host not in failures],
        "failures": failures,
        "statuses": [_status(verdict.cluster, status_fact(verdict)) for verdict in verdicts],
    }


def _status(cluster: ClusterStatuses, fact: StatusFact) -> dict[str, Any]:
    return {"nodes": cluster.nodes, "fact": fact}


def _clusters(task: Action, hosts: list[str], answers: str, cloud: str) -> list[ClusterStatuses]:
    # Two clusters may have one name, if the inventory has a mistake.
    clusters: dict[tuple[str, ...], ClusterStatuses] = {}
    for host in hosts:
        registered = task.variable_of(host, answers)
        name = str(registered["cluster"])
        nodes = list(registered["nodes"])
        absent = [node for node in nodes if node not in registered["present"]]
        cluster = clusters.setdefault((name, *sorted(nodes)), ClusterStatuses(name, nodes, absent))
        if cloud and task.in_play(registered["present"])[:1] == [host]:
            cluster.add_examined(task.variable_of(host, cloud, {}))
        if registered["ask"]:
            cluster.add_result(host, registered["answer"])
    return list(clusters.values())
