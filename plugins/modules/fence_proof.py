#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action fence_proof."""

DOCUMENTATION = r"""
module: fence_proof
short_description: Refuse fence devices through which a node cannot read the power of the others (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - This action is internal to the collection's roles, and may change in any release.
  - Reads C(cloudvip_fence_device) of each node from the inventory. Switches nothing. Needs root.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  model:
    description: The model of the cluster.
    type: dict
    required: true
  nodes:
    description: The nodes that are present, and whose power therefore is on.
    type: list
    elements: str
    required: true
  may_install:
    description: Whether to return missing agents instead of refusing them.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Read the power of the other nodes
  cloudvip.ha.fence_proof:
    model: "{{ cloudvip_model }}"
    nodes: "{{ cloudvip_model.nodes }}"
  become: true
"""

RETURN = r"""
missing:
  description: The programs that the node lacks.
  returned: success
  type: list
  elements: str
  sample: [/usr/sbin/fence_ipmilan]
"""
