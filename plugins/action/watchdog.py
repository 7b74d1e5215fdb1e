# SPDX-License-Identifier: GPL-3.0-or-later
"""Have a node undo a temporary change if the run does not finish.

A transient systemd unit on the node runs a script once no playbook holds the cluster's lock. A run that finishes stops
that unit. Needs root.
"""

from __future__ import annotations

from typing import Any

from ..plugin_utils._base.action import Action
from ..plugin_utils._run.watchdog import arm_watchdog


class ActionModule(Action):
    """Starts the transient unit."""

    def act(self, *, unit: str, script: str, arguments: list[str]) -> dict[str, Any]:
        """Replace the unit, if an earlier run has left one.

        :param unit: the unit's name
        :param script: a shell script, which is repeated until it succeeds
        :param arguments: the script's arguments
        """
        return arm_watchdog(self, unit=unit, script=script, arguments=arguments)
