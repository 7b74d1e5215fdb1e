# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""The roles that work on nodes, each with what the controller works out for it."""

from __future__ import annotations

from .agent import Agent
from .external import External
from .firewall import Firewall
from .keepalived import Keepalived
from .node import Node
from .pacemaker import Pacemaker
from .role import Role
from .router import Router

PLANNERS: dict[str, type[Role]] = {
    role.name: role for role in (Node, Firewall, Agent, Router, Pacemaker, Keepalived, External)
}
