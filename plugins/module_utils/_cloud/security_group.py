# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Plan a security group with its rules and its members, which are the nodes' network interfaces."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any, Protocol

from .._peers import is_peer_rule
from .._security_rules import Rule, parse
from .ownership import Mark, let_go
from .steps import Plan, Step

# The details of a group's mark: this word, and the end of the ID of each member that the cluster has put there.
_MEMBERS = "members"


@dataclass(frozen=True)
class Group:
    """A group that exists, with its rules by their IDs.

    :param is_marked: False if `mark` is only inferred from what an older version has left
    """

    id: str
    name: str
    rules: Mapping[str, Rule]
    members: Sequence[str]
    mark: Mark | None = None
    is_marked: bool = True

    @property
    def joined(self) -> list[str]:
        """The members that the cluster has put there. Older versions noted none, and let nobody else stay."""
        if self.mark and self.mark.details:
            return [member for member in self.members if _short(member) in self.mark.details]
        return list(self.members) if self.mark and self.mark.is_made else []


class Groups(Protocol):
    """What a cloud has to offer. Every method raises CloudError."""

    def create(self, name: str, mark: Mark | None) -> object:
        """Create a group."""

    def set_mark(self, group: Group, mark: Mark | None) -> object:
        """Replace or remove the mark of a group."""

    def add_rules(self, group: Group, rules: Sequence[Rule]) -> object:
        """Add rules."""

    def remove_rules(self, group: Group, rule_ids: Sequence[str]) -> object:
        """Remove rules."""

    def join(self, group: Group, member: str) -> object:
        """Put an interface into a group. It stays in its others."""

    def leave(self, group: Group, member: str) -> object:
        """Take an interface out of a group."""

    def delete(self, group: Group) -> object:
        """Delete a group without members."""

    def obstacle(self, member: str, joins: bool) -> str:
        """Say why an interface cannot join one more group, or cannot leave one; nothing if it can."""


@dataclass(frozen=True)
class Request:
    """The wanted group.

    :param cluster: whose it is. With None, the group has no mark, and the caller may do anything to it
    :param members: None leaves them as they are
    :param is_unwanted: tells whether a rule that is not in `rules` has to go
    :param evicts: whether all other members have to leave, and not only those that the cluster has put there
    """

    name: str
    cluster: str | None
    is_wanted: bool
    rules: Sequence[Rule]
    members: Sequence[str] | None
    is_unwanted: Callable[[Rule], bool] = lambda rule: is_peer_rule(rule.shown())
    evicts: bool = False

    @classmethod
    def of(
        cls,
        params: Mapping[str, Any],
        members: Sequence[str] | None,
        most: int,
        make: Callable[[Rule], Rule] | None = None,
    ) -> Request:
        """Read the options that the clouds' modules share. `most` and `make` are those of `parse`. Raises PlanError."""
        given = params["rules"] or ()
        states = dict(zip(parse(given, most, make), (rule["state"] for rule in given), strict=True))
        purges = params["rules"] is not None and params["purge_rules"]
        rules = [rule for rule, state in states.items() if state == "present"]
        is_wanted = params["state"] == "present"
        return cls(
            params["name"], params.get("cluster"), is_wanted, rules, members, lambda r: purges or r in states, True
        )


def choose(request: Request, found: Iterable[Group]) -> list[Group]:
    """Return the groups that a request may mean: the cluster's by its mark, or else those with the name."""
    groups = list(found)
    named = [group for group in groups if group.name == request.name]
    marked = [group for group in groups if group.mark and group.mark.cluster == request.cluster]
    # Two clusters of one name may each have a group.
    with_nodes = [group for group in marked if set(group.members) & set(request.members or ())]
    own = with_nodes or [group for group in marked if not group.joined]
    return [group for group in own if group in named] or own or named


def plan_group(api: Groups, request: Request, found: Sequence[Group]) -> Plan:
    """Compare the wanted group with the existing one.

    The result has `id`, `name`, `rules` and `members` as they will be, and `joining`, if a group is wanted.

    :param found: what `choose` returns
    """
    plan, group = Plan(), next(iter(found), None)
    subject = f"the security group {group.name if group else request.name}"
    if len(found) > 1:
        ids = ", ".join(each.id for each in found)
        plan.problems.append(f"name = {request.name!r}: expected one group of this name; there are {ids}")
    elif request.is_wanted and group and group.mark and request.cluster not in (None, group.mark.cluster):
        plan.problems.append(
            f"name = {request.name!r}: expected a group for this cluster; {group.id} belongs to the cluster "
            f"{group.mark.cluster!r}. Set a name that no group has, and the run creates the group"
        )
    elif request.is_wanted:
        _keep(plan, api, request, group, subject)
    elif group:
        _let_go(plan, api, request, group, subject)
    return plan


