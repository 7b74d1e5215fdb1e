# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Plan all of a cluster's objects in AWS."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from typing import NamedTuple

from .._cloud import security_group
from .._cloud.cluster import Cluster
from .._cloud.steps import Plan
from .._cloud_errors import PlanError
from . import anchors, members, network_files, permissions, policy, stops, vips, vpc
from .request import Request
from .security_group import SecurityGroups, parse_rules
from .session import Aws, Object, permitted

# IAM's maximum length of a role name.
_LONGEST = 64


class Seen(NamedTuple):
    """A snapshot of the cluster's objects in AWS. `groups` is None if unreadable, and `iam` if IAM is not managed.

    :param members: the IDs of the instances that tags or policies record as the cluster's nodes
    """

    vpc: vpc.Vpc
    groups: SecurityGroups | None
    iam: policy.Seen | None
    members: set[str]


class AwsProvider:
    """The implementation of `Provider` for AWS.

    :param files: the `address_files` that the module `ec2_facts` returns, by interface ID
    """

    def __init__(self, aws: Aws, cluster: Cluster, files: Mapping[str, network_files.Files]) -> None:
        self._files = files
        self._aws, self._cluster, self.patience = aws, cluster, aws.patience
        self._firsts = [node.interfaces[0].id for node in cluster.nodes]
        self._instances = [node.instance_id for node in cluster.nodes]
        self._group_name = f"cloudvip-{cluster.name}"
        self._unused: Seen | None = None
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

    def _read(self) -> Seen:
        aws, cluster = self._aws, self._cluster
        found = vpc.read(aws, [each.id for node in cluster.nodes for each in node.interfaces], cluster.is_removed)

        def read_groups() -> SecurityGroups:
            return SecurityGroups(aws, self._group_name, found.interfaces)

        groups = read_groups() if cluster.settings["security"] else permitted(read_groups)
        named = set(map(found.instance, members.marked(found, cluster.name, groups.group if groups else None))) - {""}
        iam = None
        if cluster.settings["iam"]:
            instances = {*self._instances, *cluster.former, *named}
            iam = policy.read(aws, self._policy_name(found), instances, members.roles(found, cluster.name))
            named.update(each for document in iam.policies.values() for each in policy.named_instances(document))
        return Seen(found, groups, iam, named)

    def members(self) -> Collection[str]:
        """Return the instances recorded as nodes. If version 0.2.0 recorded none, return the VIPs' holders."""
        seen = self._unused = self._read()
        return seen.members or set(members.holders(seen.vpc, self._cluster.name))

    def existing(self, instances: Collection[str]) -> Collection[str]:
        """Return the given instances that are neither terminated nor shutting down."""
        found = self._aws.instances({"instance-id": instances})
        return [each["InstanceId"] for each in found if each["State"]["Name"] not in ("shutting-down", "terminated")]

    def plan(self) -> Plan:
        """Return the plan.

        Its result also has each VIP's `objects`, the VPC's `ranges` and the policy's `statements`.
        """
        seen, self._unused = self._unused or self._read(), None
        aws, cluster, found, plan = self._aws, self._cluster, seen.vpc, Plan()
        own = {*self._instances, *cluster.former, *seen.members}
        request = self._request(seen, own)
        self._findings = self._findings or self._judge(found)
        of_vips = vips.plan_vips(aws, request, found)
        objects = {address: _predicted(each) for address, each in of_vips.result["vips"].items()}
        # The nodes need permission to move an unwanted route or Elastic IP until they have stopped managing it.
        existing = of_vips.result["existing"]
        statements, final = (
            permissions.statements(cluster, found.partition, [*objects.values(), *more], self._findings.disk_keys)
            for more in (existing.values(), [each for key, each in existing.items() if not request.governs(key)])
        )
        name, nodes = self._policy_name(found), [] if cluster.is_removed else self._instances
        of_iam, roles = Plan(), members.roles(found, cluster.name)
        if seen.iam:
            of_iam = policy.plan_policy(
                aws, policy.Request(name, cluster.name, nodes, statements, own, final), seen.iam
            )
            roles = set(of_iam.result["roles"]) - {name}
        firsts, staying = ([], []) if cluster.is_removed else (self._firsts, list(members.holders(found, cluster.name)))
        for part in (
            members.plan_members(aws, found, cluster.name, firsts, roles, staying),
            self._group(seen),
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

    def _judge(self, found: vpc.Vpc) -> stops.Findings:
        """Check whether the nodes survive a stop and a reboot. A run does not affect the result, so once is enough."""
        cluster, findings = self._cluster, stops.judge(self._aws, self._cluster, found)
        wanted = [vip.address for vip in cluster.wanted]
        ours = {*(vip.address for vip in cluster.vips), *vips.describe(cluster.name, found)}
        ours.update(anchors.marked(found, cluster.name).values())
        for node in cluster.nodes:
            for each in node.interfaces:
                files = self._files.get(each.id, {})
                others = [address for address in found.addresses(each.id) if address not in (each.address, *ours)]
                findings.problems.extend(network_files.problems(node.name, files, wanted, others))
                findings.warnings.extend(network_files.warnings(node.name, files, others))
        return findings

    def _request(self, seen: Seen, own: Collection[str]) -> Request:
        cluster, found = self._cluster, seen.vpc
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
            "interfaces": self._firsts,
            "vips": entries,
            "route_tables": cluster.settings["route_tables"],
            "forwarding": cluster.model["router"],
            "state": "absent" if cluster.is_removed else "present",
        }
        # Include tagged interfaces, because an interface may outlive its instance.
        marked = members.marked(found, cluster.name, seen.groups.group if seen.groups else None)
        return replace(
            Request.of(options), own={*marked, *(key for key in found.interfaces if found.instance(key) in own)}
        )

    def _group(self, seen: Seen) -> Plan:
        cluster, groups = self._cluster, seen.groups
        if groups and cluster.settings["security"]:
            rules = parse_rules(cluster.rules)
            return groups.plan(
                security_group.Request(self._group_name, cluster.name, not cluster.is_removed, rules, self._firsts)
            )
        if groups and (group := groups.group) and group.mark and group.mark.cluster == cluster.name:
            return Plan(notes=[f"The security group {group.name} ({group.id}) stays: cloudvip_aws_security is false."])
        return Plan()


def _predicted(found: Object) -> Object:
    """Return a VIP's objects with `allocation_id` set only if the nodes move the Elastic IP, as for a routed VIP.

    An Elastic IP that is not allocated yet gets a placeholder ID.
    """
    return {**found, "allocation_id": found["allocation_id"] or permissions.PREDICTED if found["anchors"] else None}


def _misplaced(cluster: Cluster) -> Iterator[str]:
    for vip in (vip for group in cluster.model["groups"] for vip in group["vips"] if "routed_to" in vip):
        if ":" not in vip["address"] and vip["prefix"] != 32:
            yield (
                f"cloudvip_vips ({vip['name']}).address = '{vip['address']}/{vip['prefix']}': expected an address in a "
                "subnet that all nodes are in, or one outside of the VPC's ranges with /32"
            )
