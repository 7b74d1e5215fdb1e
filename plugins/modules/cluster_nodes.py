# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action cluster_nodes."""

DOCUMENTATION = r"""
module: cluster_nodes
short_description: Refuse a cluster whose silent, absent or former nodes make a change unsafe (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Internal to the collection. It may change in any release.
  - Run it after M(cloudvip.ha.node_identity). Only the first node of the cluster that has not failed does anything.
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
  absent:
    description: The nodes that the run leaves out.
    type: list
    elements: str
    required: true
  vips:
    description: The VIPs, as the user wrote them.
    type: raw
  leaving:
    description: A node that the same run removes.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Look at the nodes
  cloudvip.ha.cluster_nodes:
    cluster: web
    nodes: [web1, web2]
    absent: []
    vips: [{name: shop, address: 192.0.2.50, prefix: 24}]
"""

RETURN = r"""
remembered:
  description: The fact C(cloudvip_vnic) of each absent node, as the others remember it.
  returned: success
  type: dict
virtual_routers:
  description: The cluster's virtual routers, which the other clusters compare with theirs.
  returned: if the engine has some
  type: dict
"""
