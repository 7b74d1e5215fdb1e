# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Find out which roles have work on a node. Changes nothing."""

from __future__ import annotations

from typing import Any, TypedDict

from .._base.action import Action
from .._base.types import Model
from .._reports.status import STATUS
from .._roles import PLANNERS
from .._roles.firewall import Firewall
from .._roles.role import Role, compare

# These only prepare a node. The other roles switch together, so they all play if one of them has work.
PREPARING = ("node", "firewall")
# The status takes some answers of the cloud from a cache, which `doctor` empties if they are wrong.
_FRESH_STATUS = ("sh", "-c", '"$0" doctor > /dev/null; exec "$0" "$@"', *STATUS)


class Survey(TypedDict):
    """What a node needs.

    :param work: why each role has work; those without any are left out
    :param outdated: the roles that have work once another one has, such as to fetch package lists
    :param answer: that of `cloudvip status`; empty if the node has work anyway
    """

    work: dict[str, list[str]]
    outdated: list[str]
    answer: dict[str, Any]


def roles_of(model: Model) -> list[str]:
    """Return the roles that the nodes of a cluster get, in their order."""
    return [*PREPARING, "vip_agent", *(["router"] if "routing" in model else []), model["engine"]]


def survey_node(task: Action, *, model: Model, only_vips: bool = False) -> dict[str, Any]:
    """Return the node's `Survey`. Call it as root. With `only_vips`, compare nothing and give only VIPs work."""
    return {**task.platform(), **survey(task, model, only_vips)}


def survey(task: Action, model: Model, only_vips: bool) -> Survey:
    """Compare the node with all roles. Raises RefusalError if the engine would do harm with the model."""
    roles = [PLANNERS[name](task, "survey") for name in roles_of(model)]
    _entered(roles[-1]).prove()
    if only_vips:
        work = {"vip_agent": ["the run is for VIPs"]}
        if _forwards_too_much(task, model):
            work["firewall"] = ["the firewall forwards more than the VIPs need"]
        return Survey(work=work, outdated=[], answer={})
    if not task.variables["ansible_facts"]["cloudvip_vnic"].get("site"):
        return Survey(work={role.name: ["the node is new"] for role in roles}, outdated=[], answer={})
    found = Survey(work={}, outdated=[], answer={})
    for role, drift in zip(roles, compare(task, [_entered(role).declaration() for role in roles]), strict=True):
        if reasons := drift["reasons"] or list(_entered(role).other_work()):
            found["work"][role.name] = reasons
        elif drift["found"]:
            found["outdated"].append(role.name)
    if not found["work"]:
        found["answer"] = task.command(_FRESH_STATUS)
    return found


def _forwards_too_much(task: Action, model: Model) -> bool:
    if not (model["router"] or task.variables["ansible_facts"]["cloudvip_vnic"]["site"].get("router")):
        return False
    task.enter(Firewall.name)
    return bool(Firewall(task).opening(keeps=True)["closes_later"])


def _entered(role: Role) -> Role:
    role.task.enter(role.name)
    return role


FUNCTIONS = (survey_node,)
