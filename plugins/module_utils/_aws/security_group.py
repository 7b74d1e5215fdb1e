# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Adapter between EC2's security groups and the cloud-neutral planner. EC2 groups cannot be renamed."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from functools import cached_property, partial
from typing import Any

from .._cloud.ownership import CLUSTER_TAG, Mark
from .._cloud.port_groups import PortGroups
from .._cloud.rule_sets import GROUP, Rule, RuleSet, for_clients, read_set, with_members
from .._cloud.security_group import PORTS, SecurityGroupRequest, SecurityGroupState, plan_group
from .._cloud.steps import Plan, Step
from .._cloud_errors import ModuleError
from .._peers import SELF
from .._response import ApiResponse
from .._security_rules import SecurityRule, parse
from .session import AwsSession, Object, as_tags, none_if_denied, require, tags_of, with_tags
from .vpc import by_id

# _USED_TAG replaces CLUSTER_TAG on a group that the user brought. _DETAILS_TAG lists the members that the cluster
# added.
_USED_TAG = "cloudvip-used-by"
_DETAILS_TAG = "cloudvip-details"
_MAX_RULES = 60
_SIDES = {"ingress": "IpPermissions", "egress": "IpPermissionsEgress"}
_PEERS = {
    "IpRanges": "CidrIp",
    "Ipv6Ranges": "CidrIpv6",
    "UserIdGroupPairs": "GroupId",
    "PrefixListIds": "PrefixListId",
}
_NAMES = {"all": "-1", "1": "icmp", "6": "tcp", "17": "udp"}
_ALL_PORTS = {"6": (0, 65535), "17": (0, 65535)}
# The default egress rules of a new group (IPv6 only in a VPC with IPv6). They are removed, because they would allow
# outbound traffic that the nodes' other groups do not.
_ALL_OUT = (SecurityRule("egress", "all", "0.0.0.0/0"), SecurityRule("egress", "all", "::/0"))
_NOT_YET = ("InvalidGroup.NotFound",)


def parse_rules(options: Iterable[Mapping[str, Any]]) -> Sequence[SecurityRule]:
    """Parse the module option `rules`. Raises PlanError."""
    return parse(options, _MAX_RULES, _normalised)


def _normalised(rule: SecurityRule) -> SecurityRule:
    return _rule(rule.direction, rule.protocol, rule.peer, rule.ports, rule.description)


def _rule(direction: str, protocol: str, peer: str, ports: tuple[int, int] | None, description: str) -> SecurityRule:
    return SecurityRule(
        direction, protocol, peer, None if ports == _ALL_PORTS.get(protocol, ports) else ports, description
    )


def _rules_of(group: ApiResponse) -> Iterator[SecurityRule]:
    """Yield a group's rules. A peer is a CIDR block, SELF, or the ID of another group or of a prefix list."""
    numbers = {name: number for number, name in _NAMES.items()}
    for direction, side in _SIDES.items():
        for rule in group[side]:
            protocol = numbers.get(rule["IpProtocol"], rule["IpProtocol"])
            ports = (rule["FromPort"], rule["ToPort"]) if protocol in _ALL_PORTS else None
            for peer, description in _peers_of(rule, group):
                yield _rule(direction, protocol, peer, ports, description)


def _peers_of(rule: ApiResponse, group: ApiResponse) -> Iterator[tuple[str, str]]:
    """Yield each peer of one of the group's rules with its description. EC2 merges rules that differ only in these."""
    # EC2 may omit an empty peer list, but every rule has a peer. If all lists are missing, data was lost.
    if not any(map(rule.get, _PEERS)):
        raise rule.missing(*_PEERS)
    for key, field in _PEERS.items():
        for each in rule.get(key, ()):
            peer = SELF if each[field] == group["GroupId"] else each[field]
            yield peer, each.get("Description", "")


def _names_an_object(rule: SecurityRule) -> bool:
    """Return whether a rule's peer is another group or a prefix list, which the option `rules` cannot express."""
    return rule.peer != SELF and "/" not in rule.peer


def _permission(group: str, rule: SecurityRule) -> Object:
    low, high = rule.ports or _ALL_PORTS.get(rule.protocol, (-1, -1))
    key = "IpRanges"
    peer = {"CidrIp": rule.peer}
    if rule.peer.startswith("pl-"):
        key = "PrefixListIds"
        peer = {"PrefixListId": rule.peer}
    elif "/" not in rule.peer:
        key = "UserIdGroupPairs"
        peer = {"GroupId": group if rule.peer == SELF else rule.peer}
    elif ":" in rule.peer:
        key = "Ipv6Ranges"
        peer = {"CidrIpv6": rule.peer}
    return {
        "IpProtocol": _NAMES.get(rule.protocol, rule.protocol),
        **({} if rule.protocol == "all" else {"FromPort": low, "ToPort": high}),
        key: [{**peer, **({"Description": rule.description} if rule.description else {})}],
    }


