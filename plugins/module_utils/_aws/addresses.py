# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Plan the VIPs that are secondary private addresses, and the subnet CIDR reservations that protect them from reuse.

An address cannot be tagged, so its reservation carries the ownership tag. If another account owns the subnet, the
nodes' interfaces carry the tag instead.
"""

from __future__ import annotations

from collections.abc import Sequence
from ipaddress import IPv4Address, IPv4Network
from typing import NamedTuple

from .._cloud.ownership import CLUSTER_TAG, Mark, plan_removal
from .._cloud.steps import Step
from .request import AwsVip, AwsVipsRequest
from .session import as_tags
from .steps import AwsPlan
from .vpc import Vpc, marks

# Tag key prefix, followed by the VIP's address. The value is the cluster's name and, if the user brought the address,
# its original interface. A reservation that the cluster created needs this tag only for a brought address.
ADDRESS_TAG = "cloudvip-address:"
# AWS reserves this many addresses at the start of each subnet.
KEPT_BY_AWS = 4


class AddressMark(NamedTuple):
    """The ownership record of one of a cluster's secondary addresses.

    :param origin: the interface that originally had the address, if the user brought it; empty if the cluster created
        it
    :param carriers: the IDs of the reservations and interfaces that carry the address's ownership tag
    """

    origin: str
    carriers: Sequence[str]


def marked(vpc: Vpc, cluster: str) -> dict[str, AddressMark]:
    """Return the secondary addresses that tags record as the cluster's, by address."""
    found = {
        each["Cidr"].removesuffix("/32"): AddressMark("", [key])
        for key, each in vpc.reservations.items()
        if vpc.tags(key).get(CLUSTER_TAG) == cluster
    }
    for carrier, address, value in marks({**vpc.reservations, **vpc.interfaces}, ADDRESS_TAG):
        owner, _space, origin = value.partition(" ")
        if owner == cluster:
            found[address] = AddressMark(
                origin, sorted({carrier, *(found[address].carriers if address in found else ())})
            )
    return found


def assignment(plan: AwsPlan, address: str, interface: str, moves: bool = False) -> Step:
    """Return the step that assigns an address to an interface. Unless `moves`, it fails if another interface has it."""
    where = {"NetworkInterfaceId": interface, "PrivateIpAddresses": [address], "AllowReassignment": moves}
    return plan.create_step(f"the address {address}", interface, "ec2:AssignPrivateIpAddresses", (), **where)


def removal(plan: AwsPlan, address: str, interface: str) -> Step:
    """Return the step that unassigns an address from an interface."""
    where = {"NetworkInterfaceId": interface, "PrivateIpAddresses": [address]}
    return plan.delete_step(f"the address {address}", interface, "ec2:UnassignPrivateIpAddresses", (), **where)


def _reservation(vpc: Vpc, address: str) -> str:
    """Return the ID of the subnet CIDR reservation that covers an address, or ""."""
    return next((k for k, each in vpc.reservations.items() if IPv4Address(address) in IPv4Network(each["Cidr"])), "")


def _problem(request: AwsVipsRequest, vpc: Vpc, vip: AwsVip, subnet: str, is_marked: bool) -> str:
    owner = vpc.owner(vip.address)
    reservation = _reservation(vpc, vip.address)
    tags = vpc.tags(reservation)
    other_cluster = tags.get(CLUSTER_TAG) or tags.get(ADDRESS_TAG + vip.address, "").partition(" ")[0]
    if IPv4Address(vip.address) < vpc.networks[subnet][KEPT_BY_AWS]:
        return "AWS reserves the first four addresses of a subnet"
    if other_cluster not in ("", request.cluster):
        return f"this address is a VIP of the cluster {other_cluster}"
    if reservation and (kind := vpc.reservations[reservation]["ReservationType"]) != "explicit":
        return f"{reservation} reserves this address for {'prefixes' if kind == 'prefix' else kind}"
    if owner and (vpc.is_primary(vip.address) or not (is_marked or owner in vip.interfaces)):
        return f"the network interface {owner} has this address"
    if owner and request.is_foreign(owner):
        return f"{owner} has it now, and is not a node's interface. Unassign it, or give it up with `state: absent`"
    return ""


