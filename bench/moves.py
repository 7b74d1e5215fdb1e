# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure the outage of a planned move of one VIP while the cloud's API is slow.

It compares cloudvip (with Pacemaker and with keepalived), the resource agent ocivip, and a tutorial's keepalived
script.
"""

from __future__ import annotations

import functools
import json
import shlex
import time
from collections.abc import Callable

import oci

from bench.failover import HOLDER, SUCCESSOR, Pair, Tutorial, until
from bench.rig import CLI_ENVIRONMENT, COMMAND
from bench.stats import Measure, Series
from lab.cloud import admin
from lab.cloud.names import COMPARTMENT_ID
from lab.probe import NS_PER_S, Probe, Target

OURS = "10.20.1.101"
THEIRS = "10.20.1.120"
_FAULTS = ({"effect": "latency", "service": "api", "latency_ms": 1500}, {"effect": "slow_turn", "delay_s": 0.5})
_VIPS = {"cloudvip_vips": [{"name": "v1", "address": OURS, "prefix": 24}]}
_OCIVIP = f"""
set -e
pcs resource create bench ocf:heartbeat:ocivip secondary_private_ip={THEIRS} cidr_netmask=24 interface_alias=ens3 \\
  op start timeout=120s op stop timeout=120s op monitor interval=300s timeout=120s --disabled
crm_resource --resource bench --move --node {HOLDER}
pcs resource enable bench
"""


def _gap(pair: Pair, address: str, target: str, move: Callable[[], object]) -> float:
    """Milliseconds for which an address does not answer while it moves to the target. Raises BenchError."""
    asked = Target("vip", address, "client", address)

    def is_answered(by: set[str]) -> bool:
        now = time.monotonic_ns()
        return probe.steady(asked, now, NS_PER_S) and probe.measure(asked, now - NS_PER_S).hosts[-1] in by

    with Probe([asked]) as probe:
        until(lambda: is_answered({HOLDER, SUCCESSOR} - {target}), f"answers of {address}", 120)
        began = time.monotonic_ns()
        for fault in _FAULTS:
            pair.control.add_fault(fault)
        try:
            move()
            until(lambda: is_answered({target}), f"answers of {address} on {target}", 120)
        finally:
            pair.control.clear_faults()
    return sum(outage.ms for outage in probe.measure(asked, began).outages)


def _there_and_back(pair: Pair, address: str, count: int, command: str) -> Series:
    """Move the address back and forth `count` times, and return the outages. `{}` in `command` is the target node."""
    status = pair.control.status()
    holder = str(next(status.holder(ip) for ip in status.floating if ip.address == address))
    gaps = []
    for _ in range(count):
        target = HOLDER if holder == SUCCESSOR else SUCCESSOR
        gaps.append(_gap(pair, address, target, functools.partial(pair.nodes[holder].sh, command.format(target))))
        holder = target
    return Series(tuple(gaps), "ms")


def _tutorial(pair: Pair, count: int) -> Series:
    """Measure VIP moves as public tutorials do them, without cloudvip.

    The master stops keepalived, and the new master's notify script moves the VIP with Oracle's CLI.
    """
    for node in pair.nodes.values():
        node.sh("cp /etc/keepalived/keepalived.conf /root")
        node.sh(f"systemctl stop keepalived cloudvip-vrrp && {COMMAND} release main")
    tutorial = Tutorial(pair)
    gaps = []
    tutorial.start()
    for _ in range(count):
        tutorial.begin(1)
        gaps.append(_gap(pair, OURS, SUCCESSOR, lambda: pair.nodes[HOLDER].sh("systemctl stop keepalived")))
    tutorial.stop()
    for node in pair.nodes.values():
        node.sh("cp /root/keepalived.conf /etc/keepalived; systemctl start keepalived")
    return Series(tuple(gaps), "ms")


def _ocivip(pair: Pair, count: int) -> Series:
    """Measure VIP moves with the resource agent ocivip, which deletes and recreates the private IP each time."""
    identity = admin.client(oci.identity.IdentityClient)
    statement = "allow dynamic-group cloudvip-failover to manage virtual-network-family"
    statement += f" in compartment id {COMPARTMENT_ID}"
    names = {"compartment_id": COMPARTMENT_ID, "name": "bench", "description": "bench"}
    identity.create_policy(oci.identity.models.CreatePolicyDetails(statements=[statement], **names))
    settings = "".join(f"{name}={shlex.quote(value)}\n" for name, value in CLI_ENVIRONMENT.items())
    for node in pair.nodes.values():
        node.sh("DEBIAN_FRONTEND=noninteractive apt-get install -qy --no-install-recommends resource-agents jq curl")
        node.sh("cat >>/etc/default/pacemaker && systemctl restart pacemaker", settings.encode())
    ready = f"{COMMAND} status >/dev/null && echo ready || :"
    until(lambda: all(node.sh(ready) for node in pair.nodes.values()), "both nodes in the cluster")
    pair.nodes[HOLDER].sh(_OCIVIP)
    until(lambda: any(ip.address == THEIRS for ip in pair.control.status().floating), "the address of ocivip", 120)
    return _there_and_back(pair, THEIRS, count, "crm_resource --resource bench --move --node {}")


def moves(count: int) -> list[Measure]:
    """Install each of the compared tools on the same two nodes, and move its VIP `count` times. Raises BenchError."""
    pair = Pair()
    ours = f"{COMMAND} move --to {{}}"
    pair.fresh()
    pair.play("inventory_failover", "--extra-vars", json.dumps(_VIPS))
    pair.look()
    pair.install()
    keepalived = _there_and_back(pair, OURS, count, ours)
    script = _tutorial(pair, count)
    pair.play("inventory_failover", "--extra-vars", json.dumps({**_VIPS, "cloudvip_engine": "pacemaker"}))
    pacemaker = _there_and_back(pair, OURS, count, ours)
    return [
        Measure("gap of a planned move, Pacemaker", "", pacemaker, None, 0),
        Measure("the same with ocivip", "", _ocivip(pair, count), None, None),
        Measure("gap of a planned move, keepalived", "", keepalived, None, 0),
        Measure("the same with the tutorials' script", "", script, None, None),
    ]
