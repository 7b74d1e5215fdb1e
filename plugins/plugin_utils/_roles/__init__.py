# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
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
