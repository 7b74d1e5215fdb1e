# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action update_plan."""

DOCUMENTATION = r"""
module: update_plan
short_description: Say when a node has its turn in an update (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Internal to the collection. It may change in any release.
  - Fails for a cluster that cannot spare a node, or whose VIPs no playbook can move.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  cluster:
    description: The name of the cluster.
    type: str
    required: true
  nodes:
    description: The nodes of the cluster.
    type: list
    elements: str
    required: true
  answers:
    description: The variable in which each node has the result of M(cloudvip.ha.node_status).
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Plan the update
  cloudvip.ha.update_plan:
    cluster: web
    nodes: [web1, web2]
    answers: asked
  register: planned
"""

RETURN = r"""
order:
  description: The nodes, those that serve least first.
  returned: success
  type: list
  elements: str
turn:
  description: The inventory group of the nodes that are updated together with this one.
  returned: success
  type: str
previous:
  description: The node before this one. Empty for the first.
  returned: success
  type: str
"""
