# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Plan the VRRP instances of a node."""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ..._base.problems import RefusalError
from ..._base.types import Model

# VRRP priorities: the highest one, the largest step between two nodes, and the range that all nodes share.
_HIGHEST = 240
_STEP = 80
_SPAN = 200
# RFC 5798: backups replace a master after three missed adverts, unless keepalived supports `down_timer_adverts`.
_RFC_ADVERTS = 3


def keepalived_instances(
    model: Model,
    node: str,
    advert_int: float,
    down_timer_adverts: int,
    preempt_delay: int | None = None,
    known: Iterable[Iterable[str]] = (),
) -> list[dict[str, Any]]:
    """Return the VRRP instance of each VIP group on one node.

    :param advert_int: seconds between two adverts of a master
    :param down_timer_adverts: after how many missed adverts the backups replace the master
    :param preempt_delay: seconds after which a node takes a group back from a less preferred one; None for never
    :param known: for each node, the optional keywords that its keepalived supports
    """
    if node not in model["nodes"]:
        raise RefusalError(f"node {node!r}: expected one of the model's nodes, {model['nodes']}")
    sets = [set(keywords) for keywords in known]
    common = set.intersection(*sets) if sets else set()
    interval = float(advert_int)
    adverts = int(down_timer_adverts)
    shared: dict[str, Any] = {
        "interface": model["interfaces"][node],
        "is_heartbeat_link": node in model.get("heartbeat_links", ()),
        "source": model["addresses"][node],
        "peers": [model["addresses"][other] for other in model["nodes"] if other != node],
        "preempt_delay": None if preempt_delay is None else int(preempt_delay),
    }
    if "down_timer_adverts" in common:
        shared.update(advert_int=interval, down_timer_adverts=adverts)
    else:
        # Stretch the interval to get the same timeout, rounded up to VRRP's steps of 10 ms. The inner `round` removes
        # floating-point error, as in 0.1 * 12.
        hundredths = math.ceil(round(interval * adverts / _RFC_ADVERTS * 100, 6))
        shared.update(advert_int=hundredths / 100, down_timer_adverts=None)
    return [_instance(model, group, node, shared) for group in model["groups"]]


def _instance(model: Model, group: Mapping[str, Any], node: str, shared: Mapping[str, Any]) -> dict[str, Any]:
    return {
        **shared,
        "name": group["name"],
        "virtual_router_id": group["virtual_router_id"],
        "priority": _priorities(model["nodes"], group["preferred_node"])[node],
        "checks": [each["name"] for each in model.get("checks", ()) if each.get("group") in (None, group["name"])],
        # The agent watches the VIPs' links, and steps down only for a better peer. Users' templates read this key.
        "tracked": [],
        "definitions": {shared["interface"]: f"$address_{shared['source'].replace('.', '_')}"},
        "marker": f"192.0.2.{group['virtual_router_id']}/32",
    }


def _priorities(nodes: Sequence[str], preferred: str | None) -> dict[str, int]:
    """Return each node's VRRP priority. The gaps are wide, because a higher priority also takes over sooner."""
    order = sorted(nodes, key=lambda node: node != preferred)
    step = min(_STEP, _SPAN // (len(nodes) - 1))
    return {node: _HIGHEST - index * step for index, node in enumerate(order)}


def keepalived_first_groups(model: Model, node: str, statuses: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """Return the VIP groups for which this node has to become the first master when keepalived starts.

    These are the groups that the node holds. If keepalived runs on no node yet, they include groups that no node holds
    and that prefer this one.

    :param statuses: node -> its ``cloudvip status --json``, for nodes on which keepalived does not run
    """
    held = {other: _held(status) for other, status in statuses.items()}
    nobody_runs = set(model["nodes"]) <= set(statuses)
    taken = {name for names in held.values() for name in names}
    return [
        group["name"]
        for group in model["groups"]
        if group["name"] in held.get(node, ())
        or (nobody_runs and group["name"] not in taken and group["preferred_node"] == node)
    ]


def _held(status: Mapping[str, Any]) -> list[str]:
    """Return the groups that a node has claimed, without those whose VIPs the cloud delivers elsewhere."""
    return [
        name
        for name, group in status["groups"].items()
        if group["claimed"]
        and not any(
            vip["cloud"] == "elsewhere" and not (vip.get("gone") or vip.get("pending")) for vip in group["vips"]
        )
    ]
