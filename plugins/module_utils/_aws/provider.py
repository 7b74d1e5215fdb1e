# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Plan all of a cluster's objects in AWS."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from functools import partial
from typing import Any, NamedTuple

from .._cloud import migrations, security_group
from .._cloud.cluster import ClusterSpec
from .._cloud.port_groups import plan_port_groups
from .._cloud.rule_sets import GROUP, RuleSet, security_view
from .._cloud.steps import Plan
from .._cloud_errors import PlanError
from . import anchors, members, network_files, permissions, policy, stops, vips, vpc
from .request import AwsVipsRequest
from .security_group import AwsSecurityGroups, parse_rules
from .session import AwsSession, Object, none_if_denied

# IAM's maximum length of a role name.
_LONGEST = 64


class AwsSnapshot(NamedTuple):
    """A snapshot of the cluster's objects in AWS. `groups` is None if unreadable, and `iam` if IAM is not managed.

    :param members: the IDs of the instances that tags or policies record as the cluster's nodes
    """

    vpc: vpc.Vpc
    groups: AwsSecurityGroups | None
    iam: policy.IamSnapshot | None
    members: set[str]


class AwsProvider:
    """The implementation of `Provider` for AWS.

    :param files: the `address_files` that the module `ec2_facts` returns, by interface ID
    """

    def __init__(self, aws: AwsSession, cluster: ClusterSpec, files: Mapping[str, network_files.Files]) -> None:
        self._files = files
        self._aws = aws
        self._cluster = cluster
        self.retry = aws.retry
        self._primary_interfaces = [node.interfaces[0].id for node in cluster.nodes]
        self._instances = [node.instance_id for node in cluster.nodes]
        self._group_name = f"cloudvip-{cluster.name}"
        self._cached_snapshot: AwsSnapshot | None = None
        self._planned: AwsSnapshot | None = None
        self._written_groups: dict[str, list[str]] = {}
        self._findings = stops.Findings([], [], []) if cluster.is_removed else None

    @property
    def warnings(self) -> list[str]:
        """The warnings about the nodes that `plan` has collected."""
        return self._findings.warnings if self._findings else []

    def _policy_name(self, found: vpc.Vpc) -> str:
        """Return the name for the cluster's policy and role.

        It includes the VPC ID, because IAM is global and two VPCs may each have a cluster with this name.
        """
        return f"{self._group_name[: _LONGEST - len(found.id) - 1]}-{found.id}"

    def _read(self) -> AwsSnapshot:
        aws = self._aws
        cluster = self._cluster
        found = vpc.read(aws, [each.id for node in cluster.nodes for each in node.interfaces], cluster.is_removed)

        def read_groups() -> AwsSecurityGroups:
            return AwsSecurityGroups(aws, self._group_name, found.interfaces, self._written_groups)

        groups = read_groups() if cluster.settings["security"] else none_if_denied(read_groups)
        named = set(map(found.instance, members.marked(found, cluster.name, groups.group if groups else None))) - {""}
        iam = None
        if cluster.settings["iam"]:
            instances = {*self._instances, *cluster.former, *named}
            iam = policy.read(aws, self._policy_name(found), instances, members.roles(found, cluster.name))
            named.update(each for document in iam.policies.values() for each in policy.named_instances(document))
        return AwsSnapshot(found, groups, iam, named)

    def members(self) -> Collection[str]:
        """Return the instances recorded as nodes."""
        snapshot = self._cached_snapshot = self._read()
        return migrations.aws_members(snapshot.members, members.holders(snapshot.vpc, self._cluster.name))

    def existing(self, instances: Collection[str]) -> Collection[str]:
        """Return the given instances that are neither terminated nor shutting down."""
        found = self._aws.instances({"instance-id": instances})
        return [each["InstanceId"] for each in found if each["State"]["Name"] not in ("shutting-down", "terminated")]

    def plan(self) -> Plan:
        """Return the plan.

        Its result also has each VIP's `objects`, the VPC's `ranges` and the policy's `statements`.
        """
        snapshot = self._planned = self._cached_snapshot or self._read()
        self._cached_snapshot = None
        aws = self._aws
        cluster = self._cluster
        found = snapshot.vpc
        plan = Plan(names=snapshot.vpc.names)
        own = {*self._instances, *cluster.former, *snapshot.members}
        request = self._request(snapshot, own)
        self._findings = self._findings or self._check_nodes(found)
        of_vips = vips.plan_vips(aws, request, found)
        objects = {address: _predicted(each) for address, each in of_vips.result["vips"].items()}
        # The nodes need permission to move an unwanted route or Elastic IP until they have stopped managing it.
        existing = of_vips.result["existing"]
        statements, final = (
            permissions.statements(cluster, found.partition, [*objects.values(), *more], self._findings.disk_keys)
            for more in (existing.values(), [each for key, each in existing.items() if not request.may_remove(key)])
        )
        name = self._policy_name(found)
        nodes = [] if cluster.is_removed else self._instances
        of_iam = Plan()
        roles = members.roles(found, cluster.name)
        if snapshot.iam:
            of_iam = policy.plan_policy(
                aws, policy.InlinePolicyRequest(name, cluster.name, nodes, statements, own, final), snapshot.iam
            )
            roles = set(of_iam.result["roles"]) - {name}
        primary, staying = (
            ([], []) if cluster.is_removed else (self._primary_interfaces, list(members.holders(found, cluster.name)))
        )
        for part in (
            members.plan_members(aws, found, cluster.name, primary, roles, staying),
            self._groups(snapshot),
            of_vips,
            of_iam,
        ):
            plan.include(part)
        plan.problems += self._findings.problems
        public = {vip.address for vip in cluster.wanted if vip.public_ip}
        plan.result = {
            # A routed VIP has no subnet. Use the VPC ID instead, since clusters in two VPCs may route the same address.
            "vips": {address: {"subnet_id": each["subnet_id"] or found.id} for address, each in objects.items()},
            "public": {key: each["public_ip"] for key, each in objects.items() if each["public_ip"] or key in public},
            "objects": objects,
            "statements": statements,
            **{key: of_vips.result[key] for key in ("ranges", "unlisted")},
        }
        return plan

    def security(self) -> dict[str, Any]:
        """Return the security groups of the serving interfaces. Network ACLs are not read."""
        found, groups, _iam, _members = self._planned or self._read()
        denied = partial(RuleSet, GROUP, problem="The controller may not call ec2:DescribeSecurityGroups.")
        read = partial(groups.rule_set, nodes=self._interfaces(found)) if groups else denied
        serving = (key for key in self._cluster.serving if key in found.interfaces)
        return security_view(
            {key: [read(each["GroupId"]) for each in found.interfaces[key]["Groups"]] for key in serving},
            for_ports=[each.id for each in groups.port_groups(self._cluster.name, ()).found] if groups else (),
        )

    def _interfaces(self, found: vpc.Vpc) -> list[str]:
        """Return the IDs of the nodes' interfaces that exist."""
        return [each.id for node in self._cluster.nodes for each in node.interfaces if each.id in found.interfaces]

    def _check_nodes(self, found: vpc.Vpc) -> stops.Findings:
        """Check whether the nodes survive a stop and a reboot. A run does not affect the result, so once is enough."""
        cluster = self._cluster
        findings = stops.check_stop_safety(self._aws, self._cluster, found)
        wanted = [vip.address for vip in cluster.wanted]
        ours = {*(vip.address for vip in cluster.vips), *vips.describe(cluster.name, found)}
        ours.update(anchors.marked(found, cluster.name).values())
        for node in cluster.nodes:
            for each in node.interfaces:
                files = self._files.get(each.id, {})
                others = [address for address in found.addresses(each.id) if address not in (each.address, *ours)]
                is_only = len(node.interfaces) == 1
                findings.problems.extend(network_files.problems(node.name, files, wanted, others, is_only))
        return findings

    def _request(self, snapshot: AwsSnapshot, own: Collection[str]) -> AwsVipsRequest:
        cluster = self._cluster
        found = snapshot.vpc
        if problems := list(_misplaced(cluster)):
            raise PlanError(problems)
        entries = [
            {
                **{
                    key: getattr(vip, key) for key in ("address", "group", "display_name", "tags", "public_ip", "label")
                },
                "interfaces": [each.id for each in vip.interfaces.values()],
                "routes": [route._asdict() for route in vip.routes],
                "state": "present" if vip.is_wanted else "absent",
            }
            for vip in cluster.vips
        ]
        options = {
            "cluster": cluster.name,
            "interfaces": self._primary_interfaces,
            "vips": entries,
            "route_tables": cluster.settings["route_tables"],
            "forwarding": cluster.model["router"],
            "state": "absent" if cluster.is_removed else "present",
        }
        # Include tagged interfaces, because an interface may outlive its instance.
        marked = members.marked(found, cluster.name, snapshot.groups.group if snapshot.groups else None)
        interfaces = {*marked, *(key for key in found.interfaces if found.instance(key) in own)}
        return replace(AwsVipsRequest.of(options), own=interfaces, stays=cluster.is_guest)

    def _groups(self, snapshot: AwsSnapshot) -> Plan:
        plan = self._cluster_group(snapshot)
        if snapshot.groups:
            groups = snapshot.groups.port_groups(self._cluster.name, self._interfaces(snapshot.vpc))
            plan.include(plan_port_groups(self._cluster, groups, plan.result.get("joining", ())))
        return plan

    def _cluster_group(self, snapshot: AwsSnapshot) -> Plan:
        cluster = self._cluster
        groups = snapshot.groups
        if groups and cluster.settings["security"]:
            rules = parse_rules(cluster.rules)
            return groups.plan(
                security_group.SecurityGroupRequest(
                    self._group_name, cluster.name, not cluster.is_removed, rules, self._primary_interfaces
                )
            )
        if groups and (group := groups.group) and group.mark and group.mark.cluster == cluster.name:
            return Plan(notes=[f"The security group {group.name} ({group.id}) stays: cloudvip_aws_security is false."])
        return Plan()


def _predicted(found: Object) -> Object:
    """Return a VIP's objects with `allocation_id` set only if the nodes move the Elastic IP, as for a routed VIP.

    An Elastic IP that is not allocated yet gets a placeholder ID.
    """
    return {**found, "allocation_id": found["allocation_id"] or permissions.PREDICTED if found["anchors"] else None}


def _misplaced(cluster: ClusterSpec) -> Iterator[str]:
    for vip in (vip for group in cluster.model["groups"] for vip in group["vips"] if "routed_to" in vip):
        if ":" not in vip["address"] and vip["prefix"] != 32:
            yield (
                f"cloudvip_vips ({vip['name']}).address = '{vip['address']}/{vip['prefix']}': expected an address in a "
                "subnet that all nodes are in, or one outside of the VPC's ranges with /32"
            )
