# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Plan the security group in which the nodes of a cluster talk to each other."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from .._cloud_errors import PlanError
from .._peers import SELF
from .._security_rules import Written, parse, shown
from .session import Aws, Object, as_tags, tags_of
from .steps import CLUSTER_TAG, Plan, Step

_MOST_RULES = 60
_SIDES = {"ingress": "IpPermissions", "egress": "IpPermissionsEgress"}
_NAMES = {"all": "-1", "1": "icmp", "6": "tcp", "17": "udp"}
# Each new group has this rule. It would add to what the nodes' own groups let out.
_ALL_OUT = Written("egress", "all", "0.0.0.0/0", None, "")
_NOT_YET = ("InvalidGroup.NotFound",)


class Seen(NamedTuple):
    """The group if there is one, and the interfaces that are in it or are to be."""

    vpc: str
    group: Object | None
    interfaces: Sequence[Object]


def read(aws: Aws, name: str, interfaces: Sequence[str]) -> Seen:
    """Return what there is in the VPC of the interfaces. Raises PlanError."""
    found = aws.find("NetworkInterfaces", {"network-interface-id": interfaces})
    if len(found) != len(set(interfaces)) or not found:
        raise PlanError(
            [f"{', '.join(interfaces)}: expected in the account and region that the controller has logged in to"]
        )
    groups = aws.find("SecurityGroups", {"vpc-id": [found[0]["VpcId"]], "group-name": [name]})
    members = aws.find("NetworkInterfaces", {"group-id": [group["GroupId"] for group in groups]})
    others = [each for each in members if each["NetworkInterfaceId"] not in interfaces]
    return Seen(found[0]["VpcId"], next(iter(groups), None), found + others)


def rules_of(group: Object) -> Iterator[Written]:
    """Yield the rules of a group for IPv4 networks and for itself."""
    numbers = {name: number for number, name in _NAMES.items()}
    for direction, key in _SIDES.items():
        for rule in group.get(key, ()):
            protocol = numbers.get(rule["IpProtocol"], rule["IpProtocol"])
            ports = (rule["FromPort"], rule["ToPort"]) if protocol in ("6", "17") else None
            peers = [each["CidrIp"] for each in rule.get("IpRanges", ())]
            peers += [SELF for each in rule.get("UserIdGroupPairs", ()) if each["GroupId"] == group["GroupId"]]
            yield from (Written(direction, protocol, peer, ports, "") for peer in peers)


def describe(seen: Seen) -> dict[str, Any] | None:
    """Return the group as the modules return it."""
    if (group := seen.group) is None:
        return None
    members = [each["NetworkInterfaceId"] for each in seen.interfaces if group["GroupId"] in _groups(each)]
    return {"id": group["GroupId"], "rules": [shown(rule) for rule in rules_of(group)], "interfaces": members}


def _groups(interface: Object) -> list[str]:
    return [group["GroupId"] for group in interface["Groups"]]


def _rule(verb: str, group: str, rule: Written) -> Step:
    low, high = rule.ports or ((0, 65535) if rule.protocol in ("6", "17") else (-1, -1))
    said = {"Description": rule.description} if rule.description else {}
    own = {"UserIdGroupPairs": [{"GroupId": group, **said}]}
    permission = {
        "IpProtocol": _NAMES.get(rule.protocol, rule.protocol),
        **({} if rule.protocol == "all" else {"FromPort": low, "ToPort": high}),
        **(own if rule.peer == SELF else {"IpRanges": [{"CidrIp": rule.peer, **said}]}),
    }
    subject = " ".join(
        filter(None, ("rule", *(shown(rule)[key] for key in ("direction", "protocol", "ports", "peer"))))
    )
    before, after = (None, "allowed") if verb == "Authorize" else ("allowed", None)
    action, parameters = (
        f"ec2:{verb}SecurityGroup{rule.direction.title()}",
        {"GroupId": group, "IpPermissions": [permission]},
    )
    return Step(subject, before, after, action, parameters, bool(group), _NOT_YET)


def plan_group(params: Mapping[str, Any], seen: Seen) -> Plan:
    """Return the plan for the options of the module. Raises PlanError."""
    name, cluster, is_wanted = params["name"], params["cluster"], params["state"] == "present"
    plan, group = Plan(result={"security_group": describe(seen)}), (seen.group or {}).get("GroupId", "")
    if seen.group and tags_of(seen.group).get(CLUSTER_TAG) != cluster:
        plan.problems += [f"The security group {name}: expected the tag {CLUSTER_TAG}={cluster}"] * is_wanted
        return plan
    if is_wanted and not group:
        parameters = {
            "GroupName": name,
            "Description": "The traffic between the nodes of a cluster",
            "VpcId": seen.vpc,
            "TagSpecifications": [{"ResourceType": "security-group", "Tags": as_tags({CLUSTER_TAG: cluster})}],
        }
        plan.steps.append(Step(f"security group {name}", None, seen.vpc, "ec2:CreateSecurityGroup", parameters))
    present = list(rules_of(seen.group or {}))
    if is_wanted:
        wanted = {rule._replace(description=""): rule for rule in parse(params["rules"], lambda r: r, _MOST_RULES)}
        plan.steps += [_rule("Revoke", group, _ALL_OUT)] * (_ALL_OUT in present and _ALL_OUT not in wanted)
        plan.steps += [_rule("Authorize", group, rule) for key, rule in wanted.items() if key not in present]
        plan.leftovers += [_rule("Revoke", group, r) for r in present if r not in wanted and r.peer == SELF]
    for found in seen.interfaces:
        interface, old = found["NetworkInterfaceId"], _groups(found)
        is_member = is_wanted and interface in params["interfaces"]
        # The call replaces the whole list.
        new = [*old, group or name] if is_member else [each for each in old if each != group]
        change = {"NetworkInterfaceId": interface, "Groups": new}
        step = Step(
            f"groups of {interface}", old, new, "ec2:ModifyNetworkInterfaceAttribute", change, bool(group), _NOT_YET
        )
        if is_member and group not in old:
            plan.steps.append(step)
        elif not is_member and group in old:
            plan.leftovers.append(step)
            plan.problems += [f"{interface}: expected another security group beside {name}"] * (not new)
    if group and not is_wanted:
        step = Step(f"security group {name}", group, None, "ec2:DeleteSecurityGroup", {"GroupId": group})
        plan.leftovers.append(step._replace(later=("DependencyViolation",)))
    return plan
