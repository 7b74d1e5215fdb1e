# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Read whether instances can be stopped, what they lose by it, and what starting them again needs."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from typing import TypedDict, TypeVar

from .._cloud_errors import CloudError
from .session import Aws, Object, permitted, tags_of
from .vpc import table_of

T = TypeVar("T")

_FLEET_TAGS = {"aws:ec2spot:fleet-request-id", "aws:ec2:fleet-id"}


class Stop(TypedDict):
    """What a stop means for one instance. The module `aws_stop_info` describes the keys."""

    obstacles: list[str]
    type: str
    instance_store: bool
    lost_address: str | None
    needs_address: bool
    second_elastic_ip: bool
    interfaces: int
    disk_keys: list[str]


class Reader:
    """Reads with whatever the controller may. `denied` lists the actions that it may not."""

    def __init__(self, aws: Aws) -> None:
        self._aws = aws
        self.denied: set[str] = set()

    def _try(self, action: str, read: Callable[[], T]) -> T | None:
        if (found := permitted(read)) is None:
            self.denied.add(action)
        return found

    def _find(self, kind: str, name: str, *values: str) -> list[Object]:
        return self._try(f"ec2:Describe{kind}", lambda: self._aws.find(kind, {name: values})) or []

    def stops(self, ids: Sequence[str]) -> dict[str, Stop]:
        """Return what a stop means for each of these instances that exists."""
        instances = [each for each in self._aws.instances({"instance-id": ids}) if each.get("NetworkInterfaces")]
        types = self._aws.find("InstanceTypes", {"instance-type": [each["InstanceType"] for each in instances]})
        with_store = {each["InstanceType"] for each in types if each.get("InstanceStorageSupported")}
        volumes = self._find("Volumes", "attachment.instance-id", *ids)
        keys = set(filter(self._needs_grant, {each["KmsKeyId"] for each in volumes if each.get("KmsKeyId")}))
        stops = {}
        for found in instances:
            own = [each for each in volumes if any(a["InstanceId"] == found["InstanceId"] for a in each["Attachments"])]
            first = min(found["NetworkInterfaces"], key=lambda each: each["Attachment"]["DeviceIndex"])
            link = first.get("Association", {})
            lost = link["PublicIp"] if link.get("IpOwnerId") == "amazon" else None
            stops[found["InstanceId"]] = Stop(
                obstacles=list(self.obstacles(found)),
                type=found["InstanceType"],
                instance_store=found["InstanceType"] in with_store,
                lost_address=lost,
                needs_address=bool(lost) and self._reaches_ec2_by_the_internet(first),
                second_elastic_ip=any("Association" in a and not a["Primary"] for a in first["PrivateIpAddresses"]),
                interfaces=len(found["NetworkInterfaces"]),
                disk_keys=sorted(keys & {each.get("KmsKeyId") for each in own}),
            )
        return stops

    def obstacles(self, found: Object) -> Iterator[str]:
        """Yield why fencing could not stop an instance."""
        action, asked = (
            "ec2:DescribeInstanceAttribute",
            {"InstanceId": found["InstanceId"], "Attribute": "disableApiStop"},
        )
        protection = self._try(action, lambda: self._aws.call(action, asked))
        if protection and protection["DisableApiStop"]["Value"]:
            yield "has stop protection"
        if found["RootDeviceType"] != "ebs":
            yield "has its root on an instance store"
        if "aws:autoscaling:groupName" in tags_of(found):
            yield "is in an Auto Scaling group, which would replace it"
        if found.get("InstanceLifecycle") != "spot":
            return
        requests = self._find("SpotInstanceRequests", "instance-id", found["InstanceId"])
        if _FLEET_TAGS & tags_of(found).keys() or any(each.get("LaunchGroup") for each in requests):
            yield "is a Spot instance in a fleet or a launch group"
        elif any(each["Type"] != "persistent" for each in requests):
            yield "is a Spot instance whose request is not persistent"

    def _needs_grant(self, key: str) -> bool:
        """Everybody may use the key that AWS manages. One that cannot be read may be a customer's."""
        try:
            return bool(self._aws.send("kms:DescribeKey", {"KeyId": key})["KeyMetadata"]["KeyManager"] != "AWS")
        except CloudError:
            # The controller may also have no way to KMS.
            return True

    def _reaches_ec2_by_the_internet(self, interface: Object) -> bool:
        endpoints = self._find("VpcEndpoints", "vpc-id", interface["VpcId"])
        if any(each["ServiceName"].endswith(".ec2") and each.get("PrivateDnsEnabled") for each in endpoints):
            return False
        tables = self._aws.find("RouteTables", {"vpc-id": [interface["VpcId"]]})
        routes = table_of(tables, interface["SubnetId"])["Routes"]
        return any(
            r.get("DestinationCidrBlock") == "0.0.0.0/0" and r.get("GatewayId", "")[:4] == "igw-" for r in routes
        )
