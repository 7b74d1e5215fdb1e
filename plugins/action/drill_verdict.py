# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action drill_verdict; its documentation is in the module of that name."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._action import Action
from ..plugin_utils._reports.drill import drill_result


class ActionModule(Action):
    """Judges a drill."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the verdict and the page."""
        known = {
            node: {
                "answer": self.variable_of(node, arguments["answers"])["answer"],
                "journal": self.variable_of(node, arguments["journals"]),
            }
            for node in arguments["nodes"]
        }
        measurement = (arguments["plan"], arguments["measured"], arguments["began"], arguments["survival"])
        result = drill_result(arguments["nodes"], known, "answer", "journal", *measurement)
        summary = "\n- ".join([f"{result['verdict']} See {arguments['path']}", *result["problems"]])
        return {"well": result["well"], "summary": summary, "page": result["page"]}
