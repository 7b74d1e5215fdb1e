# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Decide whether a cluster can have a rolling update and in which order, and summarize the result."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from .._base.problems import RefusalError
from .._engines import engine_of, playbook_refusal
from .._reports.nodes import least_serving_first
from .._reports.statuses import ClusterStatuses
from .._reports.takeover import NO_MEMBER, Occasion, failed_starts, objection_kinds, refusals
from .handover import control_of
from .maintenance import UPDATE, reason_of


def plan(
    cluster: str, node: str, answers: Mapping[str, Mapping[str, Any]], examined: Mapping[str, Any] | None = None
) -> dict[str, Any]:
    """Return the update `order` and the node's `turn` in it. Raises RefusalError if the cluster cannot spare a node.

    :param answers: node -> the result of ``cloudvip status --json``, for all nodes of the cluster
    :param examined: what the controller has found in the cloud
    """
    cluster_statuses = ClusterStatuses.of(answers, examined=examined)
    statuses = cluster_statuses.statuses
    if refusal := playbook_refusal("update", statuses):
        raise RefusalError(f"{refusal}. Nothing was touched.")
    for status in statuses.values():
        if engine_of(status).has_elector:
            raise RefusalError(
                f"Cluster '{cluster}' has the engine '{status['engine']}'. Move its leader with the program that "
                "elects it, and update one node after the other by hand. Nothing was touched."
            )
    interrupted = [name for name, status in statuses.items() if reason_of(status) == UPDATE][:1]
    # If the interrupted node's engine is already stopped, updating that node costs the quorum no further vote.
    has_left = any(NO_MEMBER in objection_kinds(cluster_statuses, name) for name in interrupted)
    # Every other node must be ready for a takeover, because each has to serve while another node is updated.
    others = [name for name in cluster_statuses.nodes if name not in interrupted]
    occasion = Occasion.MOVE if has_left else Occasion.DEPARTURE
    if obstacles := refusals(cluster_statuses, others, occasion=occasion) or failed_starts(cluster_statuses, others):
        heading = f"Cluster '{cluster}' cannot spare a node for an update. Nothing was touched."
        raise RefusalError("\n- ".join([heading, *obstacles]))
    for name, status in statuses.items():
        control_of(name, status)
    order = sorted(least_serving_first(statuses), key=lambda name: name not in interrupted)
    turn = order.index(node)
    return {
        "order": order,
        "turn": f"cloudvip_turn_{turn:02}",
        "previous": order[turn - 1] if turn else "",
        "reason": UPDATE,
        "resumes": node in interrupted,
    }


def summary(cluster: str, updates: Mapping[str, Mapping[str, Any]], check_mode: bool) -> list[str]:
    """Return the summary lines of a cluster's update: which nodes got new packages, and which rebooted.

    :param updates: node -> whether it got `new_packages`, and the `reboot_reason`
    """
    if not any(update["new_packages"] or update["reboot_reason"] for update in updates.values()):
        return [f"Cluster '{cluster}' is up to date: no node needs new packages or a reboot."]
    state = "would be updated" if check_mode else "is updated, and all its nodes are back in service"
    lines = [f"Cluster '{cluster}' {state}."]
    for node, update in updates.items():
        packages = "new packages" if update["new_packages"] else "no new packages"
        reboot = f"reboot ({update['reboot_reason']})" if update["reboot_reason"] else "no reboot"
        lines.append(f"- {node}: {packages}, {reboot}")
    return lines
