# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Plan the inline IAM policy on each node's role. A node without an instance profile gets the cluster's own profile."""

from __future__ import annotations

import json
import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any, NamedTuple

from .._cloud.ownership import CLUSTER_TAG, Mark, plan_removal
from .._cloud.steps import Plan, Step
from .permissions import PREDICTED, SOURCE, for_fencing
from .session import AwsSession, Object, as_tags, none_if_denied, tags_of
from .steps import AwsPlan

_VERSION = "2012-10-17"
# Error codes to retry, because IAM changes take a while to propagate within IAM and to EC2.
_NOT_YET = ("NoSuchEntity", "InvalidParameterValue", "DeleteConflict")
# IAM's size limit for all inline policies of a role together, not counting whitespace.
_MAX_CHARACTERS = 10240


class InlinePolicyRequest(NamedTuple):
    """The desired inline policy. `name` is also the name of the cluster's own role and instance profile.

    :param nodes: the IDs of the instances that need the policy
    :param own: the instance IDs of current and former nodes. None skips the ownership checks, so the policy and the
        profile count as the caller's on any role or instance
    :param final: the statements to write in the cleanup phase, when permissions for removed objects are no longer
        needed
    """

    name: str
    cluster: str
    nodes: Sequence[str]
    statements: Sequence[Object]
    own: Collection[str] | None = None
    final: Sequence[Object] | None = None


class IamSnapshot(NamedTuple):
    """The current IAM state that concerns a cluster's policy.

    :param profiles: profile names by instance ID, for the requested instances and any others with the cluster's profile
    :param roles: role names by profile name, including the cluster's profile; "" for a profile without a role
    :param policies: the document of the inline policy with the cluster's policy name, by role name
    :param role: the role with the cluster's policy name, if it exists
    :param profile: the instance profile with the cluster's policy name, if it exists
    :param additions: descriptions of the policies and profiles that somebody else has added to the cluster's role
    """

    profiles: Mapping[str, str]
    associations: Mapping[str, str]
    roles: Mapping[str, str]
    policies: Mapping[str, Object]
    role: Object | None
    profile: Object | None
    additions: Sequence[str]


def read(aws: AwsSession, name: str, instances: Collection[str], further_roles: Iterable[str] = ()) -> IamSnapshot:
    """Read the instance profiles, roles and inline policies that concern the policy `name` on `instances`."""
    links = [
        (link["InstanceId"], link["IamInstanceProfile"]["Arn"].rpartition("/")[2], link["AssociationId"])
        for link in aws.find("IamInstanceProfileAssociations", {"state": ["associating", "associated"]})
    ]
    links = [link for link in links if link[0] in instances or link[1] == name]
    described = {
        profile: found["InstanceProfile"]
        for profile in sorted({name, *(link[1] for link in links)})
        if (found := aws.get("GetInstanceProfile", InstanceProfileName=profile)) is not None
    }
    roles = {profile: next((role["RoleName"] for role in each["Roles"]), "") for profile, each in described.items()}
    policies = {
        role: _document(found)
        for role in sorted({name, *roles.values(), *further_roles} - {""})
        if (found := aws.get("GetRolePolicy", RoleName=role, PolicyName=name)) is not None
    }
    role = found["Role"] if (found := aws.get("GetRole", RoleName=name)) is not None else None
    profiles, associations = ({link[0]: link[index] for link in links} for index in (1, 2))
    return IamSnapshot(
        profiles, associations, roles, policies, role, described.get(name), _additions(aws, name) if role else []
    )


def _document(found: Object) -> Object:
    """Return a policy's document as plain dicts and lists, so that a module can return it."""
    return dict(json.loads(json.dumps(found["PolicyDocument"])))


def _list_for_role(aws: AwsSession, role: str, action: str, key: str) -> list[Any]:
    """Return the list `key` from an IAM List call on a role; empty if the role does not exist."""
    found = aws.get(action, RoleName=role)
    return [] if found is None else list(found[key])


def _additions(aws: AwsSession, name: str) -> list[str]:
    inline = _list_for_role(aws, name, "ListRolePolicies", "PolicyNames")
    attached = _list_for_role(aws, name, "ListAttachedRolePolicies", "AttachedPolicies")
    profiles = (
        none_if_denied(lambda: _list_for_role(aws, name, "ListInstanceProfilesForRole", "InstanceProfiles")) or ()
    )
    return [
        *(f"the policy {each}" for each in inline if each != name),
        *(f"the policy {each['PolicyName']}" for each in attached),
        *(f"the profile {each['InstanceProfileName']}" for each in profiles if each["InstanceProfileName"] != name),
    ]


