# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""What is wanted of a cluster's VIPs, and what its VPC has."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from ipaddress import IPv4Address, IPv4Network, ip_address
from typing import Any, NamedTuple

from .._cloud_errors import PlanError
from .session import Aws, Object, tags_of
from .steps import CLUSTER_TAG

# A route has no tags, so its table has one for it. The value is the cluster's name and the VIP's address.
ROUTE_TAG = "cloudvip-route:"
# On a reservation that a person has made, for each VIP in it. The value is the cluster's name.
ADDRESS_TAG = "cloudvip-address:"
# On an Elastic IP: the VPC, the cluster's name and the VIP's address.
VIP_TAG = "cloudvip-vip"


class Vip(NamedTuple):
    """An entry of the option `vips`."""

    address: str
    interfaces: Sequence[str]
    group: str
    display_name: str
    tags: Mapping[str, str]
    public_ip: bool | None
    routes: Sequence[Mapping[str, str]]
    state: str
    label: str


@dataclass(frozen=True)
class Request:
    """The options of the module `aws_vip`."""

    cluster: str
    interfaces: Sequence[str]
    vips: Sequence[Vip] = ()
    route_tables: Sequence[str] = ()
    forwarding: bool = False
    state: str = "present"

    @classmethod
    def of(cls, params: Mapping[str, Any]) -> Request:
        """Read the options. Raises PlanError."""
        vips, problems = [], []
        for entry in params["vips"]:
            address = entry["address"]
            named = {"label": entry["label"] or address, "display_name": entry["display_name"] or address}
            vip = Vip(**{**entry, **named, "interfaces": entry["interfaces"] or params["interfaces"]})
            try:
                vips.append(vip._replace(address=str(IPv4Address(address))))
            except ValueError:
                why = ": AWS cannot move an IPv6 address in one call" * (":" in address)
                problem = f"{vip.label}.address = {address!r}: expected an IPv4 address{why}"
                problems += [problem] * (vip.state == params["state"] == "present")
        if problems:
            raise PlanError(problems)
        interfaces = list(dict.fromkeys([*params["interfaces"], *(each for vip in vips for each in vip.interfaces)]))
        return cls(params["cluster"], interfaces, vips, params["route_tables"], params["forwarding"], params["state"])

    @property
    def present(self) -> list[Vip]:
        """The VIPs that are to exist."""
        return [vip for vip in self.vips if vip.state == self.state == "present"]

    def governs(self, address: str) -> bool:
        """Tell whether objects of this VIP may go. Those of a VIP that was merely left out stay."""
        return self.state == "absent" or any(vip.address == address for vip in self.vips)

    def tags(self, vip: Vip) -> dict[str, str]:
        """Return the tags of an object that is made for a VIP."""
        return {**{key: str(tag) for key, tag in vip.tags.items()}, "Name": vip.display_name, CLUSTER_TAG: self.cluster}


