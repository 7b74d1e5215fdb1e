# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action cluster_neighbours; its documentation is in the module of that name."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._action import Action
from ..plugin_utils._problems import RefusalError


class ActionModule(Action):
    """Asks the network which devices answer for the VIPs."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Raise RefusalError if one of them is no node of the cluster."""
        model = arguments["model"]
        vips = [vip for group in model["groups"] for vip in group["vips"]]
        names = {vip["address"]: vip["name"] for vip in vips}
        routed = {vip["address"]: vip["routed_to"] for vip in vips if "routed_to" in vip}
        ours = [vnic["mac"] for member in model["members"].values() for vnic in member["vnics"]]
        question = {"addresses": list(names), "interfaces": routed, "expected": ours}
        found = self.ask("cloudvip.ha.neighbour_info", question)
        refusals = [
            f"cloudvip_vips ({names[address]}).address = '{address}': expected one that nobody has, but "
            f"{' and '.join(devices)} answers for it and is no node of this cluster. Choose another address, or give "
            "that device another one. Nothing was touched."
            for address, devices in found["strangers"].items()
        ]
        if refusals:
            raise RefusalError("\n".join(refusals))
        return {}
