# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""Refuse inputs of the engines that have the right type, and with which a cluster would split or not fail over."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

from ..module_utils._problems import Problems


class Range(NamedTuple):
    """The values that a timer may have."""

    low: float
    high: float
    unit: str


# The limits of corosync and keepalived themselves, or those beyond which a value has the wrong unit.
TIMERS = {
    "pacemaker": {
        "pacemaker_token": Range(200, 300_000, "milliseconds"),
        # corosync's own join timeout is 50 ms.
        "pacemaker_consensus": Range(51, 360_000, "milliseconds"),
        "pacemaker_dc_deadtime": Range(1, 900, "seconds"),
    },
    "keepalived": {
        "keepalived_advert_int": Range(0.01, 40.95, "seconds"),
        # With 1, each advert that is late makes a second master.
        "keepalived_down_timer_adverts": Range(2, 100, "adverts"),
        "keepalived_startup_delay": Range(0, 900, "seconds"),
        "keepalived_preempt_delay": Range(0, 1000, "seconds"),
    },
}


def names(engine: str) -> list[str]:
    """Return the inputs that `problems` reads."""
    return [*TIMERS[engine], f"{engine}_nodes"] if engine in TIMERS else []


def problems(engine: str, nodes: Sequence[str], given: Mapping[str, Any]) -> list[str]:
    """Return what is wrong with the inputs that a node has for its engine. Others report a wrong type."""
    found = Problems()
    timers = {name: number for name in TIMERS.get(engine, ()) if (number := _number(given.get(name))) is not None}
    for name, number in timers.items():
        low, high, unit = TIMERS[engine][name]
        if not low <= number <= high:
            found.add(name, given[name], f"{low:g} to {high:g} {unit}; or remove it, and choose a cloudvip_profile")
    token, consensus = timers.get("pacemaker_token"), timers.get("pacemaker_consensus")
    if len(nodes) > 2 and token and consensus and consensus <= token:
        expected = f"more than pacemaker_token, {token:g}: with less, three or more nodes may evict a healthy one"
        found.add("pacemaker_consensus", given["pacemaker_consensus"], expected)
    members = given.get(f"{engine}_nodes")
    if isinstance(members, list) and set(map(str, members)) != set(nodes):
        found.add(f"{engine}_nodes", members, f"the nodes of the cluster, {', '.join(nodes)}; remove it")
    return found.messages


def _number(value: Any) -> float | None:
    try:
        return float(value)
    except (TypeError, ValueError):
        return None
