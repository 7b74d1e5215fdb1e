# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action cluster_nodes; its documentation is in the module of that name."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._action import Action
from ..plugin_utils._engines import engine_name, engine_named
from ..plugin_utils._inventory import clusters, inputs
from ..plugin_utils._model import absence, review
from ..plugin_utils._problems import RefusalError


class ActionModule(Action):
    """Compares the nodes of the inventory with those that answer, and with those that they remember."""

    def act(self, arguments: dict[str, Any]) -> dict[str, Any]:
        """Return what the others remember of absent nodes."""
        cluster, nodes, absent = arguments["cluster"], arguments["nodes"], arguments["absent"]
        present, hostvars = [node for node in nodes if node not in absent], self.hostvars
        if self.in_play(present)[:1] != [self.node]:
            return {}
        engine, pods = engine_name(self.variable("node_engine")), self.variable("node_pods")
        result: dict[str, Any] = {}
        if engine_named(engine).has_virtual_routers:
            facts, ids = inputs.facts_of(nodes, hostvars, {}), self.variable("node_virtual_router_ids")
            result["virtual_routers"] = review.virtual_routers(arguments["vips"], cluster, facts, pods, ids)
        try:
            if silent := clusters.silent(present, hostvars):
                raise RefusalError("\n- ".join([f"Nothing was touched in cluster {cluster}.", *silent]))
            if former := absence.former(present, hostvars, [*absent, arguments["leaving"]]):
                running = self.ask("cloudvip.ha.vrrp_info", {"addresses": list(former.values())})["running"]
                absence.check_former(cluster, former, running)
            recalled = review.absent_nodes(nodes, absent, hostvars, pods, engine)
            inputs.refuse(recalled["problems"])
        except RefusalError as refusal:
            # The routers of a cluster that is refused still run.
            return {**result, "failed": True, "msg": str(refusal)}
        return {**result, "remembered": recalled["facts"]}
