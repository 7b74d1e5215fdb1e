# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Adapter between Neutron's security groups and the cloud-neutral security group planner.

The ports that a cluster added to a group are recorded in the ports' tags, not the group's. So a credential that may
only update ports is enough to add a node.
"""

from __future__ import annotations

import contextlib
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from ipaddress import ip_network
from typing import Any

from .._cloud.migrations import NODES_TAGGED
from .._cloud.ownership import Mark
from .._cloud.port_groups import PortGroups
from .._cloud.rule_sets import GROUP, Rule, RuleSet, for_clients, read_set, with_members
from .._cloud.security_group import PORTS, SecurityGroupRequest, SecurityGroupState, choose, members_mark, plan_group
from .._cloud.steps import Plan, Step
from .._cloud_errors import ApiError, ModuleError
from .._peers import SELF
from .._security_rules import SecurityRule
from .neutron import Neutron
from .ownership import CLUSTER, is_made, marks, tag_steps, value
from .resources import NeutronPort, SecurityGroup

# Neutron's default quota of security group rules, which all groups of a project share.
MAX_RULES = 100
# Tag prefix on a port, followed by the ID of a security group that the cluster added the port to.
MEMBER = "cloudvip-member-of="
# Tag on a group for the VIPs' `ports`, and a word in its description.
_FOR_PORTS = "cloudvip-ports"
# Neutron gives a new group a rule for each IP version.
_DEFAULT_RULES = 2


def ports_description(cluster: str) -> str:
    """Return the description with which a cluster creates a group for its VIPs' `ports`."""
    return f"{marks(cluster)[0]} {_FOR_PORTS}"


def _words(mark: Mark) -> list[str]:
    """Return the tags of a group that a cluster creates, which are its description too."""
    return ports_description(mark.cluster).split() if PORTS in mark.details else [*marks(mark.cluster)]


def _is_for_ports(group: SecurityGroup) -> bool:
    return _FOR_PORTS in (*group.tags, *group.description.split())


