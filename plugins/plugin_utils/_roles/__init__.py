# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The planners: one class for each role that works on nodes, which computes the role's plan and detects drift."""

from __future__ import annotations

from .agent import AgentPlanner
from .existing_pacemaker import ExistingPacemakerPlanner
from .external import ExternalPlanner
from .firewall import FirewallPlanner
from .keepalived import KeepalivedPlanner
from .node import NodePlanner
from .pacemaker import PacemakerPlanner
from .role import RolePlanner
from .router import RouterPlanner

PLANNERS: dict[str, type[RolePlanner]] = {
    role.name: role
    for role in (
        NodePlanner,
        FirewallPlanner,
        AgentPlanner,
        RouterPlanner,
        PacemakerPlanner,
        KeepalivedPlanner,
        ExternalPlanner,
        ExistingPacemakerPlanner,
    )
}
