# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Plan the security groups for `ports` and for the `nsg_ids` of PODs, and read the rules of the nodes' VNICs."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import replace
from functools import cache, partial
from typing import Any

from ..._cloud.cluster import VipSpec
from ..._cloud.ownership import Mark
from ..._cloud.port_groups import PortGroups, plan_port_groups
from ..._cloud.rule_sets import GROUP, LIST, RuleSet, read_set, security_view
from ..._cloud.security_group import SecurityGroupRequest, SecurityGroupState, plan_group, short_id
from ..._cloud.steps import Plan, Step
from ..errors import ModuleError
from ..item import is_known
from ..marks import mark_of, marked
from ..network_security_group import MAX_RULES, OciSecurityGroups, foreign_groups, too_many_groups
from ..records import Vnic
from ..security import rule_of
from .snapshot import TenancySnapshot


def plan(snapshot: TenancySnapshot, joining: Sequence[str]) -> Plan:
    """Return the plan. `joining` has the VNICs that join the group for the cluster's own traffic in this run."""

    def plan_one(request: SecurityGroupRequest, group: SecurityGroupState | None, vip: VipSpec | None) -> Plan:
        # A POD may be in another VCN than the first VNICs, and a group admits only the VNICs of its own VCN.
        vcn_id = snapshot.subnet(snapshot.subnet_of(vip)).vcn_id if vip else snapshot.vcn_id
        api = OciSecurityGroups(snapshot.cloud, snapshot.settings["compartment_id"], vcn_id)
        return plan_group(api, request, [group] if group else [])

    todo = _plan_pods(snapshot)
    groups = PortGroups(snapshot.port_groups, (), snapshot.vnics, plan_one, rule_of, MAX_RULES)
    todo.include(plan_port_groups(snapshot.cluster, groups, [*joining, *todo.result["joining"]]))
    return todo


def _plan_pods(snapshot: TenancySnapshot) -> Plan:
    """Plan the groups of the VNICs that the cluster has attached. A VNIC's mark records those from `nsg_ids`."""
    todo = Plan(result={"joining": []})
    pods = [vip for vip in snapshot.cluster.wanted if vip.subnet_id]
    for key in dict.fromkeys(each.id for pod in pods for each in pod.interfaces.values() if each.id in snapshot.vnics):
        vnic = snapshot.vnics[key]
        own = [pod for pod in pods if key in (each.id for each in pod.interfaces.values())]
        wanted = list(dict.fromkeys(group for pod in own for group in pod.nsg_ids))
        if not wanted and not _has_recorded_groups(vnic):
            continue
        missing = [group for group in wanted if group not in vnic.group_ids]
        if not (mark := snapshot.pod_mark(vnic)):
            text = f"The run has not attached {key} for {own[0].label}, so nsg_ids does not apply to that interface."
            todo.notes += [text] if missing else []
            continue
        ours = {*mark.details, *map(short_id, wanted)}
        if missing:
            todo.problems += foreign_groups(snapshot.cloud, own[0].label, missing, vnic.subnet_id)
            todo.problems += filter(None, [too_many_groups(key, len(vnic.group_ids), len(missing))])
            todo.result["joining"] += [key] * len(missing)
        if missing or ours != set(mark.details):
            todo.steps.append(_regroup(snapshot, vnic, replace(mark, details=tuple(sorted(ours))), missing, ()))
        if old := ours - set(map(short_id, wanted)):
            leaving = [group for group in vnic.group_ids if short_id(group) in old]
            final = replace(mark, details=tuple(sorted(ours - old)))
            todo.leftovers.append(_regroup(snapshot, vnic, final, (), leaving))
    return todo


def _has_recorded_groups(vnic: Vnic) -> bool:
    mark = mark_of(vnic.tags) if is_known(vnic.tags) else None
    return bool(mark and mark.details)


def _regroup(snapshot: TenancySnapshot, vnic: Vnic, mark: Mark, add: Sequence[str], remove: Collection[str]) -> Step:
    """Return the step that changes a VNIC's groups and its mark in one call."""

    def groups(of: Vnic) -> list[str]:
        return [group for group in dict.fromkeys([*of.group_ids, *add]) if group not in remove]

    def apply() -> None:
        # Read the VNIC again: an earlier step may have changed its groups and its ETag since planning.
        now = snapshot.cloud.network.vnic(vnic.id)
        snapshot.cloud.network.update_vnic(now, {"nsg_ids": groups(now), "tags": marked(now.tags, mark)})

    subject = f"the {'security groups' if add or remove else 'ownership tag'} of {vnic.id}"
    before, after = (list(vnic.group_ids), groups(vnic)) if add or remove else (mark.cluster, list(mark.details))
    return Step(subject, before, after, apply, affects_service=bool(add or remove))


def view(snapshot: TenancySnapshot) -> dict[str, Any]:
    """Return the `security_view` of the serving VNICs: their subnets' security lists, and their groups."""
    api = snapshot.cloud.security
    security_list = cache(partial(read_set, LIST, read=api.list_rules))
    group = cache(partial(read_set, GROUP, read=partial(api.group_rules, nodes=snapshot.instances)))

    def sets_of(vnic: Vnic) -> list[RuleSet]:
        try:
            lists = snapshot.subnet(vnic.subnet_id).security_list_ids
            return [*map(security_list, lists), *map(group, vnic.group_ids)]
        except ModuleError as error:
            return [RuleSet("VNIC", vnic.id, problem=str(error))]

    serving = [snapshot.vnics[key] for key in snapshot.cluster.serving if key in snapshot.vnics]
    sets = {vnic.id: sets_of(vnic) for vnic in serving}
    tables = _route_tables(snapshot, serving)
    for_ports = [each.id for each in snapshot.port_groups]
    return security_view(sets, needs_stateless=True, route_tables=tables, for_ports=for_ports)


def _route_tables(snapshot: TenancySnapshot, vnics: Sequence[Vnic]) -> dict[str, str]:
    """Return the tables of the VNICs and of the cluster's addresses. An address's comes first, then its VNIC's."""
    found = {}
    for vnic in (vnic for vnic in vnics if vnic.route_table_id):
        subnet = snapshot.subnets.get(vnic.subnet_id)
        if not subnet or vnic.route_table_id != subnet.route_table_id:
            found[vnic.id] = str(vnic.route_table_id)
    ids = [vnic.id for vnic in vnics]
    for each in snapshot.private_ips.values():
        if each.route_table_id and (each.id in snapshot.own_private_ips or each.vnic_id in ids):
            found[each.address] = each.route_table_id
    return found
