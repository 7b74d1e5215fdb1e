# SPDX-License-Identifier: GPL-3.0-or-later
"""Direct access to Pacemaker, keepalived and the resource agent, for the group `main`."""

import time
from typing import NamedTuple

from lab.engines import Keepalived
from lab.shell import exec_in
from tests.lab.support.lab import wait_until

RESOURCE = "cloudvip-main"
CONFIG = "/etc/cloudvip/config.json"
AUDIT = "/run/cloudvip/audit-main.json"
AGENT = "/usr/lib/ocf/resource.d/cloudvip/vips"
MONITOR_SECONDS = 5


class AgentResult(NamedTuple):
    code: int
    text: str
    seconds: float


def move(cluster, to=None):
    """Move the group with the engine's own means, without the checks of `cloudvip move`. Only Pacemaker takes `to`."""
    if cluster.engine == "keepalived":
        # The next node by priority takes over, and keeps the group.
        cluster.sh(cluster.holder, "systemctl restart keepalived")
    else:
        cluster.undo.append(lambda: clear_move(cluster))
        cluster.sh(cluster.holder, f"crm_resource --resource {RESOURCE} --move{f' --node {to}' if to else ''}")


def clear_move(cluster):
    """Delete the constraint that `move` has given Pacemaker."""
    if cluster.engine == "pacemaker":
        cluster.sh(min(set(cluster.nodes) - cluster.broken), f"crm_resource --resource {RESOURCE} --clear")


def move_with_one_start(cluster, seconds=10):
    """Have Pacemaker move the group, assert that the first start succeeds, and return the new holder."""
    old, new = cluster.holder, cluster.standby
    move(cluster, new)
    assert cluster.wait_for_move(old, seconds) == new
    wait_until("the start to end", lambda: new in cluster.sh(new, f"crm_resource --resource {RESOURCE} --locate"))
    assert "start" not in failures(cluster, new)
    return new


def run_agent(cluster, node, action, *, level=0, every=0, timeout=30):
    """Run an action of the resource agent as Pacemaker would. `every` and `timeout` are seconds."""
    meta = f"OCF_RESKEY_CRM_meta_timeout={timeout * 1000} OCF_RESKEY_CRM_meta_interval={every * 1000}"
    line = f"OCF_ROOT=/usr/lib/ocf OCF_RESKEY_group=main OCF_CHECK_LEVEL={level} {meta} {AGENT} {action}"
    began = time.monotonic()
    return AgentResult(*cluster.command(node, line), time.monotonic() - began)


def audit(cluster, node):
    """Run Pacemaker's audit now, without the cached result of the previous one."""
    cluster.sh(node, f"rm -f {AUDIT}")
    return run_agent(cluster, node, "monitor", level=10, every=60)


def failures(cluster, node):
    """Return Pacemaker's failed actions and fail counts."""
    return cluster.sh(node, "crm_mon --one-shot --exclude=all --include=failures,failcounts")


def vrrp_state(node):
    return (Keepalived(exec_in).states(node) or {}).get("main")


def vip_states(cluster, node):
    """Return each VIP's entry in `cloudvip status`, by address."""
    return {vip["address"]: vip for vip in cluster.status(node)["groups"]["main"]["vips"]}


def cloud_states(cluster, node):
    """Return where a node believes that the cloud delivers the VIPs: here, elsewhere or unknown."""
    return {vip["cloud"] for vip in vip_states(cluster, node).values()}


def claims_of(cluster, node, since):
    """Return a node's requests that change something in the cloud."""
    return [event for event in cluster.events("api", since) if event["instance"] == node and event["method"] == "PUT"]
