# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The output of ``cloudvip status --json`` on all nodes of a cluster. A missing key means unknown."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ...module_utils import _migrations
from .._inventory.clusters import failure_reason
from .._security.links import SecurityView

Status = Mapping[str, Any]
# The variable in which the playbooks store what the controller has found in the cloud.
EXAMINED = "__verdict_cloud"


def examined_of(nodes: Iterable[str], hostvars: Mapping[str, Mapping[str, Any]]) -> Mapping[str, Any]:
    """Return what the controller has found in the cloud of a cluster. Only one of its nodes has that."""
    found = (hostvars[node].get(EXAMINED) or {} for node in nodes)
    return next((each for each in found if "security" in each), {})


@dataclass
class ClusterStatuses:
    """The results of ``cloudvip status --json`` on the nodes of one cluster.

    :param absent: the nodes in ``cloudvip_absent_nodes``
    :param errors: node -> the reason why it returned no status
    :param broken: the silent nodes that are reachable, but on which the command failed
    :param cloud_problems: the problems that the controller has found in the cloud
    :param unexamined: why the controller could not examine the cloud
    :param security: the cloud's security rules for the nodes' interfaces
    :param public: a VIP's address -> its public address in the cloud
    """

    name: str
    nodes: list[str]
    absent: Sequence[str] = ()
    statuses: dict[str, Status] = field(default_factory=dict)
    errors: dict[str, str] = field(default_factory=dict)
    broken: set[str] = field(default_factory=set)
    cloud_problems: Sequence[str] = ()
    unexamined: str = ""
    security: SecurityView = field(default_factory=SecurityView)
    public: Mapping[str, str | None] = field(default_factory=dict)

    @classmethod
    def of(
        cls, answers: Mapping[str, Mapping[str, Any]], name: str = "", examined: Mapping[str, Any] | None = None
    ) -> ClusterStatuses:
        """Build a cluster from each node's task result of ``cloudvip status --json``. See also `add_examined`."""
        cluster = cls(name, list(answers))
        cluster.add_examined(examined or {})
        for node, answer in answers.items():
            cluster.add_result(node, answer)
        return cluster

    def warnings(self, node: str) -> list[str]:
        """Return a node's warnings, except those about a firewall rule of the user's that all nodes have."""
        own_rules = [set(status.get("own_rules", ())) for status in self.statuses.values()]
        warnings = self.statuses[node].get("warnings", ())
        return [text for text in warnings if not all(text in each for each in own_rules)]

    def add_examined(self, examined: Mapping[str, Any]) -> None:
        """Store what the controller has found in the cloud: the fact `NAME_examined` of the cloud's role."""
        self.cloud_problems = examined.get("lacks", ())
        self.unexamined = examined.get("unexamined", "")
        self.security = SecurityView.of(examined.get("security", {}))
        self.public = examined.get("public", {})

    def add_result(self, node: str, answer: Mapping[str, Any]) -> None:
        """Parse a node's task result of ``cloudvip status --json``, and store its status or why it has none."""
        if answer.get("rc") != 0:
            self.errors[node] = failure_reason(answer)
            if "rc" in answer and not answer.get("unreachable"):
                self.broken.add(node)
        else:
            try:
                self.statuses[node] = _migrations.status(json.loads(answer["stdout"]))
            except ValueError:
                self.errors[node] = f"cloudvip status has printed no JSON: {answer['stdout'][:200]}"

    def held_by(self, node: str) -> list[str]:
        """Return the groups that a node has claimed."""
        groups = self.statuses.get(node, {}).get("groups", {})
        return [name for name, group in groups.items() if group.get("claimed")]

    def holders(self, group: str = "") -> list[str]:
        """Return the nodes that have claimed `group`, or any group if `group` is empty."""
        return [node for node in self.statuses if any(group in ("", name) for name in self.held_by(node))]
