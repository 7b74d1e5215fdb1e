# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Plan the role `vip_agent`: the agent's configuration, network files and service drop-ins."""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

from ...module_utils._network.host import MODEL_FILE
from .._agent import network, plan
from .._agent.config import agent_config
from .._agent.generation import known_generations
from .._agent.site import service_tests
from .._agent.trial import ACTIVE_CONFIG
from .._base.action import Action
from .._base.sealing import unsealed_model
from .._base.values import nice_json
from .._clouds import cloud_of
from .._inventory.inputs import facts_of
from .._model.applied import model_file
from .role import Result, RolePlanner, file_differs


class AgentPlanner(RolePlanner):
    """Plans the agent's configuration. Removed groups and interfaces stay in it until the engine has released them."""

    name = "vip_agent"
    short_path_reasons = (file_differs(ACTIVE_CONFIG), file_differs(MODEL_FILE))

    def plan(self) -> dict[str, Any]:
        """Return the agent's configuration, and the settings for network managers and services."""
        # In check mode, plan the final state, so that the diff shows the files as a real run would leave them.
        return self._plan(is_released=self.task.check_mode)

    def final_plan(self) -> dict[str, Any]:
        """Return the plan without the groups and interfaces that the inventory has dropped."""
        return self._plan(is_released=True)

    def _plan(self, is_released: bool) -> dict[str, Any]:
        task = self.task
        model = self.model
        node = self.input("node")
        fact = self.input("vnic")
        settings = cloud_of(model).node_settings(task.variable, fact)
        # If the role is used without the playbooks, the model may name nodes that are not in the inventory.
        peers = [name for name in model["nodes"] if name != node and name in task.variables["groups"]["all"]]
        known = known_generations([fact, *facts_of(peers, task.hostvars, {}).values()])
        private_ips = self.input("private_ips") or None
        # The generation's digest covers the whole commands. The plan is registered, so its tests stay sealed.
        whole = unsealed_model(model, task.values)
        config = agent_config(whole, node, fact["vnics"], private_ips, settings, task.check_mode, known=known)
        if tests := service_tests(model):
            config["site"]["tests"] = tests
        if not is_released:
            config = network.until_released(config, model, node, fact)
        gets_ocid_rules = model["router"] and any(each.get("needs_ocid") for each in fact["vnics"])
        return {
            **plan.features(model, fact, task.variable),
            # Ansible visits every value of a registered result for every task, and a router has thousands of networks.
            "config": {key: value for key, value in config.items() if key not in ("routing", "site")},
            "config_json": nice_json(config),
            "model_json": json.dumps(model_file(model), sort_keys=True),
            "needs_timer": bool(
                config["interfaces"] or config["shared_interfaces"] or "mtus" in config or gets_ocid_rules
            ),
            "network": network.plan(model, node, fact, keep_retired=not is_released),
            "new_interfaces": network.new_interfaces(model, node, fact),
            "services": plan.services(model, fact, is_released),
            "stale_metrics_files": plan.stale_metrics_files(fact, task.variable),
        }

    def other_work(self) -> Iterator[str]:
        """Yield the pending changes of services, interfaces and routing that the role's files do not show."""
        if self.planned["services"]["have_checks"] and self.internal("reviewed")["pending"]:
            yield "enable the new checks of services"
        if self.planned["new_interfaces"]:
            yield "configure the interfaces of new VIPs"
        if self.planned["network"]["has_retired"]:
            yield "give back the interfaces that no VIP needs"
        if (self.input("vnic").get("site") or {}).get("routing") and "routing" not in self.model:
            yield "remove the services of a router"

    def effects(self) -> Iterator[str]:
        """Yield the checks that take effect, and the units that the cluster takes control of or gives back."""
        # Only the node can compare the checks' arguments, which the models lack.
        tried = (self.internal("check_trial") or {}).get("report", {})
        yield from (f"put the health check {name} into force" for name in tried.get("new_checks", ()))
        services = self.planned["services"]
        site = self.input("vnic").get("site") or {}
        for unit in (service["unit"] for service in services["following"]):
            if unit.removesuffix(".service") not in site.get("units", ()):
                yield f"run {unit} only on the holder of its VIP group"
        yield from (f"stop {unit}, and disable it unless it was enabled before" for unit in services["removed"])


def run_agent_command(task: Action, *, argv: list[str]) -> Result:
    """Run a command of the agent that prints only its changes. Check mode runs nothing.

    This is faster than the module `command`, which starts a second Python on the node.
    """
    if task.check_mode:
        return {}
    answer = task.command(argv)
    if answer["rc"] != 0:
        return {**answer, "failed": True, "msg": f"{' '.join(argv)} has ended with status {answer['rc']}."}
    return {**answer, "changed": bool(answer["stdout"])}
