# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action agent_verify."""

DOCUMENTATION = r"""
module: agent_verify
short_description: Wait until the cloud and a node's interfaces agree with the model (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Internal to the collection. It may change in any release.
  - Has a holder apply the changes of its groups that it has missed. Asks nothing in check mode.
  - With O(registered), asks nothing, and compares the answers of all nodes.
extends_documentation_fragment: cloudvip.ha.attributes
options:
  model:
    description: The model.
    type: dict
    required: true
  node:
    description: The name of this node in the model.
    type: str
    required: true
  vnic:
    description: The node's fact C(cloudvip_vnic).
    type: dict
    required: true
  timeout:
    description: How many seconds to wait at most.
    type: int
    default: 0
  registered:
    description: The variable in which the nodes have the result of this action.
    type: str
"""

EXAMPLES = r"""
- name: Wait until every VIP is on one node
  cloudvip.ha.agent_verify:
    model: "{{ cloudvip_model }}"
    node: "{{ inventory_hostname }}"
    vnic: "{{ ansible_facts['cloudvip_vnic'] }}"
    timeout: 120
"""

RETURN = r"""
stdout:
  description: The last answer of C(cloudvip status --json).
  returned: without O(registered)
  type: str
has_leftovers:
  description: Whether the inventory has dropped VIPs or interfaces that the node had before this run.
  returned: without O(registered)
  type: bool
"""
