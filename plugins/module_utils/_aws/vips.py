# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Plan the AWS objects that deliver traffic to a cluster's VIPs: addresses, routes, Elastic IPs and forwarding."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from ipaddress import ip_address
from typing import Any

from .._cloud.ownership import Mark, plan_removal
from .._cloud.steps import Plan, Step
from . import addresses, anchors, elastic_ips, routes
from .request import AwsVip, AwsVipsRequest
from .session import AwsSession
from .steps import AwsPlan
from .vpc import Vpc, destination_of

# Tag on an interface whose source/destination check the cluster disabled. The value is the cluster's name.
FORWARDING_TAG = "cloudvip-forwarding"


def plan_vips(aws: AwsSession, request: AwsVipsRequest, vpc: Vpc) -> Plan:
    """Plan the addresses, routes and Elastic IPs of the VIPs. The plan never moves a wanted VIP to another node."""
    plan = AwsPlan(aws)
    routed = {vip.address: routes.wanted(request, vpc, vip) for vip in request.present}
    forwarding = {i for vip in request.present if request.forwarding or routed[vip.address] for i in vip.interfaces}
    _switch_checks_off(plan, request, vpc, forwarding)
    needed = {interface: set(vpc.addresses(interface)) for interface in request.interfaces}
    taken = {*(vip.address for vip in request.vips), *anchors.marked(vpc, request.cluster).values()}
    found: dict[str, dict[str, Any]] = {}
    for vip in request.present:
        subnet = vpc.subnet_of(vip)
        holder = _holder(request, vpc, vip)
        public = elastic_ips.find(request, vpc, vip)
        if subnet:
            addresses.add(plan, request, vpc, vip, subnet, holder)
        routes.add(plan, request, vpc, vip, holder)
        anchored = anchors.add(plan, request, vpc, vip, taken) if (vip.public_ip or public) and not subnet else {}
        if vip.public_ip or public:
            elastic_ips.add(plan, request, vpc, vip, holder, anchored)
        for interface in vip.interfaces:
            needed[interface].update(filter(None, [subnet and vip.address, anchored.get(interface)]))
        found[vip.address] = {
            "subnet_id": subnet,
            "routes": [{"table": table, "destination": destination} for table, destination in routed[vip.address]],
            "allocation_id": public and public["AllocationId"],
            "public_ip": public and public["PublicIp"],
            "anchors": anchored,
        }
    every = [route for own in routed.values() for route in own]
    plan.problems += [*routes.limits(vpc, every), *_address_limit_problems(vpc, needed)]
    elastic_ips.remove(plan, request, vpc)
    anchors.remove(plan, request, vpc, {address: own["anchors"] for address, own in found.items()})
    routes.remove(plan, request, vpc, every)
    addresses.remove(plan, request, vpc)
    _switch_checks_on(plan, request, vpc, forwarding)
    existing = describe(request.cluster, vpc)
    plan.result = {
        "vips": found,
        "ranges": [str(each) for each in vpc.ranges],
        "existing": existing,
        "unlisted": [_with_prefix(vpc, address) for address in existing if not request.may_remove(address)],
    }
    return plan


def describe(cluster: str, vpc: Vpc) -> dict[str, dict[str, Any]]:
    """Return the cluster's existing addresses, routes and Elastic IPs, with their current targets, by VIP address."""
    found: dict[str, dict[str, Any]] = {}
    carriers = {**vpc.reservations, **vpc.interfaces}
    for address, own in addresses.marked(vpc, cluster).items():
        found[address] = {"subnet_id": carriers[own.carriers[0]]["SubnetId"], "interface": vpc.owner(address)}
    for (table, destination), mark in routes.marked(vpc).items():
        if mark.cluster == cluster:
            route = vpc.route(table, destination)
            entry = {"table": table, "destination": destination, "target": route and routes.target(route)}
            found.setdefault(mark.address, {}).setdefault("routes", []).append(entry)
    for address, each in reversed(elastic_ips.marked(vpc, cluster)):
        found.setdefault(address, {}).update(allocation_id=each["AllocationId"], public_ip=each["PublicIp"])
    return found


def _with_prefix(vpc: Vpc, address: str) -> str:
    return f"{address}/{next((net.prefixlen for net in vpc.networks.values() if ip_address(address) in net), 32)}"


def _holder(request: AwsVipsRequest, vpc: Vpc, vip: AwsVip) -> str:
    """Return the VIP's interface on the node that holds an address or route of its VIP group, or on the first node."""
    for other in (other for other in request.present if other.group == vip.group):
        targets = (routes.target(found) for key in routes.wanted(request, vpc, other) if (found := vpc.route(*key)))
        for owner in (vpc.owner(other.address), *targets):
            if owner in other.interfaces and len(other.interfaces) == len(vip.interfaces):
                return vip.interfaces[other.interfaces.index(owner)]
    return vip.interfaces[0]


def _address_limit_problems(vpc: Vpc, needed: Mapping[str, Collection[str]]) -> Iterator[str]:
    for interface, max_addresses in vpc.max_addresses.items():
        if len(needed.get(interface, ())) > max_addresses:
            yield (
                f"{interface} would have {len(needed[interface])} addresses, including its primary one: expected at "
                f"most {max_addresses}, the limit of its instance type. Choose a larger type, or VIPs outside of the "
                "VPC's ranges"
            )


def _switching(plan: AwsPlan, interface: str, is_on: bool) -> Step:
    subject = f"the source/destination check of {interface}"
    action = "ec2:ModifyNetworkInterfaceAttribute"
    step = plan.create_step(subject, is_on, action, NetworkInterfaceId=interface, SourceDestCheck={"Value": is_on})
    return step._replace(before=not is_on)


def _switch_checks_off(plan: AwsPlan, request: AwsVipsRequest, vpc: Vpc, needed: Collection[str]) -> None:
    for interface in sorted(needed):
        if vpc.interfaces[interface]["SourceDestCheck"]:
            plan.tag(interface, vpc.tags(interface), {FORWARDING_TAG: request.cluster})
            plan.steps.append(_switching(plan, interface, is_on=False))


def _switch_checks_on(plan: AwsPlan, request: AwsVipsRequest, vpc: Vpc, needed: Collection[str]) -> None:
    """Plan to re-enable the source/destination checks that the cluster disabled and no longer needs off.

    A check stays off if somebody else's route now targets the interface.
    """
    ours = {key for key, mark in routes.marked(vpc).items() if mark.cluster == request.cluster}
    for interface, found in vpc.interfaces.items():
        if interface in needed or vpc.tags(interface).get(FORWARDING_TAG) != request.cluster:
            continue
        others = {
            f"a route in {table}"
            for table, each in vpc.tables.items()
            for route in each["Routes"]
            if routes.target(route) == interface and (table, destination_of(route)) not in ours
        }
        if not found["SourceDestCheck"]:
            step = _switching(plan, interface, is_on=True)
            mark = Mark(request.cluster, True)
            plan_removal(plan, request.cluster, step.subject, mark, delete=[step], used_by=", ".join(sorted(others)))
        plan.leftovers += plan.untag_steps(interface, vpc.tags(interface), [FORWARDING_TAG])
