# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action cluster_model."""

DOCUMENTATION = r"""
module: cluster_model
short_description: Check the VIPs against the nodes' interfaces, and build the model (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Internal to the collection. It may change in any release.
  - Run it on the first node of a cluster, after M(cloudvip.ha.node_identity).
  - Reads the cluster's other settings from the inputs of the role C(node).
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  cluster:
    description: The name of the cluster.
    type: str
    required: true
  nodes:
    description: Its nodes.
    type: raw
    required: true
  vips:
    description: The VIPs, as the user wrote them.
    type: raw
  registered:
    description: The variable in which the first node of each cluster has the result of M(cloudvip.ha.cluster_nodes).
    type: str
    required: true
  attached:
    description:
      - Whether new PODs have got their interfaces.
      - If not, the model predicts these, and the action also compares the cluster with the others of the play.
    type: bool
    required: true
"""

EXAMPLES = r"""
- name: Build the model
  cloudvip.ha.cluster_model:
    cluster: web
    nodes: [web1, web2]
    vips: [{name: shop, address: 192.0.2.50, prefix: 24}]
    registered: nodes
    attached: false
"""

RETURN = r"""
model:
  description: The model.
  returned: success
  type: dict
site_changes:
  description: What the inventory asks for that only the site playbook can do.
  returned: success
  type: list
  elements: str
"""
