# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The controller's part of the drill `link`. The holder's agent checks the link, takes it down and restores it."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from .._inventory.clusters import failure_reason
from .._reports.statuses import ClusterStatuses, Status
from .move import PROGRAM

# The holder's transient unit, which exists until the link is restored.
UNIT = "cloudvip-link-drill.service"
# Seconds from the agent's answer until the link goes down.
DELAY = 5
_FAILED = re.compile(r"operation=link-drill outcome=failed problem=(.*)")
# The exit status of an agent that does not know a command.
_USAGE = 2


def interfaces_of(status: Status, group: str) -> list[str]:
    """Return the interfaces of a group's VIPs on a node, in the order of the VIPs."""
    return list(dict.fromkeys(vip["interface"] for vip in status["groups"][group]["vips"]))


def command(interface: str, seconds: int) -> list[str]:
    """Return the command that takes a link down for `seconds`, and prints when the link goes down."""
    return [PROGRAM, "link-drill", "start", interface, str(seconds)]


def problems(cluster: ClusterStatuses, group: str, holder: str, interface: str) -> Iterator[str]:
    """Yield the reasons to refuse the drill that the holder cannot know. An empty `interface` means the first one."""
    known = interfaces_of(cluster.statuses[holder], group)
    if not known or interface not in ("", *known):
        yield f"drill_interface = {interface!r}: expected an interface of group {group} on {holder}: {', '.join(known)}"
    for node, status in cluster.statuses.items():
        for warning in status.get("warnings", ()):
            if warning.startswith(f"fencing of {holder}: "):
                yield f"{holder} might be fenced and stay off: run cloudvip reset-damping on {node} ({warning})"


def holder_problems(plan: Mapping[str, Any], answer: Mapping[str, Any]) -> list[str]:
    """Return the reasons to refuse the drill, given the holder's answer to the command with ``--check``."""
    if answer["rc"] == _USAGE:
        return [f"{plan['holder']} has an agent that cannot restore a link: run site.yml first"]
    causes = failure_reason(answer).splitlines() if answer["rc"] else []
    return [f"{plan['interface']} of {plan['holder']} must stay up: {cause}" for cause in causes]


def restoration_problems(plan: Mapping[str, Any], messages: Iterable[str]) -> list[str]:
    """Return the errors of the link's restoration, given the messages of the journals."""
    failures = filter(None, map(_FAILED.match, messages))
    return [f"{plan['interface']} of {plan['holder']} is not as it was: {failure[1]}" for failure in failures]
