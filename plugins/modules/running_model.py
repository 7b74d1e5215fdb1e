# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action running_model."""

DOCUMENTATION = r"""
module: running_model
short_description: Build the model of the VIPs that the nodes have been given (internal)
version_added: "0.3.0"
author: The cloudvip authors
description:
  - Internal to the collection. It may change in any release.
  - Like M(cloudvip.ha.cluster_model), but it leaves out the VIPs and settings that no run has applied yet.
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
"""

EXAMPLES = r"""
- name: Build the model
  cloudvip.ha.running_model:
    cluster: web
    nodes: [web1, web2]
    vips: [{name: shop, address: 192.0.2.50, prefix: 24}]
"""

RETURN = r"""
model:
  description: The model.
  returned: if the nodes answer and the inventory can be used
  type: dict
problem:
  description: Why there is no model.
  returned: otherwise
  type: str
"""
