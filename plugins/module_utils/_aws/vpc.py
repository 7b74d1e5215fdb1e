# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Read a snapshot of a cluster's VPC: subnets, reservations, interfaces, route tables and Elastic IPs."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from ipaddress import IPv4Network, ip_address

from .._cloud.names import described
from .._cloud_errors import PlanError
from .._fields import required
from .._response import ApiResponse
from .request import AwsVip
from .session import OWN_TAGS, AwsSession, Filters, Object, as_filters, none_if_denied, require, tags_of, with_tags

_MAX_TAGS = 50
_DESTINATIONS = ("DestinationCidrBlock", "DestinationIpv6CidrBlock", "DestinationPrefixListId")


@dataclass(frozen=True)
class Vpc:
    """A snapshot of a VPC. The mappings hold the objects from EC2's responses, by ID.

    :param account: the nodes' AWS account. In a shared VPC, another account owns the subnets and route tables
    :param interfaces: all network interfaces of the VPC, not only the nodes'
    :param max_addresses: the maximum number of IPv4 addresses of each node interface
    :param border_groups: the network border group for Elastic IPs, by availability zone; empty if access is denied
    """

    id: str
    account: str
    ranges: Sequence[IPv4Network]
    subnets: Mapping[str, ApiResponse]
    reservations: Mapping[str, ApiResponse]
    interfaces: Mapping[str, ApiResponse]
    tables: Mapping[str, ApiResponse]
    elastic_ips: Mapping[str, ApiResponse]
    max_addresses: Mapping[str, int]
    border_groups: Mapping[str, str]

    @property
    def networks(self) -> dict[str, IPv4Network]:
        """The IPv4 CIDR block of each subnet, by subnet ID. IPv6-only subnets are omitted."""
        return {key: IPv4Network(each["CidrBlock"]) for key, each in self.subnets.items() if "CidrBlock" in each}

    @property
    def partition(self) -> str:
        """The AWS partition of the VPC as it appears in ARNs, such as `aws` or `aws-cn`."""
        return str(next(iter(self.subnets.values()))["SubnetArn"].split(":")[1])

    @property
    def names(self) -> dict[str, str]:
        """The descriptions of the objects that a plan may change, by ID."""
        kinds = (
            ("reservation", self.reservations, "Cidr"),
            ("interface", self.interfaces, "PrivateIpAddress"),
            ("route table", self.tables, ""),
            ("Elastic IP", self.elastic_ips, "PublicIp"),
        )
        names = {
            key: described(kind, key, _name(each), each.get(address))
            for kind, objects, address in kinds
            for key, each in objects.items()
        }
        for each in self.interfaces.values():
            if key := instance_of(each):
                names.setdefault(key, described("instance", key, address=each.get("PrivateIpAddress")))
        return names

    def tags(self, key: str) -> dict[str, str]:
        """Return the tags of the reservation, interface, route table or Elastic IP with the ID `key`."""
        kinds = (self.reservations, self.interfaces, self.tables, self.elastic_ips)
        return next((tags_of(kind[key]) for kind in kinds if key in kind), {})

    def too_many_tags(self, key: str, new: Iterable[str], subject: str) -> Iterator[str]:
        """Yield an error if adding the tag keys `new` exceeds the object's tag limit. `aws:` tags do not count."""
        count = sum(not tag.startswith("aws:") for tag in {*self.tags(key), *new})
        if count > _MAX_TAGS:
            yield f"{key} would have {count} tags, one for each {subject}: AWS permits {_MAX_TAGS}"

    def subnet_of(self, vip: AwsVip) -> str | None:
        """Return the ID of the nodes' subnet if it contains the VIP; None for a routed VIP, which is outside it."""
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
        """Return whether an address is the primary private address of an interface."""
        owner = self.owner(address)
        return owner is not None and self.interfaces[owner]["PrivateIpAddress"] == address

    def owner(self, address: str) -> str | None:
        """Return the ID of the interface that has a private address, or None."""
        return next((interface for interface in self.interfaces if address in self.addresses(interface)), None)

    def instance(self, interface: str) -> str:
        """Return the ID of the instance that an interface is attached to, or ""."""
        return instance_of(self.interfaces.get(interface, {}))

    def table_of(self, interface: str) -> str:
        """Return the ID of the route table for an interface's subnet: the associated table, or else the main table."""
        if own := _associated(self.tables, self.interfaces[interface]["SubnetId"]):
            return own
        links = [(link, key) for key, table in self.tables.items() for link in table.get("Associations", ())]
        main = next((key for link, key in links if link.get("Main")), None)
        return required(main, "ec2:DescribeRouteTables", "RouteTables.Associations.Main", self.id)

    def route(self, table: str, destination: str) -> ApiResponse | None:
        """Return a route table's route for `destination`, or None."""
        routes = self.tables[table]["Routes"] if table in self.tables else ()
        return next((route for route in routes if destination_of(route) == destination), None)


