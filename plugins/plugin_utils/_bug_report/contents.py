# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Arrange the results of the nodes and the cloud into the sections of a report."""

from __future__ import annotations

import contextlib
import json
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

import yaml

from ...module_utils._unexpected import describe
from .._inventory.clusters import failure_reason
from .._reports import history, verdict
from .._reports.statuses import ClusterStatuses
from .document import Section
from .sources import AGENT_VERSION, CALLS, CONFIG, DOCTOR, HISTORY, SOURCES, VERDICT, Source

# Matches failed API calls that have no request ID, such as calls without a response.
_FAILED_CALL = re.compile(r": [45]\d\d\b|no answer|timed out|\[Errno (10[1-9]|11[0-3])\]|CERTIFICATE_VERIFY")
# Excludes hooks, health checks and electors, whose errors look the same but are not cloud API calls.
_OTHER_CALL = re.compile(r"\b(notify|hook|check|elector)\b")
_MAX_CALLS = 50


@dataclass
class NodeReport:
    """The data collected on one node for the bug report.

    :param problem: why nothing could be collected there
    :param outputs: the result of each source, by the source's name
    :param variables: the node's inventory variables, without secrets
    """

    name: str
    problem: str = ""
    outputs: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)
    versions: Mapping[str, str] = field(default_factory=dict)
    variables: Mapping[str, Any] = field(default_factory=dict)

    def answer(self, source: Source) -> Mapping[str, Any]:
        """Return the result of a source. If there is none, return the node's problem as the `msg` of a result."""
        return self.outputs.get(source.name) or {"msg": self.problem}

    def text(self, source: Source) -> str:
        """Return the standard output of a source."""
        return str(self.answer(source).get("stdout", ""))

    def hoster_ids(self) -> set[str]:
        """Return the IDs of servers and VIPs in the inventory and on the node. Either may be malformed."""
        ids = [self.variables.get("cloudvip_command_node_id")]
        vips = []
        with contextlib.suppress(KeyError, TypeError):
            vips += self.variables["cloudvip_vips"]
        with contextlib.suppress(ValueError, KeyError, TypeError, AttributeError):
            config = json.loads(self.text(CONFIG))
            ids += config["nodes"]
            vips += [vip for group in config["groups"].values() for vip in group["vips"]]
        ids += [vip.get("id") for vip in vips if isinstance(vip, Mapping)]
        return {str(each).strip() for each in ids if each}


@dataclass
class ClusterReport:
    """The data collected for one cluster for the bug report.

    :param refusal: why site.yml would refuse its inventory
    :param cloud: the result of the entry point `examine` of the cloud's role
    :param gaps: the further parts that could not be collected, each with its reason
    """

    name: str
    nodes: list[NodeReport] = field(default_factory=list)
    refusal: str = ""
    cloud: Mapping[str, Any] = field(default_factory=dict)
    gaps: list[str] = field(default_factory=list)


def sections(controller: Mapping[str, str], refusal: str, clusters: Sequence[ClusterReport]) -> list[Section]:
    """Return the report's sections: the overview, then each node's details.

    :param refusal: why site.yml would refuse the inventory as a whole; empty if it would not
    """
    nodes = [node for cluster in clusters for node in cluster.nodes]
    versions = {"controller": controller, **{f"node {n.name}": _versions(n) for n in nodes if n.versions}}
    found = [
        Section("Versions", _as_yaml(versions, compact=False)),
        Section("Not collected", "\n".join(gaps(clusters))),
    ]
    found += [Section("Inventory", refusal)] if refusal else []
    for cluster in clusters:
        parts = {"verdict": _verdict, "failed calls": _failed_calls, "history": _history, "inventory": _inventory}
        for title, lines in parts.items():
            try:
                text = "\n".join(lines(cluster))
            # Catch everything: the report is needed most when a node returns unexpected data.
            except Exception as error:
                text = describe(error)
            found.append(Section(f"Cluster {cluster.name}: {title}", text))
    return [*found, *(section for node in nodes for section in _node_sections(node))]


def gaps(clusters: Sequence[ClusterReport]) -> list[str]:
    """Return a line for each part that could not be collected, with the reason."""
    lines = []
    for cluster in clusters:
        lines += cluster.gaps
        if reason := cluster.cloud.get("unexamined"):
            lines.append(f"the cloud of cluster {cluster.name}: {reason}")
        for node in cluster.nodes:
            lines += [f"everything of {node.name}: {node.problem}"] if node.problem else _gaps_of(node)
    return lines


