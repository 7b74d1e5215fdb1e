# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Plan the VIPs that are secondary addresses, and the reservations that keep other interfaces from getting them."""

from __future__ import annotations

from ipaddress import IPv4Address, IPv4Network

from .session import as_tags, tags_of
from .steps import CLUSTER_TAG, Plan, Step
from .vpc import ADDRESS_TAG, Request, Vip, Vpc

# AWS keeps the first addresses of each subnet for itself.
KEPT_BY_AWS = 4


def assignment(address: str, interface: str) -> Step:
    """Return the step that gives an interface an address. It fails if another one has the address by then."""
    parameters = {"NetworkInterfaceId": interface, "PrivateIpAddresses": [address], "AllowReassignment": False}
    return Step(f"address {address}", None, interface, "ec2:AssignPrivateIpAddresses", parameters)


def removal(address: str, interface: str) -> Step:
    """Return the step that takes an address from an interface."""
    parameters = {"NetworkInterfaceId": interface, "PrivateIpAddresses": [address]}
    return Step(f"address {address}", interface, None, "ec2:UnassignPrivateIpAddresses", parameters)


def add(plan: Plan, request: Request, vpc: Vpc, vip: Vip, subnet: str, holder: str) -> None:
    """Reserve a VIP, and put it on the holder's interface if no interface has it."""
    address, owner = IPv4Address(vip.address), vpc.owner(vip.address)
    own = vpc.reservations_of(request.cluster).get(vip.address)
    other = next((each for each in vpc.reservations if address in IPv4Network(each["Cidr"]) and each is not own), None)
    mark, reservation = ADDRESS_TAG + vip.address, own or other
    rival = other and (tags_of(other).get(CLUSTER_TAG) or tags_of(other).get(mark))
    wrong = f"{vip.label}.address = {vip.address!r}: expected a free address of {vpc.subnets[subnet]}: "
    # A former node may still have an address that is reserved for the cluster.
    is_taken = owner and (vpc.addresses(owner)[0] == vip.address or not (own or owner in vip.interfaces))
    if address < vpc.subnets[subnet][KEPT_BY_AWS]:
        plan.problems.append(f"{wrong}AWS keeps the first four for itself")
    elif rival:
        plan.problems.append(f"{wrong}this one is a VIP of the cluster {rival}")
    elif other and other["ReservationType"] != "explicit":
        plan.problems.append(f"{wrong}{other['SubnetCidrReservationId']} keeps this one for prefixes")
    elif is_taken:
        plan.problems.append(f"{wrong}the network interface {owner} has this one")
    if reservation:
        tags = request.tags(vip) if CLUSTER_TAG in tags_of(reservation) else {mark: request.cluster}
        plan.tag(reservation["SubnetCidrReservationId"], tags_of(reservation), tags)
    else:
        parameters = {
            "SubnetId": subnet,
            "Cidr": f"{address}/32",
            "ReservationType": "explicit",
            "TagSpecifications": [{"ResourceType": "subnet-cidr-reservation", "Tags": as_tags(request.tags(vip))}],
        }
        plan.steps.append(
            Step(f"reservation of {address}", None, subnet, "ec2:CreateSubnetCidrReservation", parameters)
        )
    if not owner:
        plan.steps.append(assignment(vip.address, holder))


def remove(plan: Plan, request: Request, vpc: Vpc) -> None:
    """Take absent VIPs from the nodes' interfaces, and then give up their reservations. Only these prove them ours."""
    staying = {vip.address for vip in request.present}
    for address, reservation in vpc.reservations_of(request.cluster).items():
        if address in staying or not request.governs(address):
            continue
        owner, key = vpc.owner(address), reservation["SubnetCidrReservationId"]
        if owner and owner in request.interfaces and vpc.addresses(owner)[0] != address:
            plan.leftovers.append(removal(address, owner))
        if CLUSTER_TAG in tags_of(reservation):
            subject, subnet = f"reservation of {address}", reservation["SubnetId"]
            parameters = {"SubnetCidrReservationId": key}
            plan.leftovers.append(Step(subject, subnet, None, "ec2:DeleteSubnetCidrReservation", parameters))
        else:
            plan.untag(key, ADDRESS_TAG + address, request.cluster)
