# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action report; its documentation is in the module of that name."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._action import Action
from ..plugin_utils._reports import history, removal, update


class ActionModule(Action):
    """Writes a text from the results of several nodes."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the text."""
        lines = self._lines(arguments["of"], arguments["nodes"], arguments["results"])
        return {"text": "\n".join(lines), "lines": lines}

    def _lines(self, subject: str, nodes: list[str], variable: str) -> list[str]:
        if subject == "clusters":
            return removal.belongings(nodes, self.hostvars).splitlines()
        if subject == "history":
            return history.cluster_history(nodes, self.hostvars, variable)
        cluster = self.variable("cloudvip_cluster")
        results = {node: self.variable_of(node, variable) for node in nodes}
        if subject == "teardown":
            return removal.teardown_summary(cluster, self.variable("cloudvip_model"), results, self.check_mode)
        return update.summary(cluster, results, self.check_mode)
