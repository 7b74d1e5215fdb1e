# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Plan an inline policy on the role of each node. A node without an instance profile gets one of the cluster's."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

from .._cloud_errors import PlanError
from .session import Aws, Object, as_tags, tags_of
from .steps import CLUSTER_TAG, Plan, Step
from .stops import Reader

_VERSION = "2012-10-17"
# IAM's changes take a while to reach IAM's other servers, and EC2.
_NOT_YET = ("NoSuchEntity", "InvalidParameterValue", "DeleteConflict")


class Seen(NamedTuple):
    """What there is.

    :param profiles: the name of the profile of each node, and of each other instance that has the cluster's
    :param roles: the role of each of these profiles, and of the cluster's; empty if it has none
    :param policies: the policy by that name on each of these roles, if it has one
    :param own: the cluster's role, if there is one
    :param own_profile: the cluster's instance profile, if there is one
    :param is_shared: whether somebody has given that role further policies
    """

    instances: Mapping[str, Object]
    profiles: Mapping[str, str]
    associations: Mapping[str, str]
    roles: Mapping[str, str]
    policies: Mapping[str, Object]
    own: Object | None
    own_profile: Object | None
    is_shared: bool


def read(aws: Aws, name: str, nodes: Sequence[str]) -> Seen:
    """Return what there is. Raises PlanError."""
    instances = {each["InstanceId"]: each for each in aws.instances({"instance-id": nodes})}
    if missing := sorted(set(nodes) - set(instances)):
        raise PlanError(
            [f"{', '.join(missing)}: expected in the account and region that the controller has logged in to"]
        )
    links = [
        (link["InstanceId"], link["IamInstanceProfile"]["Arn"].rpartition("/")[2], link["AssociationId"])
        for link in aws.find("IamInstanceProfileAssociations", {"state": ["associating", "associated"]})
    ]
    links = [link for link in links if link[0] in nodes or link[1] == name]
    described = {
        profile: found["InstanceProfile"]
        for profile in sorted({name, *(link[1] for link in links)})
        if (found := aws.get("GetInstanceProfile", InstanceProfileName=profile))
    }
    roles = {profile: next((role["RoleName"] for role in each["Roles"]), "") for profile, each in described.items()}
    policies = {
        role: found["PolicyDocument"]
        for role in sorted({name, *roles.values()} - {""})
        if (found := aws.get("GetRolePolicy", RoleName=role, PolicyName=name))
    }
    own = (aws.get("GetRole", RoleName=name) or {}).get("Role")
    inline = own and set((aws.get("ListRolePolicies", RoleName=name) or {}).get("PolicyNames", ())) - {name}
    attached = own and (aws.get("ListAttachedRolePolicies", RoleName=name) or {}).get("AttachedPolicies")
    profiles, associations = ({link[0]: link[index] for link in links} for index in (1, 2))
    return Seen(instances, profiles, associations, roles, policies, own, described.get(name), bool(inline or attached))


def unstoppable(aws: Aws, seen: Seen) -> list[str]:
    """Return why fencing could not stop these instances."""
    return [
        f"{instance}: expected an instance that fencing can stop; this one {obstacle}"
        for instance, found in seen.instances.items()
        for obstacle in Reader(aws).obstacles(found)
    ]


def plan_policy(params: Mapping[str, Any], seen: Seen) -> Plan:
    """Return the plan for the options of the module."""
    name, cluster = params["name"], params["cluster"]
    nodes = params["instances"] if params["state"] == "present" else []
    roles = {seen.roles.get(seen.profiles.get(node, name)) or name for node in nodes}
    plan = Plan(result={"roles": sorted(roles)})
    for kind, found in (("role", seen.own), ("instance profile", seen.own_profile)):
        if found and tags_of(found).get(CLUSTER_TAG) != cluster:
            plan.problems.append(f"The {kind} {name}: expected the tag {CLUSTER_TAG}={cluster}")
    for profile in sorted({seen.profiles.get(node, name) for node in nodes} - {name}):
        plan.problems += [f"The instance profile {profile}: expected a role in it"] * (not seen.roles.get(profile))
    if name in roles:
        _create(plan, name, cluster, seen)
    document = {"Version": _VERSION, "Statement": params["statements"]}
    for role in sorted(roles):
        if seen.policies.get(role) != document:
            change = {"RoleName": role, "PolicyName": name, "PolicyDocument": json.dumps(document)}
            step = Step(f"policy of the role {role}", seen.policies.get(role), document, "iam:PutRolePolicy", change)
            plan.steps.append(step._replace(later=_NOT_YET))
    for node in (node for node in nodes if node not in seen.profiles):
        link = {"InstanceId": node, "IamInstanceProfile": {"Name": name}}
        plan.steps.append(
            Step(f"profile of {node}", None, name, "ec2:AssociateIamInstanceProfile", link, later=_NOT_YET)
        )
    for role in sorted(seen.policies.keys() - roles):
        key = {"RoleName": role, "PolicyName": name}
        plan.leftovers.append(
            Step(f"policy of the role {role}", seen.policies[role], None, "iam:DeleteRolePolicy", key)
        )
    if not seen.is_shared:
        _delete(plan, name, nodes, seen)
    return plan


def _create(plan: Plan, name: str, cluster: str, seen: Seen) -> None:
    tags, profile = as_tags({CLUSTER_TAG: cluster}), {"InstanceProfileName": name}
    trust = {"Effect": "Allow", "Principal": {"Service": "ec2.amazonaws.com"}, "Action": "sts:AssumeRole"}
    role = {"RoleName": name, "AssumeRolePolicyDocument": json.dumps({"Version": _VERSION, "Statement": [trust]})}
    for is_there, subject, action, parameters in (
        (seen.own, "role", "CreateRole", {**role, "Tags": tags}),
        (name in seen.roles, "instance profile", "CreateInstanceProfile", {**profile, "Tags": tags}),
        (
            seen.roles.get(name),
            "role in the instance profile",
            "AddRoleToInstanceProfile",
            {**profile, "RoleName": name},
        ),
    ):
        plan.steps += [Step(subject, None, name, f"iam:{action}", parameters, later=_NOT_YET)] * (not is_there)


def _delete(plan: Plan, name: str, nodes: Sequence[str], seen: Seen) -> None:
    users = [instance for instance, profile in seen.profiles.items() if profile == name]
    for instance in (instance for instance in users if instance not in nodes):
        link = {"AssociationId": seen.associations[instance]}
        plan.leftovers.append(Step(f"profile of {instance}", name, None, "ec2:DisassociateIamInstanceProfile", link))
    if name in plan.result["roles"]:
        return
    profile, role = {"InstanceProfileName": name}, {"RoleName": name}
    for is_there, subject, action, parameters in (
        (seen.roles.get(name), "role in the instance profile", "RemoveRoleFromInstanceProfile", {**profile, **role}),
        (name in seen.roles, "instance profile", "DeleteInstanceProfile", profile),
        (seen.own, "role", "DeleteRole", role),
    ):
        step = Step(subject, name, None, f"iam:{action}", parameters, later=("DeleteConflict",))
        plan.leftovers += [step] * bool(is_there)