def members_mark(cluster: str, is_made: bool, members: Collection[str]) -> Mark:
    """Return the mark of a group into which a cluster has put these members."""
    return Mark(cluster, is_made, (_MEMBERS, *sorted(map(_short, members))))


def shown(rules: Iterable[Rule], members: Iterable[str], key: str) -> dict[str, Any]:
    """Return the rules and the members of a group in a fixed order, the members under this key."""
    texts = [rule.shown() for rule in rules]
    return {"rules": sorted(texts, key=lambda rule: [str(value) for value in rule.values()]), key: sorted(members)}


def _keep(plan: Plan, api: Groups, request: Request, found: Group | None, subject: str) -> None:
    group = found or Group("", request.name, {}, ())
    wanted = list(dict.fromkeys(group.members if request.members is None else request.members))
    joining = [member for member in wanted if member not in group.members]
    leaving = [member for member in (group.members if request.evicts else group.joined) if member not in wanted]
    is_made = not found or bool(group.mark and group.mark.is_made)
    ours = {*group.joined, *(request.members or () if is_made else joining)}
    mark = _mark(request, is_made, ours)
    if not found:
        plan.steps.append(Step(subject, None, request.name, partial(api.create, request.name, mark)))
    elif mark and (mark != group.mark or not group.is_marked):
        plan.steps.append(_marking(api, group, mark, subject))
        if not is_made and not (group.mark and group.joined):
            plan.brought.append(f"{subject} ({group.id})")
    if missing := [rule for rule in request.rules if rule not in group.rules.values()]:
        add = partial(api.add_rules, group, missing) if found else None
        plan.steps.append(Step(f"new rules of {subject}", None, [rule.shown() for rule in missing], add))
    for member in joining:
        plan.problems += filter(None, [api.obstacle(member, joins=True)])
        join = partial(api.join, group, member) if found else None
        plan.steps.append(Step(f"{member} as a member of {subject}", None, "member", join))
    # Of equal rules, one is enough.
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
    }


def _let_go(plan: Plan, api: Groups, request: Request, group: Group, subject: str) -> None:
    mark = group.mark if request.cluster else Mark("", True)
    is_made = bool(mark and mark.is_made and mark.cluster == (request.cluster or ""))
    nodes = group.members if request.evicts else [*group.joined, *(request.members or ())]
    ours = nodes if is_made else group.joined if mark and mark.cluster == request.cluster else ()
    plan.leftovers += _leaving(plan, api, group, [member for member in group.members if member in ours], subject)
    peer_rules = [key for key, rule in group.rules.items() if is_peer_rule(rule.shown())]
    let_go(
        plan,
        request.cluster or "",
        f"{subject} ({group.id})",
        mark,
        delete=[Step(subject, group.id, None, partial(api.delete, group))],
        give_back=_without_rules(api, group, peer_rules, subject),
        user=", ".join(member for member in group.members if is_made and member not in ours),
        # A group that the cluster has made keeps its mark, so that a new cluster of this name can use it again.
        forget=[] if is_made else [_marking(api, group, None, subject)],
    )


def _mark(request: Request, is_made: bool, members: Collection[str]) -> Mark | None:
    return members_mark(request.cluster, is_made, members) if request.cluster else None


def _marking(api: Groups, group: Group, mark: Mark | None, subject: str) -> Step:
    before, after = (each and " ".join([each.cluster, *each.details]) for each in (group.mark, mark))
    return Step(f"the mark of {subject}", before, after, partial(api.set_mark, group, mark), serves=False)


def _leaving(plan: Plan, api: Groups, group: Group, members: Sequence[str], subject: str) -> list[Step]:
    plan.problems += filter(None, (api.obstacle(member, joins=False) for member in members))
    return [
        Step(f"{member} as a member of {subject}", "member", None, partial(api.leave, group, member))
        for member in members
    ]


def _without_rules(api: Groups, group: Group, rule_ids: Sequence[str], subject: str) -> list[Step]:
    rules = [group.rules[key].shown() for key in rule_ids]
    return [Step(f"old rules of {subject}", rules, None, partial(api.remove_rules, group, rule_ids))] if rules else []


def _short(member: str) -> str:
    """A tag has room for the ends of 16 IDs, but not for 16 IDs."""
    return member[-8:]
