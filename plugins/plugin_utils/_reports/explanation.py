# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The report of explain.yml: the output of ``cloudvip explain --json``, joined with the cloud's routes and rules."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from .._inventory.clusters import failure_reason
from .._security.links import SecurityView
from .._security.passage import Passage, Stage

Data = Mapping[str, Any]
_ALWAYS_UNSEEN = "the client and the server themselves, and other routers and rules on the way"
# The exit status of the command for an argument that it does not understand, such as the name of an unknown network.
_WRONG_USAGE = 2


class Asked(NamedTuple):
    """A cluster that has been asked.

    :param answers: each node's result of the command
    :param examined: what the controller has found in the cloud; empty if the cluster uses none
    """

    name: str
    answers: Mapping[str, Data]
    examined: Data


class Explanation(NamedTuple):
    """The report's lines, and whether the connection passes now and after each failover."""

    lines: list[str]
    passes: bool


class _Way(NamedTuple):
    """A connection's way through one node.

    :param fault: the step that stops it; with `passes` None, the reason why the node could not tell
    :param is_declared: whether the node knows one of its ends as a VIP or as a routed network
    """

    node: str
    connection: str
    is_standby: bool
    is_declared: bool
    steps: Sequence[Stage]
    fault: Stage | None


def explain(clusters: Sequence[Asked]) -> Explanation:
    """Return the report on those clusters that know an end of the connection, or on all if none does."""
    ways = {cluster.name: [way for node in cluster.answers for way in _ways(cluster, node)] for cluster in clusters}
    concerned = [each for each in clusters if any(way.is_declared for way in ways[each.name])] or clusters
    lines: list[str] = []
    passes = True
    for cluster in concerned:
        for connection in dict.fromkeys(way.connection for way in ways[cluster.name] if way.connection):
            own = [way for way in ways[cluster.name] if way.connection in (connection, "")]
            lines += [f"{connection}, in cluster {cluster.name}", *_steps(own), "", *_conclusions(own)]
            lines += [f"Not seen: {each}." for each in _unseen(cluster, own)]
            passes = passes and any(not way.is_standby for way in own)
        if not any(way.connection for way in ways[cluster.name]):
            lines += [f"{node}: {_reason(answer)}" for node, answer in cluster.answers.items()]
        passes = passes and not any(way.fault for way in ways[cluster.name])
    return Explanation(lines, passes)


def _ways(cluster: Asked, node: str) -> Iterator[_Way]:
    try:
        paths = json.loads(cluster.answers[node].get("stdout") or "")["paths"]
    except ValueError:
        yield _Way(node, "", True, False, (), Stage("", _reason(cluster.answers[node]), None))
        return
    view = SecurityView.of(cluster.examined.get("security", {}))
    for path in paths:
        cloud = Passage(view, cluster.examined.get("lacks", ()), node, path["protocol"])
        before = list(cloud.before(path["arrival"])) if view.links and path["arrival"] else []
        after = list(cloud.after(path["departure"])) if view.links and path["departure"] else []
        inside = [Stage(each["step"], each["text"]) for each in path["steps"]]
        on_node = [] if path["passes"] else [Stage("", path["cause"], path["passes"], path["remedy"])]
        faults = [*_refusals(before), *on_node, *_refusals(after)]
        steps = list(_until_refusal([*before, *inside, *after]))
        yield _Way(node, path["connection"], path["is_standby"], path["is_declared"], steps, next(iter(faults), None))


def _until_refusal(steps: Sequence[Stage]) -> Iterator[Stage]:
    for step in steps:
        yield step
        if step.passes is False:
            return


def _refusals(steps: Sequence[Stage]) -> list[Stage]:
    return [each for each in steps if each.passes is False]


def _reason(answer: Data) -> str:
    if answer.get("rc") == _WRONG_USAGE and "invalid choice: 'explain'" in answer["stderr"]:
        return "its release of cloudvip cannot explain a connection; run playbooks/site.yml"
    return failure_reason(answer)


def _steps(ways: Sequence[_Way]) -> Iterator[str]:
    shown: dict[str, Sequence[Stage]] = {}
    for way in sorted((each for each in ways if each.steps), key=lambda each: each.is_standby):
        heading = f"{way.node}, as if it held the VIPs:" if way.is_standby else f"{way.node}:"
        if same := [node for node, steps in shown.items() if steps == way.steps]:
            yield f"{heading} the same as {same[0]}"
            continue
        shown[way.node] = way.steps
        yield heading
        yield from (f"  {each.name:12} {'not seen: ' * (each.passes is None)}{each.text}" for each in way.steps)


def _conclusions(ways: Sequence[_Way]) -> Iterator[str]:
    if all(way.is_standby for way in ways):
        yield "Now: no node that has answered holds the VIPs. See playbooks/status.yml."
    remedies = []
    for way in sorted(ways, key=lambda each: each.is_standby):
        when = f"After a failover to {way.node}" if way.is_standby else f"Now, through {way.node}"
        if way.fault is None:
            yield f"{when}: the connection passes, as far as it was seen."
        elif way.fault.passes is None:
            yield f"{when if way.connection else way.node}: untested: {way.fault.text.rstrip('.')}."
        else:
            yield f"{when}: the connection does not pass: {way.fault.text}."
        if way.fault and way.fault.remedy and way.fault.remedy not in remedies:
            remedies.append(way.fault.remedy)
            yield f"  -> {way.fault.remedy}"


def _unseen(cluster: Asked, ways: Sequence[_Way]) -> Iterator[str]:
    steps = [step for way in ways for step in way.steps]
    yield from dict.fromkeys(step.text for step in steps if step.passes is None)
    if unexamined := cluster.examined.get("unexamined"):
        yield f"the cloud's routes and rules: {unexamined.rstrip('.')}"
    for problem in cluster.examined.get("lacks", ()):
        if not any(problem in step.text for step in steps):
            yield f"whether this problem in the cloud matters: {problem}"
    yield _ALWAYS_UNSEEN
