# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Plan the steps in which a running keepalived gets new VRRP instances and loses old ones, without moving a VIP.

A single reload would move VIPs in two ways. The node with the highest priority wins a new instance, wherever its VIPs
are. And a master that deletes an instance hands it to the backups that still have it. So there are three steps:

1. The holders add the new instances, and become their masters.
2. The other nodes add the new instances, and delete the old ones.
3. The holders delete the old instances.

After each step, the backups have an instance for every VIP, so a run may end there.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Collection
from dataclasses import dataclass
from typing import Any

from ..._base.types import Model, ModelGroup

# Suffix for the old instance of a group that keeps its name and gets another virtual router ID. The agent ignores it.
_FORMER = ".former"
_INSTANCE = re.compile(r"^vrrp_instance (\S+).*?virtual_router_id (\d+)", re.MULTILINE | re.DOTALL)

Instance = dict[str, Any]


@dataclass(frozen=True)
class RunningKeepalived:
    """The state of a node on which keepalived runs.

    :param conf: the text of its keepalived.conf
    :param markers: the addresses on its loopback interface, with their prefix lengths
    :param claimed: the groups that it has claimed, including the new ones that the run has adopted
    """

    conf: str
    markers: Collection[str]
    claimed: Collection[str]


def plan_transition(
    model: Model, running: RunningKeepalived, instances_of: Callable[[Model], list[Instance]]
) -> dict[str, Any]:
    """Return a node's instances for the steps `first` and `second`, and whether this node `needs_steps`.

    `held` has the new configuration's instances of which the node has to be master after the first step.

    :param instances_of: returns the node's instances for a model
    """
    present = {int(number): name for name, number in _INSTANCE.findall(running.conf)}
    # keepalived identifies an instance by its ID, and keeps the state of one that only gets another name.
    wanted_ids = {group["virtual_router_id"] for group in model["groups"]}
    old_groups = [_old_group(name, number) for number, name in present.items() if number not in wanted_ids]
    planned = instances_of({**model, "groups": [*model["groups"], *old_groups]})
    wanted = planned[: len(model["groups"])]
    # An old instance has new priorities, with which it must not preempt its master.
    old = [
        {**each, "preempt_delay": None, "checks": _kept_checks(model, running.conf, each)}
        for each in planned[len(wanted) :]
    ]
    held = [instance for instance in wanted if instance["name"] in running.claimed]
    first = [instance for instance in wanted if instance in held or instance["virtual_router_id"] in present]
    return {
        "needs_steps": bool(old) or any(instance["marker"] not in running.markers for instance in held),
        "held": held,
        "first": _joined(first, old),
        "second": _joined(wanted, [instance for instance in old if instance["marker"] in running.markers]),
    }


def _old_group(instance: str, number: int) -> ModelGroup:
    return {"name": instance.removesuffix(_FORMER), "virtual_router_id": number, "preferred_node": None, "vips": []}


def _kept_checks(model: Model, conf: str, old: Instance) -> list[str]:
    """Return an old instance's health checks, with those that it tracks now: their group may have another name."""
    found = re.search(rf"(?s)virtual_router_id {old['virtual_router_id']}\b.*?track_script \{{(.*?)\}}", conf)
    names = {*old["checks"], *(found[1].split() if found else ())}
    return [check["name"] for check in model.get("checks", ()) if check["name"] in names]


def _joined(new: list[Instance], old: list[Instance]) -> list[Instance]:
    names = {instance["name"] for instance in new}
    return [*new, *({**each, "name": each["name"] + _FORMER} if each["name"] in names else each for each in old)]
