# SPDX-License-Identifier: GPL-3.0-or-later
# This module util is PRIVATE to the collection.
"""Plan the private IPs of a cluster's VIPs."""

from __future__ import annotations

from ..._cloud.steps import Plan
from .. import private_ip
from .snapshot import TenancySnapshot


def plan(snapshot: TenancySnapshot) -> Plan:
    """Plan the VIPs' private IPs. The plan's result has the private IP of each wanted VIP, by address.

    Route rules that still point at a private IP to be deleted are checked in `routes.py`, not here.
    """
    found = [
        p
        for location, p in snapshot.private_ips.items()
        if location in snapshot.requests and p.id not in snapshot.own_private_ips
    ]
    holders = snapshot.cloud.compute.instance_names(p.vnic_id for p in found) if found else {}
    todo = private_ip.plan(
        snapshot.cloud.network, [*snapshot.requests.values()], [*snapshot.private_ips.values()], {}, holders
    )
    for shown in todo.result.values():
        shown["compartment_id"] = snapshot.subnets[shown["subnet_id"]].compartment_id
    todo.notes += [
        f"The run has not looked for {vip.label} {vip.address}: no node has a VNIC in its subnet. If the address still "
        "exists, move its line to cloudvip_pods, and add its subnet_id."
        for vip in snapshot.cluster.vips
        if not snapshot.subnet_of(vip)
    ]
    return todo
