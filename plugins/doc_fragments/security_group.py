# SPDX-License-Identifier: GPL-3.0-or-later
"""The options that the security group modules of OCI and OpenStack share."""

from __future__ import annotations


class ModuleDocFragment:
    # Each module adds its own description of `rules`.
    DOCUMENTATION = r"""
options:
  rules:
    type: list
    elements: dict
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
        description:
          - The source or destination of the packets, a network such as C(192.0.2.0/24).
          - V(self) stands for the members of the group.
        type: str
        required: true
      ports:
        description:
          - The destination port, or a range such as C(5405-5412). By default, the rule applies to all ports.
          - Only for V(tcp) and V(udp).
        type: str
      description:
        description: What the rule is for.
        type: str
      state:
        description: Whether the group must have the rule. V(absent) is only useful with O(purge_rules=false).
        type: str
        choices: [present, absent]
        default: present
  purge_rules:
    description: Whether to remove the rules that are not in O(rules).
    type: bool
    default: true
"""
