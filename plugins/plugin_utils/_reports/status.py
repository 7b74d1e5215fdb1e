# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The agent's status and doctor commands, and helpers for their task results."""

from __future__ import annotations

import errno
import json
from collections.abc import Mapping
from typing import Any

from .._base.problems import RefusalError
from .._inventory.clusters import failure_reason

STATUS = ("/usr/sbin/cloudvip", "status", "--json")
DOCTOR = ("/usr/sbin/cloudvip", "doctor", "--json")


def status_of(node: str, answer: Mapping[str, Any]) -> dict[str, Any]:
    """Parse a node's task result of ``cloudvip status --json``. Raises RefusalError if the command failed."""
    if answer.get("rc") != 0:
        raise RefusalError(f"{node} has not reported its status: {failure_reason(answer)}")
    return dict(json.loads(answer["stdout"]))


def may_change(answer: Mapping[str, Any]) -> bool:
    """Return whether polling the node again could help. It cannot if the node is unreachable or has no agent."""
    return answer.get("rc") not in (None, errno.ENOENT)
