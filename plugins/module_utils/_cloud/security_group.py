# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Plan a security group with its rules and its members, which are the nodes' network interfaces."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial
from typing import Any, Protocol

from .._peers import is_peer_rule
from .._security_rules import SecurityRule, parse
from . import migrations
from .ownership import Mark, plan_removal
from .steps import Plan, Step

# The details of a group's ownership mark are its purpose, then the ID suffix of each member that the cluster added.
# The purpose is the traffic between the nodes, or the VIPs' `ports`.
_MEMBERS = "members"
PORTS = "ports"


@dataclass(frozen=True)
class SecurityGroupState:
    """An existing security group. `rules` is keyed by rule ID, and `members` holds interface IDs.

    :param is_marked: False if `mark` is not stored on the group, but inferred
    """

    id: str
    name: str
    rules: Mapping[str, SecurityRule]
    members: Sequence[str]
    mark: Mark | None = None
    is_marked: bool = True

    @property
    def is_for_ports(self) -> bool:
        """Whether a cluster has made the group for its VIPs' `ports`."""
        return bool(self.mark and self.mark.is_made and self.mark.details[:1] == (PORTS,))

    @property
    def joined(self) -> list[str]:
        """The members that the cluster added to the group."""
        if self.mark and self.mark.details:
            return [member for member in self.members if short_id(member) in self.mark.details]
        return migrations.joined(self.mark, self.members)


class SecurityGroupApi(Protocol):
    """The security group operations that each cloud implements. Every method raises ApiError on failure."""

    def create(self, name: str, mark: Mark | None) -> object:
        """Create a security group with the given ownership mark."""

    def set_mark(self, group: SecurityGroupState, mark: Mark | None) -> object:
        """Replace the group's ownership mark, or remove it if `mark` is None."""

    def add_rules(self, group: SecurityGroupState, rules: Sequence[SecurityRule]) -> object:
        """Add rules to the group, keeping its existing rules."""

    def remove_rules(self, group: SecurityGroupState, rule_ids: Sequence[str]) -> object:
        """Remove the rules with these IDs from the group."""

    def join(self, group: SecurityGroupState, member: str) -> object:
        """Add a network interface to the group, keeping the interface's other groups."""

    def leave(self, group: SecurityGroupState, member: str) -> object:
        """Remove a network interface from the group."""

    def delete(self, group: SecurityGroupState) -> object:
        """Delete a group that has no members left."""

    def obstacle(self, member: str, joins: int) -> str:
        """Return why an interface cannot join so many further groups (or leave one, if `joins` is 0); "" if it can."""


@dataclass(frozen=True)
class SecurityGroupRequest:
    """The desired state of a security group.

    :param cluster: the owning cluster. With None, the group gets no ownership mark, and ownership is not checked
    :param members: the IDs of the interfaces that should be in the group; None leaves the membership unchanged
    :param is_unwanted: returns whether an existing rule that is not in `rules` must be removed
    :param evicts: whether to remove every member that is not in `members`, not only members that the cluster added
    :param other_joins: how many other groups each interface joins in the same run
    """

    name: str
    cluster: str | None
    is_wanted: bool
    rules: Sequence[SecurityRule]
    members: Sequence[str] | None
    is_unwanted: Callable[[SecurityRule], bool] = lambda rule: is_peer_rule(rule.shown())
    evicts: bool = False
    purpose: str = _MEMBERS
    other_joins: Mapping[str, int] = field(default_factory=dict)

    @classmethod
    def of(
        cls,
        params: Mapping[str, Any],
        members: Sequence[str] | None,
        max_rules: int,
        make: Callable[[SecurityRule], SecurityRule] | None = None,
    ) -> SecurityGroupRequest:
        """Build a request from a security group module's options. Raises PlanError.

        `max_rules` (the rule limit) and `make` (the cloud's normalisation of a rule) are passed to `parse`.
        """
        given = params["rules"] or ()
        states = dict(zip(parse(given, max_rules, make), (rule["state"] for rule in given), strict=True))
        purges = params["rules"] is not None and params["purge_rules"]
        rules = [rule for rule, state in states.items() if state == "present"]
        is_wanted = params["state"] == "present"
        return cls(
            params["name"], params.get("cluster"), is_wanted, rules, members, lambda r: purges or r in states, True
        )


