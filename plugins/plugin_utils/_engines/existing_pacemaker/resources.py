# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Compare the resources of an existing cluster with the model. A state is a node's result of ``pacemaker_info``."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from ..._base.action import Action
from ..._base.problems import RefusalError
from ..._base.types import Model
from ..pacemaker import fencing
from ..pacemaker.resources import AGENT

State = Mapping[str, Any]


def read_state(task: Action) -> State:
    """Return the state of the task's node. Needs root."""
    return task.module_or_refuse("cloudvip.ha.pacemaker_info", {})


def lacking_groups(model: Model, state: State) -> list[str]:
    """Return the model's VIP groups for which the CIB has no resource."""
    served = {each.get("group") for each in state["resources"]}
    return [group["name"] for group in model["groups"] if group["name"] not in served]


def lacks_fence_device(model: Model, state: State) -> bool:
    """Return whether the model has fencing, and the CIB no device that uses it."""
    return fencing.is_on(model) and not _with_agents(state, [fencing.AGENT])


def check_change(model: Model, site: Mapping[str, Any], state: State) -> None:
    """Raise RefusalError if the run would take away a VIP group or a permission that a resource uses.

    :param site: the settings of the node's last run
    """
    dropped = set(site.get("groups", ())) - {group["name"] for group in model["groups"]}
    orphans = [each for each in state["resources"] if each.get("group") in dropped]
    names = " and ".join(f"'{each['group']}'" for each in orphans)
    _refuse(f"cloudvip_vips: expected a VIP in group {names}. Removing or renaming a group", orphans, state)
    if site.get("fencing", "none") != "none" and not fencing.is_on(model):
        cause = f"cloudvip_fencing = 'none': expected '{site['fencing']}'. A change"
        _refuse(cause, _with_agents(state, [fencing.AGENT]), state)


def check_unused(task: Action, cause: str) -> None:
    """Raise RefusalError if a resource needs cloudvip's agents. Its stop would fail, and its node would be fenced."""
    state = read_state(task)
    _refuse(cause, _with_agents(state, [AGENT, fencing.AGENT]), state)


def _with_agents(state: State, agents: Collection[str]) -> list[Mapping[str, str]]:
    return [each for each in state["resources"] if each["agent"] in agents]


def _refuse(cause: str, resources: Collection[Mapping[str, str]], state: State) -> None:
    if not resources:
        return
    commands = [f"pcs {'resource' if each['agent'] == AGENT else 'stonith'} delete {each['id']}" for each in resources]
    if state["services"]["pacemaker"]["state"] != "active":
        # The CIB on the disk of a stopped node may be older than the cluster's.
        commands.insert(0, "pcs cluster start")
    raise RefusalError(
        f"{cause} would break {' and '.join(each['id'] for each in resources)} in your Pacemaker cluster. "
        "If its addresses are to stay in service, follow 'Back out' in docs/existing-pacemaker.md instead of this. "
        f"First run: {'; '.join(commands)}. Nothing was touched."
    )
