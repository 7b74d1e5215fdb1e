# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The action handover_wait, documented in the module of that name."""

from __future__ import annotations

import time
from typing import Any

from ..plugin_utils._action import Action
from ..plugin_utils._handover import ROUNDS, judge
from ..plugin_utils._problems import RefusalError


class ActionModule(Action):
    """One round of the wait for a hand-over."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Say what the hand-over still needs, and pause if it needs anything."""
        seen = {look[look["ansible_loop_var"]]: look for look in arguments["seen"]}
        found = judge(self.node, arguments["before"], seen, arguments["clock"], time.monotonic())
        if found.overdue:
            raise RefusalError(found.overdue)
        if found.awaited:
            self.progress(f"waiting, as {'; '.join(found.awaited)}")
            time.sleep(found.pause)
        return {"awaited": found.awaited, "clock": found.clock, "rounds": ROUNDS if found.awaited else []}
