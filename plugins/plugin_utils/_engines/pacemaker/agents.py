# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Find out whether a node has the OCF agents of a cluster's services."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ..._base.problems import RefusalError

DIRECTORY = "/usr/lib/ocf/resource.d"


def paths(services: Iterable[Mapping[str, Any]]) -> list[str]:
    """Return the path of the OCF resource agent of each service that uses one."""
    agents = [service["agent"] for service in services if service.get("agent")]
    return ["/".join([DIRECTORY, *agent.split(":")[1:]]) for agent in agents]


def need_packages(node: str, missing: Sequence[str], has_packages: bool) -> bool:
    """Return whether to install the distribution's resource agents. Raises RefusalError if that would not help."""
    lost = [path for path in missing if has_packages or not path.startswith(f"{DIRECTORY}/heartbeat/")]
    if lost:
        raise RefusalError(
            f"cloudvip_services: {node} has no {', '.join(lost)}: expected the agent on every node. Install its "
            "package there first, or correct its name"
        )
    return bool(missing)
