# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Plan the routes that follow VIPs. A route is created once; after that, only the nodes change its target."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from ipaddress import IPv4Network
from typing import NamedTuple

from .._cloud.ownership import Mark, plan_removal
from .request import AwsVip, AwsVipsRequest
from .session import Object
from .steps import AwsPlan
from .vpc import Vpc, marks

# Tag key prefix on a route table, followed by a route's destination, since routes cannot be tagged. The value is
# `CLUSTER/ADDRESS` of the route's VIP and, if the user brought the route, its original target interface.
ROUTE_TAG = "cloudvip-route:"
# AWS's rate limit allows a burst of 50 route changes, then five per second. With more routes, a claim would time out.
MAX_ROUTES = 200

RouteKey = tuple[str, str]


class RouteMark(NamedTuple):
    """A route's ownership record. `origin` is its original target, or empty if the cluster created the route."""

    cluster: str
    address: str
    origin: str


def marked(vpc: Vpc) -> dict[RouteKey, RouteMark]:
    """Return the ownership records of all clusters' routes in the VPC, by (route table ID, destination)."""
    found = {}
    for table, destination, value in marks(vpc.tables, ROUTE_TAG):
        owner, _space, origin = value.partition(" ")
        cluster, _slash, address = owner.rpartition("/")
        found[table, destination] = RouteMark(cluster, address, origin)
    return found


def wanted(request: AwsVipsRequest, vpc: Vpc, vip: AwsVip) -> list[RouteKey]:
    """Return (table, destination) of each route that follows a VIP, including a routed VIP's own /32 routes."""
    routes = [(route["table"], route["destination"]) for route in vip.routes]
    if vpc.subnet_of(vip):
        return routes
    tables = request.route_tables or [*map(vpc.table_of, vip.interfaces), *(table for table, _destination in routes)]
    return list(dict.fromkeys([*((table, f"{vip.address}/32") for table in tables), *routes]))


def target(route: Object) -> str:
    """Return the ID or the ARN of a route's target."""
    # A route to an instance must also have NetworkInterfaceId, so fail if the response omits it.
    if "NetworkInterfaceId" in route or "InstanceId" in route:
        return str(route["NetworkInterfaceId"])
    keys = (key for key in route if key.endswith(("Id", "Arn", "Address")) and not key.startswith("Destination"))
    return str(next((route[key] for key in keys), "a target that this version of boto3 does not know"))


def _foreign_target(request: AwsVipsRequest, vpc: Vpc, route: Object) -> str:
    """Return a route's target if it is somebody else's; "" if it is a node's interface or has been deleted."""
    interface = route.get("NetworkInterfaceId")
    is_dead = interface not in vpc.interfaces and route["State"] == "blackhole"
    return "" if is_dead or request.owns(interface or "") else target(route)


def add(plan: AwsPlan, request: AwsVipsRequest, vpc: Vpc, vip: AwsVip, holder: str) -> None:
    """Plan to tag a VIP's routes as the cluster's, and to create the missing ones with `holder` as their target."""
    known = marked(vpc)
    for table, destination in wanted(request, vpc, vip):
        route = vpc.route(table, destination)
        mark = known.get((table, destination))
        subject = _name(table, destination)
        problem = _problem(vpc, vip, table, IPv4Network(destination))
        if problem := problem or _not_free(request, vpc, vip, (table, destination), mark):
            plan.problems.append(f"{vip.label}: {subject}: expected {problem}")
            continue
        if route and not mark:
            plan.brought.append(subject)
        origin = ""
        if route:
            origin = mark.origin if mark else target(route)
        # Any other new route than the VIP's own may divert traffic that has had a path so far.
        phase = plan.steps if route or destination == f"{vip.address}/32" else plan.routes
        phase += plan.mark_steps(
            table, vpc.tags(table), ROUTE_TAG + destination, f"{request.cluster}/{vip.address}", origin
        )
        if not route:
            where = {"RouteTableId": table, "DestinationCidrBlock": destination, "NetworkInterfaceId": holder}
            phase.append(plan.create_step(subject, holder, "ec2:CreateRoute", (), **where))


