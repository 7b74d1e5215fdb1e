# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Plan the dynamic group and the policies that let the nodes move addresses. Their descriptions record ownership."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from functools import partial
from typing import TypeVar

from ..._cloud.ownership import Mark, plan_removal
from ..._cloud.steps import Plan
from .. import iam_object
from ..caller import none_if_not_found
from ..dynamic_group import DynamicGroup, instances_rule, same_rule
from ..granted import missing
from ..name_clashes import GROUP_DESCRIPTION, POLICY_DESCRIPTION, group_problems, policy_problems
from ..permissions import features_of, needed_for, statements
from ..policy import IamPolicy, same_statements
from .snapshot import TenancySnapshot

T = TypeVar("T", DynamicGroup, IamPolicy)


def plan(snapshot: TenancySnapshot) -> Plan:
    """Plan the dynamic group and policies.

    If the run does not manage IAM, return instructions in `for_administrator`.
    """
    # Oracle does not document whether a VNIC is in its instance's or its subnet's compartment, so cover both.
    needed = [
        *(snapshot.node_compartments if _fences(snapshot) else [snapshot.settings["compartment_id"]]),
        *(snapshot.subnets[snapshot.subnet_of(vip)].compartment_id for vip in snapshot.cluster.wanted),
    ]
    if not snapshot.has_iam:
        return Plan(result={"for_administrator": _for_administrator(snapshot, dict.fromkeys(needed))})
    todo = _group(snapshot)
    others = [*(subnet.compartment_id for subnet in snapshot.subnets.values()), *snapshot.node_compartments]
    reads = {key: partial(snapshot.policies_in, key) for key in [*needed, *others, *snapshot.former_compartments]}
    policies = {key: read() if key in needed else none_if_not_found(read) or [] for key, read in reads.items()}
    for compartment_id in policies:
        name, found = _find_policy(snapshot, compartment_id, policies)
        if compartment_id in needed and not snapshot.cluster.is_removed:
            todo.include(_policy(snapshot, compartment_id, name, found))
        elif found:
            todo.include(_plan_removal(snapshot, snapshot.policies(compartment_id), "policy", found))
    return todo


def _find_policy(
    snapshot: TenancySnapshot, compartment_id: str, policies: Mapping[str, Sequence[IamPolicy]]
) -> tuple[str, IamPolicy | None]:
    """Return the name of the cluster's policy in a compartment, and the policy if it exists.

    A name must be unique in the tenancy, so only one policy has no suffix: that in the nodes' first compartment. OCI
    can neither rename nor move a policy, so it keeps its name when the nodes move.
    """
    plain = snapshot.settings["policy"]
    suffixed = f"{plain}-{compartment_id[-8:]}"
    here = {policy.name: policy for policy in policies[compartment_id]}
    is_taken = any(each.name == plain for key in policies.keys() - {compartment_id} for each in policies[key])
    name = plain if compartment_id == snapshot.settings["compartment_id"] and not is_taken else suffixed
    own = [here[each] for each in (plain, suffixed) if each in here and snapshot.is_own(here[each])]
    found = here.get(name) or next(iter(own), None)
    return found.name if found else name, found


def _fences(snapshot: TenancySnapshot) -> bool:
    return "fence" in features_of(snapshot.cluster.model)


def _for_administrator(snapshot: TenancySnapshot, compartments: Collection[str]) -> list[str]:
    return [
        "cloudvip_oci_iam is false. The nodes need a dynamic group with this rule:",
        f"  {instances_rule(snapshot.settings['instance_ids'])}",
        "and these statements, in a policy of their compartment or of one above it. GROUP is the group's OCID:",
        *(f"  {text}" for compartment_id in compartments for text in _statements(snapshot, "GROUP", compartment_id)),
    ]


def _features(snapshot: TenancySnapshot, compartment_id: str) -> list[str]:
    # The nodes only fence each other, so they need the fencing permissions in their own compartments only.
    is_own = compartment_id in snapshot.node_compartments
    return [each for each in features_of(snapshot.cluster.model) if each != "fence" or is_own]


def _statements(snapshot: TenancySnapshot, group_id: str, compartment_id: str) -> list[str]:
    features = _features(snapshot, compartment_id)
    tag = snapshot.cluster.model.get("fencing_tag", "")
    return statements(group_id, compartment_id, features, snapshot.settings["whole_verbs"], tag)


def _group(snapshot: TenancySnapshot) -> Plan:
    found = snapshot.group
    settings = snapshot.settings
    name = settings["dynamic_group"]
    description = GROUP_DESCRIPTION.format(cluster=snapshot.cluster.name)
    if snapshot.cluster.is_removed:
        return _plan_removal(snapshot, snapshot.groups, "dynamic group", found) if found else Plan()
    if found and not snapshot.is_own(found):
        nodes = dict(zip((node.name for node in snapshot.cluster.nodes), settings["instance_ids"], strict=False))
        return Plan(problems=group_problems(found.fields, name, description, nodes, settings["compartment_id"]))

    def with_members(instances: Collection[str]) -> Plan:
        fields = {"description": description, "matching_rule": instances_rule(instances)}
        request = iam_object.IamObjectRequest(
            "dynamic group", name, "present", fields, {"matching_rule": same_rule}, ignores_case=True
        )
        return iam_object.plan(snapshot.groups, request, found)

    # Remove former nodes from the dynamic group last: if the run is interrupted, the group is the next run's only
    # record that their VNICs belonged to the cluster.
    todo = with_members([*snapshot.group_instances, *settings["instance_ids"]])
    if set(snapshot.group_instances) - set(settings["instance_ids"]):
        todo.leftovers += with_members(settings["instance_ids"]).steps
    return todo


def _policy(snapshot: TenancySnapshot, compartment_id: str, name: str, found: IamPolicy | None) -> Plan:
    settings = snapshot.settings
    features = _features(snapshot, compartment_id)
    group_id = snapshot.group.id if snapshot.group else "(known when the dynamic group exists)"
    texts = _statements(snapshot, group_id, compartment_id)
    if found and not snapshot.is_own(found):
        group = "/".join(filter(None, (settings["domain"], settings["dynamic_group"])))
        not_granted = missing(snapshot.cloud.identity, compartment_id, group_id, group, needed_for(features))
        return Plan(problems=policy_problems(settings["policy"], texts, not_granted))

    def with_statements(wanted: list[str]) -> Plan:
        fields = {"description": POLICY_DESCRIPTION.format(cluster=snapshot.cluster.name), "statements": wanted}
        request = iam_object.IamObjectRequest("policy", name, "present", fields, {"statements": same_statements})
        return iam_object.plan(snapshot.policies(compartment_id), request, found)

    # The nodes need their old permissions until they have switched to the new configuration.
    current = found.statements if found else ()
    old = [text for text in current if group_id in text]
    kept = [text for text in old if not any(same_statements([text], [new]) for new in texts)]
    todo = with_statements([*texts, *kept])
    if kept:
        todo.leftovers += with_statements(texts).steps
    return todo if snapshot.group else Plan([step._replace(apply=None) for step in todo.steps])


def _plan_removal(snapshot: TenancySnapshot, store: iam_object.Store[T], kind: str, found: T) -> Plan:
    todo = Plan()
    cluster = snapshot.cluster.name
    delete = iam_object.plan(store, iam_object.IamObjectRequest(kind, found.name, "absent", {}), found).leftovers
    mark = Mark(cluster, is_made=True) if snapshot.is_own(found) else None
    plan_removal(todo, cluster, f"the {kind} {found.name} ({found.id})", mark, delete=delete)
    return todo
