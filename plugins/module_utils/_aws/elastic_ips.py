# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Plan the Elastic IPs of VIPs.

An Elastic IP follows a secondary address automatically. For a routed VIP, the nodes have to move the Elastic IP.
"""

from __future__ import annotations

from collections.abc import Mapping

from .._cloud.ownership import CLUSTER_TAG, Mark, plan_removal
from .._response import ApiResponse
from . import addresses, anchors
from .anchors import VIP_TAG
from .request import AwsVip, AwsVipsRequest
from .session import Object, as_tags, tags_of
from .steps import AwsPlan
from .vpc import Vpc

# Tag on an Elastic IP that was already associated with the VIP when the cluster adopted it. The value is the VIP's
# address. Such an Elastic IP stays associated when the VIP is removed.
_ORIGIN_TAG = "cloudvip-origin"
_ASSOCIATION = ("AssociationId", "NetworkInterfaceId", "PrivateIpAddress")


def marked(vpc: Vpc, cluster: str) -> list[tuple[str, ApiResponse]]:
    """Return (VIP address, Elastic IP) for each Elastic IP tagged as the cluster's, associated ones first."""
    ordered = sorted(vpc.elastic_ips.values(), key=lambda each: "AssociationId" not in each)
    tagged = ((tags_of(each).get(VIP_TAG, "").rpartition("/"), each) for each in ordered)
    return [
        (address, _require_association_fields(each))
        for (owner, _slash, address), each in tagged
        if owner == f"{vpc.id}/{cluster}"
    ]


def _require_association_fields(found: ApiResponse) -> ApiResponse:
    """Return the Elastic IP after checking that it has all association fields or none. Raises ResponseFieldError.

    Callers can then take a missing field to mean that the Elastic IP is not associated.
    """
    if any(key in found for key in _ASSOCIATION):
        found.require(*_ASSOCIATION)
    return found


def find(request: AwsVipsRequest, vpc: Vpc, vip: AwsVip) -> ApiResponse | None:
    """Return a VIP's Elastic IP, matched by ownership tag, then by association with the VIP, then by Name tag."""
    ours = marked(vpc, request.cluster)
    found = [each for address, each in ours if address == vip.address and vip.public_ip is not False]
    if vip.public_ip:
        unmarked = [each for each in vpc.elastic_ips.values() if VIP_TAG not in tags_of(each)]
        found += [each for each in unmarked if _is_on(each, vip)]
        # Also match by name the Elastic IPs of unwanted addresses, so that a VIP keeps its own if its address changes.
        spare = [each for address, each in ours if all(address != other.address for other in request.present)]
        found += [each for each in spare + unmarked if tags_of(each).get("Name") == vip.display_name]
    return next(map(_require_association_fields, found), None)


def _is_on(found: Object, vip: AwsVip) -> bool:
    is_near = found.get("PrivateIpAddress") == vip.address or found.get("NetworkInterfaceId") in vip.interfaces
    return is_near and found["PrivateIpAddress"] == vip.address and found["NetworkInterfaceId"] in vip.interfaces


def _foreign_target(request: AwsVipsRequest, vpc: Vpc, found: Object) -> str:
    """Return the address and interface that use an Elastic IP; "" if it is free or on one of the cluster's VIPs."""
    private = found.get("PrivateIpAddress")
    interface = found.get("NetworkInterfaceId", "")
    anchored = {(anchor, key) for (_address, key), anchor in anchors.marked(vpc, request.cluster).items()}
    is_vip = private in addresses.marked(vpc, request.cluster) or any(private == vip.address for vip in request.vips)
    if not private or (private, interface) in anchored or (is_vip and request.owns(interface)):
        return ""
    return f"{private} on {interface}"


def _problem(request: AwsVipsRequest, vpc: Vpc, vip: AwsVip, found: Object, groups: set[str]) -> str:
    if len(groups) > 1:
        return f"nodes in one network border group, which an Elastic IP cannot leave: {', '.join(sorted(groups))}"
    if groups and found.get("NetworkBorderGroup") not in (None, *groups):
        return f"an Elastic IP of {min(groups)}: {found['PublicIp']} is one of {found['NetworkBorderGroup']}"
    user = _foreign_target(request, vpc, found)
    if VIP_TAG not in tags_of(found):
        if "AssociationId" in found and not _is_on(found, vip):
            where = f"{found['PublicIp']} is in use by {found.get('NetworkInterfaceId')}; disassociate it first"
            return f"a free Elastic IP named {vip.display_name}: {where}"
    elif user and (found["PrivateIpAddress"] != vip.address or request.is_foreign(found["NetworkInterfaceId"])):
        return (
            f"an Elastic IP that is free: {found['PublicIp']} now serves {user}. Disassociate it, or leave it there "
            "with `public_ip: false`"
        )
    return ""