def choose(request: SecurityGroupRequest, found: Iterable[SecurityGroupState]) -> list[SecurityGroupState]:
    """Return the groups that match a request: by the cluster's ownership mark, or failing that by name."""
    groups = [group for group in found if not group.is_for_ports]
    named = [group for group in groups if group.name == request.name]
    marked = [group for group in groups if group.mark and group.mark.cluster == request.cluster]
    # Two clusters with the same name may each have a marked group, so prefer the group that has our nodes.
    with_nodes = [group for group in marked if set(group.members) & set(request.members or ())]
    own = with_nodes or [group for group in marked if not group.joined]
    return [group for group in own if group in named] or own or named


def plan_group(api: SecurityGroupApi, request: SecurityGroupRequest, found: Sequence[SecurityGroupState]) -> Plan:
    """Return the plan that brings a security group to the requested state.

    If the group is wanted, the plan's result has its future `id`, `name`, `rules` and `members`, and in `joining` and
    `missing` the members and the rules to be added.

    :param found: the candidate groups, as returned by `choose`
    """
    plan = Plan()
    group = next(iter(found), None)
    subject = f"the security group {group.name if group else request.name}"
    if len(found) > 1:
        ids = ", ".join(each.id for each in found)
        plan.problems.append(
            f"name = {request.name!r}: expected one group of this name; there are {ids}, and the run cannot tell "
            "which one is meant"
        )
    elif request.is_wanted and group and group.mark and request.cluster not in (None, group.mark.cluster):
        plan.problems.append(
            f"name = {request.name!r}: expected a group for this cluster; {group.id} belongs to the cluster "
            f"{group.mark.cluster!r}. Set a name that no group has, and the run creates the group"
        )
    elif request.is_wanted:
        _keep(plan, api, request, group, subject)
    elif group:
        _plan_removal(plan, api, request, group, subject)
    return plan


def members_mark(cluster: str, is_made: bool, members: Collection[str], purpose: str = _MEMBERS) -> Mark:
    """Return a group's ownership mark, which records the members that the cluster added."""
    return Mark(cluster, is_made, (purpose, *sorted(map(short_id, members))))


def shown(rules: Iterable[SecurityRule], members: Iterable[str], key: str) -> dict[str, Any]:
    """Return a group's rules and members, sorted for module output. The members are stored under `key`."""
    texts = [rule.shown() for rule in rules]
    return {"rules": sorted(texts, key=lambda rule: [str(value) for value in rule.values()]), key: sorted(members)}


def _keep(
    plan: Plan, api: SecurityGroupApi, request: SecurityGroupRequest, found: SecurityGroupState | None, subject: str
) -> None:
    """Plan to create or update a wanted group. Additions are steps, and removals are leftovers, which come last."""
    group = found or SecurityGroupState("", request.name, {}, ())
    wanted = list(dict.fromkeys(group.members if request.members is None else request.members))
    joining = [member for member in wanted if member not in group.members]
    removable = group.members if request.evicts else group.joined
    leaving = [member for member in removable if member not in wanted]
    is_made = not found or bool(group.mark and group.mark.is_made)
    # Of a group that the user has brought, only the members that the cluster adds are the cluster's.
    added = (request.members or ()) if is_made else joining
    ours = {*group.joined, *added}
    mark = _mark(request, is_made, ours)
    if not found:
        plan.steps.append(Step(subject, None, request.name, partial(api.create, request.name, mark)))
    elif mark and (mark != group.mark or not group.is_marked):
        plan.steps.append(_marking(api, group, mark, subject))
        if not is_made and not (group.mark and group.joined):
            plan.brought.append(f"{subject} ({group.id})")
    missing = [rule for rule in request.rules if rule not in group.rules.values()]
    _plan_new_rules(plan, api, found, missing, subject)
    _plan_joining(plan, api, request, found, joining, subject)
    # Keying by rule drops duplicates, so only one of several equal rules is kept.
    kept = {rule: key for key, rule in group.rules.items() if rule in request.rules or not request.is_unwanted(rule)}
    plan.leftovers += _leaving(plan, api, group, leaving, subject)
    plan.leftovers += _without_rules(api, group, [key for key in group.rules if key not in kept.values()], subject)
    if leaving and mark:
        plan.leftovers.append(_marking(api, group, _mark(request, is_made, ours - set(leaving)), subject))
    plan.result = {
        "id": group.id or None,
        "name": group.name,
        "rules": [*kept, *missing],
        "members": [*(member for member in group.members if member not in leaving), *joining],
        "joining": joining,
        "missing": missing,
    }


