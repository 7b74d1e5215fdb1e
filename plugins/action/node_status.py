# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action node_status; its documentation is in the module of that name."""

from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleConnectionFailure, AnsibleError

from ..plugin_utils._action import Action
from ..plugin_utils._reports.status import STATUS, may_change, obstacle


class ActionModule(Action):
    """Asks a node for its status, and never fails because it does not answer."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the answer, with the cluster that it belongs to."""
        result = {**arguments, "answer": {}}

        def awaited() -> str:
            result["answer"] = self._status()
            result["obstacle"] = obstacle(result["answer"], arguments["quorum"])
            return str(result["obstacle"]) if may_change(result["answer"]) else ""

        if arguments["ask"] and arguments["wait"]:
            self.wait(awaited, arguments["wait"], pause=2)
        elif arguments["ask"]:
            result["answer"] = self._status()
        return result

    def _status(self) -> dict[str, Any]:
        try:
            return self.command(STATUS)
        except AnsibleError as error:
            return {"msg": error.message, "unreachable": isinstance(error, AnsibleConnectionFailure)}
