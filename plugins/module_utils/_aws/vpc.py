# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""What the VPC of a cluster has."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from ipaddress import IPv4Network, ip_address

from .._cloud_errors import PlanError
from .request import Vip
from .session import Aws, Object, permitted, require, tags_of

_MOST_TAGS = 50


@dataclass(frozen=True)
class Vpc:
    """Objects as EC2 describes them, most by their IDs.

    :param account: that of the nodes. In a shared VPC, another one owns the subnets and the tables
    :param interfaces: all of the VPC
    :param room: how many addresses each interface of a node can have
    :param border_groups: by zone, where its Elastic IPs come from; empty if the controller may not read that
    """

    id: str
    account: str
    ranges: Sequence[IPv4Network]
    subnets: Mapping[str, Object]
    reservations: Mapping[str, Object]
    interfaces: Mapping[str, Object]
    tables: Mapping[str, Object]
    elastic_ips: Mapping[str, Object]
    room: Mapping[str, int]
    border_groups: Mapping[str, str]

    @property
    def networks(self) -> dict[str, IPv4Network]:
        """The range of each subnet."""
        return {key: IPv4Network(each["CidrBlock"]) for key, each in self.subnets.items() if "CidrBlock" in each}

    @property
    def partition(self) -> str:
        """The part of AWS that it is in, as an ARN names that."""
        return str(next(iter(self.subnets.values()))["SubnetArn"].split(":")[1])

    def tags(self, key: str) -> dict[str, str]:
        """Return the tags of an object."""
        kinds = (self.reservations, self.interfaces, self.tables, self.elastic_ips)
        return next((tags_of(kind[key]) for kind in kinds if key in kind), {})

    def too_many_tags(self, key: str, new: Iterable[str], what: str) -> Iterator[str]:
        """Yield a problem if an object has no room for the tags that mark `what`. AWS's own tags do not count."""
        count = sum(not tag.startswith("aws:") for tag in {*self.tags(key), *new})
        if count > _MOST_TAGS:
            yield f"{key} would have {count} tags, one for each {what}: AWS permits {_MOST_TAGS}"

    def subnet_of(self, vip: Vip) -> str | None:
        """Return the subnet of a VIP that is a secondary address."""
        subnet: str = self.interfaces[vip.interfaces[0]]["SubnetId"]
        return subnet if ip_address(vip.address) in IPv4Network(self.subnets[subnet]["CidrBlock"]) else None

    def addresses(self, interface: str) -> list[str]:
        """Return the private addresses of an interface."""
        return [each["PrivateIpAddress"] for each in self.interfaces.get(interface, {}).get("PrivateIpAddresses", ())]

    def is_primary(self, address: str) -> bool:
        """Tell whether an address is an interface's own."""
        return any(each["PrivateIpAddress"] == address for each in self.interfaces.values())

    def owner(self, address: str) -> str | None:
        """Return the interface that has a private address."""
        return next((interface for interface in self.interfaces if address in self.addresses(interface)), None)

    def instance(self, interface: str) -> str:
        """Return the instance that has an interface; nothing if there is none."""
        return instance_of(self.interfaces.get(interface, {}))

    def table_of(self, interface: str) -> str:
        """Return the route table of an interface's subnet."""
        links = [(link, key) for key, table in self.tables.items() for link in table["Associations"]]
        own = [key for link, key in links if link.get("SubnetId") == self.interfaces[interface]["SubnetId"]]
        return next(iter(own + [key for link, key in links if link.get("Main")]))

    def route(self, table: str, destination: str) -> Object | None:
        """Return a route of a table."""
        routes = self.tables.get(table, {}).get("Routes", ())
        return next((route for route in routes if route.get("DestinationCidrBlock") == destination), None)


def instance_of(interface: Object) -> str:
    """Return the instance that has an interface; nothing if there is none."""
    return str(interface.get("Attachment", {}).get("InstanceId", ""))


def marks(objects: Mapping[str, Object], prefix: str) -> Iterator[tuple[str, str, str]]:
    """Yield the object, the rest of the key and the value of each tag whose key has this beginning."""
    for identifier, found in objects.items():
        for key, value in tags_of(found).items():
            if key.startswith(prefix):
                yield identifier, key.removeprefix(prefix), value


def by_id(objects: Iterable[Object], kind: str) -> dict[str, Object]:
    """Return objects by their IDs."""
    return {each[f"{kind}Id"]: each for each in objects}


def read(aws: Aws, interfaces: Sequence[str], is_removed: bool = False) -> Vpc:
    """Return the VPC of the nodes' interfaces. Raises PlanError if they are not in one.

    :param is_removed: whether it is for a teardown. Some nodes may then have gone, and VIPs may be in any subnet
    """
    own = by_id(aws.find("NetworkInterfaces", {"network-interface-id": interfaces}), "NetworkInterface")
    require(() if own and is_removed else interfaces, own)
    where = {"vpc-id": {each["VpcId"] for each in own.values()}}
    if len(where["vpc-id"]) != 1:
        raise PlanError([f"expected all nodes in one VPC, they are in {' and '.join(sorted(where['vpc-id']))}"])
    (vpc,), account = aws.find("Vpcs", where), next(iter(own.values()))["OwnerId"]
    instances = aws.instances({"instance-id": map(instance_of, own.values())})
    types = {each["InstanceId"]: each["InstanceType"] for each in instances}
    described = aws.find("InstanceTypes", {"instance-type": types.values()})
    room = {each["InstanceType"]: each["NetworkInfo"]["Ipv4AddressesPerInterface"] for each in described}
    subnets = by_id(aws.find("Subnets", where), "Subnet")
    zones = {"zone-name": [subnets[each["SubnetId"]]["AvailabilityZone"] for each in own.values()]}
    reservations: list[Object] = []
    for key, subnet in subnets.items():
        listing = partial(_reservations, aws, key)
        is_used = any(each["SubnetId"] == key for each in own.values())
        if is_used and subnet["OwnerId"] == account:
            reservations += listing()
        elif is_used or is_removed:
            reservations += permitted(listing) or ()
    # Marks are removed after what they mark, so they are read before it.
    return Vpc(
        vpc["VpcId"],
        account,
        [IPv4Network(each["CidrBlock"]) for each in vpc["CidrBlockAssociationSet"]],
        subnets,
        by_id(reservations, "SubnetCidrReservation"),
        by_id(aws.find("NetworkInterfaces", where), "NetworkInterface"),
        by_id(aws.find("RouteTables", where), "RouteTable"),
        by_id(aws.find("Addresses", {"domain": ["vpc"]}), "Allocation"),
        {key: room[types[instance_of(each)]] for key, each in own.items() if instance_of(each) in types},
        {z["ZoneName"]: z["NetworkBorderGroup"] for z in permitted(lambda: aws.find("AvailabilityZones", zones)) or ()},
    )


def _reservations(aws: Aws, subnet: str) -> list[Object]:
    """boto3 has no paginator for this call."""
    pages = [aws.call("ec2:GetSubnetCidrReservations", {"SubnetId": subnet})]
    while token := pages[-1].get("NextToken"):
        pages.append(aws.call("ec2:GetSubnetCidrReservations", {"SubnetId": subnet, "NextToken": token}))
    return [each for page in pages for each in page.get("SubnetIpv4CidrReservations", ())]
