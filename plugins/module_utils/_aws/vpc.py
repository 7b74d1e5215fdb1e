# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""What the VPC of a cluster has."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from ipaddress import IPv4Network, ip_address

from .._cloud_errors import PlanError
from .._fields import required
from .._response import Response
from .request import Vip
from .session import OWN_TAGS, Aws, Filters, Object, as_filters, permitted, require, tags_of, with_tags

_MOST_TAGS = 50
_DESTINATIONS = ("DestinationCidrBlock", "DestinationIpv6CidrBlock", "DestinationPrefixListId")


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
    subnets: Mapping[str, Response]
    reservations: Mapping[str, Response]
    interfaces: Mapping[str, Response]
    tables: Mapping[str, Response]
    elastic_ips: Mapping[str, Response]
    room: Mapping[str, int]
    border_groups: Mapping[str, str]

    @property
    def networks(self) -> dict[str, IPv4Network]:
        """The range of each subnet that is not IPv6-only."""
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
        found: Object = self.interfaces.get(interface, {})
        if "PrivateIpAddress" in found:
            return [each["PrivateIpAddress"] for each in found["PrivateIpAddresses"]]
        # An IPv6-only or EFA-only interface has no IPv4 address.
        return [address for each in found.get("PrivateIpAddresses", ()) if (address := each.get("PrivateIpAddress"))]

    def is_primary(self, address: str) -> bool:
        """Tell whether an address is an interface's own."""
        owner = self.owner(address)
        return owner is not None and self.interfaces[owner]["PrivateIpAddress"] == address

    def owner(self, address: str) -> str | None:
        """Return the interface that has a private address."""
        return next((interface for interface in self.interfaces if address in self.addresses(interface)), None)

    def instance(self, interface: str) -> str:
        """Return the instance that has an interface; nothing if there is none."""
        return instance_of(self.interfaces.get(interface, {}))

    def table_of(self, interface: str) -> str:
        """Return the route table of an interface's subnet."""
        if own := _associated(self.tables, self.interfaces[interface]["SubnetId"]):
            return own
        links = [(link, key) for key, table in self.tables.items() for link in table.get("Associations", ())]
        main = next((key for link, key in links if link.get("Main")), None)
        return required(main, "ec2:DescribeRouteTables", "RouteTables.Associations.Main", self.id)

    def route(self, table: str, destination: str) -> Response | None:
        """Return a route of a table."""
        routes = self.tables[table]["Routes"] if table in self.tables else ()
        return next((route for route in routes if destination_of(route) == destination), None)


def destination_of(route: Response) -> str:
    """Return the destination of a route: an IPv4 network, an IPv6 network or a prefix list."""
    if (destination := next(filter(None, map(route.get, _DESTINATIONS)), None)) is None:
        raise route.missing(*_DESTINATIONS)
    return str(destination)


def _associated(tables: Mapping[str, Response], subnet: str) -> str | None:
    """Return the table that is explicitly associated with a subnet."""
    links = ((link, key) for key, table in tables.items() for link in table.get("Associations", ()))
    return next((key for link, key in links if link.get("SubnetId") == subnet), None)


def instance_of(interface: Object) -> str:
    """Return the instance that has an interface; nothing if there is none."""
    return str(interface.get("Attachment", {}).get("InstanceId", ""))


def marks(objects: Mapping[str, Object], prefix: str) -> Iterator[tuple[str, str, str]]:
    """Yield the object, the rest of the key and the value of each tag whose key has this beginning."""
    for identifier, found in objects.items():
        for key, value in tags_of(found).items():
            if key.startswith(prefix):
                yield identifier, key.removeprefix(prefix), value


def by_id(objects: Iterable[Response], kind: str) -> dict[str, Response]:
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
    instances = aws.instances({"instance-id": set(map(instance_of, own.values())) - {""}})
    types = {each["InstanceId"]: each["InstanceType"] for each in instances}
    described = aws.find("InstanceTypes", {"instance-type": types.values()})
    room = {each["InstanceType"]: each["NetworkInfo"]["Ipv4AddressesPerInterface"] for each in described}
    subnets = by_id(aws.find("Subnets", where), "Subnet")
    used = {each["SubnetId"] for each in own.values()}
    zones = {"zone-name": [subnets[key]["AvailabilityZone"] for key in used]}
    reservations: list[Response] = []
    for key, subnet in subnets.items():
        listing, is_used = partial(with_tags, partial(_reservations, aws, key), {}), key in used
        if is_used:
            subnet.require("CidrBlock")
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
        _interfaces(aws, where, own),
        _tables(aws, where, used),
        by_id(with_tags(partial(aws.find, "Addresses"), {"domain": ["vpc"]}, keys=(OWN_TAGS, "Name")), "Allocation"),
        {key: room[kind] for key, each in own.items() if (kind := types.get(instance_of(each))) in room},
        {z["ZoneName"]: z["NetworkBorderGroup"] for z in permitted(lambda: aws.find("AvailabilityZones", zones)) or ()},
    )


def _interfaces(aws: Aws, where: Filters, own: Collection[str]) -> dict[str, Response]:
    """Return the interfaces of a VPC. Those of managed services may have no instance and no groups; a node's do."""
    found = by_id(with_tags(partial(aws.find, "NetworkInterfaces"), where, "TagSet"), "NetworkInterface")
    for key, each in found.items():
        if key in own or any(tag.startswith("cloudvip-") for tag in tags_of(each)):
            each.require("Groups")
            if not instance_of(each) and each["Status"] != "available":
                each["Attachment"].require("InstanceId")
    return found


def _tables(aws: Aws, where: Filters, subnets: Iterable[str]) -> dict[str, Response]:
    """Return the route tables of a VPC, after checking that none has lost its association with one of the subnets."""
    found = by_id(with_tags(partial(aws.find, "RouteTables"), where), "RouteTable")
    # A subnet without an association uses the main table, so a lost one would move the cluster's routes there.
    for subnet in (subnet for subnet in subnets if not _associated(found, subnet)):
        for key, table in by_id(aws.find("RouteTables", {"association.subnet-id": [subnet]}), "RouteTable").items():
            table.require("Associations")
            if not _associated({key: table}, subnet):
                raise table.missing("Associations.SubnetId")
    return found


def _reservations(aws: Aws, subnet: str, filters: Filters) -> list[Response]:
    """boto3 has no paginator for this call."""
    asked = {"SubnetId": subnet, **({"Filters": as_filters(filters)} if filters else {})}
    pages = [aws.call("ec2:GetSubnetCidrReservations", asked)]
    while token := pages[-1].get("NextToken"):
        pages.append(aws.call("ec2:GetSubnetCidrReservations", {**asked, "NextToken": token}))
    # A missing list is taken for an empty one, unless the other list shows that EC2 does send empty lists.
    for page in (page for page in pages if page.get("SubnetIpv6CidrReservations") == []):
        page.require("SubnetIpv4CidrReservations")
    return [each for page in pages for each in page.get("SubnetIpv4CidrReservations", ())]