@dataclass
class NeutronSecurityGroups:
    """A snapshot of a project's security groups, which implements `SecurityGroupApi`.

    :param found: the candidate groups for a request
    :param ports: at least the groups' member ports, and the ports that should join
    :param former: the IDs of the ports of former nodes
    """

    neutron: Neutron
    project_id: str
    found: Sequence[SecurityGroup]
    ports: Iterable[NeutronPort]
    former: Collection[str] = ()
    _ports: dict[str, NeutronPort] = field(init=False)

    def __post_init__(self) -> None:
        self._ports = {port.id: port for port in self.ports}

    def chosen(self, request: SecurityGroupRequest) -> list[SecurityGroupState]:
        """Return the groups that match a request.

        Only groups with the cluster's tag count: a name proves no ownership.
        """
        own = (group for group in self.found if value(group, CLUSTER) == request.cluster and not _is_for_ports(group))
        return choose(request, [self._read(request, group) for group in own])

    def port_groups(self, cluster: str, nodes: Collection[str]) -> PortGroups:
        """Return the groups that a cluster has made for its VIPs' `ports`. `nodes` are the IDs of its nodes' ports."""
        request = SecurityGroupRequest("", cluster, True, (), None, purpose=PORTS)
        own = (group for group in self.found if value(group, CLUSTER) == cluster and _is_for_ports(group))
        found = [self._read(request, group) for group in own if is_made(group)]
        return PortGroups(found, (), nodes, lambda request, group, _vip: self._plan(request, [group] if group else []))

    def rule_set(self, key: str, nodes: Collection[str]) -> RuleSet:
        """Return a group with its rules for others than the ports in `nodes`."""

        def read(_key: str) -> tuple[str, list[Rule]]:
            known = [group for group in self.found if group.id == key] or self.neutron.security_groups(id=key)
            if not known:
                raise ModuleError("Neutron does not show it to the controller.")
            rules = (
                Rule(r.direction, r.protocol, key if r.peer == SELF else r.peer, r.ports, None, known[0].is_stateless)
                for r in known[0].rules.values()
            )
            members = (port.id for port in self._ports.values() if key in port.security_group_ids)
            return known[0].name, with_members(for_clients(rules, key, members, nodes), self._networks)

        return read_set(GROUP, key, read)

    def _networks(self, key: str) -> list[str] | None:
        """Return the subnets and the address pairs of a group's members. None if the project has none of them."""
        ports = [port for port in self._ports.values() if key in port.security_group_ids]
        ids = {subnet for port in ports for subnet in port.addresses.values()}
        subnets = [each.cidr for each in self.neutron.subnets(port.network_id for port in ports) if each.id in ids]
        pairs = [str(ip_network(pair.ip_address, strict=False)) for port in ports for pair in port.pairs]
        return [*subnets, *pairs] if ids and len(subnets) == len(ids) else None

    def quota_problems(self, planned: Sequence[Mapping[str, Any]]) -> Iterator[str]:
        """Yield an error if the project's quota has no room for the new groups and rules in these plans' results."""
        groups = sum(each["id"] is None for each in planned)
        rules = sum(max(len(each["missing"]), _DEFAULT_RULES if each["id"] is None else 0) for each in planned)
        for resource, needed in (("security_group", groups), ("security_group_rule", rules)):
            if needed and (left := self.neutron.quota_left(self.project_id, resource)) is not None and needed > left:
                yield (
                    f"ports: expected room for {needed} more in the project's quota {resource}, which has room for "
                    f"{max(left, 0)}. Have the quota raised, or name fewer ports and networks"
                )

    def plan(self, request: SecurityGroupRequest) -> Plan:
        """Return the plan for the group that matches a request. Refuses an untagged group of the same name."""
        chosen = self.chosen(request)
        tag = marks(request.cluster or "")[0]
        plan = self._plan(request, chosen)
        if request.is_wanted and not chosen and (others := [g.id for g in self.found if g.name == request.name]):
            plan.problems.append(
                f"name = {request.name!r}: expected one group of this name with the tag {tag}; the tag is missing on "
                f"{', '.join(others)}. If only this cluster uses that group, tag it. It then counts as yours, and a "
                f"teardown keeps it: openstack security group set --tag {tag} {others[0]}"
            )
        return plan

    def _plan(self, request: SecurityGroupRequest, chosen: Sequence[SecurityGroupState]) -> Plan:
        """Return the plan of `plan_group`, plus the removal of Neutron's default rules and of stale membership tags."""
        plan = plan_group(self, request, chosen)
        plan.problems += self._stateless_problems(request, chosen)
        for group in chosen:
            if request.is_wanted:
                plan.steps[:0] = self._without_defaults(request, group)
                continue
            for port in self._ports.values():
                remaining = {*port.tags} - {MEMBER + group.id}
                plan.leftovers += tag_steps(self.neutron, f"the port {port.id}", port, remaining)
        return plan

    def _stateless_problems(self, request: SecurityGroupRequest, chosen: Sequence[SecurityGroupState]) -> list[str]:
        """Refuse to put a port into a stateful group if it is in a stateless one, which Neutron answers with 409."""
        own = {each.id for each in chosen}
        if not request.is_wanted or any(group.is_stateless for group in self.found if group.id in own):
            return []
        joining = (self._ports[key] for key in request.members or () if key in self._ports)
        others = {key for port in joining if own.isdisjoint(port.security_group_ids) for key in port.security_group_ids}
        stateless = []
        # A group that the controller may not read is most probably stateful.
        with contextlib.suppress(ApiError):
            stateless = [g for key in sorted(others) for g in self.neutron.security_groups(id=key) if g.is_stateless]
        return [
            f"the nodes' security group {group.name!r} is stateless: expected stateful ones, because Neutron does not "
            f"combine it with {request.name!r}. Set cloudvip_openstack_security: false, and admit the cluster's own "
            "traffic and the VIPs' `ports` in your group"
            for group in stateless
        ]

    def _without_defaults(self, request: SecurityGroupRequest, group: SecurityGroupState) -> list[Step]:
        """Return the step that removes Neutron's default rules from a new group, as they allow all outbound traffic."""
        is_new = group.mark and group.mark.is_made and not group.is_marked and not group.members
        rules = {key: rule.shown() for key, rule in group.rules.items() if is_new and rule not in request.rules}
        subject = f"the default rules of the security group {group.name}"
        remove = partial(self.remove_rules, group, list(rules))
        return [Step(subject, list(rules.values()), None, remove, affects_service=False)] if rules else []

    def _read(self, request: SecurityGroupRequest, found: SecurityGroup) -> SecurityGroupState:
        members = [port.id for port in self._ports.values() if found.id in port.security_group_ids]
        ours = {port.id for port in self._ports.values() if MEMBER + found.id in port.tags}
        ours |= {member for member in members if member in self.former and is_made(found)}
        # The user set the cluster tag on a brought group, and it stays. So that tag alone is no mark to be removed.
        is_used = is_made(found) or ours or request.is_wanted
        mark = members_mark(request.cluster or "", is_made(found), ours, request.purpose) if is_used else None
        return SecurityGroupState(
            found.id, found.name, found.rules, members, mark, f"{CLUSTER}{request.cluster}" in found.tags
        )

    def create(self, name: str, mark: Mark | None) -> None:
        """Create a security group. Its description records the owning cluster until a later step tags it."""
        self.neutron.create_security_group(name, " ".join(_words(mark)) if mark else "", self.project_id)

    def set_mark(self, group: SecurityGroupState, mark: Mark | None) -> None:
        """Store `mark` by updating the ports' membership tags, and by tagging the group if the cluster created it."""
        tag = {MEMBER + group.id}
        named = replace(group, members=list(self._ports), mark=mark).joined
        for port in self._ports.values():
            if (port.id in named) != tag.issubset(port.tags):
                self.neutron.retag(port, *((tag, ()) if port.id in named else ((), tag)))
        found = next(found for found in self.found if found.id == group.id)
        if mark and mark.is_made and not (group.is_marked and NODES_TAGGED in found.tags):
            # If only NODES_TAGGED is missing, ignore a failure: the credential may not be allowed to update groups.
            with contextlib.suppress(ApiError) if group.is_marked else contextlib.nullcontext():
                self.neutron.retag(found, [*_words(mark), NODES_TAGGED], ())

    def add_rules(self, group: SecurityGroupState, rules: Sequence[SecurityRule]) -> None:
        for rule in rules:
            self.neutron.add_rule(group.id, rule, self.project_id)

    def remove_rules(self, _group: SecurityGroupState, rule_ids: Sequence[str]) -> None:
        for rule_id in rule_ids:
            self.neutron.remove_rule(rule_id)

    def join(self, group: SecurityGroupState, member: str) -> None:
        port = self.neutron.reread(self._ports[member])
        self.neutron.update_port(port, security_group_ids=sorted({*port.security_group_ids, group.id}))

    def leave(self, group: SecurityGroupState, member: str) -> None:
        port = self.neutron.reread(self._ports[member])
        self.neutron.update_port(port, security_group_ids=sorted({*port.security_group_ids} - {group.id}))

    def delete(self, group: SecurityGroupState) -> None:
        self.neutron.delete_security_group(group.id)

    def obstacle(self, member: str, joins: int) -> str:
        """Return "" (no obstacle), because Neutron does not limit the number of groups on a port."""
        del member, joins
        return ""
