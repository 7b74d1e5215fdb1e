# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action node_status; its documentation is in the module of that name."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ansible.errors import AnsibleConnectionFailure, AnsibleError

from ..plugin_utils._base.action import Action
from ..plugin_utils._reports.answers import Cluster
from ..plugin_utils._reports.status import DOCTOR, STATUS, may_change
from ..plugin_utils._reports.takeover import Occasion, is_excused, objections

# A node that has just left standby may report it for a few more polls, until the engine has applied the change.
_STANDBY_POLLS = 8


class ActionModule(Action):
    """Asks a node for its status, and never fails because it does not answer."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the answer, with the cluster that it belongs to."""
        result = {**arguments, "answer": {}}
        occasion = Occasion.DEPARTURE if arguments["quorum"] else Occasion.MOVE
        standby_polls = 0

        def awaited() -> str:
            nonlocal standby_polls
            result["answer"] = self._run(STATUS)
            alone = Cluster.of({self.node: result["answer"]})
            found = objections(alone, self.node, occasion=occasion)
            result["obstacle"] = "; ".join(map(str, found))
            standby_polls = standby_polls + 1 if is_excused(alone, self.node) else 0
            is_final = arguments["fresh"] and not all(objection.is_temporary for objection in found)
            may_heal = may_change(result["answer"]) and standby_polls < _STANDBY_POLLS and not is_final
            return str(result["obstacle"]) if may_heal else ""

        if not arguments["ask"]:
            return result
        # The status reuses the answers of the cloud and of fence devices for minutes. A failure that doctor finds
        # empties that cache, in every version of the program.
        if arguments["fresh"] and (examined := self._run(DOCTOR)).get("unreachable"):
            return {**result, "answer": examined}
        if arguments["wait"]:
            self.wait(awaited, arguments["wait"], pause=2)
        else:
            result["answer"] = self._run(STATUS)
        return result

    def _run(self, argv: Sequence[str]) -> dict[str, Any]:
        try:
            return self.command(argv)
        except AnsibleError as error:
            return {"msg": error.message, "unreachable": isinstance(error, AnsibleConnectionFailure)}
