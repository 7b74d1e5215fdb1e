# SPDX-License-Identifier: GPL-3.0-or-later
"""The EC2 actions that change addresses and routes. An action that raises AwsError is rolled back."""

from __future__ import annotations

import secrets
from collections.abc import Callable, Mapping
from ipaddress import IPv4Network

from lab.aws.account import ADDRESSES, Account, border_group, stable_id
from lab.aws.wire import AwsError, Object
from lab.topology import REGION

# The pool of Elastic IPs: the upper half of the subnet that stands in for the internet in the lab's topology files.
_PUBLIC = IPv4Network("198.51.100.128/25")
_MOST_ELASTIC_IPS = 5


def create(account: Account, kind: str, key: str, asked: Object, found: Object) -> Object:
    """Add an EC2 object to the account, with a new ID and the tags from the request."""
    identifier = stable_id(kind, secrets.token_hex())
    tags = [tag for each in asked.get("TagSpecifications", ()) for tag in each["Tags"]]
    account.objects[identifier] = {**found, key: identifier, "Tags": tags}
    return account.objects[identifier]


def _network(text: str) -> IPv4Network:
    try:
        return IPv4Network(text)
    except ValueError as error:
        raise AwsError("InvalidParameterValue", f"Invalid value '{text}'") from error


def _assign(account: Account, asked: Object) -> Object:
    interface = asked["NetworkInterfaceId"]
    subnet = account.subnet(account.get("eni", interface)["SubnetId"])
    for address in asked.get("PrivateIpAddresses", ()):
        if not subnet[4] <= _network(f"{address}/32")[0] < subnet[-1]:
            raise AwsError("InvalidParameterValue", "Address does not fall within the subnet's address range")
        owner = account.owner(address)
        if owner and (account.addresses[owner][0] == address or not asked.get("AllowReassignment")):
            raise AwsError("InvalidParameterValue", f"[{address}] assigned, but move is not allowed.")
        if owner != interface:
            account.addresses.get(owner or "", [address]).remove(address)
            account.addresses[interface].append(address)
    if len(account.addresses[interface]) > ADDRESSES:
        raise AwsError("PrivateIpAddressLimitExceeded", "Number of private addresses will exceed limit.")
    assigned = [{"PrivateIpAddress": address} for address in asked.get("PrivateIpAddresses", ())]
    return {"NetworkInterfaceId": interface, "AssignedPrivateIpAddresses": assigned}


def _unassign(account: Account, asked: Object) -> Object:
    own = account.addresses[account.get("eni", asked["NetworkInterfaceId"])["NetworkInterfaceId"]]
    for address in asked["PrivateIpAddresses"]:
        if address not in own[1:]:
            raise AwsError("InvalidParameterValue", "Some of the specified addresses are not assigned to interface")
        own.remove(address)
        _free(account, "PrivateIpAddress", address)
    return {}


def _reserve(account: Account, asked: Object) -> Object:
    account.require_own("subnet", asked["SubnetId"])
    wanted = _network(asked["Cidr"])
    if not wanted.subnet_of(account.subnet(asked["SubnetId"])) or any(
        wanted.overlaps(_network(each["Cidr"])) for each in account.all("scr")
    ):
        raise AwsError("InvalidParameterValue", f"The range {wanted} is outside of the subnet, or overlaps another")
    found = {key: asked[key] for key in ("SubnetId", "Cidr", "ReservationType")}
    return {"SubnetCidrReservation": create(account, "scr", "SubnetCidrReservationId", asked, found)}


def _unreserve(account: Account, asked: Object) -> Object:
    found = account.get("scr", asked["SubnetCidrReservationId"])
    return {"DeletedSubnetCidrReservation": account.objects.pop(found["SubnetCidrReservationId"])}


def _allocate(account: Account, asked: Object) -> Object:
    taken = {each["PublicIp"] for each in account.all("eipalloc")}
    if len(taken) >= _MOST_ELASTIC_IPS:
        raise AwsError("AddressLimitExceeded", "The maximum number of addresses has been reached.")
    address = next(str(each) for each in _PUBLIC.hosts() if str(each) not in taken | account.released)
    new = {"PublicIp": address, "Domain": "vpc", "NetworkBorderGroup": asked.get("NetworkBorderGroup", REGION)}
    found = create(account, "eipalloc", "AllocationId", asked, new)
    return {key: value for key, value in found.items() if key != "Tags"}


