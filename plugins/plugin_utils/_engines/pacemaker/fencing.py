# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This plugin util is PRIVATE to the collection.
"""List the cluster's objects for fencing."""

from __future__ import annotations

from typing import Any

from ..._base.types import Model

AGENT = "stonith:fence_cloudvip"
# How long a node may take to be off. The agent itself gives up after 150 s, so that it can say why.
TIMEOUT = "180s"
# When two nodes lose sight of each other, both want to switch off the other one. The one that is worth less waits.
DELAY = "10s"
# Above this load of the processors, the cluster does one thing at a time, and a VIP would wait for the whole fencing.
# So this is one that no node reaches.
LOAD = "10000%"
# After so many failures, Pacemaker only tries again every 15 minutes. An attempt takes 150 s while the API is down, so
# these last four hours. There is a limit because the agent refuses a node in maintenance at once.
ATTEMPTS = "100"
# The first VIP group is worth more than all the others together, and so on for the first ten. So two nodes with groups
# are never equal. The cluster's numbers end at a million, so all further groups are worth the same.
WORTH, RANKS = 262144, 10


def device(model: Model) -> dict[str, Any]:
    """Return the options of ``pacemaker_cib`` for the fence device. Without fencing, it removes an earlier one."""
    if not is_on(model):
        return {"state": "absent"}
    instances = model.get("instances") or {node: node for node in model["nodes"]}
    # Without a VIP group that runs, neither node would wait. A cloud then still knows which request came first.
    worth = {"priority": "1"} if "fence_agents" in model else {}
    return {
        "state": "present",
        "agent": AGENT,
        "params": {
            "pcmk_host_map": ";".join(f"{node}:{instance}" for node, instance in instances.items()),
            "pcmk_reboot_timeout": TIMEOUT,
            "pcmk_off_timeout": TIMEOUT,
        },
        # The cloud may have failed on all nodes, and the cluster would not look again by itself.
        # The device need not move whenever a node comes back.
        "meta": {"failure-timeout": "60s", "resource-stickiness": "100", **worth},
        "operations": [_operation("start", "0s"), _operation("monitor", "600s")],
    }


def _operation(name: str, interval: str) -> dict[str, Any]:
    return {"name": name, "interval": interval, "attributes": {"timeout": "60s"}, "params": {}}


def meta(model: Model, index: int) -> dict[str, str]:
    """Return the meta attributes that a VIP group needs because of the fencing.

    :param index: the place of the group in the model
    """
    if not is_on(model):
        return {}
    # VIPs alone need not wait until the old holder is off. Oracle Cloud delivers each to one node only. In OpenStack,
    # both nodes may answer for it until then, as they would without fencing.
    return {"requires": "quorum", "priority": str(WORTH >> index if index < RANKS else 1)}


def properties(model: Model) -> dict[str, str]:
    """Return the cluster properties for the fencing, besides the one that switches it on."""
    if not is_on(model):
        return {}
    # With three and more nodes, only the majority can fence, and the cluster ignores the delay. With a quorum device,
    # only one of two nodes can.
    delay = "0s" if model.get("quorum_device") else DELAY
    return {"priority-fencing-delay": delay, "load-threshold": LOAD, "stonith-max-attempts": ATTEMPTS}


def is_on(model: Model) -> bool:
    """Return whether the cluster switches off silent nodes."""
    return bool(model.get("fencing", "none") != "none")
