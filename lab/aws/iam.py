# SPDX-License-Identifier: GPL-3.0-or-later
"""Emulated AWS IAM: roles with inline policies, instance profiles, and the evaluation of policies."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterable, Mapping
from fnmatch import fnmatchcase
from typing import Any, TypeVar
from urllib.parse import quote

from lab.aws.account import Account, arn
from lab.aws.wire import AwsError, Object

T = TypeVar("T")
_LONGEST_POLICIES = 10240
# The request parameters that name an action's resources. An action without any of them needs the resource "*".
_RESOURCES = ("AllocationId", "InstanceIds", "NetworkInterfaceId")
# These actions pass an IAM role to a service, so the caller also needs the permission iam:PassRole.
_PASSING = ("iam:AddRoleToInstanceProfile", "ec2:AssociateIamInstanceProfile")
# Tagging a new object needs a permission of its own, besides the one to create the object.
_TAGGING = {"iam:CreateRole": "iam:TagRole", "iam:CreateInstanceProfile": "iam:TagInstanceProfile"}


def _get(found: Mapping[str, T], name: str) -> T:
    if name not in found:
        raise AwsError("NoSuchEntity", f"The entity with name {name} cannot be found.", 404)
    return found[name]


def _add(found: dict[str, Any], name: str, value: object) -> Object:
    if name in found:
        raise AwsError("EntityAlreadyExists", f"The entity with name {name} already exists.", 409)
    found[name] = value
    return {}


def _delete(found: dict[str, Any], name: str, is_in_use: Callable[[Any], object] = lambda _: False) -> Object:
    if is_in_use(_get(found, name)):
        raise AwsError("DeleteConflict", "Cannot delete entity, must remove what it has first.", 409)
    del found[name]
    return {}


def _policies(account: Account, asked: Object) -> dict[str, str]:
    found: dict[str, str] = _get(account.roles, asked["RoleName"])["policies"]
    return found


def _put_policy(account: Account, asked: Object) -> Object:
    own = _policies(account, asked)
    own[asked["PolicyName"]] = asked["PolicyDocument"]
    if sum(len("".join(text.split())) for text in own.values()) > _LONGEST_POLICIES:
        raise AwsError("LimitExceeded", f"Maximum policy size of {_LONGEST_POLICIES} bytes exceeded", 409)
    return {}


def _create_profile(account: Account, asked: Object) -> Object:
    _add(account.profiles, asked["InstanceProfileName"], [])
    return _add(account.profile_tags, asked["InstanceProfileName"], asked.get("Tags", []))


def _get_profile(account: Account, asked: Object) -> Object:
    name = asked["InstanceProfileName"]
    roles = [{"RoleName": role} for role in _get(account.profiles, name)]
    return {"InstanceProfile": {"Roles": roles, "Tags": account.profile_tags[name]}}


def _delete_profile(account: Account, asked: Object) -> Object:
    _delete(account.profiles, asked["InstanceProfileName"], bool)
    return _delete(account.profile_tags, asked["InstanceProfileName"])


def _add_role(account: Account, asked: Object) -> Object:
    _get(account.roles, asked["RoleName"])
    if _get(account.profiles, asked["InstanceProfileName"]):
        raise AwsError("LimitExceeded", "Cannot exceed quota for InstanceSessionsPerInstanceProfile: 1", 409)
    account.profiles[asked["InstanceProfileName"]] = [asked["RoleName"]]
    return {}


def _remove_role(account: Account, asked: Object) -> Object:
    _get(account.profiles, asked["InstanceProfileName"]).clear()
    return {}


def _delete_role(account: Account, asked: Object) -> Object:
    name = asked["RoleName"]
    return _delete(account.roles, name, lambda role: role["policies"] or [name] in account.profiles.values())


ACTIONS: Mapping[str, Callable[[Account, Object], Object]] = {
    "AddRoleToInstanceProfile": _add_role,
    "CreateInstanceProfile": _create_profile,
    "CreateRole": lambda account, asked: _add(
        account.roles, asked["RoleName"], {"tags": asked.get("Tags", []), "policies": {}}
    ),
    "DeleteInstanceProfile": _delete_profile,
    "DeleteRole": _delete_role,
    "DeleteRolePolicy": lambda account, asked: _delete(_policies(account, asked), asked["PolicyName"]),
    "GetInstanceProfile": _get_profile,
    "GetRole": lambda account, asked: {"Role": {**asked, "Tags": _get(account.roles, asked["RoleName"])["tags"]}},
    "GetRolePolicy": lambda account, asked: {
        "PolicyDocument": quote(_get(_policies(account, asked), asked["PolicyName"]))
    },
    "ListAttachedRolePolicies": lambda _account, _asked: {"AttachedPolicies": []},
    "ListInstanceProfilesForRole": lambda account, asked: {
        "InstanceProfiles": [
            {"InstanceProfileName": name} for name, roles in account.profiles.items() if asked["RoleName"] in roles
        ]
    },
    "ListRolePolicies": lambda account, asked: {"PolicyNames": list(_policies(account, asked))},
    "PutRolePolicy": _put_policy,
    "RemoveRoleFromInstanceProfile": _remove_role,
}


def matches(patterns: str | Iterable[str], text: str) -> bool:
    return any(fnmatchcase(text, pattern) for pattern in ([patterns] if isinstance(patterns, str) else patterns))


def may_controller(account: Account, action: str) -> bool:
    return matches(account.granted, action) and not matches(account.denied, action)


def authorize_controller(account: Account, action: str, asked: Object) -> None:
    """Raise AwsError unless the Ansible controller has the action's permission and related ones like iam:PassRole."""
    needed = [action]
    if action in _PASSING:
        needed.append("iam:PassRole")
    if asked.get("TagSpecifications"):
        needed.append("ec2:CreateTags")
    if asked.get("Tags") and action in _TAGGING:
        needed.append(_TAGGING[action])
    for each in needed:
        if not may_controller(account, each):
            code = "AccessDenied" if action.startswith("iam:") else "UnauthorizedOperation"
            raise AwsError(code, f"You are not authorized to perform this operation: {each}.", 403)


def authorize(account: Account, role: str, instance: str, action: str, asked: Object) -> None:
    """Raise AwsError unless the role's policies allow this instance to call the action on each of its resources."""
    keys: tuple[str, ...]
    if "RouteTableId" in asked:
        keys = ("RouteTableId",)
    elif ":Describe" in action:
        keys = ()
    else:
        keys = _RESOURCES
    named = [
        each for key in keys if key in asked for each in ([asked[key]] if isinstance(asked[key], str) else asked[key])
    ]
    documents = account.roles.get(role, {}).get("policies", {}).values()
    statements = [statement for text in documents for statement in json.loads(text)["Statement"]]
    for resource in [arn(each) for each in named] or ["*"]:
        effects = {
            each["Effect"]
            for each in statements
            if matches(each["Action"], action) and matches(each["Resource"], resource)
            if all(
                (test, key) == ("ArnEquals", "ec2:SourceInstanceARN") and matches(values, arn(instance))
                for test, tested in each.get("Condition", {}).items()
                for key, values in tested.items()
            )
        }
        if effects != {"Allow"}:
            text = f"You are not authorized to perform this operation: {action} on resource: {resource}."
            raise AwsError("UnauthorizedOperation", f"{text} Encoded authorization failure message: {'x' * 600}", 403)
