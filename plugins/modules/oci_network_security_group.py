#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: oci_network_security_group
short_description: Manage a network security group in OCI
version_added: "0.1.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Creates, changes and deletes a network security group of a VCN, with its rules and its VNICs.
  - A packet passes if a rule in the security lists of the VNIC's subnet, or in one of the VNIC's groups, allows it.
    So a group can only add to what the lists allow.
  - Ignores the order of the rules. Adds the missing rules first, and then removes the old ones.
  - Reports every problem of every rule at once, before it changes anything.
extends_documentation_fragment: [cloudvip.ha.oci, cloudvip.ha.security_group, cloudvip.ha.attributes]
options:
  name:
    description: The display name of the group. The module fails if several groups of the VCN have this name.
    type: str
    required: true
  compartment_id:
    description: The OCID of the compartment of the group.
    type: str
    required: true
  vcn_id:
    description: The OCID of the VCN. Without it and O(subnet_id), it is the VCN of the first of O(vnic_ids).
    type: str
  subnet_id:
    description: The OCID of a subnet of the VCN.
    type: str
  state:
    description:
      - Whether the group must exist.
      - V(absent) first removes O(vnic_ids) from the group. The module fails if the group contains other VNICs.
    type: str
    choices: [present, absent]
    default: present
  rules:
    description:
      - The rules of the group, 120 at most. Unless O(purge_rules=false), the module removes all others.
      - Without this option, an existing group keeps its rules, and a new one has none.
  vnic_ids:
    description:
      - The OCIDs of all VNICs in the group. The module removes all others from it.
      - These VNICs stay in their other groups. A VNIC can be in five.
      - Without this option, an existing group keeps its VNICs.
    type: list
    elements: str
notes:
  - All rules are stateful. If a rule lets a packet pass, the answers pass too.
seealso:
  - module: cloudvip.ha.oci_network_security_group_info
"""

EXAMPLES = r"""
- name: Let the nodes of a cluster talk to each other
  cloudvip.ha.oci_network_security_group:
    name: cloudvip-web
    compartment_id: ocid1.compartment.oc1..cccc
    subnet_id: ocid1.subnet.oc1.iad.gggg
    rules:
      - {direction: ingress, protocol: udp, peer: self, ports: 5405-5412, description: Corosync}
      - {direction: egress, protocol: all, peer: 0.0.0.0/0}
    vnic_ids:
      - ocid1.vnic.oc1.iad.aaaa
      - ocid1.vnic.oc1.iad.bbbb

- name: Delete the group
  cloudvip.ha.oci_network_security_group:
    name: cloudvip-web
    compartment_id: ocid1.compartment.oc1..cccc
    vcn_id: ocid1.vcn.oc1.iad.hhhh
    vnic_ids:
      - ocid1.vnic.oc1.iad.aaaa
      - ocid1.vnic.oc1.iad.bbbb
    state: absent
"""

RETURN = r"""
network_security_group:
  description: The group. V(null) when there is none.
  returned: success
  type: dict
  contains:
    id:
      description: Its OCID. V(null) in check mode for a group that would be created.
      type: str
    name:
      description: Its display name.
      type: str
    vcn_id:
      description: The OCID of its VCN.
      type: str
    rules:
      description:
        - The group's rules, in the format of O(rules).
        - Each also has C(is_stateless), C(source_ports), and C(icmp) with the ICMP type and code. These are V(false) or
          V(null) in all rules that this module has created.
      type: list
      elements: dict
    vnic_ids:
      description: The OCIDs of the VNICs in it.
      type: list
      elements: str
  sample:
    id: ocid1.networksecuritygroup.oc1.iad.nnnn
    name: cloudvip-web
    vcn_id: ocid1.vcn.oc1.iad.hhhh
    rules:
      - direction: ingress
        protocol: udp
        peer: self
        ports: 5405-5412
        description: Corosync
        is_stateless: false
        source_ports: null
        icmp: null
    vnic_ids: [ocid1.vnic.oc1.iad.aaaa, ocid1.vnic.oc1.iad.bbbb]
"""


from collections.abc import Callable
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._cloud.security_group import SecurityGroupRequest, plan_group, shown
from ..module_utils._cloud.steps import Plan, converge
from ..module_utils._cloud_errors import fail_on_error
from ..module_utils._oci import session
from ..module_utils._oci.errors import ModuleError
from ..module_utils._oci.network_security_group import MAX_RULES, OciSecurityGroups
from ..module_utils._oci.security import rule_of
from ..module_utils._security_rules import OPTIONS
from ..module_utils._unexpected import run_module


def run(module: AnsibleModule, connect: Callable[[AnsibleModule], session.OciSession]) -> dict[str, Any]:
    """Create, change or delete the security group, with its rules and VNICs."""
    params = module.params
    name = params["name"]
    compartment_id = params["compartment_id"]
    vnic_ids = params["vnic_ids"]
    request = SecurityGroupRequest.of(params, vnic_ids, MAX_RULES, rule_of)
    cloud = connect(module)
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

    return converge(make, cloud.retry, module.check_mode).result_under("network_security_group")


def main(connect: Callable[[AnsibleModule], session.OciSession] = session.connect) -> None:
    module = AnsibleModule(
        argument_spec=session.argument_spec(
            name={"type": "str", "required": True},
            compartment_id={"type": "str", "required": True},
            vcn_id={"type": "str"},
            subnet_id={"type": "str"},
            state={"type": "str", "choices": ["present", "absent"], "default": "present"},
            rules={"type": "list", "elements": "dict", "options": OPTIONS},
            purge_rules={"type": "bool", "default": True},
            vnic_ids={"type": "list", "elements": "str"},
        ),
        mutually_exclusive=[("vcn_id", "subnet_id")],
        required_one_of=[("vcn_id", "subnet_id", "vnic_ids")],
        supports_check_mode=True,
    )
    with fail_on_error(module):
        module.exit_json(**run(module, connect))


if __name__ == "__main__":
    run_module(main)
