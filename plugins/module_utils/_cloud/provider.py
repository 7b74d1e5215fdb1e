# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""What a cloud has to bring, and how the module of its role does one step of a run with that."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any, Protocol

from .._cloud_errors import PlanError
from .._retry import Patience
from .cluster import Cluster
from .steps import PHASES, Plan, settle

OPTIONS = {
    "step": {"type": "str", "choices": ["members", "examine", "plan", *PHASES], "required": True},
    "cluster": {"type": "dict", "required": True},
}


class Provider(Protocol):
    """A cloud, for one cluster. Every method reads, changes nothing, and raises ModuleError."""

    @property
    def patience(self) -> Patience:
        """How long to wait for a change."""

    def members(self) -> Collection[str]:
        """Return the instances that the objects with the cluster's mark name as its nodes."""

    def existing(self, instances: Collection[str]) -> Collection[str]:
        """Return those of the instances that still exist, running or not. In doubt, one exists."""

    def plan(self) -> Plan:
        """Return the plan for every kind of object. Its result has these keys, and what else the cloud's record needs.

        - `vips`: by address, what each wanted VIP is in this cloud, with `subnet_id`;
        - `public`: by address, the public address of each wanted VIP that has one; None if it is yet to be made;
        - `unlisted`: `address/prefix` of each VIP that has objects, and that the inventory lacks.
        """


def carry_out(cluster: Cluster, provider: Provider, step: str, check_mode: bool) -> dict[str, Any]:
    """Do a step of OPTIONS, and return the module's result. Raises ModuleError."""
    if step == "examine":
        plan = provider.plan()
        needed = [cluster.in_words(f"a run would {each}") for each in (*plan.steps, *plan.references) if each.serves]
        lacks = list(dict.fromkeys([*plan.problems, *needed]))
        return {"changed": False, "lacks": lacks, "public": plan.result.get("public", {})}
    if problems := strangers(cluster, provider):
        raise PlanError(problems)
    if step == "members":
        return {"changed": False}
    settled = settle(provider.plan, provider.patience, check_mode, [phase for phase in PHASES if phase == step])
    first, last = settled.first, settled.last
    public: Mapping[str, str | None] = first.result["public"]
    return {
        **settled.result,
        "cloud_changes": [cluster.in_words(f"cloud: {each}") for each in settled.steps],
        # Changes of names, tags and marks, which a summary mentions last.
        "minor_cloud_changes": [cluster.in_words(f"cloud: {each}") for each in settled.steps if not each.serves],
        "pending": [phase for phase in PHASES if last.of([phase])],
        # The last plan knows nothing of an object that the step has given back.
        "notes": list(dict.fromkeys([*first.notes, *last.notes])),
        # A later plan may read a new object before its mark is visible.
        "brought": first.brought,
        "new": [address for address, now in last.result["public"].items() if now and not public.get(address)],
    }


def strangers(cluster: Cluster, provider: Provider) -> list[str]:
    """Say why the machines of the inventory are not the cluster that the cloud and the nodes know by its name."""
    own, members = {node.instance_id for node in cluster.nodes}, set(provider.members())
    others = set() if own & members else members - set(cluster.former)
    if others and (living := sorted(provider.existing(others))):
        return [
            f"cloudvip_cluster = {cluster.name!r}: expected a name of its own; a cluster of the same name has other "
            f"machines, {', '.join(living)}. Give this one another name in the inventory. If it is to take their "
            f"place, terminate them, or keep them off for good and add -e cloudvip_former_nodes={','.join(living)}"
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
