# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action role_plan."""

DOCUMENTATION = r"""
module: role_plan
short_description: Plan a role for a node, and compare the node with what the role declares (internal)
version_added: "0.3.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Internal to the collection. It may change in any release.
  - Reads the role's inputs, and its variable C(__ROLE_declared). Gathers the facts of the platform if they are missing.
  - If the variable C(__cloudvip_assume_drift) is true, every node has drifted.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  role:
    description: The name of the role.
    type: str
    required: true
  purpose:
    description: What the plan is for. See the role's class in C(plugin_utils/_roles).
    type: str
    default: ""
  compare:
    description: Whether to compare.
    type: bool
    default: true
"""

EXAMPLES = r"""
- name: Plan a role for a node, and compare the node with what the role declares
  cloudvip.ha.role_plan:
    role: node
"""

RETURN = r"""
drift:
  description: The differences, see C(_roles/role.py). The keys beside it are the plan, which has no secret.
  returned: with O(compare=true)
  type: dict
"""
