# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare the Pacemaker failovers of cloudvip's resource agent and of IPaddr2, in a network without a cloud API.

Each agent gets a cluster of its own with one address, one after the other on the same pair of nodes.
"""

from __future__ import annotations

import functools
import json
from collections.abc import Mapping

from bench.failover import until
from bench.measures import turns
from bench.rig import OCF_ENVIRONMENT, Bed, Node, Run, host, new_lab
from bench.stats import Measure, Series

OURS = "10.20.1.50"
THEIRS = "10.20.1.60"
_ONE_OF_TEN = "10.20.1.101"
DEFAULTS = "corosync's defaults"
BALANCED = "balanced"
# corosync's token and consensus timeouts in ms. DEFAULTS is the baseline, because tutorials do not change them.
TIMERS: Mapping[str, tuple[int, int]] = {DEFAULTS: (3000, 3600), BALANCED: (2000, 600)}
_IPADDR2 = "/usr/lib/ocf/resource.d/heartbeat/IPaddr2"
_NODES = ("n1", "n2")
_BASELINE = "IPaddr2 in a plain cluster"
_ONE_VIP = json.dumps({"cloudvip_vips": [{"name": "one", "address": f"{OURS}/24"}]})
_MEMBERS = "n1 addr=10.20.1.11 n2 addr=10.20.1.12"
_PLAIN_CLUSTER = f"""set -e
pcs host auth {_MEMBERS} -u hacluster -p bench
pcs cluster setup plain {_MEMBERS} totem token={TIMERS[DEFAULTS][0]} consensus={TIMERS[DEFAULTS][1]} \\
  --enable --start --wait
pcs property set stonith-enabled=false
pcs resource create bench ocf:heartbeat:IPaddr2 ip={THEIRS} cidr_netmask=24 op monitor interval=10s \\
  meta resource-stickiness=INFINITY --wait
"""


class Plain(Bed):
    """A pair of nodes without a cloud API, for one cluster at a time. The methods raise BenchError."""

    def build(self, *options: str) -> None:
        """Build cloudvip's cluster on fresh nodes. Without options for the playbook, it has groups of 1 and 10 VIPs."""
        new_lab("--cloud", "none", "--preinstalled")
        self.play("inventory_plain", *options)

    def build_plain(self) -> None:
        """Build a cluster with pcs on fresh nodes, as the tutorials do. It has nothing of cloudvip."""
        new_lab("--cloud", "none", "--preinstalled")
        for node in _NODES:
            # Debian's package comes with a cluster of one node, to which pcs would send the credentials.
            Node(node).sh("pcs cluster destroy && echo hacluster:bench | chpasswd && systemctl enable --now pcsd")
        Node(_NODES[0]).sh(_PLAIN_CLUSTER)

    def set_timers(self, name: str) -> None:
        """Write the token and consensus timeouts TIMERS[name] to corosync.conf on both nodes, and reload corosync."""
        token, consensus = TIMERS[name]
        words = f"s/^( *token:).*/\\1 {token}/; s/^( *consensus:).*/\\1 {consensus}/"
        for node in _NODES:
            Node(node).sh(f"sed -Ei '{words}' /etc/corosync/corosync.conf")
        Node(_NODES[0]).sh("corosync-cfgtool -R")

    def cut_power(self, address: str) -> float:
        """Cut the power of the node with an address, boot it again, and return the outage in ms."""
        report = json.loads(host("lab", "drill", "kill", "--node", self.holder(address).name, "--json"))
        return float(next(vip["outage_ms"] for vip in report["vips"] if vip["address"] == address))

    def holder(self, address: str) -> Node:
        """Wait until a node answers for an address, and return it."""

        def holders() -> list[str]:
            status = self.control.status()
            return [node for ip in status.floating if ip.address == address and (node := status.holder(ip))]

        until(lambda: bool(holders()), f"a holder of {address}")
        return Node(holders()[0])


def failovers(plain: Plain, repetitions: int) -> list[Measure]:
    """Measure the outage after a power cut: ours with corosync's default timeouts and with ours, and IPaddr2's."""
    found: dict[str, list[float]] = {name: [] for name in TIMERS}

    def cut(name: str) -> None:
        plain.set_timers(name)
        found[name].append(plain.cut_power(OURS))

    plain.build("--extra-vars", _ONE_VIP)
    turns(repetitions, *(functools.partial(cut, name) for name in TIMERS))
    plain.build_plain()
    theirs = Series(tuple(plain.cut_power(THEIRS) for _ in range(repetitions)), "ms")
    equal, balanced = (Series(tuple(found[name]), "ms") for name in (DEFAULTS, BALANCED))
    return [
        Measure("outage in a plain network, equal timers", _BASELINE, equal, theirs, 1.05),
        Measure("the same, profile balanced", _BASELINE, balanced, theirs, 0.6),
    ]


def _ipaddr2(node: Node, action: str) -> Run:
    resource = {"OCF_RESOURCE_INSTANCE": "bench", "OCF_RESOURCE_TYPE": "IPaddr2", "OCF_RESOURCE_PROVIDER": "heartbeat"}
    options = {"OCF_RESKEY_ip": THEIRS, "OCF_RESKEY_cidr_netmask": "24", "OCF_RESKEY_CRM_meta_interval": "10000"}
    return node.time([_IPADDR2, action], {**OCF_ENVIRONMENT, **resource, **options})


def monitors(plain: Plain, repetitions: int) -> list[Measure]:
    """Compare the monitor action's CPU time between cloudvip's resource agent and IPaddr2, for 1 and 10 VIPs."""
    found: dict[str, list[float]] = {"main": [], "ten": [], "IPaddr2": []}
    plain.build()
    of_one = plain.holder(OURS)
    of_ten = plain.holder(_ONE_OF_TEN)
    _ipaddr2(of_one, "start")
    turns(
        repetitions,
        lambda: found["main"].append(of_one.monitor("main").cpu * 1000),
        lambda: found["ten"].append(of_ten.monitor("ten").cpu * 1000),
        lambda: found["IPaddr2"].append(_ipaddr2(of_one, "monitor").cpu * 1000),
    )
    _ipaddr2(of_one, "stop")
    one, ten, theirs = (Series(tuple(values), "ms") for values in found.values())
    their_ten = Series(tuple(10 * value for value in theirs.values), "ms")
    return [
        Measure("CPU of a monitor for 1 VIP", "IPaddr2", one, theirs, 1.4),
        Measure("CPU of the monitors for 10 VIPs", "ten of IPaddr2", ten, their_ten, 1.0),
    ]
