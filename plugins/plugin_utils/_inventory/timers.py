# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Refuse engine timers and node lists that have the right type, but would cause a split brain or prevent failover."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from .._base.problems import Problems
from .._engines import engine_named


def names(engine: str) -> list[str]:
    """Return the names of the engine's role inputs that `problems` checks."""
    timers = engine_named(engine).timers
    return [*timers, f"{engine}_nodes", "cloudvip_failback_delay"] if timers else []


def problems(engine: str, nodes: Sequence[str], given: Mapping[str, Any]) -> list[str]:
    """Return errors for engine timers that are out of range, and for a wrong node list. role_inputs.py checks types."""
    found = Problems()
    ranges = engine_named(engine).timers
    timers = {name: number for name in ranges if (number := _number(given.get(name))) is not None}
    for name, number in timers.items():
        low, high, unit = ranges[name]
        if not low <= number <= high:
            found.add(name, given[name], f"{low:g} to {high:g} {unit}; or remove it, and choose a cloudvip_profile")
    token = timers.get("pacemaker_token")
    consensus = timers.get("pacemaker_consensus")
    if len(nodes) > 2 and token and consensus and consensus <= token:
        expected = f"more than pacemaker_token, {token:g}: with less, three or more nodes may evict a healthy one"
        found.add("pacemaker_consensus", given["pacemaker_consensus"], expected)
    if "keepalived_preempt_delay" in timers and _number(given.get("cloudvip_failback_delay")):
        expected = "no value beside cloudvip_failback_delay: keepalived would undo your own moves. Remove one of them"
        found.add("keepalived_preempt_delay", given["keepalived_preempt_delay"], expected)
    members = given.get(f"{engine}_nodes")
    if isinstance(members, list) and set(map(str, members)) != set(nodes):
        found.add(f"{engine}_nodes", members, f"the nodes of the cluster, {', '.join(nodes)}; remove it")
    return found.messages


def _number(value: Any) -> float | None:
    try:
        return float(value)
    except (TypeError, ValueError):
        return None
