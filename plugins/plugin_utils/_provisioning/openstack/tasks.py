# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""The function that only the role `openstack` calls."""

from __future__ import annotations

from typing import Any

from ..._base.action import Action
from ..client import CloudClient, explicit, node_facts
from ..objects import CloudRequest, Result
from .failures import openstack_failures, partial_model


def find_openstack_failures(
    task: Action, *, connection: dict[str, Any], nodes: list[str], vips: Any, engine: str, settings: dict[str, Any]
) -> Result:
    """Return in `failures` what each node's ports lack. An unreachable cloud is such a failure, not an error.

    It needs no complete model, so it also works while nodes are down. `nodes` are the reachable nodes.
    """
    facts = node_facts(task, nodes)
    model = partial_model(vips, settings["cluster"], engine, facts)
    request = CloudRequest("openstack", model, {node: facts[node] for node in model["nodes"]}, settings)
    options = {"step": "plan", "diagnose": True, "cluster": request.cluster(is_removed=False)}
    client = CloudClient(task, {**task.module_defaults("openstack"), **explicit(connection)})
    examined = client.attempts("openstack_cluster", options, check_mode=True)[-1]
    return {"failures": openstack_failures(examined, examined, facts), "notices": examined.get("notices", [])}
