# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action node_identity; its documentation is in the module of that name."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._action import Action
from ..plugin_utils._clouds import cloud_named
from ..plugin_utils._engines import ENGINES


class ActionModule(Action):
    """Gathers the fact `cloudvip_vnic` in the way of the cluster's cloud."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the result of the cloud's module."""
        result = self.module(*cloud_named(arguments["cloud"]).identity(self.variable))
        if arguments["absent"]:
            # A node may answer although a person has listed it: one that is back already, or a mistaken name.
            units = [unit for engine in ENGINES.values() for unit in engine.units]
            listing = ["systemctl", "list-units", "--no-legend", "--plain", "--state=active", *units]
            result["engines"] = self.command(listing)["stdout"]
        return result
