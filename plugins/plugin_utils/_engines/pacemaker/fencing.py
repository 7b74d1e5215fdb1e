# SPDX-License-Identifier: GPL-3.0-or-later
# This plugin util is PRIVATE to the collection.
"""Build Pacemaker's fence device, and the cluster properties and meta attributes for fencing."""

from __future__ import annotations

from typing import Any

from ..._base.types import Model

AGENT = "stonith:fence_cloudvip"
# Pacemaker's timeout for fencing a node. The fence agent gives up earlier, after 150 s, so that it can log the cause.
TIMEOUT = "180s"
# `priority-fencing-delay`: when two nodes try to fence each other, the node with the lower resource priority waits.
DELAY = "10s"
# `stonith-max-attempts`: after this many failures, Pacemaker retries only every 15 minutes. An attempt takes 150 s
# while the API is down, so the attempts last four hours. They are limited because the agent refuses at once to fence a
# node in maintenance.
ATTEMPTS = "100"
# Resource priorities: the first VIP group gets TOP_PRIORITY, and each of the first RANKS groups half of the previous
# one, so two nodes that hold groups never tie. Pacemaker's scores end at a million, so all further groups get 1.
TOP_PRIORITY = 262144
RANKS = 10


def device(model: Model) -> dict[str, Any]:
    """Return the options of ``pacemaker_cib`` for the fence device. Without fencing, it removes an earlier one."""
    if not is_on(model):
        return {"state": "absent"}
    instances = model.get("instances") or {node: node for node in model["nodes"]}
    # If no VIP group runs, the device's priority breaks the tie between two nodes. Cloud fencing needs none, because
    # the cloud orders the requests.
    priority = {"priority": "1"} if "fence_agents" in model else {}
    return {
        "state": "present",
        "agent": AGENT,
        "params": {
            "pcmk_host_map": ";".join(f"{node}:{instance}" for node, instance in instances.items()),
            "pcmk_reboot_timeout": TIMEOUT,
            "pcmk_off_timeout": TIMEOUT,
        },
        # Expire failures: after a cloud outage the device may have failed on all nodes, and Pacemaker would not retry
        # it. The stickiness keeps the device from moving whenever a node returns.
        "meta": {"failure-timeout": "60s", "resource-stickiness": "100", **priority},
        "operations": [_operation("start", "0s"), _operation("monitor", "600s")],
    }


def _operation(name: str, interval: str) -> dict[str, Any]:
    return {"name": name, "interval": interval, "attributes": {"timeout": "60s"}, "params": {}}


def meta(model: Model, index: int) -> dict[str, str]:
    """Return the meta attributes that a VIP group needs because of the fencing.

    :param index: the group's position in the model, which decides its priority
    """
    if not is_on(model):
        return {}
    # `requires=quorum` lets VIPs start before the old holder is fenced. Oracle Cloud delivers a VIP to one node only.
    # In OpenStack, both nodes may answer for it until then, as they would without fencing.
    return {"requires": "quorum", "priority": str(TOP_PRIORITY >> index if index < RANKS else 1)}


def properties(model: Model) -> dict[str, str]:
    """Return the cluster properties for fencing, other than `stonith-enabled`."""
    if not is_on(model):
        return {}
    # The delay matters only for two nodes without a quorum device. With a device, only one of the two can fence. With
    # three or more nodes, only the majority can, and Pacemaker ignores the delay.
    delay = "0s" if model.get("quorum_device") else DELAY
    return {"priority-fencing-delay": delay, "stonith-max-attempts": ATTEMPTS}


def is_on(model: Model) -> bool:
    """Return whether the cluster uses fencing."""
    return bool(model.get("fencing", "none") != "none")
