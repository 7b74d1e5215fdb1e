# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Plan the changes to the nodes' VNICs: detaching POD VNICs, the source/destination check, and the security group."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from ..._cloud.ownership import Mark, let_go
from ..._cloud.security_group import Request, choose, plan_group
from ..._cloud.steps import Plan, Step
from ..._fields import MissingFieldError
from ..._security_rules import parse
from ..foreign import security_problems
from ..marks import MOST_TAGS, mark_of
from ..network_security_group import MOST_RULES, VcnGroups
from ..records import Vnic
from ..security import rule_of, unconfirmed
from ..vnic_attachment import pod_vnic_name
from . import routes
from .survey import Survey

# Tag on a VNIC whose source/destination check the cluster disabled. The value is the cluster's name.
_FORWARDING_TAG = "cloudvip-forwarding"


def plan(seen: Survey) -> Plan:
    todo = _security_group(seen)
    carrying = {interface.id for vip in seen.cluster.wanted for interface in vip.interfaces.values()}
    for vnic in seen.vnics.values():
        if vnic.id in carrying and seen.cluster.model["router"]:
            _forward(todo, seen, vnic)
        elif vnic.id in carrying or not _let_vnic_go(todo, seen, vnic):
            _stop_forwarding(todo, seen, vnic)
    return todo


def _security_group(seen: Survey) -> Plan:
    cluster, name = seen.cluster, seen.settings["network_security_group"]
    if not (seen.settings["security"] or cluster.is_removed):
        return Plan()
    members = [node.interfaces[0].id for node in cluster.nodes if node.interfaces[0].id in seen.vnics]
    request = Request(name, cluster.name, not cluster.is_removed, parse(cluster.rules, MOST_RULES, rule_of), members)
    found = choose(request, seen.security_groups)
    rules = [rule for group in found if seen.has_mark(group.mark) for rule in group.rules.values()]
    present = unconfirmed(request.rules, rules)
    if present and cluster.is_removed and any(group.mark and not group.mark.is_made for group in found):
        # The user's group is kept, and without the missing field the cluster's rules look like the user's own.
        field = next(iter(present.values()))
        error = MissingFieldError("ListNetworkSecurityGroupSecurityRules", field, f"a rule of {found[0].name}")
        return Plan(problems=[f"{error} If the rule is yours, give it a description of your own."])
    request = replace(request, rules=[rule for rule in request.rules if rule not in present])
    todo = plan_group(VcnGroups(seen.cloud, seen.settings["compartment_id"], seen.vcn_id), request, found)
    for group in (group for group in found if request.is_wanted and group.mark is None):
        # Refuse an unmarked group with other members: our rules would open the cluster's ports between them.
        before = {"vnic_ids": group.members, "rules": [rule.shown() for rule in group.rules.values()]}
        todo.problems += security_problems(name, before, {"vnic_ids": members})
    return todo


def _update(seen: Survey, vnic: Vnic, skips: bool, owner: str | None) -> Step:
    """Return the step that sets a VNIC's source/destination check, and tags the VNIC with `owner` or untags it."""

    def take() -> None:
        # Read the VNIC again: joining or leaving the security group may have changed its ETag since planning.
        now = seen.cloud.network.vnic(vnic.id)
        tags = {key: value for key, value in now.tags.items() if key != _FORWARDING_TAG}
        if owner and len(tags) < MOST_TAGS:
            tags[_FORWARDING_TAG] = owner
        seen.cloud.network.update_vnic(now, {"skip_source_dest_check": skips, "tags": tags})

    before, after = ("off" if each else "on" for each in (vnic.skip_source_dest_check, skips))
    return Step(f"the source/destination check of {vnic.id}", before, after, take, serves=before != after)


def _forward(todo: Plan, seen: Survey, vnic: Vnic) -> None:
    if not vnic.skip_source_dest_check:
        todo.steps.append(_update(seen, vnic, True, seen.cluster.name))


def _stop_forwarding(todo: Plan, seen: Survey, vnic: Vnic) -> None:
    if vnic.tags.get(_FORWARDING_TAG) != seen.cluster.name:
        return
    unwanted = {place for place, request in seen.requests.items() if request.state == "absent"}
    targets = {rule.network_entity_id for rule in seen.routes}
    # Collect the route next hops that need this VNIC to forward. A VIP can move to any node's VNIC in its subnet.
    hops = {
        p.id
        for place, p in seen.private_ips.items()
        if p.id in targets
        if (p.subnet_id == vnic.subnet_id and place not in unwanted if p.id in seen.own else p.vnic_id == vnic.id)
    }
    is_node = seen.instances[vnic.id] in seen.settings["instance_ids"]
    users = [
        str(rule)
        for rule in seen.routes
        if rule.network_entity_id in hops and (is_node or rule.network_entity_id not in seen.own)
        if not routes.is_marked(seen, rule)
    ]
    name, subject = seen.cluster.name, f"the source/destination check of {vnic.id}"
    let_go(
        todo,
        name,
        subject,
        Mark(name, is_made=True),
        delete=[_update(seen, vnic, False, None)],
        user=", ".join(users),
        forget=[_update(seen, vnic, vnic.skip_source_dest_check, None)],
    )


def _let_vnic_go(todo: Plan, seen: Survey, vnic: Vnic) -> bool:
    """Plan to detach an unused VNIC if the cluster attached it for a POD. Return whether it will be detached."""
    cluster, mark, instance_id = seen.cluster, mark_of(vnic.tags), seen.instances[vnic.id]
    # Versions up to 0.2.0 set no tag. Their VNICs are recognised by a name that ends like the subnet's OCID.
    if mark is None and vnic.display_name == pod_vnic_name(cluster.name, vnic.subnet_id) and not vnic.is_primary:
        mark = Mark(cluster.name, is_made=True)
    if not seen.has_mark(mark):
        return False
    is_absent = any(vip.subnet_id == vnic.subnet_id for vip in cluster.vips)
    if not (cluster.is_removed or is_absent or instance_id not in seen.settings["instance_ids"]):
        todo.notes.append(
            f"No POD needs the VNICs in {vnic.subnet_id}. To detach them, put a POD with that subnet_id and with "
            "state: absent into cloudvip_pods for one run."
        )
        return False
    carried = [p for (key, _address), p in seen.private_ips.items() if key == vnic.subnet_id and p.vnic_id == vnic.id]
    secondary = [p for p in carried if not p.is_primary]
    leaving = {key for key, p in seen.own.items() if (p.subnet_id, p.address) in seen.requests and mark_of(p.tags)}
    own_ips = {p.id for p in carried if p.is_primary}
    users = [f"the private IP {p.address}" for p in secondary if p.id not in leaving]
    users += [str(rule) for rule in seen.routes if rule.network_entity_id in own_ips]
    detach = partial(seen.cloud.compute.detach_from, seen.settings["compartment_id"], instance_id, vnic.id)
    delete = [Step(f"the VNIC {vnic.id}", vnic.subnet_id, None, None if secondary else detach)]
    return let_go(todo, cluster.name, f"the VNIC {vnic.id}", mark, delete=delete, user=", ".join(users))
