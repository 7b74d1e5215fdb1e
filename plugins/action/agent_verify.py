# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action agent_verify; its documentation is in the module of that name."""

from __future__ import annotations

import json
from typing import Any

from ..plugin_utils._action import Action
from ..plugin_utils._agent.network import has_leftovers
from ..plugin_utils._problems import RefusalError
from ..plugin_utils._reports.nodes import vip_disagreements, vip_unsettled
from ..plugin_utils._types import Model

_PROGRAM = "/usr/sbin/cloudvip"


class ActionModule(Action):
    """Compares `cloudvip status` with the model."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the node's status once it agrees. Raises RefusalError."""
        model, node = arguments["model"], arguments["node"]
        if self.check_mode:
            return {"stdout": "", "has_leftovers": False}
        if arguments["registered"]:
            self._compare(model, arguments["registered"])
            return {}
        changed = False
        self._ask(model, node)
        if self._problems and self._answer["rc"] == 0:
            # Pacemaker tells a holder of a change only once. A node that was down then would never apply it.
            applied = self.command([_PROGRAM, "apply"])
            if applied["rc"] != 0:
                raise RefusalError(f"cloudvip apply: {applied['stderr']}")
            changed = bool(applied["stdout"])
        if self._problems:
            self.wait(lambda: self._ask(model, node), arguments["timeout"])
        if self._problems:
            raise RefusalError("\n".join(self._problems))
        leftovers = has_leftovers(model, node, arguments["vnic"])
        return {"changed": changed, "stdout": self._answer["stdout"], "has_leftovers": leftovers}

    def _ask(self, model: Model, node: str) -> str:
        self._answer = answer = self.command([_PROGRAM, "status", "--json"])
        if answer["rc"] == 0:
            self._problems = vip_unsettled(json.loads(answer["stdout"]), model, node)
        else:
            self._problems = [f"{node}: {answer['stderr'] or answer['stdout']}"]
        return "; ".join(self._problems)

    def _compare(self, model: Model, registered: str) -> None:
        nodes = self.in_play(model["nodes"])
        if nodes[:1] == [self.node]:
            statuses = {node: json.loads(self.variable_of(node, registered)["stdout"]) for node in nodes}
            if problems := vip_disagreements(statuses, model):
                raise RefusalError("\n".join(problems))
