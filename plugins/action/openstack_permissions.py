# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action openstack_permissions; its documentation is in the module of that name."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._provisioning.action import CloudAction
from ..plugin_utils._provisioning.objects import Request
from ..plugin_utils._provisioning.openstack.failures import openstack_failures, partial_model


class ActionModule(CloudAction):
    """Compares the ports of the nodes with what the cluster needs."""

    fragment = "cloudvip.ha.openstack"

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return the failures. A cloud that cannot be asked is one of them."""
        facts, settings = self.vnics(arguments["nodes"]), arguments["settings"]
        model = partial_model(arguments["vips"], settings["cluster"], arguments["engine"], facts)
        request = Request("openstack", model, {node: facts[node] for node in model["nodes"]}, settings)
        options = {"step": "plan", "diagnose": True, "cluster": request.cluster(is_removed=False)}
        lacks = self.call("openstack_cluster", options, arguments["timeout"], check_mode=True)[-1]
        return {"failures": openstack_failures(lacks, lacks, facts), "notices": lacks.get("notices", [])}
