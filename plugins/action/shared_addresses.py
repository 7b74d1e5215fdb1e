# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action shared_addresses; its documentation is in the module of that name."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._base.action import Action
from ..plugin_utils._base.problems import RefusalError
from ..plugin_utils._inventory.clusters import shared_addresses


class ActionModule(Action):
    """Compares the addresses of the clusters."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return nothing, or refuse."""
        hosts = self.variables["ansible_play_hosts_all"]
        if problems := shared_addresses(hosts, self.hostvars, arguments["plan"], arguments["objects"]):
            raise RefusalError("\n".join(problems))
        return {}
