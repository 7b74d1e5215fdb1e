# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action hook_programs; its documentation is in the module of the same name."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._action import Action
from ..plugin_utils._agent import hooks
from ..plugin_utils._problems import RefusalError


class ActionModule(Action):
    """Refuses hooks whose programs the node could not run."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Look for the programs on the node."""
        programs = hooks.programs(arguments["notify"])
        if programs:
            answer = self.command(hooks.command(programs))
            if answer["rc"] != 0:
                raise RefusalError(f"The programs of cloudvip_notify could not be looked for: {answer['stderr']}")
            if problems := hooks.problems(self.node, programs, answer["stdout"]):
                raise RefusalError("\n- ".join(["A hook would never run; nothing was touched.", *problems]))
        return {"programs": programs}
