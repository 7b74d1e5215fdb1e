# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""The implementation of the module oci_vnic."""

from __future__ import annotations

from functools import partial
from typing import Any

from ..._cloud.steps import Plan, Step
from . import ModuleCall, ModuleDefinition


def run(call: ModuleCall) -> dict[str, Any]:
    """Switch the source/destination check of each VNIC on or off."""
    wanted, cloud = {"skip_source_dest_check": call.params["skip_source_dest_check"]}, call.connect()

    def plan() -> Plan:
        vnics = [cloud.network.vnic(vnic_id) for vnic_id in dict.fromkeys(call.params["vnic_ids"])]
        before = {vnic.id: {"skip_source_dest_check": vnic.skip_source_dest_check} for vnic in vnics}
        steps = [
            Step(vnic.id, before[vnic.id], wanted, partial(cloud.network.update_vnic, vnic, wanted))
            for vnic in vnics
            if before[vnic.id] != wanted
        ]
        result = {vnic.id: {"subnet_id": vnic.subnet_id, **wanted} for vnic in vnics}
        return Plan(steps, result=result, diff={"before": before, "after": dict.fromkeys(before, wanted)})

    return call.converge(cloud, plan).result_under("vnics", {})


DEFINITION = ModuleDefinition(
    {
        "vnic_ids": {"type": "list", "elements": "str", "required": True},
        "skip_source_dest_check": {"type": "bool", "required": True},
    },
    run,
)
