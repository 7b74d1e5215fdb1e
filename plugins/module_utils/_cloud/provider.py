# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""The interface that each cloud implements, and the shared code that runs one step of a `<cloud>_cluster` module."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from typing import Any, Protocol

from .._cloud_errors import PlanError
from .._retry import RetryPolicy
from .cluster import ClusterSpec
from .names import with_names
from .steps import PHASES, Plan, converge

OPTIONS = {
    "step": {"type": "str", "choices": ["members", "examine", "plan", *PHASES], "required": True},
    "cluster": {"type": "dict", "required": True},
}


class Provider(Protocol):
    """One cluster's view of a cloud. Every method is read-only, and raises ModuleError on failure."""

    @property
    def retry(self) -> RetryPolicy:
        """The timeout and clock to use when waiting for a change to take effect."""

    def members(self) -> Collection[str]:
        """Return the IDs of the instances that the cluster's ownership marks in the cloud record as its nodes."""

    def existing(self, instances: Collection[str]) -> Collection[str]:
        """Return the given instances that still exist, running or not. An unreadable instance counts as existing."""

    def plan(self) -> Plan:
        """Return the plan for all of the cluster's cloud objects.

        The plan's `result` has these keys, plus any that the cloud's record in `plugin_utils/_clouds` needs:

        - `vips`: the cloud's data on each wanted VIP, by address, including `subnet_id`;
        - `public`: the public IP of each wanted VIP that has one, by address; None if it has not been created yet;
        - `unlisted`: `address/prefix` of each VIP that has cloud objects but is not in the inventory.
        """

    def security(self) -> dict[str, Any]:
        """Return the `security_view` of the cluster's serving interfaces, as of the last plan."""


def run_step(cluster: ClusterSpec, provider: Provider, step: str, check_mode: bool) -> dict[str, Any]:
    """Run `step`, one of the choices in OPTIONS, and return the module's result. Raises ModuleError."""
    if step == "examine":
        plan = provider.plan()
        needed = (f"a run would {each}" for each in plan.steps_of(PHASES[:-1]) if each.affects_service)
        missing = list(dict.fromkeys([*plan.problems, *_named(needed, cluster, plan)]))
        public = plan.result.get("public", {})
        return {"changed": False, "lacks": missing, "public": public, "security": provider.security()}
    if problems := membership_problems(cluster, provider):
        raise PlanError(problems)
    if step == "members":
        return {"changed": False}
    converged = converge(provider.plan, provider.retry, check_mode, [phase for phase in PHASES if phase == step])
    first = converged.first
    last = converged.last
    public = first.result["public"]
    return {
        **converged.result,
        "cloud_changes": _named((f"cloud: {each}" for each in converged.steps), cluster, first),
        **({} if cluster.is_removed else {"security": provider.security()}),
        "pending": [phase for phase in PHASES if last.steps_of([phase])],
        # Include the first plan's notes: the last plan no longer sees an object that was returned to the user.
        "notes": _named(dict.fromkeys([*first.notes, *last.notes]), cluster, first, needs_ids=True),
        # Use the first plan: a later one may see a new object before its mark, and mistake it for the user's.
        "brought": _named(first.brought, cluster, first, needs_ids=True),
        "new": [address for address, now in last.result["public"].items() if now and not public.get(address)],
    }


def _named(texts: Iterable[str], cluster: ClusterSpec, plan: Plan, needs_ids: bool = False) -> list[str]:
    """Describe the objects in `texts`. With `needs_ids`, a node's interface keeps its ID too."""
    names = plan.names | cluster.names
    if needs_ids:
        names = {key: name if key in name else f"{name} ({key})" for key, name in names.items()}
    return [with_names(text, names) for text in texts]


def membership_problems(cluster: ClusterSpec, provider: Provider) -> list[str]:
    """Return errors if another cluster has the same name, or if the inventory omits a member that still exists."""
    own = {node.instance_id for node in cluster.nodes}
    members = set(provider.members())
    others = set() if own & members else members - set(cluster.former)
    if others and (living := sorted(provider.existing(others))):
        return [
            f"cloudvip_cluster = {cluster.name!r}: expected a name of its own; a cluster of the same name has other "
            f"machines, {', '.join(living)}. Give this one another name in the inventory. If it is to take their "
            f"place, keep them off for good, and add -e cloudvip_former_nodes={','.join(living)}"
        ]
    existing = provider.existing(cluster.omitted) if cluster.omitted else ()
    return [
        f"The inventory lacks {name}, a member of cluster {cluster.name!r} whose instance still exists ({instance}). "
        f"If it is only stopped, start it, or have the inventory list it and add -e cloudvip_absent_nodes={name}. "
        "If it is to leave the cluster for good, list it and run playbooks/remove_node.yml with "
        f"-e cloudvip_removed_node={name}, or keep it off and add -e cloudvip_former_nodes={name}"
        for instance, name in cluster.omitted.items()
        if instance in existing
    ]
