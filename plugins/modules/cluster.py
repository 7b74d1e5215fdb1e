# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action cluster."""

DOCUMENTATION = r"""
module: cluster
short_description: Check a cluster's input and nodes, and build its model (internal)
version_added: "0.3.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Internal to the collection. It may change in any release.
  - All steps but the first read the inputs of the role C(node). See C(plugin_utils/_run/cluster.py).
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  step:
    description: What to do. Each step needs those before it, except V(running), which only needs V(identity).
    type: str
    choices: [inventory, input, identity, nodes, fit, model, running]
    required: true
"""

EXAMPLES = r"""
- name: Check a cluster's input and nodes, and build its model
  cloudvip.ha.cluster:
    step: inventory
"""

RETURN = r"""
model:
  description: The model.
  returned: by V(fit), V(model) and V(running)
  type: dict
site_changes:
  description: What the inventory asks for that only the site playbook can do.
  returned: by V(fit) and V(model)
  type: list
  elements: str
"""
