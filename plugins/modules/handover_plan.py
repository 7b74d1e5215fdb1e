# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action handover_plan."""

DOCUMENTATION = r"""
module: handover_plan
short_description: Plan how a node leaves service and returns (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Internal to the collection. It may change in any release.
  - Asks the node what it serves and which daemons of its engine run. Needs root.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  order:
    description: The nodes of the cluster, in the order in which they leave service.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: Plan the handover
  cloudvip.ha.handover_plan:
    order: [web2, web1]
  register: handover_planned
"""

RETURN = r"""
nodes:
  description: The same as O(order).
  returned: success
  type: list
  elements: str
groups:
  description: The VIP groups in the node's status.
  returned: success
  type: dict
has_cib:
  description: The option of M(cloudvip.ha.handover_info) for this engine.
  returned: success
  type: bool
move:
  description: The command that moves the node's groups away, if possible to a node whose turn is over. It may be empty.
  returned: success
  type: list
  elements: str
leave:
  description: The command that takes the node out of service.
  returned: success
  type: list
  elements: str
joined:
  description: The command that succeeds once the node has joined its cluster again. It may be empty.
  returned: success
  type: list
  elements: str
resume:
  description: The command that puts it back.
  returned: success
  type: list
  elements: str
running:
  description: The daemons that still run then.
  returned: success
  type: list
  elements: str
enabled:
  description: Those of them that start at boot.
  returned: success
  type: list
  elements: str
by_hand:
  description: What a person types to put the node back after its daemons were stopped.
  returned: success
  type: str
"""