@dataclass(frozen=True)
class Vpc:
    """Objects as EC2 describes them.

    :param interfaces: all of the VPC, by ID
    :param room: how many addresses each interface of a node can have
    """

    id: str
    ranges: Sequence[IPv4Network]
    subnets: Mapping[str, IPv4Network]
    interfaces: Mapping[str, Object]
    tables: Mapping[str, Object]
    reservations: Sequence[Object]
    elastic_ips: Sequence[Object]
    room: Mapping[str, int]

    def subnet_of(self, vip: Vip) -> str | None:
        """Return the subnet of a VIP that is a secondary address."""
        subnet: str = self.interfaces[vip.interfaces[0]]["SubnetId"]
        return subnet if ip_address(vip.address) in self.subnets[subnet] else None

    def addresses(self, interface: str) -> list[str]:
        """Return the private addresses of an interface."""
        return [each["PrivateIpAddress"] for each in self.interfaces.get(interface, {}).get("PrivateIpAddresses", ())]

    def owner(self, address: str) -> str | None:
        """Return the interface that has a private address."""
        return next((interface for interface in self.interfaces if address in self.addresses(interface)), None)

    def table_of(self, interface: str) -> str:
        """Return the route table of an interface's subnet."""
        return str(table_of(self.tables.values(), self.interfaces[interface]["SubnetId"])["RouteTableId"])

    def route(self, table: str, destination: str) -> Object | None:
        """Return a route of a table."""
        routes = self.tables.get(table, {}).get("Routes", ())
        return next((route for route in routes if route.get("DestinationCidrBlock") == destination), None)

    def routes_of(self, cluster: str) -> Iterator[tuple[str, str, str]]:
        """Yield the table, the destination and the VIP's address of each route of a cluster."""
        for table, found in self.tables.items():
            for key, value in tags_of(found).items():
                if key.startswith(ROUTE_TAG) and value.startswith(f"{cluster}/"):
                    yield table, key.removeprefix(ROUTE_TAG), value.removeprefix(f"{cluster}/")

    def reservations_of(self, cluster: str) -> dict[str, Object]:
        """Return the reservation of each secondary address of a cluster: its own, or one that has its tag."""
        return {
            each["Cidr"].removesuffix("/32") if key == CLUSTER_TAG else key.removeprefix(ADDRESS_TAG): each
            for each in self.reservations
            for key, value in tags_of(each).items()
            if value == cluster and (key == CLUSTER_TAG or key.startswith(ADDRESS_TAG))
        }

    def elastic_ips_of(self, cluster: str) -> list[tuple[str, Object]]:
        """Return the Elastic IPs of a cluster, each with the address of its VIP. Those in use come first."""
        mark, ordered = f"{self.id}/{cluster}/", sorted(self.elastic_ips, key=lambda each: "AssociationId" not in each)
        tagged = ((tags_of(each).get(VIP_TAG, ""), each) for each in ordered)
        return [(tag.removeprefix(mark), each) for tag, each in tagged if tag.startswith(mark)]


def table_of(tables: Iterable[Object], subnet: str) -> Object:
    """Return the route table of a subnet, among all of its VPC."""
    links = [(link, table) for table in tables for link in table["Associations"]]
    own = [table for link, table in links if link.get("SubnetId") == subnet]
    return next(iter(own + [table for link, table in links if link.get("Main")]))


def read(aws: Aws, interfaces: Sequence[str]) -> Vpc:
    """Return the VPC of the nodes' interfaces. Raises PlanError if they are not in one."""
    own = aws.find("NetworkInterfaces", {"network-interface-id": interfaces})
    if missing := sorted(set(interfaces) - {each["NetworkInterfaceId"] for each in own}):
        raise PlanError(
            [f"{', '.join(missing)}: expected in the account and region that the controller has logged in to"]
        )
    where = {"vpc-id": {each["VpcId"] for each in own}}
    if len(where["vpc-id"]) != 1:
        raise PlanError([f"expected all nodes in one VPC, they are in {' and '.join(sorted(where['vpc-id']))}"])
    (vpc,) = aws.find("Vpcs", where)
    instances = {each["NetworkInterfaceId"]: each.get("Attachment", {}).get("InstanceId", "") for each in own}
    types = {each["InstanceId"]: each["InstanceType"] for each in aws.instances({"instance-id": instances.values()})}
    described = aws.find("InstanceTypes", {"instance-type": types.values()})
    room = {each["InstanceType"]: each["NetworkInfo"]["Ipv4AddressesPerInterface"] for each in described}
    return Vpc(
        vpc["VpcId"],
        [IPv4Network(each["CidrBlock"]) for each in vpc["CidrBlockAssociationSet"]],
        {
            each["SubnetId"]: IPv4Network(each["CidrBlock"])
            for each in aws.find("Subnets", where)
            if "CidrBlock" in each
        },
        {each["NetworkInterfaceId"]: each for each in aws.find("NetworkInterfaces", where)},
        {each["RouteTableId"]: each for each in aws.find("RouteTables", where)},
        [each for subnet in sorted({each["SubnetId"] for each in own}) for each in _reservations(aws, subnet)],
        aws.find("Addresses", {"domain": ["vpc"]}),
        {interface: room[types[instance]] for interface, instance in instances.items() if instance in types},
    )


def _reservations(aws: Aws, subnet: str) -> Iterator[Object]:
    page: Object = {}
    while not page or page.get("NextToken"):
        more = {"NextToken": page["NextToken"]} if page else {}
        page = aws.call("ec2:GetSubnetCidrReservations", {"SubnetId": subnet, **more})
        yield from page.get("SubnetIpv4CidrReservations", ())
