# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action node_removal."""

DOCUMENTATION = r"""
module: node_removal
short_description: Plan the removal of a node from its cluster (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Internal to the collection. It may change in any release.
  - Fails if the cluster cannot do without the node. Run it once for the play.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  node:
    description: The node to remove.
    type: str
    required: true
  cluster:
    description: The name of the cluster.
    type: str
    required: true
  nodes:
    description: The nodes of the cluster.
    type: list
    elements: str
    required: true
  present:
    description: Those that are not listed as absent.
    type: list
    elements: str
    required: true
  answers:
    description: The variable in which each node has the result of M(cloudvip.ha.node_status).
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Plan the removal
  cloudvip.ha.node_removal:
    node: web3
    cluster: web
    nodes: [web1, web2, web3]
    present: [web1, web2, web3]
    answers: asked
  register: planned
  run_once: true
"""

RETURN = r"""
answers:
  description: Whether the run can reach the node.
  returned: success
  type: bool
serves:
  description: Whether it holds a VIP group.
  returned: success
  type: bool
others:
  description: The other nodes that have cloudvip.
  returned: success
  type: list
  elements: str
remaining:
  description: All other nodes, in their order.
  returned: success
  type: list
  elements: str
summary:
  description: What to tell a person when the node is removed.
  returned: success
  type: str
"""