def _associate(account: Account, asked: Object) -> Object:
    found = account.get("eipalloc", asked["AllocationId"])
    interface = account.get("eni", asked["NetworkInterfaceId"])
    private = str(asked.get("PrivateIpAddress", interface["PrivateIpAddress"]))
    if account.owner(private) != asked["NetworkInterfaceId"]:
        raise AwsError("InvalidParameterValue", f"The address {private} is not assigned to the interface")
    if found["NetworkBorderGroup"] != border_group(account.objects[interface["SubnetId"]]["AvailabilityZone"]):
        raise AwsError("OperationNotPermitted", "Cannot associate addresses across network border groups")
    if found.get("PrivateIpAddress", private) != private and not asked.get("AllowReassociation"):
        raise AwsError("Resource.AlreadyAssociated", f"resource {asked['AllocationId']} is already associated")
    _free(account, "PrivateIpAddress", private)
    found.update(PrivateIpAddress=private, AssociationId=stable_id("eipassoc", secrets.token_hex()))
    return {"AssociationId": found["AssociationId"]}


def _free(account: Account, key: str, value: str) -> bool:
    """Disassociate the Elastic IPs whose field `key` equals `value`, and return whether there were any."""
    bound = [each for each in account.all("eipalloc") if each.get(key) == value]
    for each in bound:
        del each["PrivateIpAddress"], each["AssociationId"]
    return bool(bound)


def _disassociate(account: Account, asked: Object) -> Object:
    if not _free(account, "AssociationId", asked["AssociationId"]):
        raise AwsError("InvalidAssociationID.NotFound", f"The ID '{asked['AssociationId']}' does not exist")
    return {}


def _release(account: Account, asked: Object) -> Object:
    found = account.get("eipalloc", asked["AllocationId"])
    if found["NetworkBorderGroup"] != asked.get("NetworkBorderGroup", REGION):
        raise AwsError("InvalidAddress.NotFound", "The address is not in this network border group.")
    if "AssociationId" in found:
        raise AwsError("InvalidIPAddress.InUse", "The address is in use.")
    account.released.add(account.objects.pop(asked["AllocationId"])["PublicIp"])
    return {}


def _take_route(account: Account, asked: Object) -> bool:
    account.require_own("rtb", asked["RouteTableId"])
    routes = account.get("rtb", asked["RouteTableId"])["Routes"]
    found = [each for each in routes if each["DestinationCidrBlock"] == asked["DestinationCidrBlock"]]
    return bool(found) and not routes.remove(found[0])


def _put_route(account: Account, asked: Object) -> None:
    destination = _network(asked["DestinationCidrBlock"])
    is_subnet = any(each["CidrBlock"] == str(destination) for each in account.all("subnet"))
    if any(destination.subnet_of(each) for each in account.ranges) and not is_subnet:
        raise AwsError("InvalidParameterValue", "Route destination doesn't match any subnet CIDR blocks.")
    target = "GatewayId" if "GatewayId" in asked else "NetworkInterfaceId"
    if target == "NetworkInterfaceId":
        account.get("eni", asked.get(target, ""))
    account.objects[asked["RouteTableId"]]["Routes"].append(
        {"DestinationCidrBlock": str(destination), target: asked[target]}
    )


def _create_route(account: Account, asked: Object) -> Object:
    if _take_route(account, asked):
        raise AwsError("RouteAlreadyExists", f"The route identified by {asked['DestinationCidrBlock']} already exists.")
    _put_route(account, asked)
    return {"Return": True}


def _replace_route(account: Account, asked: Object) -> Object:
    if not _take_route(account, asked):
        raise AwsError("InvalidParameterValue", f"There is no route defined for '{asked['DestinationCidrBlock']}'")
    _put_route(account, asked)
    return {}


def _delete_route(account: Account, asked: Object) -> Object:
    if not _take_route(account, asked):
        raise AwsError("InvalidRoute.NotFound", f"no route with destination-cidr-block {asked['DestinationCidrBlock']}")
    return {}


CHANGES: Mapping[str, Callable[[Account, Object], Object]] = {
    "AllocateAddress": _allocate,
    "AssignPrivateIpAddresses": _assign,
    "AssociateAddress": _associate,
    "CreateRoute": _create_route,
    "CreateSubnetCidrReservation": _reserve,
    "DeleteRoute": _delete_route,
    "DeleteSubnetCidrReservation": _unreserve,
    "DisassociateAddress": _disassociate,
    "ReleaseAddress": _release,
    "ReplaceRoute": _replace_route,
    "UnassignPrivateIpAddresses": _unassign,
}
