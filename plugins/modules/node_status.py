#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action node_status."""

DOCUMENTATION = r"""
module: node_status
short_description: Ask a node for its status (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Internal to the collection's playbooks; it may change in any release.
  - Runs C(cloudvip status --json) for M(cloudvip.ha.verdict). A node that does not answer is a result, not a failure.
  - Needs root.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  cluster:
    description: The name of the node's cluster.
    type: str
    required: true
  nodes:
    description: The nodes of that cluster.
    type: list
    elements: str
    required: true
  present:
    description: Those that are not listed as absent. The others are not asked.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: Ask the node
  cloudvip.ha.node_status:
    cluster: web
    nodes: [web1, web2]
    present: [web1, web2]
  register: asked
"""

RETURN = r"""
answer:
  description: The result of the command, or in C(msg) why it could not run. The options are returned beside it.
  returned: always
  type: dict
"""
