# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action node_status; its documentation is in the module of that name."""

from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleConnectionFailure, AnsibleError

from ..plugin_utils._action import Action
from ..plugin_utils._reports.status import STATUS, is_out_of_service, may_change, obstacle

# A node that has just left standby may report it for a few more polls, until the engine has applied the change.
_STANDBY_POLLS = 8


class ActionModule(Action):
    """Asks a node for its status, and never fails because it does not answer."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the answer, with the cluster that it belongs to."""
        result = {**arguments, "answer": {}}
        standby_polls = 0

        def awaited() -> str:
            nonlocal standby_polls
            result["answer"] = self._status()
            result["obstacle"] = obstacle(result["answer"], arguments["quorum"])
            standby_polls = standby_polls + 1 if is_out_of_service(result["answer"]) else 0
            return str(result["obstacle"]) if may_change(result["answer"]) and standby_polls < _STANDBY_POLLS else ""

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
