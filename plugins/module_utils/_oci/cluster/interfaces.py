# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Plan the changes to the nodes' VNICs: detaching POD VNICs, the source/destination check, and security groups."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from ..._cloud.ownership import Mark, plan_removal
from ..._cloud.security_group import SecurityGroupRequest, choose, plan_group
from ..._cloud.steps import Plan, Step
from ..._fields import ResponseFieldError
from ..._security_rules import parse
from ..marks import MAX_TAGS, mark_of
from ..name_clashes import security_problems
from ..network_security_group import MAX_RULES, OciSecurityGroups
from ..records import Vnic
from ..security import rule_of, unconfirmed
from . import routes, security
from .snapshot import TenancySnapshot

# Tag on a VNIC whose source/destination check the cluster disabled. The value is the cluster's name.
_FORWARDING_TAG = "cloudvip-forwarding"


def plan(snapshot: TenancySnapshot) -> Plan:
    todo = _security_group(snapshot)
    carrying = {interface.id for vip in snapshot.cluster.wanted for interface in vip.interfaces.values()}
    for vnic in snapshot.vnics.values():
        if vnic.id in carrying and snapshot.cluster.model["router"]:
            _forward(todo, snapshot, vnic)
        elif vnic.id in carrying or not _plan_detach(todo, snapshot, vnic):
            _stop_forwarding(todo, snapshot, vnic)
    # Included last, so that a POD's VNIC leaves its group before it is detached.
    todo.include(security.plan(snapshot, todo.result.get("joining", ())))
    return todo


def _security_group(snapshot: TenancySnapshot) -> Plan:
    cluster = snapshot.cluster
    name = snapshot.settings["network_security_group"]
    if not (snapshot.settings["security"] or cluster.is_removed):
        return Plan()
    members = [node.interfaces[0].id for node in cluster.nodes if node.interfaces[0].id in snapshot.vnics]
    request = SecurityGroupRequest(
        name, cluster.name, not cluster.is_removed, parse(cluster.rules, MAX_RULES, rule_of), members
    )
    found = choose(request, snapshot.security_groups)
    rules = [rule for group in found if snapshot.has_mark(group.mark) for rule in group.rules.values()]
    present = unconfirmed(request.rules, rules)
    if present and cluster.is_removed and any(group.mark and not group.mark.is_made for group in found):
        # The user's group is kept, and without the missing field the cluster's rules look like the user's own.
        field = next(iter(present.values()))
        error = ResponseFieldError("ListNetworkSecurityGroupSecurityRules", field, f"a rule of {found[0].name}")
        return Plan(problems=[f"{error} If the rule is yours, give it a description of your own."])
    request = replace(request, rules=[rule for rule in request.rules if rule not in present])
    todo = plan_group(
        OciSecurityGroups(snapshot.cloud, snapshot.settings["compartment_id"], snapshot.vcn_id), request, found
    )
    for group in (group for group in found if request.is_wanted and group.mark is None):
        # Refuse an unmarked group with other members: our rules would open the cluster's ports between them.
        before = {"vnic_ids": group.members, "rules": [rule.shown() for rule in group.rules.values()]}
        todo.problems += security_problems(name, before, {"vnic_ids": members})
    return todo


def _update(snapshot: TenancySnapshot, vnic: Vnic, skips: bool, owner: str | None) -> Step:
    """Return the step that sets a VNIC's source/destination check, and tags the VNIC with `owner` or untags it."""

    def apply() -> None:
        # Read the VNIC again: joining or leaving the security group may have changed its ETag since planning.
        now = snapshot.cloud.network.vnic(vnic.id)
        tags = {key: value for key, value in now.tags.items() if key != _FORWARDING_TAG}
        if owner and len(tags) < MAX_TAGS:
            tags[_FORWARDING_TAG] = owner
        snapshot.cloud.network.update_vnic(now, {"skip_source_dest_check": skips, "tags": tags})

    before, after = ("off" if each else "on" for each in (vnic.skip_source_dest_check, skips))
    return Step(f"the source/destination check of {vnic.id}", before, after, apply, affects_service=before != after)


def _forward(todo: Plan, snapshot: TenancySnapshot, vnic: Vnic) -> None:
    if not vnic.skip_source_dest_check:
        todo.steps.append(_update(snapshot, vnic, True, snapshot.cluster.name))


def _stop_forwarding(todo: Plan, snapshot: TenancySnapshot, vnic: Vnic) -> None:
    if vnic.tags.get(_FORWARDING_TAG) != snapshot.cluster.name:
        return
    unwanted = {location for location, request in snapshot.requests.items() if request.state == "absent"}
    targets = {rule.network_entity_id for rule in snapshot.routes}
    # Collect the route next hops that need this VNIC to forward. A VIP can move to any node's VNIC in its subnet.
    hops = {
        p.id
        for location, p in snapshot.private_ips.items()
        if p.id in targets
        if (
            p.subnet_id == vnic.subnet_id and location not in unwanted
            if p.id in snapshot.own_private_ips
            else p.vnic_id == vnic.id
        )
    }
    is_node = snapshot.instances[vnic.id] in snapshot.settings["instance_ids"]
    users = [
        str(rule)
        for rule in snapshot.routes
        if rule.network_entity_id in hops and (is_node or rule.network_entity_id not in snapshot.own_private_ips)
        if not routes.is_marked(snapshot, rule)
    ]
    name = snapshot.cluster.name
    subject = f"the source/destination check of {vnic.id}"
    plan_removal(
        todo,
        name,
        subject,
        Mark(name, is_made=True),
        delete=[_update(snapshot, vnic, False, None)],
        used_by=", ".join(users),
        unmark=[_update(snapshot, vnic, vnic.skip_source_dest_check, None)],
    )


def _plan_detach(todo: Plan, snapshot: TenancySnapshot, vnic: Vnic) -> bool:
    """Plan to detach an unused VNIC if the cluster attached it for a POD. Return whether it will be detached."""
    cluster = snapshot.cluster
    mark = snapshot.pod_mark(vnic)
    instance_id = snapshot.instances[vnic.id]
    if mark is None:
        return False
    is_absent = any(vip.subnet_id == vnic.subnet_id for vip in cluster.vips)
    if not (cluster.is_removed or is_absent or instance_id not in snapshot.settings["instance_ids"]):
        todo.notes.append(
            f"No POD needs the VNICs in {vnic.subnet_id}. To detach them, put a POD with that subnet_id and with "
            "state: absent into cloudvip_pods for one run."
        )
        return False
    carried = [
        p for (key, _address), p in snapshot.private_ips.items() if key == vnic.subnet_id and p.vnic_id == vnic.id
    ]
    secondary = [p for p in carried if not p.is_primary]
    leaving = {
        key
        for key, p in snapshot.own_private_ips.items()
        if (p.subnet_id, p.address) in snapshot.requests and mark_of(p.tags)
    }
    own_ips = {p.id for p in carried if p.is_primary}
    users = [f"the private IP {p.address}" for p in secondary if p.id not in leaving]
    users += [str(rule) for rule in snapshot.routes if rule.network_entity_id in own_ips]
    detach = partial(snapshot.cloud.compute.detach_from, snapshot.compartment_of(instance_id), instance_id, vnic.id)
    delete = [Step(f"the VNIC {vnic.id}", vnic.subnet_id, None, None if secondary else detach)]
    return plan_removal(todo, cluster.name, f"the VNIC {vnic.id}", mark, delete=delete, used_by=", ".join(users))