def _name(found: Object) -> str | None:
    """Return an object's tag `Name`. Unlike `tags_of`, this tolerates the incomplete tags of somebody else's object."""
    tags = found.get("Tags") or found.get("TagSet") or ()
    return next((tag.get("Value") for tag in tags if tag.get("Key") == "Name"), None)


def destination_of(route: ApiResponse) -> str:
    """Return the destination of a route: an IPv4 network, an IPv6 network or a prefix list."""
    if (destination := next(filter(None, map(route.get, _DESTINATIONS)), None)) is None:
        raise route.missing(*_DESTINATIONS)
    return str(destination)


def _associated(tables: Mapping[str, ApiResponse], subnet: str) -> str | None:
    """Return the ID of the route table that is explicitly associated with a subnet, or None."""
    links = ((link, key) for key, table in tables.items() for link in table.get("Associations", ()))
    return next((key for link, key in links if link.get("SubnetId") == subnet), None)


def instance_of(interface: Object) -> str:
    """Return the ID of the instance that an interface is attached to, or ""."""
    return str(interface.get("Attachment", {}).get("InstanceId", ""))


def marks(objects: Mapping[str, Object], prefix: str) -> Iterator[tuple[str, str, str]]:
    """Yield (object ID, rest of the key, value) for each tag whose key starts with `prefix`."""
    for identifier, found in objects.items():
        for key, value in tags_of(found).items():
            if key.startswith(prefix):
                yield identifier, key.removeprefix(prefix), value


def by_id(objects: Iterable[ApiResponse], kind: str) -> dict[str, ApiResponse]:
    """Index EC2 objects by their field `<kind>Id`."""
    return {each[f"{kind}Id"]: each for each in objects}


