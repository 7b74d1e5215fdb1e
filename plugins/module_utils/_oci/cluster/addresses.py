# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""Plan the private IPs of a cluster's VIPs."""

from __future__ import annotations

from ..._cloud.steps import Plan
from .. import private_ip
from .survey import Survey


def plan(seen: Survey) -> Plan:
    """Plan the VIPs' private IPs. The plan's result has the private IP of each wanted VIP, by address.

    Route rules that still point at a private IP to be deleted are checked in `routes.py`, not here.
    """
    found = [p for place, p in seen.private_ips.items() if place in seen.requests and p.id not in seen.own]
    holders = seen.cloud.compute.instance_names(p.vnic_id for p in found) if found else {}
    todo = private_ip.plan(seen.cloud.network, [*seen.requests.values()], [*seen.private_ips.values()], {}, holders)
    for shown in todo.result.values():
        shown["compartment_id"] = seen.subnets[shown["subnet_id"]].compartment_id
    todo.notes += [
        f"The run has not looked for {vip.label} {vip.address}: no node has a VNIC in its subnet. If the address still "
        "exists, move its line to cloudvip_pods, and add its subnet_id."
        for vip in seen.cluster.vips
        if not seen.subnet_of(vip)
    ]
    return todo
