# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action role_step."""

DOCUMENTATION = r"""
module: role_step
short_description: Try something on a node for a role, or wait for it (internal)
version_added: "0.3.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Internal to the collection. It may change in any release.
  - The other arguments are the keyword parameters of the step.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  step:
    description: A function in C(plugin_utils/_roles/steps.py).
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Try something on a node for a role, or wait for it
  cloudvip.ha.role_step:
    step: apply_cib
"""

RETURN = r"""
msg:
  description: Why the step has refused. Otherwise the task returns what the function does.
  returned: failure
  type: str
"""
