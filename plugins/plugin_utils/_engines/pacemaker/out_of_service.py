# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Find the members that a user has taken out of service. A run neither starts their daemons nor waits for them."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ..._base.types import Model
from . import corosync
from .resources import AGENT

NodeState = Mapping[str, Any]


def runs(state: NodeState) -> bool:
    """Return whether Pacemaker is active on a node, given its result of ``pacemaker_info``."""
    return bool(state["services"]["pacemaker"]["state"] == "active")


def out_of_service(members: Mapping[str, NodeState]) -> list[str]:
    """Return the members that are in maintenance, or whose Pacemaker a person has stopped and disabled.

    :param members: node -> the result of ``pacemaker_info``
    """
    # If Pacemaker runs on no node, an engine change may have disabled it, so a disabled unit means nothing.
    is_in_charge = any(map(runs, members.values()))
    return [
        node for node, state in members.items() if state.get("maintenance") or (is_in_charge and _is_disabled(state))
    ]


def _is_disabled(state: NodeState) -> bool:
    services = state["services"]
    # A new node's unit may be disabled too. It differs in that its CIB has no VIP group yet.
    has_served = any(resource["agent"] == AGENT for resource in state["resources"])
    is_off = services["pacemaker"]["state"] == "inactive" and not services["pacemaker"]["enabled"]
    return has_served and is_off and not (state.get("was_stopped") or services["cloudvip-vrrp"]["installed"])


def problems(members: Mapping[str, NodeState], stopped: Sequence[str], model: Model) -> Iterator[str]:
    """Yield a refusal if the run adds a node or changes the quorum device while a member is stopped.

    The running members could lose their quorum.
    """
    running = next((state["running"] for state in members.values() if runs(state)), "")
    if stopped and running:
        adds_nodes = len(model["nodes"]) > len(corosync.running_members(running))
        if adds_nodes or bool(model.get("quorum_device")) != ("quorum.device." in running):
            yield (
                f"{', '.join(stopped)}: expected Pacemaker to run there, as this run adds a node or changes the quorum "
                "device, and the others could lose their quorum meanwhile. Run cloudvip maintenance off there first. "
                "Nothing was touched."
            )
