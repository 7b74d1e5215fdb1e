# SPDX-License-Identifier: GPL-3.0-or-later
"""The objects of an emulated AWS account in EC2's format, and their earlier versions for stale reads."""

from __future__ import annotations

import copy
import hashlib
import time
from collections import deque
from dataclasses import dataclass, field
from ipaddress import IPv4Network

from lab import permissions
from lab.aws.wire import AwsError, Object
from lab.topology import REGION, Topology

OWNER = "123456789012"
INSTANCE_TYPE = "m6i.4xlarge"
ADDRESSES = 30
# The same instance type with an instance store (local disks).
TYPE_WITH_STORE = "m6id.4xlarge"
# The name of an AWS Local Zone. It has its own network border group, so the region's Elastic IPs do not work in it.
LOCAL_ZONE = f"{REGION}-far-1a"
# Maps the prefix of an ID to the resource type in its ARN and to the error code for an unknown ID.
KINDS = {
    "eipalloc": ("elastic-ip", "InvalidAllocationID.NotFound"),
    "eni": ("network-interface", "InvalidNetworkInterfaceID.NotFound"),
    "i": ("instance", "InvalidInstanceID.NotFound"),
    "rtb": ("route-table", "InvalidRouteTableID.NotFound"),
    "scr": ("subnet-cidr-reservation", "InvalidSubnetCidrReservationID.NotFound"),
    "sg": ("security-group", "InvalidGroup.NotFound"),
    "sir": ("spot-instances-request", "InvalidSpotInstanceRequestID.NotFound"),
    "subnet": ("subnet", "InvalidSubnetID.NotFound"),
    "vol": ("volume", "InvalidVolume.NotFound"),
    "vpc": ("vpc", "InvalidVpcID.NotFound"),
    "vpce": ("vpc-endpoint", "InvalidVpcEndpointId.NotFound"),
}


def stable_id(kind: str, name: str) -> str:
    """Derive an ID from a name. The ID is the same in every lab, so that an inventory can contain it."""
    return f"{kind}-0{hashlib.sha256(f'{kind}/{name}'.encode()).hexdigest()[:16]}"


def arn(identifier: str) -> str:
    return f"arn:aws:ec2:{REGION}:{OWNER}:{KINDS[identifier.partition('-')[0]][0]}/{identifier}"


VPC = stable_id("vpc", "lab")
GATEWAY = stable_id("igw", "lab")


@dataclass
class Account:
    """The state of an emulated AWS account.

    addresses: the private addresses of each interface, the primary one first.
    roles: the tags and policies of each IAM role, by name.
    granted: patterns of the actions that the controller may call, unless they also match a pattern in `denied`.
    keys: the manager of each KMS key.
    most_groups: the quota of security groups per interface.
    released: released public addresses, which are never allocated again.
    """

    objects: dict[str, Object] = field(default_factory=dict)
    addresses: dict[str, list[str]] = field(default_factory=dict)
    roles: dict[str, Object] = field(default_factory=dict)
    profiles: dict[str, list[str]] = field(default_factory=dict)
    profile_tags: dict[str, list[Object]] = field(default_factory=dict)
    instance_profiles: dict[str, str] = field(default_factory=dict)
    granted: tuple[str, ...] = permissions.everything(permissions.AWS)
    denied: list[str] = field(default_factory=list)
    keys: dict[str, str] = field(default_factory=dict)
    most_groups: int = 5
    released: set[str] = field(default_factory=set, compare=False)

    def all(self, kind: str) -> list[Object]:
        return [found for key, found in self.objects.items() if key.startswith(f"{kind}-")]

    def get(self, kind: str, identifier: str) -> Object:
        """Return the object with this ID. Raises AwsError if there is none of this kind."""
        if not identifier.startswith(f"{kind}-") or identifier not in self.objects:
            raise AwsError(KINDS[kind][1], f"The ID '{identifier}' does not exist")
        return self.objects[identifier]

    def owner(self, address: str) -> str | None:
        """Return the ID of the interface that has a private address."""
        return next((interface for interface, own in self.addresses.items() if address in own), None)

    def subnet(self, identifier: str) -> IPv4Network:
        return IPv4Network(self.get("subnet", identifier)["CidrBlock"])

    def require_own(self, kind: str, identifier: str) -> None:
        """Raise AwsError for an object of another account: in a shared VPC, only its owner may change it."""
        if self.get(kind, identifier).get("OwnerId", OWNER) != OWNER:
            raise AwsError("UnauthorizedOperation", f"You are not the owner of {identifier}.", 403)

    def instance_of(self, interface: str) -> str:
        return str(self.objects[interface]["Attachment"]["InstanceId"])

    @property
    def ranges(self) -> list[IPv4Network]:
        return [IPv4Network(each["CidrBlock"]) for each in self.objects[VPC]["CidrBlockAssociationSet"]]


