# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action agent_examine; its documentation is in the module of that name."""

from __future__ import annotations

import json
from typing import Any

from ..plugin_utils._action import Action
from ..plugin_utils._problems import RefusalError
from ..plugin_utils._reports.nodes import doctor_awaited

_PAUSE = 2


class ActionModule(Action):
    """Asks `cloudvip doctor` on the node."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the failures that remain. Raises RefusalError if the program gives no answer."""
        failures: list[dict[str, Any]] = []

        def awaited() -> str:
            answer = self.command(["/usr/sbin/cloudvip", "doctor", "--json"])
            if answer["rc"] not in (0, 1) or not answer["stdout"]:
                raise RefusalError(f"cloudvip doctor has ended with status {answer['rc']}: {answer['stderr']}")
            failures[:] = [
                finding
                for finding in json.loads(answer["stdout"])
                if finding["level"] == "failure" and (arguments["cluster"] or finding["subject"] != "cluster")
            ]
            return doctor_awaited({self.node: failures})

        if not self.check_mode:
            self.wait(awaited, arguments["timeout"], _PAUSE)
        return {"failures": failures}
