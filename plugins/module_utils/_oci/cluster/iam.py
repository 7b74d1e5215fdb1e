# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Plan the dynamic group and the policies that let the nodes move addresses. Their descriptions record ownership."""

from __future__ import annotations

from collections.abc import Collection
from functools import partial
from typing import TypeVar

from ..._cloud.ownership import Mark, let_go
from ..._cloud.steps import Plan
from .. import named
from ..caller import unless_absent
from ..dynamic_group import DynamicGroup, instances_rule, same_rule
from ..foreign import GROUP_DESCRIPTION, POLICY_DESCRIPTION, group_problems, policy_problems
from ..permissions import features_of, needed_for, statements
from ..policy import Policy, same_statements
from ..work.policy_info import missing
from .survey import Survey

T = TypeVar("T", DynamicGroup, Policy)


def plan(seen: Survey) -> Plan:
    """Plan the dynamic group and policies.

    If the run does not manage IAM, return instructions in `for_administrator`.
    """
    own = seen.settings["compartment_id"]
    # Oracle does not document whether a VNIC is in its instance's or its subnet's compartment, so cover both.
    needed = [own, *(seen.subnets[seen.subnet_of(vip)].compartment_id for vip in seen.cluster.wanted)]
    if not seen.has_iam:
        return Plan(result={"for_administrator": _for_administrator(seen, dict.fromkeys(needed))})
    todo = _group(seen)
    for compartment_id in dict.fromkeys([*needed, *(subnet.compartment_id for subnet in seen.subnets.values())]):
        read = partial(seen.policies_in, compartment_id)
        # Policy names must be unique in the tenancy, so policies in other compartments get a suffix.
        name = seen.settings["policy"] + ("" if compartment_id == own else f"-{compartment_id[-8:]}")
        policies = read() if compartment_id in needed else unless_absent(read) or []
        found = next((policy for policy in policies if policy.name == name), None)
        if compartment_id in needed and not seen.cluster.is_removed:
            todo.include(_policy(seen, compartment_id, name, found))
        elif found:
            todo.include(_let_go(seen, seen.policies(compartment_id), "policy", found))
    return todo


def _for_administrator(seen: Survey, compartments: Collection[str]) -> list[str]:
    return [
        "cloudvip_oci_iam is false. The nodes need a dynamic group with this rule:",
        f"  {instances_rule(seen.settings['instance_ids'])}",
        "and these statements, in a policy of their compartment or of one above it. GROUP is the group's OCID:",
        *(f"  {text}" for compartment_id in compartments for text in _statements(seen, "GROUP", compartment_id)),
    ]


def _features(seen: Survey, compartment_id: str) -> list[str]:
    # The nodes only fence each other, so they need the fencing permissions in their own compartment only.
    is_own = compartment_id == seen.settings["compartment_id"]
    return [each for each in features_of(seen.cluster.model) if each != "fence" or is_own]


def _statements(seen: Survey, group_id: str, compartment_id: str) -> list[str]:
    features, tag = _features(seen, compartment_id), seen.cluster.model.get("fencing_tag", "")
    return statements(group_id, compartment_id, features, seen.settings["whole_verbs"], tag)


def _group(seen: Survey) -> Plan:
    found, settings = seen.group, seen.settings
    name, description = settings["dynamic_group"], GROUP_DESCRIPTION.format(cluster=seen.cluster.name)
    if seen.cluster.is_removed:
        return _let_go(seen, seen.groups, "dynamic group", found) if found else Plan()
    if found and not seen.is_own(found):
        nodes = dict(zip((node.name for node in seen.cluster.nodes), settings["instance_ids"], strict=False))
        return Plan(problems=group_problems(found.fields, name, description, nodes, settings["compartment_id"]))

    def with_members(instances: Collection[str]) -> Plan:
        fields = {"description": description, "matching_rule": instances_rule(instances)}
        request = named.Request(
            "dynamic group", name, "present", fields, {"matching_rule": same_rule}, ignores_case=True
        )
        return named.plan(seen.groups, request, found)

    # Remove former nodes from the dynamic group last: if the run is interrupted, the group is the next run's only
    # record that their VNICs belonged to the cluster.
    todo = with_members([*seen.grouped, *settings["instance_ids"]])
    if set(seen.grouped) - set(settings["instance_ids"]):
        todo.leftovers += with_members(settings["instance_ids"]).steps
    return todo


def _policy(seen: Survey, compartment_id: str, name: str, found: Policy | None) -> Plan:
    settings, features = seen.settings, _features(seen, compartment_id)
    group_id = seen.group.id if seen.group else "(known when the dynamic group exists)"
    texts = _statements(seen, group_id, compartment_id)
    if found and not seen.is_own(found):
        group = "/".join(filter(None, (settings["domain"], settings["dynamic_group"])))
        lacking = missing(seen.cloud.identity, compartment_id, group_id, group, needed_for(features))
        return Plan(problems=policy_problems(settings["policy"], texts, lacking))

    def with_statements(wanted: list[str]) -> Plan:
        fields = {"description": POLICY_DESCRIPTION.format(cluster=seen.cluster.name), "statements": wanted}
        request = named.Request("policy", name, "present", fields, {"statements": same_statements})
        return named.plan(seen.policies(compartment_id), request, found)

    # The nodes need their old permissions until they have switched to the new configuration.
    old = [text for text in (found.statements if found else ()) if group_id in text]
    kept = [text for text in old if not any(same_statements([text], [new]) for new in texts)]
    todo = with_statements([*texts, *kept])
    if kept:
        todo.leftovers += with_statements(texts).steps
    return todo if seen.group else Plan([step._replace(take=None) for step in todo.steps])


def _let_go(seen: Survey, store: named.Store[T], kind: str, found: T) -> Plan:
    todo, cluster = Plan(), seen.cluster.name
    delete = named.plan(store, named.Request(kind, found.name, "absent", {}), found).leftovers
    mark = Mark(cluster, is_made=True) if seen.is_own(found) else None
    let_go(todo, cluster, f"the {kind} {found.name} ({found.id})", mark, delete=delete)
    return todo
