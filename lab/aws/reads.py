# SPDX-License-Identifier: GPL-3.0-or-later
"""The read-only EC2 actions. Each reads a slightly outdated copy of the account, to emulate eventual consistency."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from fnmatch import fnmatchcase
from typing import Any

from lab.aws import bystanders
from lab.aws.account import ADDRESSES, INSTANCE_TYPE, LOCAL_ZONE, OWNER, TYPE_WITH_STORE, Account, border_group
from lab.aws.wire import AwsError, Object
from lab.topology import REGION

# Maps the name of a filter to the dotted path of the field that it compares.
_FILTERS = {
    "addresses.private-ip-address": "PrivateIpAddresses.PrivateIpAddress",
    "allocation-id": "AllocationId",
    "association.subnet-id": "Associations.SubnetId",
    "attachment.instance-id": "Attachment.InstanceId",
    "domain": "Domain",
    "group-id": "Groups.GroupId",
    "group-name": "GroupName",
    "instance-id": "InstanceId",
    "instance-type": "InstanceType",
    "mac-address": "MacAddress",
    "network-interface-id": "NetworkInterfaceId",
    "route-table-id": "RouteTableId",
    "state": "State",
    "subnet-id": "SubnetId",
    "tag-key": "Tags.Key",
    "vpc-id": "VpcId",
    "zone-name": "ZoneName",
}


# Overrides of _FILTERS for kinds of objects that keep the field under another path.
_OF_KIND = {("vol", "attachment.instance-id"): "Attachments.InstanceId", ("eni", "tag-key"): "TagSet.Key"}


def _values(found: Any, path: list[str]) -> list[Any]:
    if isinstance(found, list):
        return [value for each in found for value in _values(each, path)]
    return _values(found.get(path[0], []), path[1:]) if path else [found]


def _chosen(account: Account, objects: Iterable[Object], asked: Object, kind: str = "", key: str = "") -> list[Object]:
    """Return the objects that match the request's filters and list of IDs. Raises AwsError."""
    named = [account.get(kind, each)[key] for each in asked.get(f"{key}s", ())]
    chosen = [each for each in objects if not named or each[key] in named]
    for wanted in asked.get("Filters", ()):
        if wanted["Name"] not in _FILTERS:
            raise AwsError("InvalidParameterValue", f"The filter '{wanted['Name']}' is invalid")
        path = _OF_KIND.get((kind, wanted["Name"]), _FILTERS[wanted["Name"]]).split(".")
        chosen = [e for e in chosen if any(fnmatchcase(v, w) for v in _values(e, path) for w in wanted["Values"])]
    # EC2 omits an empty list of tags for several kinds of objects.
    return [{key: value for key, value in each.items() if (key, value) != ("Tags", [])} for each in chosen]


def _interface(account: Account, found: Object) -> Object:
    addresses = account.addresses[found["NetworkInterfaceId"]]
    # An `Association` on the interface itself means an auto-assigned public address, not an Elastic IP.
    public = {addresses[0]: {"Association": found["Association"]}} if "Association" in found else {}
    for each in (each for each in account.all("eipalloc") if "AssociationId" in each):
        public[each["PrivateIpAddress"]] = {"Association": {"PublicIp": each["PublicIp"], "IpOwnerId": OWNER}}
    listed = [{"PrivateIpAddress": each, "Primary": each == addresses[0], **public.get(each, {})} for each in addresses]
    described = {key: value for key, value in found.items() if key != "Tags"}
    described["Status"] = "in-use" if "Attachment" in found else "available"
    return {**described, **public.get(addresses[0], {}), "PrivateIpAddresses": listed}


def _interfaces(account: Account, asked: Object) -> Object:
    found = ({**_interface(account, each), "TagSet": each.get("Tags", [])} for each in account.all("eni"))
    return {"NetworkInterfaces": _chosen(account, [*found, *bystanders.INTERFACES], asked, "eni", "NetworkInterfaceId")}


def _instances(account: Account, asked: Object) -> Object:
    def described(found: Object) -> Object:
        own = [each for each in account.all("eni") if each["Attachment"]["InstanceId"] == found["InstanceId"]]
        inside = [
            {**_interface(account, e), "Attachment": {"DeviceIndex": e["Attachment"]["DeviceIndex"]}} for e in own
        ]
        return {**{key: value for key, value in found.items() if key != "DisableApiStop"}, "NetworkInterfaces": inside}

    chosen = _chosen(account, account.all("i"), asked, "i", "InstanceId")
    return {"Reservations": [{"OwnerId": OWNER, "Instances": [described(each)]} for each in chosen]}