def read(aws: AwsSession, interfaces: Sequence[str], is_removed: bool = False) -> Vpc:
    """Read the VPC that the nodes' interfaces are in. Raises PlanError if they are missing or in different VPCs.

    :param is_removed: whether this is a teardown, in which some nodes may be gone and VIPs may be in any subnet
    """
    own = by_id(aws.find("NetworkInterfaces", {"network-interface-id": interfaces}), "NetworkInterface")
    require(() if own and is_removed else interfaces, own)
    where = {"vpc-id": {each["VpcId"] for each in own.values()}}
    if len(where["vpc-id"]) != 1:
        raise PlanError([f"expected all nodes in one VPC, they are in {' and '.join(sorted(where['vpc-id']))}"])
    (vpc,) = aws.find("Vpcs", where)
    account = next(iter(own.values()))["OwnerId"]
    instances = aws.instances({"instance-id": set(map(instance_of, own.values())) - {""}})
    types = {each["InstanceId"]: each["InstanceType"] for each in instances}
    described = aws.find("InstanceTypes", {"instance-type": types.values()})
    max_addresses = {each["InstanceType"]: each["NetworkInfo"]["Ipv4AddressesPerInterface"] for each in described}
    subnets = by_id(aws.find("Subnets", where), "Subnet")
    used = {each["SubnetId"] for each in own.values()}
    zones = {"zone-name": [subnets[key]["AvailabilityZone"] for key in used]}
    reservations: list[ApiResponse] = []
    for key, subnet in subnets.items():
        listing = partial(with_tags, partial(_reservations, aws, key), {})
        is_used = key in used
        if is_used:
            subnet.require("CidrBlock")
        if is_used and subnet["OwnerId"] == account:
            reservations += listing()
        elif is_used or is_removed:
            reservations += none_if_denied(listing) or ()
    # Read the reservations before the interfaces: a run removes an ownership tag after the object that it records, so
    # the reverse order could show the object without its tag.
    return Vpc(
        vpc["VpcId"],
        account,
        [IPv4Network(each["CidrBlock"]) for each in vpc["CidrBlockAssociationSet"]],
        subnets,
        by_id(reservations, "SubnetCidrReservation"),
        _interfaces(aws, where, own),
        _tables(aws, where, used),
        by_id(with_tags(partial(aws.find, "Addresses"), {"domain": ["vpc"]}, keys=(OWN_TAGS, "Name")), "Allocation"),
        {
            key: max_addresses[kind]
            for key, each in own.items()
            if (kind := types.get(instance_of(each))) in max_addresses
        },
        {
            z["ZoneName"]: z["NetworkBorderGroup"]
            for z in none_if_denied(lambda: aws.find("AvailabilityZones", zones)) or ()
        },
    )


def _interfaces(aws: AwsSession, where: Filters, own: Collection[str]) -> dict[str, ApiResponse]:
    """Return a VPC's interfaces by ID.

    Security groups and the attached instance are required for the cluster's interfaces, but optional for others, such
    as those of managed services.
    """
    found = by_id(with_tags(partial(aws.find, "NetworkInterfaces"), where, "TagSet"), "NetworkInterface")
    for key, each in found.items():
        if key in own or any(tag.startswith("cloudvip-") for tag in tags_of(each)):
            each.require("Groups")
            if not instance_of(each) and each["Status"] != "available":
                each["Attachment"].require("InstanceId")
    return found


def _tables(aws: AwsSession, where: Filters, subnets: Iterable[str]) -> dict[str, ApiResponse]:
    """Return a VPC's route tables by ID, after checking that the response omits no association with `subnets`."""
    found = by_id(with_tags(partial(aws.find, "RouteTables"), where), "RouteTable")
    # A subnet without an association uses the main table, so an omitted association would move our routes there.
    for subnet in (subnet for subnet in subnets if not _associated(found, subnet)):
        for key, table in by_id(aws.find("RouteTables", {"association.subnet-id": [subnet]}), "RouteTable").items():
            table.require("Associations")
            if not _associated({key: table}, subnet):
                raise table.missing("Associations.SubnetId")
    return found


def _reservations(aws: AwsSession, subnet: str, filters: Filters) -> list[ApiResponse]:
    """Return a subnet's IPv4 CIDR reservations. Paginates by hand, because boto3 has no paginator for this call."""
    parameters = {"SubnetId": subnet, **({"Filters": as_filters(filters)} if filters else {})}
    pages = [aws.call("ec2:GetSubnetCidrReservations", parameters)]
    while token := pages[-1].get("NextToken"):
        pages.append(aws.call("ec2:GetSubnetCidrReservations", {**parameters, "NextToken": token}))
    # Treat a missing IPv4 list as empty, unless an empty IPv6 list shows that EC2 does send empty lists.
    for page in (page for page in pages if page.get("SubnetIpv6CidrReservations") == []):
        page.require("SubnetIpv4CidrReservations")
    return [each for page in pages for each in page.get("SubnetIpv4CidrReservations", ())]
