# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare the Pacemaker failovers of cloudvip's resource agent and of IPaddr2, in a network without a cloud API.

Each agent has a VIP on the same node of one cluster, so each power cut measures both.
"""

from __future__ import annotations

import functools
import json
from collections.abc import Mapping

from bench.failover import until
from bench.measures import turns
from bench.rig import AGENT, OCF_ENVIRONMENT, Bed, Node, Run, host
from bench.stats import Measure, Series

OURS, THEIRS = "10.20.1.50", "10.20.1.60"
DEFAULTS, BALANCED = "corosync's defaults", "balanced"
# corosync's token and consensus timeouts in ms. DEFAULTS is the baseline, because tutorials do not change them.
TIMERS: Mapping[str, tuple[int, int]] = {DEFAULTS: (3000, 3600), BALANCED: (2000, 600)}
_IPADDR2 = "/usr/lib/ocf/resource.d/heartbeat/IPaddr2"
_NODES = ("n1", "n2")
_BASELINE = "IPaddr2 as in the tutorial"
# Start all resources on one node, where stickiness keeps them. A colocation constraint would make one resource wait for
# another, and distort the timing.
_RESOURCES = f"""
pcs node standby {_NODES[1]} --wait
pcs resource create bench ocf:heartbeat:IPaddr2 ip={THEIRS} cidr_netmask=24 op monitor interval=10s \\
  meta resource-stickiness=INFINITY --wait
pcs node unstandby {_NODES[1]} --wait
"""


class Plain(Bed):
    """A two-node cluster without a cloud API. cloudvip manages groups of 1 and 10 VIPs, and IPaddr2 one more VIP."""

    def build(self) -> None:
        """Reset the lab and build the cluster. Raises BenchError."""
        host("lab", "up", "--cloud", "none")
        host("lab", "reset")
        self.play("inventory_plain")
        Node(_NODES[0]).sh(_RESOURCES)
        self._settled()

    def _settled(self) -> None:
        """Wait until all VIPs are on the same node."""

        def together() -> bool:
            status = self.control.status()
            holders = {ip.address: status.holder(ip) for ip in status.floating}
            return {OURS, THEIRS} <= holders.keys() and len({*holders.values()}) == 1 and None not in holders.values()

        until(together, "all addresses on one node")

    def set_timers(self, name: str) -> None:
        """Write the token and consensus timeouts TIMERS[name] to corosync.conf on both nodes, and reload corosync."""
        token, consensus = TIMERS[name]
        words = f"s/^( *token:).*/\\1 {token}/; s/^( *consensus:).*/\\1 {consensus}/"
        for node in _NODES:
            Node(node).sh(f"sed -Ei '{words}' /etc/corosync/corosync.conf")
        Node(_NODES[0]).sh("corosync-cfgtool -R")

    def cut_power(self) -> tuple[float, float]:
        """Cut the power of the node with the VIPs, and boot it again.

        Return the outages in ms of cloudvip's VIP and of IPaddr2's VIP. Raises BenchError.
        """
        report = json.loads(host("lab", "drill", "kill", "--json"))
        self._settled()
        found = {vip["address"]: vip["outage_ms"] for vip in report["vips"]}
        return found[OURS], found[THEIRS]

    def monitor(self, group: str) -> Run:
        """Time the monitor action of cloudvip's resource agent for a VIP group. Raises BenchError."""
        recurring = {"OCF_CHECK_LEVEL": "0", "OCF_RESKEY_CRM_meta_interval": "5000"}
        environment = {"OCF_RESKEY_group": group, "OCF_RESKEY_CRM_meta_timeout": "20000", **recurring}
        return self._holder().time([AGENT, "monitor"], {**OCF_ENVIRONMENT, **environment})

    def monitor_ipaddr2(self) -> Run:
        """Time IPaddr2's recurring monitor of one address. Raises BenchError."""
        resource = {
            "OCF_RESOURCE_INSTANCE": "bench",
            "OCF_RESOURCE_TYPE": "IPaddr2",
            "OCF_RESOURCE_PROVIDER": "heartbeat",
        }
        options = {"OCF_RESKEY_ip": THEIRS, "OCF_RESKEY_cidr_netmask": "24", "OCF_RESKEY_CRM_meta_interval": "10000"}
        return self._holder().time([_IPADDR2, "monitor"], {**OCF_ENVIRONMENT, **resource, **options})

    @functools.cached_property
    def _holders(self) -> dict[str, str | None]:
        status = self.control.status()
        return {ip.address: status.holder(ip) for ip in status.floating}

    def _holder(self) -> Node:
        return Node(str(self._holders[OURS]))


def failovers(plain: Plain, repetitions: int) -> list[Measure]:
    """Measure the VIPs' outage after a power cut, alternating between corosync's default timeouts and cloudvip's."""
    found: dict[str, list[tuple[float, float]]] = {name: [] for name in TIMERS}

    def cut(name: str) -> None:
        plain.set_timers(name)
        found[name].append(plain.cut_power())

    turns(repetitions, *(functools.partial(cut, name) for name in TIMERS))
    theirs = Series(tuple(each[1] for each in found[DEFAULTS]), "ms")
    equal, balanced = (Series(tuple(each[0] for each in found[name]), "ms") for name in (DEFAULTS, BALANCED))
    return [
        Measure("outage in a plain network, equal timers", _BASELINE, equal, theirs, 1.05),
        Measure("the same, profile balanced", _BASELINE, balanced, theirs, 0.6),
    ]


def monitors(plain: Plain, repetitions: int) -> list[Measure]:
    """Compare the monitor action's CPU time between cloudvip's resource agent and IPaddr2, for 1 and 10 VIPs."""
    found: dict[str, list[float]] = {"main": [], "ten": [], "IPaddr2": []}
    turns(
        repetitions,
        lambda: found["main"].append(plain.monitor("main").cpu * 1000),
        lambda: found["ten"].append(plain.monitor("ten").cpu * 1000),
        lambda: found["IPaddr2"].append(plain.monitor_ipaddr2().cpu * 1000),
    )
    one, ten, theirs = (Series(tuple(values), "ms") for values in found.values())
    their_ten = Series(tuple(10 * value for value in theirs.values), "ms")
    return [
        Measure("CPU of a monitor for 1 VIP", "IPaddr2", one, theirs, 1.4),
        Measure("CPU of the monitors for 10 VIPs", "ten of IPaddr2", ten, their_ten, 1.0),
    ]
