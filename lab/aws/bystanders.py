# SPDX-License-Identifier: GPL-3.0-or-later
"""EC2 objects that are unrelated to any cluster and lack commonly present fields, to test cloudvip's response parsing.

Every emulated account lists them, and they never change.
"""

from __future__ import annotations

from lab.aws.account import OWNER, VPC, arn, stable_id
from lab.aws.wire import Object
from lab.topology import REGION

_SUBNET, _GROUP, _PREFIXES = (stable_id(kind, "bystander") for kind in ("subnet", "sg", "pl"))
_OWNED = {"VpcId": VPC, "OwnerId": OWNER}


def _interface(name: str, **fields: object) -> Object:
    return {"NetworkInterfaceId": stable_id("eni", f"bystander/{name}"), "SubnetId": _SUBNET, **_OWNED, **fields}


SUBNETS = [
    {"SubnetId": _SUBNET, "SubnetArn": arn(_SUBNET), "AvailabilityZone": f"{REGION}a", "Ipv6Native": True, **_OWNED}
]
INTERFACES = [
    _interface("ipv6", Status="available", Ipv6Address="2001:db8::10", PrivateIpAddresses=[], TagSet=[], Groups=[]),
    _interface(
        "efa",
        InterfaceType="efa-only",
        Status="in-use",
        Attachment={"InstanceId": stable_id("i", "bystander")},
        Groups=[{"GroupId": _GROUP}],
        TagSet=[{"Key": "team", "Value": ""}],
    ),
    _interface(
        "managed",
        InterfaceType="network_load_balancer",
        Status="in-use",
        RequesterManaged=True,
        Attachment={"InstanceOwnerId": "amazon-aws"},
    ),
]
# Routes without an IPv4 destination, which are added to every route table to test cloudvip's response parsing.
ROUTES = [
    {"DestinationPrefixListId": _PREFIXES, "GatewayId": stable_id("vpce", "bystander")},
    {"DestinationIpv6CidrBlock": "::/0", "EgressOnlyInternetGatewayId": stable_id("eigw", "bystander")},
]
GROUPS = [
    {
        "GroupId": _GROUP,
        "GroupName": "bystander",
        "IpPermissions": [{"IpProtocol": "icmpv6", "PrefixListIds": [{"PrefixListId": _PREFIXES}]}],
        "IpPermissionsEgress": [],
        **_OWNED,
    }
]
# An address in a Wavelength Zone has no PublicIp.
ELASTIC_IPS = [{"AllocationId": stable_id("eipalloc", "bystander"), "CarrierIp": "192.0.2.250", "Domain": "vpc"}]
# A VPC endpoint of the type Resource has no ServiceName.
ENDPOINTS = [{"VpcEndpointId": stable_id("vpce", "resource"), "VpcEndpointType": "Resource", **_OWNED}]
_ALL = (*SUBNETS, *INTERFACES, *ROUTES, *GROUPS, *ELASTIC_IPS, *ENDPOINTS)


def omitted_from(answer: Object) -> Object:
    """Return an EC2 response without the unrelated test objects that this module adds to every account."""

    def kept(listed: list[object]) -> list[object]:
        own = (e for e in listed if not (isinstance(e, dict) and any(other.items() <= e.items() for other in _ALL)))
        return [omitted_from(each) if isinstance(each, dict) else each for each in own]

    return {key: kept(value) if isinstance(value, list) else value for key, value in answer.items()}
