# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Plan the routes that follow VIPs. A route is created once; from then on, the nodes decide where it leads."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from ipaddress import IPv4Network

from .session import Object, tags_of
from .steps import Plan, Step
from .vpc import ROUTE_TAG, Request, Vip, Vpc

# AWS lets an account change 50 routes at once, and then five each second. More would outlast a claim.
MOST_ROUTES = 200
_MOST_TAGS = 50

Route = tuple[str, str]


def wanted(request: Request, vpc: Vpc, vip: Vip) -> list[Route]:
    """Return the table and the destination of each route that follows a VIP, with those to the VIP itself."""
    routes = [(route["table"], route["destination"]) for route in vip.routes]
    if vpc.subnet_of(vip):
        return routes
    tables = request.route_tables or [*map(vpc.table_of, vip.interfaces), *(table for table, _ in routes)]
    return list(dict.fromkeys([*((table, f"{vip.address}/32") for table in tables), *routes]))


def target(route: Object) -> str:
    """Return the ID of what a route leads to."""
    return str(route.get("NetworkInterfaceId") or next((route[key] for key in route if key.endswith("Id")), "nothing"))


def add(plan: Plan, request: Request, vpc: Vpc, vip: Vip, holder: str) -> None:
    """Mark the routes of a VIP as the cluster's, and create those that are missing."""
    for table, destination in wanted(request, vpc, vip):
        if problem := _problem(request, vpc, vip, table, IPv4Network(destination)):
            plan.problems.append(f"{vip.label}: the route to {destination} in {table}: expected {problem}")
            continue
        plan.tag(table, tags_of(vpc.tables[table]), {ROUTE_TAG + destination: f"{request.cluster}/{vip.address}"})
        if not vpc.route(table, destination):
            parameters = {"RouteTableId": table, "DestinationCidrBlock": destination, "NetworkInterfaceId": holder}
            plan.steps.append(Step(f"route to {destination} in {table}", None, holder, "ec2:CreateRoute", parameters))


def _problem(request: Request, vpc: Vpc, vip: Vip, table: str, destination: IPv4Network) -> str:
    if table not in vpc.tables:
        return f"a route table of {vpc.id}: {', '.join(vpc.tables)}"
    inside = next((each for each in vpc.ranges if destination.subnet_of(each)), None)
    if inside and destination not in vpc.subnets.values():
        if destination == IPv4Network(vip.address):
            return f"a VIP in a subnet that all nodes are in, or outside of {inside}, the range of the VPC"
        return f"a whole subnet, or a network outside of {inside}, the range of the VPC"
    is_public = destination.prefixlen < 8 or (destination.is_global and destination != IPv4Network(vip.address))
    if is_public and table in map(vpc.table_of, vip.interfaces):
        return "another table than that of the nodes: they would need this route to reach EC2 and repair it"
    cluster = tags_of(vpc.tables[table]).get(f"{ROUTE_TAG}{destination}", "").rpartition("/")[0]
    if cluster not in ("", request.cluster):
        return f"one that is free: it belongs to the cluster {cluster}"
    route = vpc.route(table, str(destination))
    if route and not cluster and target(route) not in vip.interfaces:
        return (
            f"one that is free: it leads to {target(route)}. To hand it over, delete it, or run `aws ec2 replace-route "
            f"--route-table-id {table} --destination-cidr-block {destination} "
            f"--network-interface-id {vip.interfaces[0]}`"
        )
    return ""


def check_limits(plan: Plan, vpc: Vpc, routes: Mapping[str, Sequence[Route]]) -> None:
    """Refuse more routes than a takeover can move, or than their tables can have tags.

    :param routes: those of each VIP
    """
    every = [route for own in routes.values() for route in own]
    if len(every) > MOST_ROUTES:
        plan.problems.append(f"The VIPs have {len(every)} routes: expected at most {MOST_ROUTES}, as AWS throttles")
    for (table, destination), count in Counter(every).items():
        plan.problems += [f"The route to {destination} in {table}: expected it for one VIP only"] * (count > 1)
    for table, found in vpc.tables.items():
        tags = {*tags_of(found), *(ROUTE_TAG + destination for key, destination in every if key == table)}
        if len(tags) > _MOST_TAGS:
            plan.problems.append(f"{table} would have {len(tags)} tags, one for each route: AWS permits {_MOST_TAGS}")


def remove(plan: Plan, request: Request, vpc: Vpc, routes: Mapping[str, Sequence[Route]]) -> None:
    """Delete the cluster's routes that are not wanted any more. One that somebody has led elsewhere stays."""
    for table, destination, address in vpc.routes_of(request.cluster):
        if request.governs(address) and not any((table, destination) in own for own in routes.values()):
            route = vpc.route(table, destination)
            if route and (target(route) in request.interfaces or route.get("State") == "blackhole"):
                subject = f"route to {destination} in {table}"
                parameters = {"RouteTableId": table, "DestinationCidrBlock": destination}
                plan.leftovers.append(Step(subject, target(route), None, "ec2:DeleteRoute", parameters))
            plan.untag(table, ROUTE_TAG + destination, f"{request.cluster}/{address}")
