# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Plan how a node leaves service, and check whether other nodes have taken over its VIP groups and services."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from .._base.problems import RefusalError
from .._base.rounds import pause, rounds
from .._engines import engine_of
from .._engines.record import Control
from .._engines.systemd import MAX_TIMEOUT, seconds
from . import maintenance
from .move import outdated

Groups = Mapping[str, Mapping[str, Any]]
Polls = Mapping[str, Mapping[str, Any]]

# Timeout of a handover without progress, in seconds. A start or stop within its own timeout counts as progress.
STALL_TIMEOUT = 60
# Overall timeout of a handover, in seconds: enough to stop and start units that have no timeout of their own.
OVERALL_TIMEOUT = 3 * MAX_TIMEOUT
_SHORTEST_PAUSE = 1
ROUNDS = rounds(OVERALL_TIMEOUT, _SHORTEST_PAUSE)
_VERBS = {"start": "starting", "stop": "stopping", "promote": "being promoted", "demote": "being demoted"}
_RUNNING = ("active", "reloading")


class Round(NamedTuple):
    """The result of one polling round of a handover.

    :param awaited: descriptions of the conditions that are still awaited; empty when the handover is done
    :param overdue: the error message if the handover has timed out, otherwise empty
    :param clock: the timestamps to pass to the next round
    :param pause: seconds until the next round
    """

    awaited: list[str]
    overdue: str
    clock: dict[str, Any]
    pause: float


def control_of(node: str, status: Mapping[str, Any]) -> Control:
    """Return how playbooks control the node's engine. Raises RefusalError if they cannot."""
    control = engine_of(status).control
    if control is None:
        raise RefusalError(f"{node} has no engine that could hand its VIPs over. Run cloudvip doctor there.")
    if old := outdated({node: status}):
        raise RefusalError(old)
    return control


def plan(
    node: str, order: Sequence[str], status: Mapping[str, Any], units: Mapping[str, Any], reason: str
) -> dict[str, Any]:
    """Return the commands with which a node leaves service, stops its engine, and returns to service.

    :param order: the nodes of its cluster, in the order in which they leave service
    :param units: the result of ``node_info`` for the engine's daemons
    :param reason: the maintenance reason to store on the node
    """
    control = control_of(node, status)
    if reason == maintenance.UPDATE and maintenance.reason_of(status) not in (None, reason):
        raise RefusalError(f"Somebody has put {node} into maintenance meanwhile, so it was not updated.")
    # Prefer the first node, which has already been updated. Otherwise the group might move to a node that leaves later.
    target = order[0] if control.can_choose_target and node not in (order[0], order[-1]) else ""
    running = [unit for unit, state in units["states"].items() if state == "active"]
    enabled = list(units["started"])
    held = any(group["claimed"] for group in status["groups"].values())
    return {
        "nodes": list(order),
        "groups": status["groups"],
        "has_cib": control.has_cib,
        "leave": [*maintenance.on(reason), *(["--prefer", target] if target else [])],
        "stop": _systemctl(disable=enabled, stop=running),
        "resume": list(maintenance.OFF),
        # A node that is already in maintenance and holds no group has nothing to hand over, and its engine may be down.
        "awaits": held or not status["maintenance"],
    }


def _systemctl(**verbs: Sequence[str]) -> list[list[str]]:
    return [["systemctl", verb, *units] for verb, units in verbs.items() if units]


def evaluate(node: str, before: Groups, polls: Polls, clock: Mapping[str, Any], now: float) -> Round:
    """Evaluate one polling round of a node's handover. Each start and stop may take as long as its own timeout.

    :param before: the groups in the node's status from before it left service
    :param polls: node -> the result of ``handover_info``, which may be a failure
    :param clock: the `clock` of the previous round; empty in the first round
    """
    began = clock.get("began", now)
    moved = clock.get("moved", now)
    since = dict(clock.get("since", {}))
    awaited = []
    for name, poll in polls.items():
        for busy in poll.get("busy", ()):
            what = f"{busy['name']} is {_VERBS[busy['operation']]} on {name}"
            # Pacemaker's timeouts without a unit are in seconds.
            limit = seconds(busy["timeout"] + ("s" if busy["timeout"].isdigit() else ""))
            spent = now - since.setdefault(what, now)
            awaited.append(f"{what} ({spent:.0f} s of at most {limit} s)")
            if spent <= limit:
                moved = now
    awaited = awaited or list(_missing(node, before, polls))
    if not awaited:
        return Round([], "", {}, 0)
    overdue = ""
    if now - moved > STALL_TIMEOUT or now - began >= OVERALL_TIMEOUT:
        overdue = f"The other nodes have not taken over from {node} after {now - began:.0f} s: {'; '.join(awaited)}"
    return Round(
        awaited, overdue, {"began": began, "moved": moved, "since": since}, pause(now - began, _SHORTEST_PAUSE)
    )


def _missing(node: str, before: Groups, polls: Polls) -> Iterator[str]:
    """Yield the unmet conditions of a handover: unreachable nodes, unserved groups, and services on the wrong node."""
    for name, poll in polls.items():
        if "groups" not in poll:
            yield f"{name} does not answer ({poll.get('msg', 'no reason given')})"
    for group, was in before.items():
        states = {name: poll["groups"][group] for name, poll in polls.items() if group in poll.get("groups", {})}
        holder = next((name for name, state in states.items() if state["claimed"] and name != node), None)
        if holder is None:
            yield f"no other node serves group {group}"
            continue
        for unit, state in was.get("services", {}).items():
            on_node, on_holder = (states.get(name, {}).get("services", {}).get(unit) for name in (node, holder))
            if was["claimed"] and state in _RUNNING and on_node in _RUNNING:
                yield f"service {unit} still runs on {node}"
            elif was["claimed"] and state in _RUNNING and on_holder not in _RUNNING:
                yield f"service {unit} does not run on {holder} ({on_holder})"
