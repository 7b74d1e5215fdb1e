# SPDX-License-Identifier: GPL-3.0-or-later
"""The actions of EC2 that change instances, interfaces, security groups and tags."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from functools import partial

from lab.aws.account import VPC, Account, new_group
from lab.aws.addresses import create
from lab.aws.wire import AwsError, Object

_MOST_TAGS = 50


def _modify(account: Account, asked: Object) -> Object:
    found = account.get("eni", asked["NetworkInterfaceId"])
    if "SourceDestCheck" in asked:
        found["SourceDestCheck"] = asked["SourceDestCheck"]["Value"]
    if len(asked.get("Groups", ())) > account.most_groups:
        raise AwsError("SecurityGroupsPerInterfaceLimitExceeded", "The maximum number of groups has been reached.")
    if "Groups" in asked:
        found["Groups"] = [{"GroupId": account.get("sg", each)["GroupId"]} for each in asked["Groups"]]
    return {}


def _create_group(account: Account, asked: Object) -> Object:
    if any(each["GroupName"] == asked["GroupName"] for each in account.all("sg")):
        raise AwsError("InvalidGroup.Duplicate", f"The security group '{asked['GroupName']}' already exists")
    group = new_group("", asked["GroupName"])
    if account.objects[VPC].get("Ipv6CidrBlockAssociationSet"):
        group["IpPermissionsEgress"].append({"IpProtocol": "-1", "Ipv6Ranges": [{"CidrIpv6": "::/0"}]})
    return {"GroupId": create(account, "sg", "GroupId", asked, group)["GroupId"]}


def _delete_group(account: Account, asked: Object) -> Object:
    group = account.get("sg", asked["GroupId"])["GroupId"]
    is_named = any(group in str(each) for each in account.all("sg") if each["GroupId"] != group)
    if is_named or any({"GroupId": group} in each["Groups"] for each in account.all("eni")):
        raise AwsError("DependencyViolation", f"resource {group} has a dependent object")
    del account.objects[group]
    return {}


def _rules(side: str, is_added: bool, account: Account, asked: Object) -> Object:
    def bare(rule: Object) -> object:
        peers = [
            each.get("CidrIp") or each.get("CidrIpv6") or each["GroupId"]
            for key in ("IpRanges", "Ipv6Ranges", "UserIdGroupPairs")
            for each in rule.get(key, ())
        ]
        return rule["IpProtocol"], rule.get("FromPort", -1), rule.get("ToPort", -1), peers

    rules = account.get("sg", asked["GroupId"])[side]
    for rule in asked["IpPermissions"]:
        others = [each for each in rules if bare(each) != bare(rule)]
        if is_added != (others == rules):
            raise AwsError(f"InvalidPermission.{'Duplicate' if is_added else 'NotFound'}", f"the rule {bare(rule)}")
        rules[:] = [*others, rule] if is_added else others
    return {"Return": True}


def _tags(is_added: bool, account: Account, asked: Object) -> Object:
    for identifier in asked["Resources"]:
        kind = identifier.partition("-")[0]
        keys = {tag["Key"] for tag in asked["Tags"]}
        account.require_own(kind, identifier)
        found = account.objects[identifier]
        others = [tag for tag in found.get("Tags", ()) if tag["Key"] not in keys]
        found["Tags"] = others + asked["Tags"] if is_added else others
        if sum(not tag["Key"].startswith("aws:") for tag in found["Tags"]) > _MOST_TAGS:
            raise AwsError("TagLimitExceeded", "The maximum number of Tags for a resource has been reached.")
    return {}


def _give_profile(account: Account, asked: Object) -> Object:
    instance = account.get("i", asked["InstanceId"])["InstanceId"]
    name = asked["IamInstanceProfile"]["Name"]
    if instance in account.instance_profiles:
        raise AwsError("IncorrectState", f"There is an existing association for instance {instance}")
    if not account.profiles.get(name):
        raise AwsError("InvalidParameterValue", f"Value ({name}) for parameter iamInstanceProfile.name is invalid.")
    account.instance_profiles[instance] = name
    return {}


def _take_profile(account: Account, asked: Object) -> Object:
    if not account.instance_profiles.pop(f"i-{asked['AssociationId'].removeprefix('iip-assoc-')}", None):
        raise AwsError("InvalidAssociationID.NotFound", f"The ID '{asked['AssociationId']}' does not exist")
    return {}


def _power(key: str, moves: Mapping[str, str], account: Account, asked: Object) -> Object:
    """Start or stop instances. `moves` maps each state in which the action is allowed to the resulting state."""
    changes = []
    for found in (account.get("i", each) for each in asked["InstanceIds"]):
        before = found["State"]
        if key == "StoppingInstances" and found.get("DisableApiStop"):
            raise AwsError("OperationNotPermitted", f"The instance '{found['InstanceId']}' may not be stopped.")
        if before["Name"] not in moves:
            raise AwsError("IncorrectInstanceState", f"The instance '{found['InstanceId']}' is {before['Name']}.")
        found["State"] = {"Name": moves[before["Name"]]}
        changes.append({"InstanceId": found["InstanceId"], "PreviousState": before, "CurrentState": found["State"]})
    return {key: changes}


_STOP = {"running": "stopping", "stopping": "stopping", "stopped": "stopped"}
_START = {"stopped": "pending", "pending": "pending", "running": "running"}

CHANGES: Mapping[str, Callable[[Account, Object], Object]] = {
    "AssociateIamInstanceProfile": _give_profile,
    "AuthorizeSecurityGroupEgress": partial(_rules, "IpPermissionsEgress", True),
    "AuthorizeSecurityGroupIngress": partial(_rules, "IpPermissions", True),
    "CreateSecurityGroup": _create_group,
    "CreateTags": partial(_tags, True),
    "DeleteSecurityGroup": _delete_group,
    "DeleteTags": partial(_tags, False),
    "DisassociateIamInstanceProfile": _take_profile,
    "ModifyNetworkInterfaceAttribute": _modify,
    "RevokeSecurityGroupEgress": partial(_rules, "IpPermissionsEgress", False),
    "RevokeSecurityGroupIngress": partial(_rules, "IpPermissions", False),
    "StartInstances": partial(_power, "StartingInstances", _START),
    "StopInstances": partial(_power, "StoppingInstances", _STOP),
}