def _gaps_of(node: NodeReport) -> list[str]:
    by_reason: dict[str, list[str]] = {}
    for source in SOURCES:
        answer = node.answer(source)
        if answer.get("rc") != 0 and not answer.get("stdout") and not (source.is_optional and answer.get("missing")):
            by_reason.setdefault(failure_reason(answer), []).append(source.name)
    return [f"{', '.join(names)} of {node.name}: {reason}" for reason, names in by_reason.items()]


def _versions(node: NodeReport) -> dict[str, str]:
    return {"agent": node.text(AGENT_VERSION).strip() or "none", **node.versions}


def _verdict(cluster: ClusterReport) -> list[str]:
    statuses = ClusterStatuses(cluster.name, [node.name for node in cluster.nodes])
    statuses.add_examined(cluster.cloud)
    for node in cluster.nodes:
        statuses.add_result(node.name, node.answer(VERDICT))
    judged = verdict.judge(statuses)
    # If no node runs the agent yet, the verdict omits the cloud's problems. Add them: they show how far the first run
    # got.
    in_cloud = [] if statuses.statuses else [f"in the cloud: {text}" for text in statuses.cloud_problems]
    problems = [*judged.lines(), *in_cloud, judged.result] if judged.fails(strict=True) else []
    return [*verdict.report([judged], strict=True), *problems]


def _failed_calls(cluster: ClusterReport) -> Iterator[str]:
    for call in cluster.cloud.get("failed_calls", ()):
        answer = f"{call['status'] or 'no answer:'} {call['code']}"
        yield f"controller: {call['operation']}: {answer} (request-id {call['request_id'] or 'unknown'})"
    for node in cluster.nodes:
        if node.problem:
            yield f"{node.name}: [not collected]"
        lines = [*node.text(CALLS).splitlines(), *node.text(DOCTOR).splitlines()]
        failed = [line for line in lines if _is_failed_call(line)]
        if len(failed) > _MAX_CALLS:
            yield f"{node.name}: [{len(failed) - _MAX_CALLS} earlier lines left out]"
        yield from (f"{node.name}: {line}" for line in failed[-_MAX_CALLS:])


def _is_failed_call(line: str) -> bool:
    return "request-id " in line or bool(_FAILED_CALL.search(line) and not _OTHER_CALL.search(line))


def _history(cluster: ClusterReport) -> list[str]:
    if not any(node.text(HISTORY) for node in cluster.nodes):
        return []
    known = {node.name: {"cloudvip_cluster": cluster.name, "answer": node.answer(HISTORY)} for node in cluster.nodes}
    return history.cluster_history(known, known, "answer")


def _inventory(cluster: ClusterReport) -> Iterator[str]:
    """Yield the cluster's inventory as YAML: the variables that all nodes share, then each node's own."""
    shared = {
        name: value
        for name, value in cluster.nodes[0].variables.items()
        if all(name in node.variables and node.variables[name] == value for node in cluster.nodes)
    }
    own = {
        node.name: {name: value for name, value in node.variables.items() if name not in shared}
        for node in cluster.nodes
    }
    yield from [f"site.yml would refuse it: {cluster.refusal}\n"] if cluster.refusal else []
    yield _as_yaml({"vars": shared, "hosts": own})


def _node_sections(node: NodeReport) -> Iterator[Section]:
    for source in SOURCES:
        answer = node.answer(source)
        if source.is_shown and (answer.get("stdout") or answer.get("rc") == 0):
            title = f"Node {node.name}: {source.name}"
            text = node.text(source)
            if source.name.endswith(".json"):
                with contextlib.suppress(ValueError):
                    title, text = f"{title}, as YAML", _as_yaml(json.loads(text))
            yield Section(title, text + answer["stderr"])


def _as_yaml(value: object, compact: bool = True) -> str:
    """Return YAML without line wrapping, because redaction would miss a secret that is split across lines."""
    plain = json.loads(json.dumps(value))
    style = None if compact else False
    return yaml.safe_dump(plain, default_flow_style=style, sort_keys=False, allow_unicode=True, width=2**30)
