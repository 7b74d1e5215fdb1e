#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The module `aws_security_group`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: aws_security_group
short_description: Let the nodes of a cluster in AWS talk to each other
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Creates a security group, and adds it to the groups that the interfaces have. So it can only add to what these
    allow.
  - Removes the rule with which a new group lets everything out. Rules for networks that somebody has added stay.
  - If a group has this name and not the tag C(cloudvip-cluster), the module fails and does not change it.
extends_documentation_fragment: [cloudvip.ha.aws, cloudvip.ha.aws.changes, cloudvip.ha.attributes]
options:
  name:
    description: The name of the group.
    type: str
    required: true
  interfaces:
    description: The IDs of the network interfaces in it.
    type: list
    elements: str
    required: true
  rules:
    description: The rules of the group.
    type: list
    elements: dict
    default: []
    suboptions:
      direction:
        description: Whether the rule applies to incoming or outgoing packets.
        type: str
        choices: [ingress, egress]
        required: true
      protocol:
        description: V(all), V(icmp), V(tcp), V(udp), V(vrrp), or the number of a protocol.
        type: str
        required: true
      peer:
        description: An IPv4 network, or V(self) for the interfaces in the group.
        type: str
        required: true
      ports:
        description: For V(tcp) and V(udp), the destination port or a range such as C(5405-5412).
        type: str
      description:
        description: What the rule is for.
        type: str
"""

EXAMPLES = r"""
- name: Let the nodes of a cluster talk to each other
  cloudvip.ha.aws_security_group:
    name: web-peers
    cluster: web
    interfaces: [eni-0a1b2c3d4e5f60011, eni-0a1b2c3d4e5f60012]
    rules:
      - {direction: ingress, protocol: vrrp, peer: self}
      - {direction: egress, protocol: vrrp, peer: self}
"""

RETURN = r"""
security_group:
  description: Its C(id), C(rules) and C(interfaces). V(null) when there is none.
  returned: success
  type: dict
leftovers:
  description: What O(purge=true) would remove.
  returned: success
  type: list
  elements: str
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._aws import session, steps
from ..module_utils._aws.security_group import plan_group, read
from ..module_utils._security_rules import OPTIONS


def main() -> None:
    """Run the module."""
    rule = {key: option for key, option in OPTIONS.items() if key != "state"}
    module = AnsibleModule(
        argument_spec=session.argument_spec(
            **steps.OPTIONS,
            name={"type": "str", "required": True},
            interfaces={"type": "list", "elements": "str", "required": True},
            rules={"type": "list", "elements": "dict", "default": [], "options": rule},
        ),
        supports_check_mode=True,
    )
    params = module.params
    steps.run(module, lambda aws: plan_group(params, read(aws, params["name"], params["interfaces"])))


if __name__ == "__main__":
    main()
