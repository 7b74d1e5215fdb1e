# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Survey a node: detect which roles have drift or other changes to apply there. Changes nothing."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, TypedDict

from .._base.action import Action
from .._base.types import Model
from .._reports.status import STATUS
from .._roles import PLANNERS
from .._roles.role import Drift, RolePlanner, compare
from .node_changes import node_changes

# Roles that only prepare a node, and run only if they have drift. The other roles switch to a new configuration
# together, so they all run if any role has changes.
PREPARING = ("node", "firewall")
# `cloudvip status` caches some cloud responses. Run `cloudvip doctor` first, which clears the cache if it is wrong.
_FRESH_STATUS = ("sh", "-c", '"$0" doctor > /dev/null; exec "$0" "$@"', *STATUS)


class Survey(TypedDict):
    """The result of a survey: the changes that the roles have to make on one node.

    :param work: role -> the reasons to run it; roles without changes are omitted
    :param outdated: the roles that run only if another role has changes, for example to refresh stale package lists
    :param needs_full_path: whether a role has changes that the short path (for changes of VIPs only) would not apply
    :param answer: the result of `cloudvip status`; empty if the node needs changes anyway
    :param changes: the node's lines for the list of the run's changes
    """

    work: dict[str, list[str]]
    outdated: list[str]
    needs_full_path: bool
    answer: dict[str, Any]
    changes: list[str]


def roles_of(model: Model) -> list[str]:
    """Return the roles that apply to a cluster's nodes, in the order in which they run."""
    return [*PREPARING, "vip_agent", *(["router"] if "routing" in model else []), model["engine"]]


def survey_node(task: Action, *, model: Model) -> dict[str, Any]:
    """Return the node's `Survey`. Needs root. Raises RefusalError if the new engine configuration is harmful."""
    platform = task.gather_platform_facts()
    roles = [PLANNERS[name](task, model) for name in roles_of(model)]
    _with_role_loaded(roles[-1]).refuse_harmful_change()
    declarations = [_with_role_loaded(role).declaration(role.final_plan()) for role in roles]
    drifts = compare(task, declarations)
    is_new = not task.variables["ansible_facts"]["cloudvip_vnic"].get("site")
    found = find_work(zip(roles, drifts, strict=True), is_new)
    for role, declaration, drift in zip(roles, declarations, drifts, strict=True):
        if reasons := found["work"].get(role.name):
            found["changes"] += node_changes(_with_role_loaded(role), declaration, drift, reasons)
    if not found["work"]:
        found["answer"] = task.command(_FRESH_STATUS)
    return {**platform, **found}


def find_work(compared: Iterable[tuple[RolePlanner, Drift]], is_new: bool = False) -> Survey:
    """Build a node's `Survey` from each role's drift. Leaves `answer` and `changes` empty."""
    found = Survey(work={}, outdated=[], needs_full_path=False, answer={}, changes=[])
    for role, drift in compared:
        # A node without a configuration needs every role in full.
        reasons = [
            *drift["reasons"],
            *_with_role_loaded(role).other_work(),
            *(["check the new node"] if is_new else []),
        ]
        if reasons:
            found["work"][role.name] = reasons
        elif drift["found"]:
            found["outdated"].append(role.name)
        if not set(reasons).issubset(role.short_path_reasons):
            found["needs_full_path"] = True
    return found


def _with_role_loaded(role: RolePlanner) -> RolePlanner:
    role.task.load_role(role.name)
    return role
