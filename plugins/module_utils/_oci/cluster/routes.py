# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Plan the route rules whose next hop is a VIP.

Rules have no tags, so a suffix of the description records ownership.
"""

from __future__ import annotations

from functools import partial

from ..._cloud import migrations
from ..._cloud.cluster import VipSpec
from ..._cloud.names import described
from ..._cloud.ownership import CLUSTER_TAG, Mark, plan_removal
from ..._cloud.steps import Plan, Step
from ..errors import OciError
from ..records import ListedRouteRule
from ..route_rule import RouteRuleRequest, is_private_ip
from .snapshot import TenancySnapshot

_LONGEST_DESCRIPTION = 255


def plan(snapshot: TenancySnapshot) -> Plan:
    todo = Plan()
    rules = {(rule.table_id, rule.destination): rule for rule in snapshot.routes}
    listed = {table for table, _destination in rules}
    todo.names = {rule.table_id: described("route table", rule.table_id, rule.table) for rule in snapshot.routes}
    for vip in snapshot.cluster.vips:
        for table in dict.fromkeys(route.table for route in vip.routes if route.table not in listed):
            listed.add(table)
            rules.update({(table, rule.destination): rule for rule in _rules_of(todo, snapshot, vip, table)})
    wanted = {tuple(route): vip for vip in snapshot.cluster.wanted for route in vip.routes}
    for (table, destination), vip in wanted.items():
        _keep(todo, snapshot, vip, table, destination, rules.get((table, destination)))
    for key, rule in rules.items():
        if key not in wanted:
            _plan_removal(todo, snapshot, rule)
    return todo


def is_marked(snapshot: TenancySnapshot, rule: ListedRouteRule) -> bool:
    """Return whether a route rule's description contains the cluster's ownership mark."""
    return _mark(snapshot) in rule.description


def _mark(snapshot: TenancySnapshot) -> str:
    return f"({CLUSTER_TAG}={snapshot.cluster.name})"


def _rules_of(todo: Plan, snapshot: TenancySnapshot, vip: VipSpec, table: str) -> list[ListedRouteRule]:
    """Fetch the rules of a route table that the survey lacks because it is empty or in another compartment."""
    try:
        found = snapshot.cloud.routing.route_table(table)
    except OciError as error:
        if error.kind != "absent" and error.status != 400:
            raise
        if vip.is_wanted:
            todo.problems.append(f"{vip.label}.routes: {table}: {error}")
        return []
    todo.names[table] = described("route table", table, found.name)
    return [
        ListedRouteRule(table, found.name, r.destination, r.network_entity_id or "", r.description or "")
        for r in found.rules
    ]


def _foreign_target(snapshot: TenancySnapshot, rule: ListedRouteRule) -> str:
    """Return a rule's next hop if it is somebody else's; "" if it is a VIP of the cluster or a deleted private IP."""
    hop = rule.network_entity_id
    return (
        ""
        if hop in snapshot.own_private_ips or (is_private_ip(hop) and snapshot.cloud.network.private_ip(hop) is None)
        else hop
    )


def _keep(
    todo: Plan, snapshot: TenancySnapshot, vip: VipSpec, table: str, destination: str, rule: ListedRouteRule | None
) -> None:
    private = snapshot.private_ips.get(snapshot.locate(vip))
    mark = _mark(snapshot)
    # A rule whose description is a VIP's display name is ours: users hand a rule over that way.
    is_handed_over = rule is not None and rule.description in {each.display_name for each in snapshot.cluster.vips}
    if rule and not is_handed_over and _foreign_target(snapshot, rule):
        todo.problems.append(
            f"{vip.label}.routes: expected no rule for {destination} in {table}, or one of this cluster; somebody "
            f"else's leads to {rule.network_entity_id} ({rule.description or 'without a description'}). To replace "
            f"that rule, change its description to {vip.display_name!r}, and run again"
        )
        return
    description = f"{vip.display_name[: _LONGEST_DESCRIPTION - len(mark) - 1]} {mark}"
    is_ours = rule is None or is_handed_over or is_marked(snapshot, rule)
    request = RouteRuleRequest(
        destination, private.id if private else None, description if is_ours else None, "present"
    )
    before = rule and [rule.network_entity_id, rule.description]
    after = [request.private_ip_id, rule.description if rule and not is_ours else description]
    if before != after:
        write = partial(snapshot.cloud.routing.write, table, [request]) if private else None
        affects_service = rule is None or rule.network_entity_id != request.private_ip_id
        todo.references.append(Step(f"the route to {destination} in {table}", before, after, write, affects_service))


def _plan_removal(todo: Plan, snapshot: TenancySnapshot, rule: ListedRouteRule) -> None:
    table = rule.table_id
    destination = rule.destination
    hop = rule.network_entity_id
    write = partial(snapshot.cloud.routing.write, table, [RouteRuleRequest(destination, hop, None, "absent")])
    delete = Step(f"the route to {destination} in {table}", hop, None, write)
    if is_marked(snapshot, rule):
        name = snapshot.cluster.name
        plan_removal(
            todo, name, str(rule), Mark(name, is_made=True), delete=[delete], used_by=_foreign_target(snapshot, rule)
        )
        return
    if (private := snapshot.own_private_ips.get(hop)) is None:
        return
    vip = next(
        (vip for vip in snapshot.cluster.vips if snapshot.locate(vip) == (private.subnet_id, private.address)), None
    )
    is_listed = vip is not None and (table, destination) in vip.routes
    may_be_ours = migrations.is_oci_route(rule.description, private.display_name)
    # Delete the rule together with its next hop, because it would then only drop packets.
    if (hop in snapshot.deleted and (is_listed or may_be_ours)) or (is_listed and may_be_ours):
        todo.leftovers.append(delete)
    elif hop in snapshot.deleted:
        todo.problems.append(
            f"{f'{vip.label}.address' if vip else 'The VIP'} = {private.address!r}: expected nothing else to refer to "
            f"it; it is used by {rule}. Remove that first"
        )
    elif may_be_ours:
        todo.notes.append(migrations.oci_route_note(str(rule), private.address))