def _tags(mark: Mark | None) -> dict[str, str]:
    if mark is None:
        return {}
    details = {_DETAILS_TAG: " ".join(mark.details)} if mark.details else {}
    return {CLUSTER_TAG if mark.is_made else _USED_TAG: mark.cluster, **details}


def _mark_of(group: ApiResponse) -> Mark | None:
    tags = tags_of(group)
    cluster = tags.get(CLUSTER_TAG) or tags.get(_USED_TAG)
    return Mark(cluster, CLUSTER_TAG in tags, tuple(tags.get(_DETAILS_TAG, "").split())) if cluster else None


class AwsSecurityGroups:
    """A snapshot of the VPC's security groups, which implements `SecurityGroupApi`. `group` is the one called `name`.

    :param interfaces: all network interfaces of the VPC, by ID
    :param written: the groups that this run has given to each interface. EC2 replaces all groups of an interface at
        once, so a change that began with a stale read would undo the previous one
    """

    def __init__(
        self, aws: AwsSession, name: str, interfaces: Mapping[str, Object], written: dict[str, list[str]] | None = None
    ) -> None:
        self._aws = aws
        self._interfaces = interfaces
        self._written = {} if written is None else written
        self._vpc = next(iter(interfaces.values()))["VpcId"]
        self._all = with_tags(partial(aws.find, "SecurityGroups"), {"vpc-id": [self._vpc]})
        self.group = next((self._read(each) for each in self._all if each["GroupName"] == name), None)

    @classmethod
    def for_interfaces(cls, aws: AwsSession, name: str, interfaces: Sequence[str]) -> AwsSecurityGroups:
        """Read the security group `name` in the VPC that the given interfaces are in. Raises PlanError."""
        own = by_id(aws.find("NetworkInterfaces", {"network-interface-id": interfaces}), "NetworkInterface")
        require(interfaces or ["interfaces"], own)
        every = aws.find("NetworkInterfaces", {"vpc-id": [own[interfaces[0]]["VpcId"]]})
        return cls(aws, name, {**own, **by_id(every, "NetworkInterface")})

    def _read(self, found: ApiResponse) -> SecurityGroupState:
        key = found["GroupId"]
        mark = _mark_of(found)
        is_purged = bool(mark and PORTS in mark.details)
        rules = {repr(rule): rule for rule in _rules_of(found) if is_purged or not _names_an_object(rule)}
        return SecurityGroupState(key, found["GroupName"], rules, self._members(key), mark)

    def _members(self, key: str) -> list[str]:
        # The interface of a NAT gateway or a load balancer may have no groups.
        groups = ((name, group) for name, each in self._interfaces.items() for group in each.get("Groups", ()))
        return [name for name, group in groups if group["GroupId"] == key]

    def port_groups(self, cluster: str, nodes: Collection[str]) -> PortGroups:
        """Return the groups that a cluster has made for its VIPs' `ports`. `nodes` are the IDs of its interfaces."""
        marked = (self._read(each) for each in self._all if (mark := _mark_of(each)) and mark.cluster == cluster)
        found = [group for group in marked if group.is_for_ports]
        names = {each["GroupName"] for each in self._all} - {group.name for group in found}
        return PortGroups(
            found, names, nodes, lambda request, group, _vip: self._plan(request, group), _normalised, _MAX_RULES
        )

    def rule_set(self, key: str, nodes: Collection[str]) -> RuleSet:
        """Return a group with its rules for others than the interfaces in `nodes`."""

        def read(_key: str) -> tuple[str, list[Rule]]:
            if not (found := next((each for each in self._all if each["GroupId"] == key), None)):
                raise ModuleError("ec2:DescribeSecurityGroups does not list it.")
            rules = (
                Rule(r.direction, r.protocol, key if r.peer == SELF else r.peer, r.ports) for r in _rules_of(found)
            )
            return found["GroupName"], with_members(for_clients(rules, key, self._members(key), nodes), self._subnets)

        return read_set(GROUP, key, read)

    def _subnets(self, key: str) -> list[str] | None:
        """Return the subnets of a group's members. None for a prefix list, or a group of another VPC."""
        if not any(each["GroupId"] == key for each in self._all):
            return None
        ids = sorted({self._interfaces[name]["SubnetId"] for name in self._members(key)})
        return [each["CidrBlock"] for each in self._aws.find("Subnets", {"subnet-id": ids})] if ids else []

    def _groups(self, interface: str) -> list[str]:
        return [group["GroupId"] for group in self._interfaces[interface]["Groups"]]

    def describe(self) -> dict[str, Any] | None:
        """Return the group in the format of the modules' results, or None if it does not exist."""
        if (group := self.group) is None:
            return None
        rules = [{**rule.shown(), "description": ""} for rule in group.rules.values() if ":" not in rule.peer]
        return {"id": group.id, "rules": rules, "interfaces": group.members}

    def plan(self, request: SecurityGroupRequest) -> Plan:
        """Return the plan of `plan_group`, adjusted for EC2's default egress rules and other groups' references."""
        return self._plan(request, self.group)

    def _plan(self, request: SecurityGroupRequest, group: SecurityGroupState | None) -> Plan:
        plan = plan_group(self, request, [group] if group else [])
        if group is None or not (group.mark and group.mark.is_made):
            return plan
        subject = f"the security group {group.name}"
        wide = {
            key: rule.shown() for key, rule in group.rules.items() if rule in _ALL_OUT and rule not in request.rules
        }
        users = [each["GroupId"] for each in self._all if each["GroupId"] != group.id and _refers_to(each, group.id)]
        if request.is_wanted and wide:
            # Revoke the default egress rules first, before any node joins the group.
            revoke = partial(self.remove_rules, group, list(wide))
            plan.steps.insert(
                0, Step(f"the default rules of {subject}", list(wide.values()), None, revoke, affects_service=False)
            )
        elif not request.is_wanted and users:
            plan.leftovers = [step for step in plan.leftovers if step.subject != subject]
            plan.notes.append(f"The run leaves {subject} ({group.id}) alone: rules of {', '.join(users)} name it.")
        return plan

    def create(self, name: str, mark: Mark | None) -> object:
        is_for_ports = mark and PORTS in mark.details
        parameters = {
            "GroupName": name,
            "Description": f"The {'ports of the VIPs' if is_for_ports else 'traffic between the nodes'} of a cluster",
            "VpcId": self._vpc,
            "TagSpecifications": [{"ResourceType": "security-group", "Tags": as_tags(_tags(mark))}],
        }
        return self._aws.call("ec2:CreateSecurityGroup", parameters)

    def set_mark(self, group: SecurityGroupState, mark: Mark | None) -> object:
        action, tags = ("ec2:CreateTags", _tags(mark)) if mark else ("ec2:DeleteTags", _tags(group.mark))
        return self._aws.call(action, {"Resources": [group.id], "Tags": as_tags(tags)})

    def add_rules(self, group: SecurityGroupState, rules: Sequence[SecurityRule]) -> None:
        self._change_rules("Authorize", group, rules)

    def remove_rules(self, group: SecurityGroupState, rule_ids: Sequence[str]) -> None:
        self._change_rules("Revoke", group, [group.rules[key] for key in rule_ids])

    def _change_rules(self, verb: str, group: SecurityGroupState, rules: Sequence[SecurityRule]) -> None:
        for side in _SIDES:
            if permissions := [_permission(group.id, rule) for rule in rules if rule.direction == side]:
                parameters = {"GroupId": group.id, "IpPermissions": permissions}
                self._aws.call(f"ec2:{verb}SecurityGroup{side.title()}", parameters, _NOT_YET)

    def join(self, group: SecurityGroupState, member: str) -> None:
        self._set_groups(member, [*self._written.get(member, self._groups(member)), group.id])

    def leave(self, group: SecurityGroupState, member: str) -> None:
        self._set_groups(member, [each for each in self._written.get(member, self._groups(member)) if each != group.id])

    def _set_groups(self, member: str, groups: list[str]) -> None:
        self._aws.call(
            "ec2:ModifyNetworkInterfaceAttribute", {"NetworkInterfaceId": member, "Groups": groups}, _NOT_YET
        )
        self._written[member] = groups

    def delete(self, group: SecurityGroupState) -> object:
        return self._aws.call("ec2:DeleteSecurityGroup", {"GroupId": group.id}, ("DependencyViolation",))

    def obstacle(self, member: str, joins: int) -> str:
        """Return an error if joining exceeds an interface's group quota, or leaving removes its last group; else ""."""
        count = len(self._groups(member))
        if joins and self._max_groups and count + joins > self._max_groups:
            return (
                f"{member} has {count} security groups: expected room for {'one' if joins == 1 else joins} more. Take "
                "one off, have AWS raise the quota, or admit the traffic in a group of yours and set "
                "cloudvip_aws_security: false"
            )
        if not joins and count == 1:
            last = (each["GroupName"] for each in self._all if each["GroupId"] in self._groups(member))
            return (
                f"{member}: expected another security group beside {next(last, 'that of the cluster')}, because AWS "
                "does not take an interface's last group off. Attach a group of your own first"
            )
        return ""

    @cached_property
    def _max_groups(self) -> int | None:
        """The account's limit of security groups per interface; None if the controller may not read it."""
        response: Object = none_if_denied(lambda: self._aws.call("ec2:DescribeAccountAttributes", {})) or {}
        for each in response.get("AccountAttributes", ()):
            if each.get("AttributeName") == "vpc-max-security-groups-per-interface":
                return next((int(value["AttributeValue"]) for value in each.get("AttributeValues", ())), None)
        return None


def _refers_to(group: Object, other: str) -> bool:
    """Return whether a rule of `group` refers to the group with the ID `other`, which EC2 then refuses to delete."""
    rules = (rule for side in _SIDES.values() for rule in group.get(side, ()))
    return any(pair.get("GroupId") == other for rule in rules for pair in rule.get("UserIdGroupPairs", ()))
