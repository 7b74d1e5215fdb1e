# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action pacemaker_groups; its documentation is in the module of that name."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._action import Action
from ..plugin_utils._roles.pacemaker import Pacemaker

# The module prints nothing while it runs, so it returns after so many seconds if it still waits for nodes.
_PATIENCE = 10


class ActionModule(Action):
    """Applies the model to the CIB in one transaction."""

    def act(self, _arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the result of the module `pacemaker_cib`."""
        options = Pacemaker(self).cib()
        options["patience"] = min(_PATIENCE, options["wait_timeout"])
        result: dict[str, Any] = {}

        def awaited() -> str:
            result.clear()
            result.update(self.module("cloudvip.ha.pacemaker_cib", options))
            return "; ".join(result.get("awaited", []))

        self.wait(awaited, options["wait_timeout"], pause=0)
        return {**result, "failed": True} if result.get("awaited") else result
