# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Plan the security groups that open the VIPs' `ports`: one for the nodes' interfaces that carry the same VIPs.

They are apart from the group for the cluster's own traffic, which is on each node's first interface and may be the
user's.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import count
from typing import NamedTuple

from .._security_rules import SecurityRule, parse_ports, protocol_number
from .cluster import ClusterSpec, VipSpec
from .security_group import PORTS, SecurityGroupRequest, SecurityGroupState
from .steps import Plan


class PortGroups(NamedTuple):
    """One cloud's view of a cluster's security groups for `ports`.

    :param found: the groups that the cluster has made for `ports`
    :param other_names: the names of other groups, if a new group must not have one of them
    :param interfaces: the IDs of the nodes' interfaces that exist and can be in a group
    :param plan: plans one request, given its group if that exists, and a VIP on its interfaces if it is wanted
    :param normalise: converts a rule into the form in which the cloud stores it
    :param max_rules: the cloud's limit of rules in one group
    """

    found: Sequence[SecurityGroupState]
    other_names: Collection[str]
    interfaces: Collection[str]
    plan: Callable[[SecurityGroupRequest, SecurityGroupState | None, VipSpec | None], Plan]
    normalise: Callable[[SecurityRule], SecurityRule] = lambda rule: rule
    max_rules: int | None = None


def plan_port_groups(cluster: ClusterSpec, cloud: PortGroups, joining: Collection[str]) -> Plan:
    """Return the plan that creates, repairs and deletes the groups. Its result has that of each wanted one in `groups`.

    :param joining: an interface's ID for each other group that it joins in this run
    """
    if not (cluster.settings["security"] or cluster.is_removed):
        text = "The security group {0.name} ({0.id}) stays as it is: cloudvip_{1}_security is false."
        return Plan(notes=[text.format(group, cluster.model["cloud"]) for group in cloud.found])
    plan = Plan(result={"groups": []})
    spare = list(cloud.found)
    for name, vips, group in _matched(cluster, cloud):
        members = [each.id for each in vips[0].interfaces.values() if each.id in cloud.interfaces]
        rules = list(dict.fromkeys(cloud.normalise(_rule(port)) for vip in vips for port in vip.ports))
        # The group is the cluster's own, so a rule that the inventory lacks is drift, whoever has added it.
        request = SecurityGroupRequest(name, cluster.name, True, rules, members, lambda _rule: True, purpose=PORTS)
        plan.problems += _too_many(vips, rules, group, cloud.max_rules)
        planned = cloud.plan(replace(request, other_joins=Counter(joining)), group, vips[0])
        plan.result["groups"].append(plan.include(planned))
        spare = [each for each in spare if each is not group]
    for group in spare:
        request = SecurityGroupRequest(group.name, cluster.name, False, (), list(cloud.interfaces), purpose=PORTS)
        plan.include(cloud.plan(request, group, None))
    return plan


def _matched(cluster: ClusterSpec, cloud: PortGroups) -> Iterator[tuple[str, list[VipSpec], SecurityGroupState | None]]:
    """Yield the name, the VIPs and the existing group for each set of interfaces that needs a group.

    A group is recognised by its members, so it outlasts a renamed VIP and a replaced node. A new one has only its name.
    """
    sharing: dict[frozenset[str], list[VipSpec]] = {}
    for vip in (vip for vip in cluster.wanted if vip.ports):
        sharing.setdefault(frozenset(each.id for each in vip.interfaces.values()), []).append(vip)
    free = list(cloud.found)
    matches = {}
    for members in sharing:
        if group := next((each for each in free if members.intersection(each.joined)), None):
            matches[members] = group
            free.remove(group)
    taken = {*cloud.other_names, *(group.name for group in matches.values())}
    for members, vips in sharing.items():
        if members in matches:
            yield matches[members].name, vips, matches[members]
        elif not members.isdisjoint(cloud.interfaces):
            name = _unused_name(f"cloudvip-{cluster.name}-ports-{vips[0].name}", taken)
            taken.add(name)
            yield name, vips, next((each for each in free if each.name == name), None)


def _unused_name(first: str, taken: Collection[str]) -> str:
    return next(each for n in count(1) if (each := first if n == 1 else f"{first}-{n}") not in taken)


def _rule(port: Mapping[str, str]) -> SecurityRule:
    return SecurityRule("ingress", protocol_number(port["protocol"]), port["source"], parse_ports(port["ports"]))


def _too_many(
    vips: Sequence[VipSpec], rules: Sequence[SecurityRule], group: SecurityGroupState | None, limit: int | None
) -> Iterator[str]:
    existing = [rule for rule in group.rules.values() if rule.direction == "ingress"] if group else []
    missing = [rule for rule in rules if rule not in existing]
    expected = f"{', '.join(f'{vip.label}.ports' for vip in vips)}: expected at most {limit} rules on one interface"
    if limit and len(rules) > limit:
        yield f"{expected}, one for each entry and each network in its `from`; there are {len(rules)}"
    elif limit and missing and len(existing) + len(missing) > limit:
        yield (
            f"{expected}, also while the {len(missing)} new ones are beside the {len(existing)} old ones. Delete "
            "entries in one run, and add the new ones in the next"
        )
