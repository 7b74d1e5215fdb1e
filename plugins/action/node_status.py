# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action node_status; see plugins/modules/node_status.py."""

from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleError

from ..plugin_utils._action import Action


class ActionModule(Action):
    """Asks a node for its status, and never fails because it does not answer."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the answer, with the cluster that it belongs to."""
        if self.node not in arguments["present"]:
            return {**arguments, "answer": {}}
        try:
            answer = self.command(["/usr/sbin/cloudvip", "status", "--json"])
        except AnsibleError as error:
            answer = {"msg": error.message}
        return {**arguments, "answer": answer}