def _plan_new_rules(
    plan: Plan, api: SecurityGroupApi, found: SecurityGroupState | None, rules: list[SecurityRule], subject: str
) -> None:
    """Plan to add rules. While the group does not exist, the step is only shown."""
    if rules:
        add = partial(api.add_rules, found, rules) if found else None
        plan.steps.append(Step(f"new rules of {subject}", None, [rule.shown() for rule in rules], add))


def _plan_joining(
    plan: Plan,
    api: SecurityGroupApi,
    request: SecurityGroupRequest,
    found: SecurityGroupState | None,
    members: Sequence[str],
    subject: str,
) -> None:
    """Plan to add members, and report those that cannot join. While the group does not exist, steps are only shown."""
    for member in members:
        if obstacle := api.obstacle(member, joins=1 + request.other_joins.get(member, 0)):
            plan.problems.append(obstacle)
        join = partial(api.join, found, member) if found else None
        plan.steps.append(Step(f"{member} as a member of {subject}", None, "member", join))


def _plan_removal(
    plan: Plan, api: SecurityGroupApi, request: SecurityGroupRequest, group: SecurityGroupState, subject: str
) -> None:
    mark = group.mark if request.cluster else Mark("", True)
    is_made = bool(mark and mark.is_made and mark.cluster == (request.cluster or ""))
    ours: Collection[str] = ()
    if is_made:
        ours = group.members if request.evicts else [*group.joined, *(request.members or ())]
    elif mark and mark.cluster == request.cluster:
        ours = group.joined
    plan.leftovers += _leaving(plan, api, group, [member for member in group.members if member in ours], subject)
    peer_rules = [key for key, rule in group.rules.items() if is_peer_rule(rule.shown())]
    plan_removal(
        plan,
        request.cluster or "",
        f"{subject} ({group.id})",
        mark,
        delete=[Step(subject, group.id, None, partial(api.delete, group))],
        restore=_without_rules(api, group, peer_rules, subject),
        used_by=", ".join(member for member in group.members if is_made and member not in ours),
        # A group that the cluster created keeps its mark, so that a new cluster with the same name can reuse it.
        unmark=[] if is_made else [_marking(api, group, None, subject)],
    )


def _mark(request: SecurityGroupRequest, is_made: bool, members: Collection[str]) -> Mark | None:
    return members_mark(request.cluster, is_made, members, request.purpose) if request.cluster else None


def _marking(api: SecurityGroupApi, group: SecurityGroupState, mark: Mark | None, subject: str) -> Step:
    before, after = (each and " ".join([each.cluster, *each.details]) for each in (group.mark, mark))
    apply = partial(api.set_mark, group, mark)
    return Step(f"the ownership tag of {subject}", before, after, apply, affects_service=False)


def _leaving(
    plan: Plan, api: SecurityGroupApi, group: SecurityGroupState, members: Sequence[str], subject: str
) -> list[Step]:
    plan.problems += filter(None, (api.obstacle(member, joins=0) for member in members))
    return [
        Step(f"{member} as a member of {subject}", "member", None, partial(api.leave, group, member))
        for member in members
    ]


def _without_rules(
    api: SecurityGroupApi, group: SecurityGroupState, rule_ids: Sequence[str], subject: str
) -> list[Step]:
    rules = [group.rules[key].shown() for key in rule_ids]
    return [Step(f"old rules of {subject}", rules, None, partial(api.remove_rules, group, rule_ids))] if rules else []


def short_id(key: str) -> str:
    """Shorten an ID to its last 8 characters: the full IDs of 16 interfaces would not fit into one tag."""
    return key[-8:]
