# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Plan all that leads to a cluster's VIPs."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from ipaddress import ip_address
from typing import Any

from . import addresses, elastic_ips, routes
from .session import tags_of
from .steps import Plan, Step
from .vpc import Request, Vip, Vpc

# On an interface whose source/destination check was on before.
_FORWARDING_TAG = "cloudvip-forwarding"


def plan_vips(request: Request, vpc: Vpc) -> Plan:
    """Return the plan. It moves nothing that exists."""
    plan = Plan()
    routed = {vip.address: routes.wanted(request, vpc, vip) for vip in request.present}
    _forwarding(
        plan,
        request,
        vpc,
        {i for v in request.present if request.forwarding or routed[v.address] for i in v.interfaces},
    )
    needed = {interface: set(vpc.addresses(interface)) for interface in request.interfaces}
    taken, found = {vip.address for vip in request.vips}, {}
    taken.update(anchor for each in vpc.elastic_ips for anchor in elastic_ips.anchors_of(each).values())
    for vip in request.present:
        subnet, holder, public = vpc.subnet_of(vip), _holder(request, vpc, vip), elastic_ips.find(request, vpc, vip)
        if subnet:
            addresses.add(plan, request, vpc, vip, subnet, holder)
        routes.add(plan, request, vpc, vip, holder)
        anchors = elastic_ips.add(plan, request, vpc, vip, holder, taken) if vip.public_ip or public else {}
        for interface in vip.interfaces:
            needed[interface].update(filter(None, [subnet and vip.address, anchors.get(interface)]))
        found[vip.address] = {
            "subnet_id": subnet,
            "routes": [{"table": table, "destination": destination} for table, destination in routed[vip.address]],
            "allocation_id": public and public["AllocationId"],
            "public_ip": public and public["PublicIp"],
            "anchors": anchors,
        }
    routes.check_limits(plan, vpc, routed)
    plan.problems += _crowded(vpc, needed)
    elastic_ips.remove(plan, request, vpc)
    routes.remove(plan, request, vpc, routed)
    addresses.remove(plan, request, vpc)
    existing = describe(request.cluster, vpc)
    plan.result = {
        "vips": found,
        "ranges": [str(each) for each in vpc.ranges],
        "existing": existing,
        "unlisted": [_with_prefix(vpc, address) for address in existing if not request.governs(address)],
    }
    return plan


def describe(cluster: str, vpc: Vpc) -> dict[str, dict[str, Any]]:
    """Return the objects that a cluster has, and where each leads, by the address of their VIP."""
    found: dict[str, dict[str, Any]] = {}
    for address, reservation in vpc.reservations_of(cluster).items():
        found[address] = {"subnet_id": reservation["SubnetId"], "interface": vpc.owner(address)}
    for table, destination, address in vpc.routes_of(cluster):
        route = vpc.route(table, destination)
        entry = {"table": table, "destination": destination, "target": route and routes.target(route)}
        found.setdefault(address, {}).setdefault("routes", []).append(entry)
    for address, each in reversed(vpc.elastic_ips_of(cluster)):
        found.setdefault(address, {}).update(allocation_id=each["AllocationId"], public_ip=each["PublicIp"])
    return found


def _with_prefix(vpc: Vpc, address: str) -> str:
    return f"{address}/{next((net.prefixlen for net in vpc.subnets.values() if ip_address(address) in net), 32)}"


def _holder(request: Request, vpc: Vpc, vip: Vip) -> str:
    """Return the VIP's interface on the node that has something of its group, or else on the first node."""
    for other in (other for other in request.present if other.group == vip.group):
        targets = (routes.target(found) for key in routes.wanted(request, vpc, other) if (found := vpc.route(*key)))
        for owner in (vpc.owner(other.address), *targets):
            if owner in other.interfaces and len(other.interfaces) == len(vip.interfaces):
                return vip.interfaces[other.interfaces.index(owner)]
    return vip.interfaces[0]


def _crowded(vpc: Vpc, needed: Mapping[str, Collection[str]]) -> Iterator[str]:
    for interface, room in vpc.room.items():
        if len(needed[interface]) > room:
            yield (
                f"{interface} would have {len(needed[interface])} addresses with its own: expected at most {room}, all "
                "that its type of instance permits. Choose a larger type, or VIPs outside of the VPC's ranges"
            )


def _forwarding(plan: Plan, request: Request, vpc: Vpc, needed: Collection[str]) -> None:
    """Switch the source/destination check off where routes lead, and on again where the cluster has switched it off."""
    for interface, found in vpc.interfaces.items():
        is_on, tags = found["SourceDestCheck"], tags_of(found)
        change = {"NetworkInterfaceId": interface, "SourceDestCheck": {"Value": not is_on}}
        subject = f"source/destination check of {interface}"
        step = Step(subject, is_on, not is_on, "ec2:ModifyNetworkInterfaceAttribute", change)
        if interface in needed and is_on:
            plan.tag(interface, tags, {_FORWARDING_TAG: request.cluster})
            plan.steps.append(step)
        elif interface not in needed and tags.get(_FORWARDING_TAG) == request.cluster:
            plan.leftovers += [step] * (not is_on)
            plan.untag(interface, _FORWARDING_TAG, request.cluster)
