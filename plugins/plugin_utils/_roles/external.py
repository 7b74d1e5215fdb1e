# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""The role `external`."""

from __future__ import annotations

from collections.abc import Iterator

from .role import Role


class External(Role):
    """It has no `converge.yml`, because it has so few tasks."""

    name = "external"

    def other_work(self) -> Iterator[str]:
        """Tell whether an engine has to go, by what the preflight of the role `pacemaker` has found."""
        has_consumer = self.task.variable("__pacemaker_state")["services"]["cloudvip-vrrp"]["installed"]
        if has_consumer or self.task.variable("__pacemaker_plan")["is_in_charge"]:
            yield "another engine is in charge"
