#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: oci_route_rule
short_description: Add, change and remove single rules of a route table in OCI
version_added: "0.1.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Adds, changes and removes rules whose next hop is a private IP.
  - Keeps rules for other destinations, and the order of all rules. Adds new rules at the end.
  - Reads the table, changes it and writes it back. If somebody else has changed the table meanwhile, the module starts
    again, until O(timeout) has passed.
extends_documentation_fragment: [cloudvip.ha.oci, cloudvip.ha.attributes]
options:
  route_table_id:
    description: The OCID of the route table.
    type: str
    required: true
  rules:
    description: The rules, at most one for each destination.
    type: list
    elements: dict
    required: true
    suboptions:
      destination:
        description: The destination, a CIDR block.
        type: str
        required: true
      private_ip_id:
        description:
          - The OCID of the private IP that is the rule's next hop. The module changes a rule with another next hop.
          - Required with O(rules[].state=present), except in check mode, where the private IP may not exist yet.
          - With O(rules[].state=absent), the module removes the rule only if this is its next hop. If the option is
            missing, it removes the rule in any case.
        type: str
      description:
        description: The description of the rule. By default, an existing rule keeps its description.
        type: str
      state:
        description: Whether the table must have the rule.
        type: str
        choices: [present, absent]
        default: present
notes:
  - The cloud drops the packets of a rule while its private IP is on no VNIC, or on one that checks source and
    destination. See M(cloudvip.ha.oci_vnic).
seealso:
  - module: cloudvip.ha.oci_route_rule_info
  - module: cloudvip.ha.oci_private_ip
"""

EXAMPLES = r"""
- name: Route a POD's subnet through a floating address
  cloudvip.ha.oci_route_rule:
    route_table_id: ocid1.routetable.oc1.iad.tttt
    rules:
      - destination: 192.0.2.0/28
        private_ip_id: ocid1.privateip.oc1.iad.ffff
        description: POD 1

- name: Remove a rule, whatever its next hop is
  cloudvip.ha.oci_route_rule:
    route_table_id: ocid1.routetable.oc1.iad.tttt
    rules:
      - destination: 192.0.2.0/28
        state: absent
"""

RETURN = r"""
rules:
  description: The rules with O(rules[].state=present), by destination.
  returned: success
  type: dict
  contains:
    private_ip_id:
      description: The OCID of the private IP. V(null) in check mode for one that would be made.
      type: str
    description:
      description: The description of the rule.
      type: str
  sample:
    192.0.2.0/28:
      private_ip_id: ocid1.privateip.oc1.iad.ffff
      description: POD 1
"""

from collections.abc import Callable
from functools import partial

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._cloud.steps import Plan, Step, converge
from ..module_utils._cloud_errors import fail_on_error
from ..module_utils._oci import session
from ..module_utils._oci.route_rule import merge, parse, shown
from ..module_utils._unexpected import run_module


def main(connect: Callable[[AnsibleModule], session.OciSession] = session.connect) -> None:
    module = AnsibleModule(
        argument_spec=session.argument_spec(
            route_table_id={"type": "str", "required": True},
            rules={
                "type": "list",
                "elements": "dict",
                "required": True,
                "options": {
                    "destination": {"type": "str", "required": True},
                    "private_ip_id": {"type": "str"},
                    "description": {"type": "str"},
                    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
                },
            },
        ),
        supports_check_mode=True,
    )
    with fail_on_error(module):
        requests = parse(module.params["rules"], predict=module.check_mode)
        cloud = connect(module)
        route_table_id = module.params["route_table_id"]

        def make() -> Plan:
            rules = cloud.routing.route_table(route_table_id).rules
            before = shown(rules, requests)
            after = shown(merge(requests, rules), requests)
            step = Step(route_table_id, before, after, partial(cloud.routing.write, route_table_id, requests))
            result = {r.destination: after[r.destination] for r in requests if r.state == "present"}
            return Plan([] if before == after else [step], result=result, diff={"before": before, "after": after})

        module.exit_json(**converge(make, cloud.retry, module.check_mode).result_under("rules", {}))


if __name__ == "__main__":
    run_module(main)