def add(
    plan: AwsPlan, request: AwsVipsRequest, vpc: Vpc, vip: AwsVip, holder: str, anchored: Mapping[str, str]
) -> None:
    """Plan to allocate or adopt a VIP's Elastic IP, and to associate it.

    :param anchored: for a routed VIP, the private address to associate the Elastic IP with, by interface ID
    """
    found: Object = find(request, vpc, vip) or {}
    mark = {VIP_TAG: f"{vpc.id}/{request.cluster}/{vip.address}"}
    subject = f"the Elastic IP of {vip.address}"
    tags = tags_of(found)
    zones = {vpc.subnets[vpc.interfaces[each]["SubnetId"]]["AvailabilityZone"] for each in vip.interfaces}
    groups = {group for zone, group in vpc.border_groups.items() if zone in zones}
    if problem := _problem(request, vpc, vip, found, groups):
        plan.problems.append(f"{vip.label}.public_ip: expected {problem}")
    if not found:
        parameters = {
            "Domain": "vpc",
            "TagSpecifications": [{"ResourceType": "elastic-ip", "Tags": as_tags({**request.tags(vip), **mark})}],
            **({"NetworkBorderGroup": min(groups)} if groups else {}),
        }
        plan.steps.append(plan.create_step(subject, "allocated", "ec2:AllocateAddress", (), **parameters))
    elif CLUSTER_TAG in tags:
        plan.tag(found["AllocationId"], tags, {**request.tags(vip), **mark})
    else:
        if VIP_TAG not in tags:
            plan.brought.append(f"the Elastic IP {found['PublicIp']}")
        origin = {_ORIGIN_TAG: vip.address} if VIP_TAG not in tags and _is_on(found, vip) else {}
        plan.tag(found["AllocationId"], tags, {**mark, **origin})
    now = found.get("PrivateIpAddress")
    private = anchored.get(holder, vip.address)
    if now in (vip.address, *anchored.values()):
        return
    step = plan.create_step(
        f"the association of {subject}",
        private,
        "ec2:AssociateAddress",
        ("InvalidAllocationID.NotFound",),
        AllocationId=found.get("AllocationId"),
        NetworkInterfaceId=vpc.owner(private),
        PrivateIpAddress=private,
        AllowReassociation=bool(now),
    )
    # If the Elastic IP is still on an old address or a former node, move it only once a node serves the VIP.
    (plan.references if now else plan.steps).append(step._replace(before=now))


def remove(plan: AwsPlan, request: AwsVipsRequest, vpc: Vpc) -> None:
    """Plan to release the unwanted Elastic IPs that the cluster allocated, and to restore the user's own."""
    used = [find(request, vpc, vip) for vip in request.present]
    for address, found in marked(vpc, request.cluster):
        if found in used or not request.may_remove(address):
            continue
        key = found["AllocationId"]
        tags = tags_of(found)
        private = found.get("PrivateIpAddress")
        subject = f"the Elastic IP {found['PublicIp']}"
        off = []
        if private:
            link = f"the association of {subject}"
            action = "ec2:DisassociateAddress"
            off.append(plan.delete_step(link, private, action, AssociationId=found["AssociationId"]))
        release = plan.delete_step(
            subject, address, "ec2:ReleaseAddress", ("InvalidIPAddress.InUse",), **_release_parameters(found)
        )
        is_as_it_was = tags.get(_ORIGIN_TAG) == private and all(vip.address != private for vip in request.present)
        plan_removal(
            plan,
            request.cluster,
            subject,
            Mark(request.cluster, CLUSTER_TAG in tags),
            delete=[*off, release],
            restore=[] if is_as_it_was else off,
            used_by=_foreign_target(request, vpc, found),
            unmark=plan.untag_steps(key, tags, [each for each in tags if _is_mark(each)]),
        )


def _release_parameters(found: Object) -> Object:
    """Return the parameters for ReleaseAddress, which needs the network border group unless it is the region's own."""
    return {key: found[key] for key in ("AllocationId", "NetworkBorderGroup") if key in found}


def _is_mark(key: str) -> bool:
    return key in (CLUSTER_TAG, VIP_TAG, _ORIGIN_TAG) or key.startswith(anchors.ANCHOR_TAG)
