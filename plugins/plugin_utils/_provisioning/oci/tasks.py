# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The functions that only the role `oci` calls. Parameters without a description are the role's inputs."""

from __future__ import annotations

from functools import partial
from typing import Any

from ..._base.action import Action
from ..client import CloudClient, node_facts
from ..preview import Result, succeeded
from .identity import plan_administrator, plan_permissions
from .inputs import OciInputs
from .pods import plan_pods, vnic_changes


def plan_oci_pods(
    task: Action,
    *,
    connection: dict[str, Any],
    nodes: list[str],
    compartment_id: str,
    cluster: str,
    pods: Any,
    generated_pods: Any,
) -> Result:
    """Return the `private_ips` to reserve and the VNIC `attachments` to create for new PODs."""
    given = OciInputs(
        task.node,
        node_facts(task, nodes),
        compartment_id=compartment_id,
        cluster=cluster,
        pods=pods,
        generated_pods=generated_pods,
    )
    return CloudClient(task, connection).plan(partial(plan_pods, given))


def attach_oci_vnics(
    task: Action, *, connection: dict[str, Any], compartment_id: str, cluster: str, attachments: list[dict[str, Any]]
) -> Result:
    """Attach VNICs and show the progress, which may take minutes. Return their `vnic_ids` by instance."""
    options = {"compartment_id": compartment_id, "cluster": cluster, "attachments": attachments}
    # Retrying is safe, because the module attaches no VNIC twice.
    *earlier, last = CloudClient(task, connection).attempts("oci_vnic_attachment", options, task.check_mode)
    vnic_ids: dict[str, list[str]] = {}
    for vnic in succeeded(last)["vnics"].values():
        vnic_ids.setdefault(vnic["instance_id"], []).append(vnic["vnic_id"])
    changes = vnic_changes(attachments)
    # The last attempt reports no change if it only waited for an attachment that an earlier attempt began.
    return {**last, "changed": last["changed"] or bool(earlier), "vnic_ids": vnic_ids, "cloud_changes": changes}


def find_missing_oci_permissions(
    task: Action,
    *,
    connection: dict[str, Any],
    nodes: list[str],
    tenancy_id: str,
    compartment_id: str,
    dynamic_group: str,
    domain: str | None = None,
    private_ips: dict[str, Any] | None = None,
) -> Result:
    """Return the `missing_permissions`: those that the nodes' denied API calls need and no policy grants."""
    given = OciInputs(
        task.node,
        node_facts(task, nodes),
        _failures(task, nodes),
        tenancy_id=tenancy_id,
        compartment_id=compartment_id,
        dynamic_group=dynamic_group,
        domain=domain,
        private_ips=private_ips,
    )
    return CloudClient(task, connection).plan(partial(plan_permissions, given))


def needs_oci_administrator(
    task: Action,
    *,
    nodes: list[str],
    compartment_id: str,
    private_ips: dict[str, Any],
    model: dict[str, Any] | None = None,
) -> Result:
    """Return in `is_needed` whether an administrator has to grant the nodes permissions. Makes no API call."""
    facts = node_facts(task, nodes)
    failures = _failures(task, nodes)
    return plan_administrator(
        OciInputs(task.node, facts, failures, compartment_id=compartment_id, model=model, private_ips=private_ips)
    )


def _failures(task: Action, nodes: list[str]) -> list[dict[str, Any]]:
    """Return the failures that `cloudvip doctor` has found on the nodes."""
    return [failure for node in nodes for failure in task.variable_of(node, "vip_agent_failures", [])]
