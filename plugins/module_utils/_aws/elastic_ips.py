# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Plan the Elastic IPs of VIPs.

That of a secondary address follows it. For a routed VIP, each node has a private address of its own, its anchor, with
which it associates the Elastic IP: on the primary address, it would displace the node's own public one.
"""

from __future__ import annotations

from collections.abc import Collection
from ipaddress import IPv4Network

from .addresses import KEPT_BY_AWS, assignment, removal
from .session import Object, as_tags, tags_of
from .steps import CLUSTER_TAG, Plan, Step
from .vpc import VIP_TAG, Request, Vip, Vpc

ANCHOR_TAG = "cloudvip-anchor:"


def find(request: Request, vpc: Vpc, vip: Vip) -> Object | None:
    """Return the Elastic IP of a VIP: the one with its tag, or else one that somebody has given the VIP's name."""
    own = [each for address, each in vpc.elastic_ips_of(request.cluster) if address == vip.address]
    named = [each for each in vpc.elastic_ips if tags_of(each).get("Name") == vip.display_name]
    free = [each for each in named if vip.public_ip and VIP_TAG not in tags_of(each)]
    return None if vip.public_ip is False else next(iter(own + free), None)


def anchors_of(found: Object) -> dict[str, str]:
    """Return the anchors that the tags of an Elastic IP name, by interface."""
    return {key.removeprefix(ANCHOR_TAG): tag for key, tag in tags_of(found).items() if key.startswith(ANCHOR_TAG)}


def add(plan: Plan, request: Request, vpc: Vpc, vip: Vip, holder: str, taken: set[str]) -> dict[str, str]:
    """Give a VIP its Elastic IP, and return its anchors.

    :param taken: the addresses that no new anchor may get; gets those of this VIP
    """
    found, mark = find(request, vpc, vip), {VIP_TAG: f"{vpc.id}/{request.cluster}/{vip.address}"}
    subject, tags = f"Elastic IP of {vip.address}", tags_of(found or {})
    if found is None:
        specification = {"ResourceType": "elastic-ip", "Tags": as_tags({**request.tags(vip), **mark})}
        parameters = {"Domain": "vpc", "TagSpecifications": [specification]}
        plan.steps.append(Step(subject, None, "allocated", "ec2:AllocateAddress", parameters))
    elif VIP_TAG not in tags and found.get("NetworkInterfaceId", holder) not in vip.interfaces:
        where = f"{found['PublicIp']} is in use by {found['NetworkInterfaceId']}"
        plan.problems.append(f"{vip.label}.public_ip: expected a free Elastic IP named {vip.display_name}: {where}")
    else:
        plan.tag(found["AllocationId"], tags, {**(request.tags(vip) if CLUSTER_TAG in tags else {}), **mark})
    anchors = {} if vpc.subnet_of(vip) else _anchors(plan, vpc, vip, found or {}, taken)
    private = anchors.get(holder, vip.address)
    if found and found.get("PrivateIpAddress") in (vip.address, *anchors.values()):
        return anchors
    if found and VIP_TAG not in tags and found.get("PrivateIpAddress"):
        where = f"{found['PublicIp']} is that of {found['PrivateIpAddress']}; disassociate it first"
        plan.problems.append(f"{vip.label}.public_ip: expected a free Elastic IP named {vip.display_name}: {where}")
    if not (found and anchors and "AssociationId" in found):
        owner, allocation = vpc.owner(private), (found or {}).get("AllocationId")
        where_to = {"AllocationId": allocation, "NetworkInterfaceId": owner, "PrivateIpAddress": private}
        step = Step(f"association of the {subject}", None, private, "ec2:AssociateAddress", where_to)
        plan.steps.append(step._replace(is_ready=bool(found and owner), later=("InvalidAllocationID.NotFound",)))
    return anchors


def _anchors(plan: Plan, vpc: Vpc, vip: Vip, found: Object, taken: set[str]) -> dict[str, str]:
    """A tag names the address before it is assigned, so that an interrupted run leaves none that nobody knows."""
    known, anchors = anchors_of(found), {}
    for interface in vip.interfaces:
        address = known.get(interface)
        if address is None or vpc.owner(address) not in (None, interface):
            address = _free(vpc, interface, taken)
        if address is None:
            plan.problems.append(f"{vip.label}.public_ip: expected a free address in the subnet of {interface}")
            continue
        taken.add(address)
        anchors[interface] = address
        if not vpc.owner(address):
            plan.steps.append(assignment(address, interface)._replace(is_ready=known.get(interface) == address))
    tags = {ANCHOR_TAG + interface: address for interface, address in anchors.items()}
    plan.tag(found.get("AllocationId", f"the Elastic IP of {vip.address}"), tags_of(found), tags, bool(found))
    return anchors


def _free(vpc: Vpc, interface: str, taken: Collection[str]) -> str | None:
    subnet = vpc.subnets[vpc.interfaces[interface]["SubnetId"]]
    kept = [IPv4Network(each["Cidr"]) for each in vpc.reservations]
    kept += [IPv4Network(p["Ipv4Prefix"]) for each in vpc.interfaces.values() for p in each.get("Ipv4Prefixes", ())]
    used = {*taken, *(address for each in vpc.interfaces for address in vpc.addresses(each))}
    addresses = (subnet[index] for index in range(subnet.num_addresses - 2, KEPT_BY_AWS - 1, -1))
    return next((str(each) for each in addresses if str(each) not in used and not any(each in n for n in kept)), None)


def remove(plan: Plan, request: Request, vpc: Vpc) -> None:
    """Give up Elastic IPs that are not wanted, and the anchors of former nodes. One that a person has made stays."""
    users = {found["AllocationId"]: vip for vip in request.present if (found := find(request, vpc, vip))}
    for address, found in vpc.elastic_ips_of(request.cluster):
        allocation, tags = found["AllocationId"], tags_of(found)
        if not request.governs(address):
            continue
        vip, subject = users.get(allocation), f"Elastic IP {found['PublicIp']}"
        if vip is None and "AssociationId" in found:
            link = {"AssociationId": found["AssociationId"]}
            old = found["PrivateIpAddress"]
            plan.leftovers.append(Step(f"association of the {subject}", old, None, "ec2:DisassociateAddress", link))
        for interface, anchor in anchors_of(found).items():
            if vip is None or interface not in vip.interfaces:
                plan.leftovers += [removal(anchor, interface)] * (vpc.owner(anchor) == interface)
                plan.untag(allocation, ANCHOR_TAG + interface, anchor)
        if vip is None and CLUSTER_TAG in tags:
            step = Step(subject, address, None, "ec2:ReleaseAddress", {"AllocationId": allocation})
            plan.leftovers.append(step._replace(later=("InvalidIPAddress.InUse",)))
        elif vip is None:
            plan.untag(allocation, VIP_TAG, tags[VIP_TAG])
