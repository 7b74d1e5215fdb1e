# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""The implementation of the module oci_network_security_group."""

from __future__ import annotations

from typing import Any

from ..._cloud.security_group import SecurityGroupRequest, plan_group, shown
from ..._cloud.steps import Plan
from ..._security_rules import OPTIONS
from ..errors import ModuleError
from ..network_security_group import MAX_RULES, OciSecurityGroups
from ..security import rule_of
from . import ModuleCall, ModuleDefinition


def run(call: ModuleCall) -> dict[str, Any]:
    """Create, change or delete the security group, with its rules and VNICs."""
    params = call.params
    name, compartment_id, vnic_ids = params["name"], params["compartment_id"], params["vnic_ids"]
    request = SecurityGroupRequest.of(params, vnic_ids, MAX_RULES, rule_of)
    cloud = call.connect()
    if not (params["vcn_id"] or params["subnet_id"] or vnic_ids):
        raise ModuleError("vnic_ids = []: expected at least one VNIC where neither vcn_id nor subnet_id is given")
    vcn_id = (
        params["vcn_id"]
        or cloud.network.subnet(params["subnet_id"] or cloud.network.vnic(vnic_ids[0]).subnet_id).vcn_id
    )

    def make() -> Plan:
        found = cloud.security.groups(compartment_id, vcn_id, name)
        plan = plan_group(OciSecurityGroups(cloud, compartment_id, vcn_id), request, found)
        before = shown(found[0].rules.values(), found[0].members, "vnic_ids") if found else {}
        others = [vnic_id for vnic_id in before.get("vnic_ids", ()) if vnic_id not in (vnic_ids or ())]
        if others and not request.is_wanted:
            also = ", ".join(others)
            plan.problems.append(f"name = {name!r}: expected only VNICs of vnic_ids in it; there are also {also}")
        after = plan.result and shown(plan.result["rules"], plan.result["members"], "vnic_ids")
        plan.diff = {"before": before, "after": after}
        plan.result = after and {"id": plan.result["id"], "name": name, "vcn_id": vcn_id, **after}
        return plan

    return call.converge(cloud, make).result_under("network_security_group")


DEFINITION = ModuleDefinition(
    {
        "name": {"type": "str", "required": True},
        "compartment_id": {"type": "str", "required": True},
        "vcn_id": {"type": "str"},
        "subnet_id": {"type": "str"},
        "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
        "rules": {"type": "list", "elements": "dict", "options": OPTIONS},
        "purge_rules": {"type": "bool", "default": True},
        "vnic_ids": {"type": "list", "elements": "str"},
    },
    run,
    {"mutually_exclusive": [("vcn_id", "subnet_id")], "required_one_of": [("vcn_id", "subnet_id", "vnic_ids")]},
)