def add(plan: AwsPlan, request: AwsVipsRequest, vpc: Vpc, vip: AwsVip, subnet: str, holder: str) -> None:
    """Plan to reserve a VIP's address, and to assign it to the interface `holder` if no interface has it."""
    address = vip.address
    key = ADDRESS_TAG + vip.address
    own = marked(vpc, request.cluster).get(address)
    owner = vpc.owner(address)
    reservation = _reservation(vpc, address)
    if problem := _problem(request, vpc, vip, subnet, bool(own)):
        expected = f"a free address of {vpc.networks[subnet]}"
        plan.problems.append(f"{vip.label}.address = {address!r}: expected {expected}: {problem}")
    origin = ""
    if owner:
        origin = own.origin if own else owner
    tags = vpc.tags(reservation)
    if owner and not own:
        plan.brought.append(f"the address {address}")
    if reservation and not own:
        plan.brought.append(f"the reservation {reservation}")
    if CLUSTER_TAG in tags:
        plan.tag(reservation, tags, request.tags(vip))
        carriers = [reservation] if origin or key in tags else []
    elif vpc.subnets[subnet]["OwnerId"] != vpc.account:
        carriers = list(vip.interfaces)
    elif reservation:
        carriers = [reservation]
    else:
        carriers = []
        tags = {**request.tags(vip), **({key: f"{request.cluster} {origin}"} if origin else {})}
        parameters = {
            "SubnetId": subnet,
            "Cidr": f"{address}/32",
            "ReservationType": "explicit",
            "TagSpecifications": [{"ResourceType": "subnet-cidr-reservation", "Tags": as_tags(tags)}],
        }
        subject = f"the reservation of {address}"
        plan.steps.append(plan.create_step(subject, subnet, "ec2:CreateSubnetCidrReservation", (), **parameters))
    for carrier in carriers:
        plan.steps += plan.mark_steps(carrier, vpc.tags(carrier), key, request.cluster, origin)
    if not owner:
        plan.steps.append(assignment(plan, address, holder))


def remove(plan: AwsPlan, request: AwsVipsRequest, vpc: Vpc) -> None:
    """Plan to unassign or restore the addresses of absent VIPs, and then to remove their reservations and tags.

    For VIPs that stay, remove the ownership tags from the interfaces of former nodes.
    """
    found = marked(vpc, request.cluster)
    staying = {vip.address: vip for vip in request.present}
    for address in dict.fromkeys([*found, *(vip.address for vip in request.vips)]):
        own = found.get(address)
        carriers = own.carriers if own else []
        if address in staying:
            carriers = [key for key in carriers if key in vpc.interfaces and key not in staying[address].interfaces]
        elif request.may_remove(address):
            _plan_release(plan, request, vpc, address, own)
        else:
            continue
        for key in carriers:
            _plan_unmarking(plan, vpc, address, key)


def _plan_release(plan: AwsPlan, request: AwsVipsRequest, vpc: Vpc, address: str, own: AddressMark | None) -> None:
    """Plan to unassign an address, or to return it to the interface that had it before the cluster."""
    owner = vpc.owner(address)
    if not owner:
        return
    origin = own.origin if own else ""
    is_displaced = origin != owner and origin in vpc.interfaces and request.owns(origin) and not request.stays
    plan_removal(
        plan,
        request.cluster,
        f"the address {address}",
        own and Mark(request.cluster, not origin),
        delete=[removal(plan, address, owner)],
        restore=[assignment(plan, address, origin, True)._replace(before=owner)] if is_displaced else [],
        used_by="" if request.owns(owner) and not vpc.is_primary(address) else owner,
    )


def _plan_unmarking(plan: AwsPlan, vpc: Vpc, address: str, carrier: str) -> None:
    """Plan to delete the cluster's own reservation of an address, or the address's tag from another object."""
    if carrier in vpc.reservations and CLUSTER_TAG in vpc.tags(carrier):
        subject = f"the reservation of {address}"
        action = "ec2:DeleteSubnetCidrReservation"
        subnet = vpc.reservations[carrier]["SubnetId"]
        plan.leftovers.append(plan.delete_step(subject, subnet, action, SubnetCidrReservationId=carrier))
    else:
        plan.leftovers += plan.untag_steps(carrier, vpc.tags(carrier), [ADDRESS_TAG + address])
