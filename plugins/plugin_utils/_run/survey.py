# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Find out which roles have work on a node. Changes nothing."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, TypedDict

from .._base.action import Action
from .._base.types import Model
from .._reports.status import STATUS
from .._roles import PLANNERS
from .._roles.role import Drift, RolePlanner, compare

# These only prepare a node. The other roles switch together, so they all play if one of them has work.
PREPARING = ("node", "firewall")
# The status takes some answers of the cloud from a cache, which `doctor` empties if they are wrong.
_FRESH_STATUS = ("sh", "-c", '"$0" doctor > /dev/null; exec "$0" "$@"', *STATUS)


class Survey(TypedDict):
    """What a node needs.

    :param work: why each role has work; those without any are left out
    :param outdated: the roles that have work once another one has, such as to fetch package lists
    :param needs_full_path: whether a role has work that the short path of a run would not do
    :param answer: that of `cloudvip status`; empty if the node has work anyway
    """

    work: dict[str, list[str]]
    outdated: list[str]
    needs_full_path: bool
    answer: dict[str, Any]


def roles_of(model: Model) -> list[str]:
    """Return the roles that the nodes of a cluster get, in their order."""
    return [*PREPARING, "vip_agent", *(["router"] if "routing" in model else []), model["engine"]]


def survey_node(task: Action, *, model: Model) -> dict[str, Any]:
    """Return the node's `Survey`. Call it as root. Raises RefusalError if the engine would do harm with the model."""
    platform = task.gather_platform_facts()
    roles = [PLANNERS[name](task) for name in roles_of(model)]
    _entered(roles[-1]).prove()
    if not task.variables["ansible_facts"]["cloudvip_vnic"].get("site"):
        work = {role.name: ["the node is new"] for role in roles}
        return {**platform, **Survey(work=work, outdated=[], needs_full_path=True, answer={})}
    drifts = compare(task, [_entered(role).declaration(role.final_plan()) for role in roles])
    found = find_work(zip(roles, drifts, strict=True))
    if not found["work"]:
        found["answer"] = task.command(_FRESH_STATUS)
    return {**platform, **found}


def find_work(compared: Iterable[tuple[RolePlanner, Drift]]) -> Survey:
    """Return the survey of a configured node, without the node's status."""
    found = Survey(work={}, outdated=[], needs_full_path=False, answer={})
    for role, drift in compared:
        reasons = drift["reasons"]
        # `other_work` may have to call the node, so skip it if the role needs the full path anyway.
        if set(reasons).issubset(role.short_path_reasons):
            reasons = [*reasons, *_entered(role).other_work()]
        if reasons:
            found["work"][role.name] = reasons
        elif drift["found"]:
            found["outdated"].append(role.name)
        if not set(reasons).issubset(role.short_path_reasons):
            found["needs_full_path"] = True
    return found


def _entered(role: RolePlanner) -> RolePlanner:
    role.task.load_role(role.name)
    return role


FUNCTIONS = (survey_node,)