def named_instances(policy: Object) -> list[str]:
    """Return the instance IDs in a policy's SourceInstanceARN conditions. Only a cluster's policy has any."""
    conditions = re.findall(rf'"{SOURCE}": (\[.*?\]|".*?")', json.dumps(policy))
    return re.findall(r":instance/([\w-]+)", " ".join(conditions))


def plan_policy(aws: AwsSession, request: InlinePolicyRequest, iam: IamSnapshot) -> Plan:
    """Plan the policy, role and instance profile. The plan's result lists in `roles` the roles that get the policy."""
    name = request.name
    plan = AwsPlan(aws)
    roles = sorted({iam.roles.get(iam.profiles.get(node, name)) or name for node in request.nodes})
    plan.result = {"roles": roles}
    for profile in sorted({iam.profiles.get(node, name) for node in request.nodes} - {name}):
        if not iam.roles.get(profile):
            plan.problems.append(
                f"The instance profile {profile}: expected a role in it, because the nodes get their permissions from "
                "that role. Add one to the profile"
            )
    without_profile = [node for node in request.nodes if node not in iam.profiles]
    if without_profile or (name in roles and not iam.roles.get(name) and name in iam.profiles.values()):
        _create(plan, request, iam)
    for kind, found in (("role", iam.role), ("instance profile", iam.profile)):
        if name in roles and found and not _mark(found):
            plan.brought.append(f"the {kind} {name}")
    for role in roles:
        _write(plan, request, iam, role)
    for node in without_profile:
        link: Object = {"InstanceId": node, "IamInstanceProfile": {"Name": name}}
        plan.steps.append(
            plan.create_step(f"the profile of {node}", name, "ec2:AssociateIamInstanceProfile", _NOT_YET, **link)
        )
    for role in sorted(iam.policies.keys() - roles):
        subject = f"the policy {name} of the role {role}"
        step = plan.delete_step(subject, iam.policies[role], "iam:DeleteRolePolicy", RoleName=role, PolicyName=name)
        mark = Mark(request.cluster, True) if _is_ours(request, iam, role) else None
        plan_removal(plan, request.cluster, subject, mark, delete=[step])
    _plan_removal(
        plan, request, iam, is_needed=name in roles or any(iam.profiles.get(n, name) == name for n in request.nodes)
    )
    return plan


def _mark(found: Object | None) -> Mark | None:
    cluster = tags_of(found or {}).get(CLUSTER_TAG)
    return Mark(cluster, True) if cluster else None


def _is_ours(request: InlinePolicyRequest, iam: IamSnapshot, role: str) -> bool:
    """Return whether the inline policy on `role` is the cluster's. It has no tags, so its role and content decide."""
    is_on_our_role = role == request.name and _mark(iam.role) == Mark(request.cluster, True)
    return request.own is None or is_on_our_role or bool(named_instances(iam.policies[role]))


def _create(plan: AwsPlan, request: InlinePolicyRequest, iam: IamSnapshot) -> None:
    name = request.name
    tags = as_tags({CLUSTER_TAG: request.cluster})
    for kind, found in (("role", iam.role), ("instance profile", iam.profile)):
        if found and _mark(found) != Mark(request.cluster, True):
            plan.problems.append(
                f"The {kind} {name}: expected the tag {CLUSTER_TAG}={request.cluster}. Without that tag it may be "
                "somebody else's, so the run does not use it"
            )
    trust = {"Effect": "Allow", "Principal": {"Service": "ec2.amazonaws.com"}, "Action": "sts:AssumeRole"}
    role: Object = {
        "RoleName": name,
        "AssumeRolePolicyDocument": json.dumps({"Version": _VERSION, "Statement": [trust]}),
    }
    profile: Object = {"InstanceProfileName": name}
    for exists, subject, action, parameters in (
        (iam.role, "the role", "CreateRole", {**role, "Tags": tags}),
        (iam.profile, "the instance profile", "CreateInstanceProfile", {**profile, "Tags": tags}),
        (iam.roles.get(name), "the role in the profile", "AddRoleToInstanceProfile", {**profile, "RoleName": name}),
    ):
        if not exists:
            plan.steps.append(plan.create_step(f"{subject} {name}", name, f"iam:{action}", _NOT_YET, **parameters))


