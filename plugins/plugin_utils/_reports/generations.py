# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Find the nodes that have missed a configuration change, by comparing the generations in all nodes' statuses.

A node usually detects this itself, from its peers, but not while its engine is stopped or if its agent is too old. The
rule is the same as `Generation.has_missed` in the agent.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ...module_utils import _migrations

Status = Mapping[str, Any]


def outdated_nodes(statuses: Mapping[str, Status]) -> dict[str, str]:
    """Return the reason for each node that is out of date."""
    found = {}
    for node, status in statuses.items():
        if newer := [other for other in statuses if _missed_changes(status, statuses[other])]:
            found[node] = f"out of date: it has missed a change that is in force on {' and '.join(newer)}"
    return found


def _missed_changes(own: Status, other: Status) -> bool:
    number, digest = _generation(own)
    other_number, other_digest = _generation(other)
    if number:
        return other_number >= number and other_digest != digest
    return _migrations.has_missed(own, other)


def _generation(status: Status) -> tuple[int, str]:
    generation = status.get("generation", {})
    return generation.get("number", 0), generation.get("digest", "")
