# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action pacemaker_groups."""

DOCUMENTATION = r"""
module: pacemaker_groups
short_description: Give a Pacemaker cluster the VIP groups and services of a model (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Internal to the collection. It may change in any release.
  - Calls M(cloudvip.ha.pacemaker_cib) with them, and says which nodes it waits for meanwhile. Run it on one node.
extends_documentation_fragment: cloudvip.ha.attributes
options:
  model:
    description: The model.
    type: dict
    required: true
  revisions:
    description: The revision of each VIP group.
    type: dict
    required: true
  nodes:
    description: The nodes that the run has.
    type: list
    elements: str
    required: true
  purge_nodes:
    description: Whether to delete all other nodes from the cluster.
    type: bool
    required: true
  registered:
    description: The variable in which each node has the result of M(cloudvip.ha.pacemaker_plan), if it has one.
    type: str
    required: true
  base_properties:
    description: The cluster properties that the model and O(properties) may override.
    type: dict
    required: true
  properties:
    description: The user's cluster properties.
    type: dict
    default: {}
  resource_defaults:
    description: Defaults for the meta attributes of all resources.
    type: dict
    default: {}
  timeout:
    description: How many seconds to wait for the nodes, and again for the resources.
    type: int
    required: true
"""

EXAMPLES = r"""
- name: Configure the VIP groups
  cloudvip.ha.pacemaker_groups:
    model: "{{ cloudvip_model }}"
    revisions: {main: 0f3c2a9b71de}
    nodes: [vr1, vr2]
    purge_nodes: true
    registered: plan
    base_properties: {no-quorum-policy: stop}
    timeout: 120
"""

RETURN = r"""
departed:
  description: The nodes that it has deleted. It also returns the other keys of M(cloudvip.ha.pacemaker_cib).
  returned: success
  type: list
  elements: str
"""
