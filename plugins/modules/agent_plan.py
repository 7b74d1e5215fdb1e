# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action agent_plan."""

DOCUMENTATION = r"""
module: agent_plan
short_description: Work out a node's configuration, files and units (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Internal to the collection. It may change in any release.
  - Asks the record of the cluster's cloud which inputs of the role C(vip_agent) the node needs. Returns no secret.
extends_documentation_fragment: cloudvip.ha.attributes.info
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
  private_ips:
    description: The private IP of each VIP, if the cloud's role has not completed the model.
    type: dict
    default: {}
  released:
    description: Whether the cluster has released the VIPs that the inventory has dropped.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Work out the node's configuration
  cloudvip.ha.agent_plan:
    model: "{{ cloudvip_model }}"
    node: "{{ inventory_hostname }}"
    vnic: "{{ ansible_facts['cloudvip_vnic'] }}"
"""

RETURN = r"""
config:
  description: The content of C(/etc/cloudvip/config.json). For the other keys, see C(_agent/plan.py).
  returned: success
  type: dict
network:
  description: What the network managers have to know.
  returned: success
  type: dict
services:
  description: The units that follow VIP groups, and their files.
  returned: success
  type: dict
"""
