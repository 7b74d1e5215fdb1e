# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action agent_plan; its documentation is in the module of that name."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._action import Action
from ..plugin_utils._agent import network, plan
from ..plugin_utils._agent.config import agent_config
from ..plugin_utils._clouds import cloud_of


class ActionModule(Action):
    """Plans the role `vip_agent` for a node, without asking it."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the plan. Raises RefusalError."""
        model, node, vnic = arguments["model"], arguments["node"], arguments["vnic"]
        settings = cloud_of(model).node_settings(self.variable, vnic)
        config = agent_config(model, node, vnic["vnics"], arguments["private_ips"] or None, settings, self.check_mode)
        return {
            **plan.features(model, vnic, self.variable),
            "config": config,
            "needs_timer": bool(config["interfaces"] or config["shared_interfaces"]),
            # Check mode shows the files as the end of the run would leave them.
            "network": network.plan(model, node, vnic, keep_retired=not (arguments["released"] or self.check_mode)),
            "services": plan.services(model, vnic),
        }
