# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Read a cluster's settings and facts from the inputs of the role `node`, and refuse an unusable inventory or play."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from .._base.problems import RefusalError
from .._base.settings import TABLE, Settings
from .._clouds.record import VariableLookup

HostVars = Mapping[str, Mapping[str, Any]]

# Variables that are not scanned for placeholders: the model checks them separately, or the playbook derives them.
_NO_PLACEHOLDERS = (
    "vips",
    "pods",
    "generated_vips",
    "generated_pods",
    "checks",
    "notify",
    "services",
    "cluster",
    "nodes",
    "present_nodes",
    "model",
    "status",
)


def refusal(problems: Iterable[str]) -> RefusalError:
    """Return the error that lists the distinct problems."""
    return RefusalError("\n- ".join(["The inventory cannot be used; nothing was touched.", *dict.fromkeys(problems)]))


def refuse(problems: Iterable[str]) -> None:
    """Raise the `refusal` of the problems, if there are any."""
    if found := list(problems):
        raise refusal(found)


def settings_of(
    inputs: VariableLookup, cluster: str, nodes: Sequence[str], hostvars: HostVars, **more: Any
) -> Settings:
    """Build a cluster's Settings from the `node_*` role inputs, one for each row of the settings TABLE."""
    variables = {node: hostvars[node] for node in nodes if node in hostvars}
    differing = {}
    for name, row in TABLE.items():
        values = {node: own.get(f"cloudvip_{name}", row.default) for node, own in variables.items() if row.per_node}
        if any(value != next(iter(values.values())) for value in values.values()):
            differing[name] = values
    shared = {name: inputs(f"node_{name}") for name in TABLE}
    return Settings(cluster=cluster, nodes=nodes, differing=differing, **shared, **more)


def other_variables(
    names: Iterable[str], inputs: VariableLookup, nodes: Sequence[str], hostvars: HostVars
) -> dict[str, Any]:
    """Return the variables to check for misspelt names, and for placeholders left over from the example inventory."""
    skipped = {f"cloudvip_{name}" for name in _NO_PLACEHOLDERS}
    chosen = [
        name for name in names if (name.startswith("cloudvip_") and name not in skipped) or name == "ansible_user"
    ]
    addresses = {node: hostvars[node].get("ansible_host", "") for node in nodes}
    return {**{name: inputs(name) for name in chosen}, "ansible_host": addresses}


def facts_of(nodes: Sequence[str], hostvars: HostVars, remembered: Mapping[str, Any]) -> dict[str, Any]:
    """Return each node's ``cloudvip_vnic`` fact. For absent nodes it comes from `remembered`, the peers' copy."""
    facts = {node: (hostvars[node].get("ansible_facts") or {}).get("cloudvip_vnic", {}) for node in nodes}
    return {**facts, **remembered}


def partial_run(cluster: str, nodes: Sequence[str], absent: Sequence[str], hosts: Sequence[str]) -> list[str]:
    """Return an error if the run omits nodes of the cluster that are not listed as absent, as with --limit."""
    missing = [node for node in nodes if node not in absent and node not in hosts]
    if not missing:
        return []
    return [
        f"nodes in this run = {[str(node) for node in nodes if node in hosts]}: expected all of cluster '{cluster}', "
        f"{[str(node) for node in nodes]}. Run without --limit, or with the cluster as the limit. If a node is down, "
        f"leave it out with -e cloudvip_absent_nodes={','.join(missing)}"
    ]


def play_problems(nodes: Sequence[str], hosts: Sequence[str], batch: Sequence[str], strategy: str) -> list[str]:
    """Return errors if `serial` or the strategy would keep a play from running a cluster's nodes in lockstep.

    :param batch: the hosts of the current `serial` batch
    """
    problems = []
    if waiting := [str(node) for node in nodes if node in hosts and node not in batch]:
        problems.append(
            f"serial: expected a play with all nodes of a cluster in one batch, but {', '.join(waiting)} would play "
            "separately. Remove `serial`: the roles keep the VIPs served while they change the nodes"
        )
    if strategy.endswith(("free", "host_pinned")):
        problems.append(f"strategy = {strategy!r}: expected linear. Add `strategy: linear` to this play")
    return problems
