# SPDX-License-Identifier: GPL-3.0-or-later
"""Move and locate the parts of a VIP in AWS: its secondary address, its routes and its Elastic IP."""

from typing import TYPE_CHECKING, Callable, Dict, Iterable, Iterator, List, NamedTuple, Optional, Sequence, Tuple

from cloudvip.base.clock import Deadline
from cloudvip.base.config import Reader
from cloudvip.base.errors import CloudError, MissingFieldError
from cloudvip.base.model import Vip
from cloudvip.clouds.aws.client import Ec2Client, items_in, text_in

if TYPE_CHECKING:
    from xml.etree.ElementTree import Element

ASSIGN = "AssignPrivateIpAddresses"
REPLACE = "ReplaceRoute"
ASSOCIATE = "AssociateAddress"
_MISSING = {
    ASSIGN: "{1} is the primary address of a network interface",
    REPLACE: "the route to {1} in {0} does not exist",
    ASSOCIATE: "the Elastic IP {0} does not exist",
}
# Error texts for a missing object. The last is matched by message, because its code InvalidParameterValue is ambiguous.
_NOT_FOUND = (
    "InvalidRouteTableID.NotFound",
    "InvalidRoute.NotFound",
    "InvalidAllocationID.NotFound",
    "There is no route defined",
)
_DESTINATIONS = ("destinationCidrBlock", "destinationIpv6CidrBlock", "destinationPrefixListId")
_TARGETS = (
    "networkInterfaceId",
    "natGatewayId",
    "gatewayId",
    "transitGatewayId",
    "vpcPeeringConnectionId",
    "localGatewayId",
    "carrierGatewayId",
    "coreNetworkArn",
    "odbNetworkArn",
)


class Part(NamedTuple):
    """One AWS object that directs traffic to a VIP: a secondary address, a route or an Elastic IP.

    action: the EC2 action that moves it.
    parent_id: the address's subnet, the route's table, or the Elastic IP's allocation ID.
    value: the address, the route's destination, or this node's private address for the Elastic IP.
    """

    action: str
    parent_id: str
    value: str


def missing(parts: Iterable[Part]) -> str:
    """Return a message that explains why no node can get these parts."""
    return "; ".join(_MISSING[part.action].format(part.parent_id, part.value) for part in parts)


def is_not_found(error: CloudError) -> bool:
    """Return whether the EC2 error means that the route, route table or Elastic IP does not exist."""
    return any(text in str(error) for text in _NOT_FOUND)


def interface_of(vip: Vip) -> str:
    """Return the ID of this node's network interface for a VIP. Raises ConfigError."""
    return Reader(dict(vip.cloud), f"VIP {vip.name}").text("interface_id", bool, "the ID of a network interface")


def parts_of(vip: Vip) -> List[Part]:
    """Return the objects that a claim of the VIP must move. Raises ConfigError.

    The Elastic IP of a secondary address is not among them, because it follows that address.
    """
    known = Reader(dict(vip.cloud), f"VIP {vip.name}")
    subnet = known.optional_text("subnet_id")
    allocation = known.optional_text("allocation_id")
    parts = [Part(ASSIGN, subnet, vip.address)] if subnet else []
    for route in known.objects("routes"):
        parts.append(Part(REPLACE, route.text("table", bool, "an ID"), route.text("destination", bool, "a network")))
    if allocation:
        parts.append(Part(ASSOCIATE, allocation, known.text("anchor", bool, "a private address")))
    return parts


def parameters(parts: Sequence[Part], interface: str) -> Dict[str, str]:
    """Return the parameters of the EC2 call that moves one part, or several secondary addresses, to an interface."""
    action, parent_id, value = parts[0]
    if action == ASSIGN:
        own = {"AllowReassignment": "true", **numbered("PrivateIpAddress", (part.value for part in parts))}
    elif action == REPLACE:
        own = {"RouteTableId": parent_id, "DestinationCidrBlock": value}
    else:
        own = {"AllocationId": parent_id, "PrivateIpAddress": value, "AllowReassociation": "true"}
    return dict(own, NetworkInterfaceId=interface)


