# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action network_review; its documentation is in the module of that name."""

from __future__ import annotations

from typing import Any
from urllib.parse import urlsplit

from ..plugin_utils._action import Action
from ..plugin_utils._agent.routing import cut_off
from ..plugin_utils._clouds import cloud_of
from ..plugin_utils._inventory import inputs


class ActionModule(Action):
    """Refuses networks whose routes would cut a node off."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Ask the node what it has to reach. Raises RefusalError."""
        model, vnic = arguments["model"], arguments["vnic"]
        if any(subnet["networks"] for subnet in model["routing"]["subnets"]):
            settings = cloud_of(model).node_settings(self.variable, vnic).values()
            hosts = [urlsplit(value).hostname for value in settings if isinstance(value, str) and "://" in value]
            needed = self.ask("cloudvip.ha.path_info", {"api_hosts": [host for host in hosts if host]})["paths"]
            inputs.refuse(cut_off(model, self.node, vnic["vnics"], needed))
        return {}
