#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: aws_vip
short_description: Create what leads to the virtual addresses of a cluster in AWS
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - A VIP in the subnet of its interfaces is a secondary private address with a CIDR reservation. A VIP outside of the
    VPC's ranges is a route in each of O(route_tables).
  - Creates what is missing, for the node that has the rest of the VIP's group. Never moves an address or a route.
  - Switches the source/destination check off where routes lead, and on again when none does any more.
  - Gives back the addresses, routes and Elastic IPs that it has not made, and leaves those that serve others alone.
  - Reports every problem of every entry at once, before it changes anything.
extends_documentation_fragment: [cloudvip.ha.aws, cloudvip.ha.aws.changes, cloudvip.ha.attributes]
options:
  interfaces:
    description: The IDs of the first network interface of each node.
    type: list
    elements: str
    required: true
  route_tables:
    description: The tables with a route to a VIP outside of the VPC. By default those of the nodes and its routes.
    type: list
    elements: str
    default: []
  forwarding:
    description: Whether the nodes are routers, also where no route of a VIP leads.
    type: bool
    default: false
  vips:
    description: The VIPs. The objects of one that is left out stay.
    type: list
    elements: dict
    default: []
    suboptions:
      address:
        description: The IPv4 address.
        type: str
        required: true
      interfaces:
        description: Its interface on each node, if these are not O(interfaces).
        type: list
        elements: str
        default: []
      group:
        description: The VIPs of one group are on the same node.
        type: str
        default: default
      display_name:
        description: The tag C(Name) of its objects. By default the address.
        type: str
      tags:
        description: Further tags of its reservation and its Elastic IP.
        type: dict
        default: {}
      public_ip:
        description:
          - Whether it has an Elastic IP. Without this option, it keeps the one that it has.
          - The module uses one that is on the address, or free and named O(vips[].display_name), and never releases it.
        type: bool
      routes:
        description: The routes that follow it. One that exists must lead to one of its interfaces.
        type: list
        elements: dict
        default: []
        suboptions:
          table:
            description: The ID of the route table.
            type: str
            required: true
          destination:
            description: An IPv4 network.
            type: str
            required: true
      state:
        description: Whether it must exist.
        type: str
        choices: [present, absent]
        default: present
      label:
        description: What messages call it. By default the address.
        type: str
"""

EXAMPLES = r"""
- name: Reserve an address, with an Elastic IP
  cloudvip.ha.aws_vip:
    cluster: web
    interfaces: [eni-0a1b2c3d4e5f60011, eni-0a1b2c3d4e5f60012]
    vips:
      - {address: 192.0.2.50, public_ip: true}
"""

RETURN = r"""
vips:
  description: By address, C(subnet_id), C(routes), C(allocation_id), C(public_ip) and C(anchors) of each VIP.
  returned: success
  type: dict
existing:
  description: What M(cloudvip.ha.aws_vip_info) returns.
  returned: success
  type: dict
ranges:
  description: The ranges of the VPC.
  returned: success
  type: list
unlisted:
  description: The VIPs that have objects and are not in O(vips), each with its prefix length.
  returned: success
  type: list
leftovers:
  description: What O(purge=true) would remove.
  returned: success
  type: list
  elements: str
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._aws import session, steps, vpc
from ..module_utils._aws.request import Request
from ..module_utils._aws.vips import plan_vips
from ..module_utils._cloud.steps import Plan
from ..module_utils._unexpected import run_module

_IDS = {"type": "list", "elements": "str", "default": []}
_ROUTE = {"table": {"type": "str", "required": True}, "destination": {"type": "str", "required": True}}
_VIP = {
    "address": {"type": "str", "required": True},
    "interfaces": _IDS,
    "group": {"type": "str", "default": "default"},
    "display_name": {"type": "str"},
    "tags": {"type": "dict", "default": {}},
    "public_ip": {"type": "bool"},
    "routes": {"type": "list", "elements": "dict", "default": [], "options": _ROUTE},
    "state": steps.OPTIONS["state"],
    "label": {"type": "str"},
}


def main() -> None:
    module = AnsibleModule(
        argument_spec=session.argument_spec(
            **steps.OPTIONS,
            interfaces={"type": "list", "elements": "str", "required": True},
            route_tables=_IDS,
            forwarding={"type": "bool", "default": False},
            vips={"type": "list", "elements": "dict", "default": [], "options": _VIP},
        ),
        supports_check_mode=True,
    )

    def plan(aws: session.Aws) -> Plan:
        request = Request.of(module.params)
        return plan_vips(aws, request, vpc.read(aws, request.interfaces))

    steps.run(module, plan)


if __name__ == "__main__":
    run_module(main)
