# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Plan the role `external`, the engine for clusters in which another program elects the VIPs' holder."""

from __future__ import annotations

from collections.abc import Iterator

from .keepalived import KeepalivedPlanner
from .pacemaker import PacemakerPlanner
from .role import RolePlanner


class ExternalPlanner(RolePlanner):
    """Detects the drift of the role `external`. That role has so few tasks that it needs no `converge.yml`."""

    name = "external"

    def other_work(self) -> Iterator[str]:
        """Yield a reason if Pacemaker or keepalived still has to be stopped."""
        if PacemakerPlanner(self.task).is_in_charge() or KeepalivedPlanner(self.task).is_in_charge():
            yield "stop the previous engine"
