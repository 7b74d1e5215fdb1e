# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Plan the role `existing_pacemaker`, which only reads the cluster that its owner has built."""

from __future__ import annotations

from typing import Any

from .._base.action import Action
from .._base.problems import RefusalError
from .._base.types import Model
from .._engines.existing_pacemaker import commands, resources
from .._inventory.inputs import facts_of
from .role import Result, RolePlanner


class ExistingPacemakerPlanner(RolePlanner):
    """Plans the role `existing_pacemaker`, which has no files, packages or units."""

    name = "existing_pacemaker"

    def plan(self) -> dict[str, Any]:
        """Return the node's name in Pacemaker, and the `groups` and the fence device that its CIB lacks."""
        state = resources.read_state(self.task)
        runs = state["services"]["pacemaker"]["state"] == "active"
        return {
            "runs": runs,
            "node_name": self.task.command(["crm_node", "--name"])["stdout"].strip() if runs else "",
            "groups": resources.lacking_groups(self.model, state),
            "lacks_device": resources.lacks_fence_device(self.model, state),
        }

    def final_plan(self) -> dict[str, Any]:
        """Return no plan: the survey need not read the CIB, which the role never changes."""
        return {}


def preflight_existing_pacemaker(task: Action, *, model: Model) -> Result:
    """Refuse a change that would break a resource of the cluster, or close its ports. Call it as root."""
    site = facts_of([task.node], task.hostvars, {})[task.node].get("site") or {}
    resources.check_change(model, site, resources.read_state(task))
    if (
        task.variable("firewall_provider") == "firewalld"
        and task.command(["systemctl", "is-active", "firewalld"])["rc"]
    ):
        raise RefusalError(
            "firewall_provider = firewalld: expected auto, as starting firewalld would close the ports of your "
            "cluster. Or start it yourself, with the service high-availability. Nothing was touched."
        )
    return {}


def describe_lacking_resources(task: Action, *, model: Model) -> Result:
    """Return the `lines` that tell how to create the lacking resources, for the cluster's first node only.

    `awaits_holder` is true if a VIP cannot get its public IP yet, because no resource assigns it to an interface.
    """
    plans = {node: task.variable_of(node, "__existing_pacemaker_plan") for node in task.in_play(model["nodes"])}
    # The CIB of a stopped node may be out of date.
    plan = max(plans.values(), key=lambda each: bool(each["runs"]))
    lacking = [commands.vip_resource(model, group) for group in plan["groups"]]
    if plan["lacks_device"]:
        lacking.append(commands.fence_device(model, {node: each["node_name"] for node, each in plans.items()}))
    lines = commands.instructions(model["cluster"], lacking) if lacking and task.node == next(iter(plans)) else []
    vips = (vip for group in model["groups"] if group["name"] in plan["groups"] for vip in group["vips"])
    awaits_holder = any(vip["public_ip"] for vip in vips)
    if lines and awaits_holder:
        lines.append("Then run site.yml again, which gives the VIPs their public IPs.")
    return {"lines": lines, "awaits_holder": awaits_holder}
