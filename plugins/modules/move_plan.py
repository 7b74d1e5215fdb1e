# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action move_plan."""

DOCUMENTATION = r"""
module: move_plan
short_description: Plan which VIP groups move where (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Internal to the collection. It may change in any release.
  - Fails unless each group has one holder, and its target would take over.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  nodes:
    description: The nodes of one cluster.
    type: list
    elements: str
    required: true
  answers:
    description: The name under which each of them has registered the result of M(cloudvip.ha.node_status).
    type: str
    required: true
  group:
    description: The group to move. By default the only one or, with O(target), all.
    type: str
    default: ""
  target:
    description: The node to move it to. By default the first one that would take over.
    type: str
    default: ""
  force:
    description: Whether the target may lack the connections of the holder.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Plan the move
  cloudvip.ha.move_plan:
    nodes: [web1, web2]
    answers: asked
    target: web2
  register: planned
"""

RETURN = r"""
moves:
  description: Each has C(group), C(holder), C(target), the command C(argv), and the nodes that stand C(aside).
  returned: success
  type: list
  elements: dict
targets:
  description: The nodes that get a group.
  returned: success
  type: list
  elements: str
summary:
  description: A line for each group.
  returned: success
  type: list
  elements: str
"""
