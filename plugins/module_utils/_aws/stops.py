# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Check whether the nodes can safely be stopped.

Fencing stops a node without warning, even after a network partition.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import NamedTuple, TypeVar

from .._cloud.cluster import ClusterSpec
from .._cloud_errors import ApiError
from .._response import ApiResponse
from .session import AwsSession, Object, none_if_denied, tags_of, with_tags
from .vpc import Vpc

T = TypeVar("T")

_FLEET_TAGS = {"aws:ec2spot:fleet-request-id", "aws:ec2:fleet-id"}


class Findings(NamedTuple):
    """The results of the node checks. `disk_keys` are the KMS keys on which starting a fenced node needs a grant."""

    problems: list[str]
    warnings: list[str]
    disk_keys: list[str]


class StopChecker:
    """Makes the optional reads for the node checks, and collects in `denied` the actions that AWS denied."""

    def __init__(self, aws: AwsSession) -> None:
        self._aws = aws
        self.denied: set[str] = set()

    def _try(self, action: str, read: Callable[[], T]) -> T | None:
        if (found := none_if_denied(read)) is None:
            self.denied.add(action)
        return found

    def _find(self, kind: str, name: str, value: str) -> list[ApiResponse]:
        return self._try(f"ec2:Describe{kind}", lambda: self._aws.find(kind, {name: [value]})) or []

    def obstacles(self, found: Object) -> Iterator[str]:
        """Yield the reasons why fencing could not stop an instance."""
        action = "ec2:DescribeInstanceAttribute"
        parameters = {"InstanceId": found["InstanceId"], "Attribute": "disableApiStop"}
        protection = self._try(action, lambda: self._aws.call(action, parameters))
        if protection is not None and protection["DisableApiStop"]["Value"]:
            yield "has stop protection"
        if (root := found["RootDeviceType"]) != "ebs":
            yield (
                "has its root on an instance store" if root == "instance-store" else f"has a root device of type {root}"
            )
        if "aws:autoscaling:groupName" in tags_of(found):
            yield "is in an Auto Scaling group, which would replace it"
        if found.get("InstanceLifecycle") != "spot":
            return
        requests = self._find("SpotInstanceRequests", "instance-id", found["InstanceId"])
        if _FLEET_TAGS & tags_of(found).keys() or any(each.get("LaunchGroup") for each in requests):
            yield "is a Spot instance in a fleet or a launch group"
        elif any(each["Type"] != "persistent" for each in requests):
            yield "is a Spot instance whose request is not persistent"

    def has_instance_store(self, found: Object) -> bool:
        """Return whether an instance has instance store volumes, which a stop erases."""
        types = self._find("InstanceTypes", "instance-type", found["InstanceType"])
        return any(each["InstanceStorageSupported"] for each in types)

    def disk_keys(self, found: Object) -> list[str]:
        """Return the customer-managed KMS keys that encrypt an instance's volumes."""
        volumes = self._find("Volumes", "attachment.instance-id", found["InstanceId"])
        keys = {each["KmsKeyId"] for each in volumes if "KmsKeyId" in each or each["Encrypted"]}
        return sorted(filter(self._needs_grant, keys))

    def _needs_grant(self, key: str) -> bool:
        """Return whether a KMS key needs a grant. An AWS-managed key does not; an unreadable key is assumed to."""
        try:
            return bool(self._aws.send("kms:DescribeKey", {"KeyId": key})["KeyMetadata"]["KeyManager"] != "AWS")
        except ApiError:
            # Catch more than "access denied": the controller may also be unable to reach KMS.
            return True

    def needs_public_address(self, vpc: Vpc, interface: str) -> bool:
        """Return whether an interface reaches the EC2 API through the internet gateway, and not a VPC endpoint."""
        default = vpc.route(vpc.table_of(interface), "0.0.0.0/0")
        if default is None or not default.get("GatewayId", "").startswith("igw-"):
            return False
        endpoints = self._find("VpcEndpoints", "vpc-id", vpc.id)
        # An endpoint for a resource or a service network has no ServiceName.
        return not any(
            each.get("ServiceName", "").endswith(".ec2") and each.get("PrivateDnsEnabled") for each in endpoints
        )


def check_stop_safety(aws: AwsSession, cluster: ClusterSpec, vpc: Vpc) -> Findings:
    """Return errors and warnings about the effects of stopping the nodes, and the KMS keys needed to restart them."""
    checker = StopChecker(aws)
    found = Findings([], [], [])
    is_fenced = cluster.model["fencing"] == "aws"
    for node in cluster.nodes:
        first = vpc.interfaces[node.interfaces[0].id]
        # In a Wavelength Zone, the association has a carrier IP in place of a public one.
        if (link := first.get("Association")) is None or "CarrierIp" in link or link["IpOwnerId"] != "amazon":
            continue
        count = sum(vpc.instance(each) == node.instance_id for each in vpc.interfaces)
        why = _why_no_new_address(first, count, any(vip.public_ip for vip in cluster.wanted))
        if why and not cluster.settings["node_endpoint"] and checker.needs_public_address(vpc, node.interfaces[0].id):
            (found.problems if is_fenced else found.warnings).append(
                f"A stop releases {link['PublicIp']}, the public address by which {node.name} reaches EC2, and an "
                f"instance with {why} gets no new one. It could then take no VIP. Give each node an Elastic IP of its "
                "own, or the VPC an endpoint for EC2. If the nodes reach EC2 by another route, set "
                "cloudvip_aws_node_endpoint"
            )
        elif is_fenced:
            found.warnings.append(
                f"Fencing releases {link['PublicIp']}, the public address of {node.name}. If the inventory or anything "
                "else names that address, give the node an Elastic IP of its own."
            )
    names = {node.instance_id: node.name for node in cluster.nodes if is_fenced}
    for instance in with_tags(aws.instances, {"instance-id": names}, keys=["aws:*"]):
        _check_fencing(found, checker, cluster, names[instance["InstanceId"]], instance)
    if is_fenced and checker.denied:
        found.warnings.append(
            f"Permit the controller {', '.join(sorted(checker.denied))}. Without that, the run cannot tell whether "
            "fencing could stop the nodes and start them again."
        )
    problems = [f"cloudvip_fencing = 'aws': {problem}" for problem in found.problems]
    return Findings(problems, found.warnings, sorted(set(found.disk_keys)))


def _why_no_new_address(first: Object, interfaces: int, has_elastic_vip: bool) -> str:
    if interfaces > 1:
        return "a second interface"
    has_another = any("Association" in each and not each["Primary"] for each in first["PrivateIpAddresses"])
    return "an Elastic IP on a secondary address" if has_elastic_vip or has_another else ""


def _check_fencing(found: Findings, checker: StopChecker, cluster: ClusterSpec, node: str, instance: Object) -> None:
    for obstacle in checker.obstacles(instance):
        found.problems.append(
            f"{node} {obstacle}: expected an instance that can be stopped. Change that, or do without fencing"
        )
    if not cluster.settings["disposable_instance_store"] and checker.has_instance_store(instance):
        found.problems.append(
            f"A stop erases the instance store of {node}, the local disks of its type {instance['InstanceType']}. "
            "Choose a type without one, or set cloudvip_aws_disposable_instance_store: true if its data may be lost"
        )
    keys = checker.disk_keys(instance)
    found.disk_keys.extend(keys)
    if keys and not cluster.settings["iam"]:
        found.warnings.append(
            f"{node} stays off after fencing unless the other nodes' role permits kms:CreateGrant on "
            f"{', '.join(keys)}, with which its disks are encrypted. cloudvip_aws_iam is false, so grant that yourself."
        )