def numbered(name: str, values: Iterable[str]) -> Dict[str, str]:
    """Encode a list as the EC2 query parameters NAME.1, NAME.2 and so on."""
    return {f"{name}.{number}": value for number, value in enumerate(values, 1)}


def filters(*wanted: Tuple[str, Iterable[str]]) -> Dict[str, str]:
    """Encode EC2 filters as query parameters. Unlike a list of IDs, a filter does not fail for a deleted object."""
    found = {}
    for number, (name, values) in enumerate(wanted, 1):
        found.update({f"Filter.{number}.Name": name, **numbered(f"Filter.{number}.Value", sorted(set(values)))})
    return found


# Pairs of an existing part and its owner: a network interface, a route's other target, or None if it is unassigned.
Owners = Iterator[Tuple[Part, Optional[str]]]


def _addresses(client: Ec2Client, parts: Sequence[Part], deadline: Deadline) -> Owners:
    action = "DescribeNetworkInterfaces"
    query = filters(
        ("subnet-id", (p.parent_id for p in parts)), ("addresses.private-ip-address", (p.value for p in parts))
    )
    found = {}
    primary = set()
    for item in items_in(client.read(action, query, deadline), action, "networkInterfaceSet"):
        subnet = text_in(item, action, "subnetId")
        primary.add((subnet, text_in(item, action, "privateIpAddress")))
        for address in items_in(item, action, "privateIpAddressesSet", may_be_empty=False):
            found[subnet, text_in(address, action, "privateIpAddress")] = text_in(item, action, "networkInterfaceId")
    # An unassigned address is not missing, because a claim creates it. Only a primary address cannot be claimed.
    return (
        (part, found.get((part.parent_id, part.value))) for part in parts if (part.parent_id, part.value) not in primary
    )


def _routes(client: Ec2Client, parts: Sequence[Part], deadline: Deadline) -> Owners:
    action = "DescribeRouteTables"
    query = filters(("route-table-id", (part.parent_id for part in parts)))
    for table in items_in(client.read(action, query, deadline), action, "routeTableSet"):
        table_id = text_in(table, action, "routeTableId")
        # An empty list means an incomplete response, because every table has the VPC's local route.
        routes = items_in(table, action, "routeSet", may_be_empty=False)
        by_destination = {_first(route, _DESTINATIONS): route for route in routes}
        for part in (part for part in parts if part.parent_id == table_id):
            if part.value in by_destination:
                yield part, _target(by_destination[part.value], action)
            elif None in by_destination:
                raise MissingFieldError(action, " or ".join(_DESTINATIONS))


def _first(element: "Element", fields: Sequence[str]) -> Optional[str]:
    return next(filter(None, map(element.findtext, fields)), None)


def _target(route: "Element", action: str) -> Optional[str]:
    """Return the ID of a route's target, or None if the target was deleted. Raises MissingFieldError."""
    target = _first(route, _TARGETS)
    if target is None and route.findtext("state") != "blackhole":
        raise MissingFieldError(action, "networkInterfaceId or other known target, and its state is not blackhole")
    return target


def _elastic_ips(client: Ec2Client, parts: Sequence[Part], deadline: Deadline) -> Owners:
    action = "DescribeAddresses"
    query = filters(("allocation-id", (part.parent_id for part in parts)))
    for item in items_in(client.read(action, query, deadline), action, "addressesSet"):
        allocation = text_in(item, action, "allocationId")
        is_associated = _first(item, ("networkInterfaceId", "associationId", "privateIpAddress", "instanceId"))
        owner = text_in(item, action, "networkInterfaceId") if is_associated else None
        yield from ((part, owner) for part in parts if part.parent_id == allocation)


# The function that looks up the owners of each kind of part, keyed by Part.action. Each raises CloudError.
OWNERS: Dict[str, Callable[[Ec2Client, Sequence[Part], Deadline], Owners]] = {
    ASSIGN: _addresses,
    REPLACE: _routes,
    ASSOCIATE: _elastic_ips,
}
