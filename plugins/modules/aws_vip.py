#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: aws_vip
short_description: Manage the secondary addresses, routes and Elastic IPs of a cluster's VIPs in AWS
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - A VIP in the subnet of its interfaces is a secondary private address with a CIDR reservation. A VIP outside of the
    VPC's ranges is a route in each of O(route_tables).
  - Creates missing objects on the node that has the rest of the VIP's group. Never moves an address or a route.
  - Disables the source/destination check on interfaces that are route targets, and enables it again when they no longer
    are.
  - Does not delete addresses, routes and Elastic IPs that it did not create, and does not touch those that now serve
    something else.
  - Reports every problem of every entry at once, before it changes anything.
extends_documentation_fragment: [cloudvip.ha.aws, cloudvip.ha.aws.changes, cloudvip.ha.attributes]
options:
  interfaces:
    description: The IDs of the first network interface of each node.
    type: list
    elements: str
    required: true
  route_tables:
    description: The route tables that get a route to each VIP outside of the VPC. By default, the tables of the nodes
      and of the VIP's routes.
    type: list
    elements: str
    default: []
  forwarding:
    description: Whether the nodes are routers, whose interfaces forward packets even if no route of a VIP points to
      them.
    type: bool
    default: false
  vips:
    description: The VIPs. If a VIP is omitted, its objects stay.
    type: list
    elements: dict
    default: []
    suboptions:
      address:
        description: The IPv4 address.
        type: str
        required: true
      interfaces:
        description: The VIP's network interface on each node, if different from O(interfaces).
        type: list
        elements: str
        default: []
      group:
        description: The name of the VIP group. The VIPs of one group are on the same node.
        type: str
        default: default
      display_name:
        description: The tag C(Name) of the VIP's objects. By default the address.
        type: str
      tags:
        description: Further tags of the VIP's CIDR reservation and Elastic IP.
        type: dict
        default: {}
      public_ip:
        description:
          - Whether the VIP has an Elastic IP. Without this option, an existing one stays.
          - The module reuses an Elastic IP that is associated with the address, or that is free and named
            O(vips[].display_name). It never releases a reused one.
        type: bool
      routes:
        description: The routes that move with the VIP. An existing route must point to one of the VIP's interfaces.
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
        description: Whether the VIP must exist.
        type: str
        choices: [present, absent]
        default: present
      label:
        description: The name of the VIP in messages. By default the address.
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
  description: The same as C(vips) of M(cloudvip.ha.aws_vip_info).
  returned: success
  type: dict
ranges:
  description: The CIDR blocks of the VPC.
  returned: success
  type: list
unlisted:
  description: The VIPs that have objects and are not in O(vips), each with its prefix length.
  returned: success
  type: list
leftovers:
  description: The objects that O(purge=true) would remove.
  returned: success
  type: list
  elements: str
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._aws import session, steps, vpc
from ..module_utils._aws.request import AwsVipsRequest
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

    def plan(aws: session.AwsSession) -> Plan:
        request = AwsVipsRequest.of(module.params)
        return plan_vips(aws, request, vpc.read(aws, request.interfaces))

    steps.run(module, plan)


if __name__ == "__main__":
    run_module(main)