def create_account(shape: Topology) -> Account:
    """Create the account for a topology.

    Each subnet gets a route table and a security group named after it. Subnets with nodes get a route to the internet
    gateway.
    """
    account = Account()
    inside = [subnet for subnet in shape.subnets if not subnet.outside]
    ranges = [str(each) for each in shape.cidrs if any(subnet.cidr.subnet_of(each) for subnet in inside)]
    local = [{"DestinationCidrBlock": each, "GatewayId": "local"} for each in ranges]
    objects = account.objects
    objects[VPC] = {"VpcId": VPC, "CidrBlock": ranges[0], "CidrBlockAssociationSet": [{"CidrBlock": r} for r in ranges]}
    for subnet in inside:
        key, table, group = (stable_id(kind, subnet.name) for kind in ("subnet", "rtb", "sg"))
        is_public = any(vnic.subnet == subnet.name for node in shape.nodes for vnic in node.vnics)
        routes = [*local, {"DestinationCidrBlock": "0.0.0.0/0", "GatewayId": GATEWAY}] if is_public else local
        links = [{"SubnetId": key, "RouteTableId": table, "Main": False}]
        named = {"VpcId": VPC, "OwnerId": OWNER, "Tags": [{"Key": "Name", "Value": subnet.name}]}
        objects[key] = {"SubnetId": key, "CidrBlock": str(subnet.cidr), **named}
        objects[key] |= {"SubnetArn": arn(key), "AvailabilityZone": f"{REGION}a"}
        objects[table] = {"RouteTableId": table, "Routes": copy.deepcopy(routes), "Associations": links, **named}
        rules = [
            {
                "IpProtocol": {"all": "-1", "1": "icmp", "6": "tcp", "17": "udp"}.get(rule.protocol, rule.protocol),
                "IpRanges": [{"CidrIp": str(rule.peer)}],
                **(dict(zip(("FromPort", "ToPort"), rule.ports, strict=True)) if rule.ports else {}),
            }
            for rule in subnet.group_rules
        ]
        objects[group] = new_group(group, subnet.name) | {"IpPermissions": rules}
    for instance in shape.instances:
        key = stable_id("i", instance.name)
        if shape.subnet(instance.vnics[0].subnet).outside:
            continue
        objects[key] = {
            "InstanceId": key,
            "InstanceType": INSTANCE_TYPE,
            "RootDeviceType": "ebs",
            "State": {"Name": "running"},
            "Placement": {"AvailabilityZone": REGION + chr(ord("a") + int(instance.availability_domain[-1]) - 1)},
            "Tags": [{"Key": "Name", "Value": instance.name}],
        }
        for index, vnic in enumerate(instance.vnics):
            interface = stable_id("eni", f"{instance.name}/{vnic.interface}")
            account.addresses[interface] = [str(vnic.address)]
            objects[interface] = {
                "NetworkInterfaceId": interface,
                "VpcId": VPC,
                "OwnerId": OWNER,
                "SubnetId": stable_id("subnet", vnic.subnet),
                "MacAddress": vnic.mac,
                "PrivateIpAddress": str(vnic.address),
                "SourceDestCheck": True,
                "Groups": [{"GroupId": stable_id("sg", vnic.subnet)}],
                "Attachment": {"InstanceId": key, "DeviceIndex": index},
            }
    return account


def border_group(zone: str) -> str:
    return zone[:-1]


def new_group(key: str, name: str) -> Object:
    """Return a security group with AWS's default rules: no ingress, and all egress."""
    everything = [{"IpProtocol": "-1", "IpRanges": [{"CidrIp": "0.0.0.0/0"}]}]
    return {"GroupId": key, "GroupName": name, "VpcId": VPC, "IpPermissions": [], "IpPermissionsEgress": everything}


class History:
    """The emulated account's current state, and a copy from after each change, which is used to serve stale reads."""

    def __init__(self, account: Account) -> None:
        self.now = account
        self._copies = deque([(0.0, copy.deepcopy(account))], maxlen=2000)

    def keep(self) -> Account:
        """Store and return a copy of the account, for stale reads and rollbacks. Call this after each change."""
        self._copies.append((time.monotonic(), copy.deepcopy(self.now)))
        return self._copies[-1][1]

    def undo(self) -> None:
        """Roll the account back to the copy that was stored after the last successful change."""
        self.now = copy.deepcopy(self._copies[-1][1])

    def ago(self, seconds: float) -> Account:
        then = time.monotonic() - seconds
        return next((account for at, account in reversed(self._copies) if at <= then), self._copies[0][1])