def _write(plan: AwsPlan, request: InlinePolicyRequest, iam: IamSnapshot, role: str) -> None:
    old = iam.policies.get(role)
    subject = f"the policy {request.name} of the role {role}"

    def put_policy_steps(statements: Sequence[Object]) -> list[Step]:
        new = {"Version": _VERSION, "Statement": statements}
        text = None if PREDICTED in json.dumps(new) else json.dumps(new)
        where: Object = {"RoleName": role, "PolicyName": request.name, "PolicyDocument": text}
        step = plan.create_step(subject, new, "iam:PutRolePolicy", _NOT_YET, **where)
        return [] if new == old else [step._replace(before=old)]

    if old and not _is_ours(request, iam, role):
        plan.problems.append(f"The role {role}: its policy {request.name} is not the cluster's. Rename that policy")
    interim_statements = list(request.statements)
    if old and request.final is not None and not for_fencing(interim_statements):
        # Keep the old fencing permissions until the cleanup phase, when Pacemaker no longer uses the fence devices.
        interim_statements += for_fencing(old["Statement"])
    for step in put_policy_steps(interim_statements):
        plan.steps.append(step)
        others = none_if_denied(lambda: _other_policies(plan.aws, role, request.name)) or []
        plan.problems += filter(None, [too_large(role, step.after, others)])
    if request.final is not None and request.final != interim_statements:
        plan.leftovers += put_policy_steps(request.final)


def _other_policies(aws: AwsSession, role: str, name: str) -> list[Object]:
    names = set(_list_for_role(aws, role, "ListRolePolicies", "PolicyNames")) - {name}
    return [
        _document(found)
        for each in names
        if (found := aws.get("GetRolePolicy", RoleName=role, PolicyName=each)) is not None
    ]


def too_large(role: str, policy: Object, others: Iterable[Object]) -> str:
    """Return an error if `policy` and the role's other inline policies exceed IAM's size limit; otherwise ""."""
    own, *rest = (len("".join(json.dumps(each, ensure_ascii=False).split())) for each in (policy, *others))
    if own + sum(rest) <= _MAX_CHARACTERS:
        return ""
    return (
        f"The inline policies of the role {role} would have {own + sum(rest)} characters, {own} of them the cluster's: "
        f"IAM permits {_MAX_CHARACTERS}. Give the nodes a role of their own, or set cloudvip_aws_iam: false and "
        "attach what the run then shows as managed policies"
    )


def _plan_removal(plan: AwsPlan, request: InlinePolicyRequest, iam: IamSnapshot, is_needed: bool) -> None:
    """Plan to detach the cluster's profile from former nodes, and to delete it and its role once no node needs them."""
    name = request.name
    ours = Mark(request.cluster, True)
    holders = [each for each, profile in iam.profiles.items() if profile == name and each not in request.nodes]
    foreign = [each for each in holders if request.own is not None and each not in request.own]
    # Leave the profile attached if somebody has added to its role: the instances may rely on those additions.
    if _mark(iam.profile) == ours and not iam.additions:
        for each in (each for each in holders if each not in foreign):
            action = "ec2:DisassociateIamInstanceProfile"
            link = iam.associations[each]
            plan.leftovers.append(plan.delete_step(f"the profile of {each}", name, action, AssociationId=link))
    if is_needed:
        return
    user = ", ".join([*foreign, *iam.additions])
    later = ("DeleteConflict",)
    inner = iam.roles.get(name)
    if iam.profile:
        subject = f"the instance profile {name}"
        steps = [plan.delete_step(subject, name, "iam:DeleteInstanceProfile", later, InstanceProfileName=name)]
        if inner:
            both: Object = {"InstanceProfileName": name, "RoleName": inner}
            steps.insert(
                0, plan.delete_step(f"the role in {subject}", inner, "iam:RemoveRoleFromInstanceProfile", **both)
            )
        if (
            not plan_removal(plan, request.cluster, subject, _mark(iam.profile), delete=steps, used_by=user)
            and inner == name
        ):
            user = user or subject
    if iam.role:
        step = plan.delete_step(f"the role {name}", name, "iam:DeleteRole", later, RoleName=name)
        plan_removal(plan, request.cluster, step.subject, _mark(iam.role), delete=[step], used_by=user)
