# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action run_lock; its documentation is in the module of that name."""

from __future__ import annotations

import os
from typing import Any

from ..plugin_utils._action import Action
from ..plugin_utils._run import lock


class ActionModule(Action):
    """Takes, renews or releases the lock of a cluster."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Raise RefusalError if another run has it."""
        # Each task has a process of its own, whose parent is the run.
        own = lock.Run.of(os.getppid())
        if self.check_mode:
            return {}
        if arguments["state"] == "released":
            lock.release(self.command, own)
        else:
            lock.take(self.command, own, may_replace=arguments["state"] == "taken")
        return {}