def _tables(account: Account, asked: Object) -> Object:
    def described(route: Object) -> Object:
        if "NetworkInterfaceId" not in route:
            return {**route, "State": "active"}
        if route["NetworkInterfaceId"] not in account.objects:
            return {**route, "State": "blackhole"}
        instance = account.instance_of(route["NetworkInterfaceId"])
        is_up = account.objects[instance]["State"]["Name"] == "running"
        return {**route, "InstanceId": instance, "State": "active" if is_up else "blackhole"}

    chosen = _chosen(account, account.all("rtb"), asked, "rtb", "RouteTableId")
    return {"RouteTables": [{**t, "Routes": list(map(described, [*bystanders.ROUTES, *t["Routes"]]))} for t in chosen]}


def _elastic_ips(account: Account, asked: Object) -> Object:
    found = [
        {**each, **({"NetworkInterfaceId": account.owner(each["PrivateIpAddress"])} if "AssociationId" in each else {})}
        for each in account.all("eipalloc")
    ]
    return {"Addresses": _chosen(account, [*bystanders.ELASTIC_IPS, *found], asked, "eipalloc", "AllocationId")}


def _profiles(account: Account, asked: Object) -> Object:
    found = [
        {
            "AssociationId": f"iip-assoc-{instance[2:]}",
            "InstanceId": instance,
            "IamInstanceProfile": {"Arn": f"arn:aws:iam::{OWNER}:instance-profile/{profile}"},
            "State": "associated",
        }
        for instance, profile in account.instance_profiles.items()
    ]
    return {"IamInstanceProfileAssociations": _chosen(account, found, asked)}


def _reservations(account: Account, asked: Object) -> Object:
    found = (each for each in account.all("scr") if each["SubnetId"] == asked["SubnetId"])
    return {"SubnetIpv4CidrReservations": _chosen(account, found, asked), "SubnetIpv6CidrReservations": []}


def _plain(name: str, kind: str, key: str, others: Sequence[Object] = ()) -> Callable[[Account, Object], Object]:
    return lambda account, asked: {name: _chosen(account, [*account.all(kind), *others], asked, kind, key)}


def _quotas(account: Account, _: Object) -> Object:
    values = [{"AttributeValue": str(account.most_groups)}]
    return {
        "AccountAttributes": [{"AttributeName": "vpc-max-security-groups-per-interface", "AttributeValues": values}]
    }


_ZONES = [{"ZoneName": zone, "NetworkBorderGroup": border_group(zone)} for zone in (f"{REGION}a", LOCAL_ZONE)]
_TYPES = [
    {
        "InstanceType": name,
        "InstanceStorageSupported": name == TYPE_WITH_STORE,
        "NetworkInfo": {"Ipv4AddressesPerInterface": ADDRESSES},
    }
    for name in (INSTANCE_TYPE, TYPE_WITH_STORE)
]

READS: Mapping[str, Callable[[Account, Object], Object]] = {
    "DescribeAccountAttributes": _quotas,
    "DescribeAddresses": _elastic_ips,
    "DescribeAvailabilityZones": lambda account, asked: {"AvailabilityZones": _chosen(account, _ZONES, asked)},
    "DescribeIamInstanceProfileAssociations": _profiles,
    "DescribeInstanceAttribute": lambda account, asked: {
        "DisableApiStop": {"Value": account.get("i", asked["InstanceId"]).get("DisableApiStop", False)}
    },
    "DescribeInstanceTypes": lambda account, asked: {"InstanceTypes": _chosen(account, _TYPES, asked)},
    "DescribeInstances": _instances,
    "DescribeNetworkInterfaces": _interfaces,
    "DescribeRouteTables": _tables,
    "DescribeSecurityGroups": _plain("SecurityGroups", "sg", "GroupId", bystanders.GROUPS),
    "DescribeSpotInstanceRequests": _plain("SpotInstanceRequests", "sir", "SpotInstanceRequestId"),
    "DescribeSubnets": _plain("Subnets", "subnet", "SubnetId", bystanders.SUBNETS),
    "DescribeVolumes": _plain("Volumes", "vol", "VolumeId"),
    "DescribeVpcEndpoints": _plain("VpcEndpoints", "vpce", "VpcEndpointId", bystanders.ENDPOINTS),
    "DescribeVpcs": _plain("Vpcs", "vpc", "VpcId"),
    "GetSubnetCidrReservations": _reservations,
}
