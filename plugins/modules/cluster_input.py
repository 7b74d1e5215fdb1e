# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action cluster_input."""

DOCUMENTATION = r"""
module: cluster_input
short_description: Refuse input of a cluster that is wrong whatever its nodes have (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Internal to the collection. It may change in any release.
  - Only the first node of the cluster does anything. Also checks the inputs of the roles that the cluster needs.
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
"""

EXAMPLES = r"""
- name: Check the input
  cloudvip.ha.cluster_input:
    cluster: web
    nodes: [web1, web2]
    absent: []
    vips: [{name: shop, address: 192.0.2.50, prefix: 24}]
"""

RETURN = r"""
msg:
  description: The problems.
  returned: failure
  type: str
"""
