#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: aws_security_group
short_description: Manage the security group for traffic between a cluster's nodes in AWS
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Creates a security group, and attaches it to the interfaces in addition to their other groups. So it can only allow
    more traffic, never less.
  - Removes the default allow-all egress rules of a new group. Keeps the rules for networks that users have added.
  - If a group has this name and not the tag C(cloudvip-cluster), the module fails and does not change it.
extends_documentation_fragment: [cloudvip.ha.aws, cloudvip.ha.aws.changes, cloudvip.ha.attributes]
options:
  name:
    description: The name of the group.
    type: str
    required: true
  interfaces:
    description: The IDs of the network interfaces to attach the group to.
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
  description: The group's C(id), C(rules) and C(interfaces). V(null) if the group does not exist.
  returned: success
  type: dict
leftovers:
  description: The objects that O(purge=true) would remove.
  returned: success
  type: list
  elements: str
"""

from collections.abc import Mapping
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._aws import session, steps
from ..module_utils._aws.security_group import AwsSecurityGroups, parse_rules
from ..module_utils._cloud.security_group import SecurityGroupRequest
from ..module_utils._cloud.steps import Plan
from ..module_utils._peers import SELF
from ..module_utils._security_rules import OPTIONS
from ..module_utils._unexpected import run_module


def plan(aws: session.AwsSession, params: Mapping[str, Any]) -> Plan:
    """Plan the changes to the security group. An existing group that this cluster did not create is never changed."""
    name = params["name"]
    cluster = params["cluster"]
    members = params["interfaces"]
    is_wanted = params["state"] == "present"
    groups = AwsSecurityGroups.for_interfaces(aws, name, members)
    planned = Plan()
    mark = groups.group and groups.group.mark
    if not groups.group or (mark and mark.is_made and mark.cluster == cluster):
        rules = parse_rules(params["rules"]) if is_wanted else ()
        planned = groups.plan(
            SecurityGroupRequest(name, cluster, is_wanted, rules, members, lambda r: r.peer == SELF, evicts=True)
        )
    elif is_wanted:
        planned.problems.append(f"The security group {name}: expected the tag cloudvip-cluster={cluster}")
    planned.result = {"security_group": groups.describe()}
    return planned


def main() -> None:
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
    steps.run(module, lambda aws: plan(aws, module.params))


if __name__ == "__main__":
    run_module(main)