def _name(table: str, destination: str) -> str:
    return f"the route to {destination} in {table}"


def _problem(vpc: Vpc, vip: AwsVip, table: str, destination: IPv4Network) -> str:
    if table not in vpc.tables:
        return f"a route table of {vpc.id}: {', '.join(vpc.tables)}"
    inside = next((each for each in vpc.ranges if destination.subnet_of(each)), None)
    if inside and destination not in vpc.networks.values():
        if destination == IPv4Network(vip.address):
            return f"a VIP in a subnet that all nodes are in, or outside of {inside}, the range of the VPC"
        return f"a whole subnet, or a network outside of {inside}, the range of the VPC"
    if (owner := vpc.tables[table]["OwnerId"]) != vpc.account:
        return (
            f"a table of the nodes' account: in a shared VPC, only its owner {owner} may change routes. Take a VIP in "
            "the nodes' subnet, without `routes`"
        )
    is_public = destination.prefixlen < 8 or (destination.is_global and destination != IPv4Network(vip.address))
    if is_public and table in map(vpc.table_of, vip.interfaces):
        return "another table than that of the nodes: they would need this route to reach EC2 and repair it"
    return ""


def _not_free(request: AwsVipsRequest, vpc: Vpc, vip: AwsVip, key: RouteKey, mark: RouteMark | None) -> str:
    if mark and mark.cluster != request.cluster:
        return f"one that is free: it belongs to the cluster {mark.cluster}"
    if (route := vpc.route(*key)) is None:
        return ""
    is_led_away = request.is_foreign(target(route)) and _foreign_target(request, vpc, route)
    if is_led_away if mark else target(route) not in vip.interfaces:
        return (
            f"one that is free: it leads to {target(route)}. Leave it out of `routes` until the cluster serves the "
            f"VIP. To hand it over then, point it at the holder's interface, one of {', '.join(vip.interfaces)}"
        )
    return ""


def limits(vpc: Vpc, routes: Sequence[RouteKey]) -> Iterator[str]:
    """Yield errors for more routes than a failover can move, for duplicate routes, and for too many tags on a table."""
    if len(routes) > MAX_ROUTES:
        yield (
            f"The VIPs have {len(routes)} routes: expected at most {MAX_ROUTES}, because a failover changes each, and "
            "AWS limits the rate of calls. List fewer in `routes`"
        )
    for (table, destination), count in Counter(routes).items():
        if count > 1:
            yield f"The route to {destination} in {table}: expected only one VIP to have this route"
    for table in vpc.tables:
        new = [ROUTE_TAG + destination for key, destination in routes if key == table]
        yield from vpc.too_many_tags(table, new, "route")


def remove(plan: AwsPlan, request: AwsVipsRequest, vpc: Vpc, routes: Sequence[RouteKey]) -> None:
    """Plan to delete the cluster's routes that are not in `routes`, or to restore them if the user brought them."""
    for (table, destination), (cluster, address, origin) in marked(vpc).items():
        if cluster != request.cluster or not request.may_remove(address) or (table, destination) in routes:
            continue
        if route := vpc.route(table, destination):
            subject = _name(table, destination)
            now = target(route)
            where: Object = {"RouteTableId": table, "DestinationCidrBlock": destination}
            is_displaced = origin != now and origin in vpc.interfaces and not request.stays
            back = plan.create_step(subject, origin, "ec2:ReplaceRoute", **where, NetworkInterfaceId=origin)
            plan_removal(
                plan,
                cluster,
                subject,
                Mark(cluster, not origin),
                delete=[plan.delete_step(subject, now, "ec2:DeleteRoute", **where)],
                restore=[back._replace(before=now)] if is_displaced else [],
                used_by=_foreign_target(request, vpc, route),
            )
        plan.leftovers += plan.untag_steps(table, vpc.tags(table), [ROUTE_TAG + destination])
