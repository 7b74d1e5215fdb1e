# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action operation."""

DOCUMENTATION = r"""
module: operation
short_description: Take a step of a move, an update, a drill or a removal (internal)
version_added: "0.3.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Internal to the collection. It may change in any release.
  - The other arguments are the keyword parameters of the step.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  step:
    description: A function in C(plugin_utils/_run/operations.py).
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Take a step of a move, an update, a drill or a removal
  cloudvip.ha.operation:
    step: report
"""

RETURN = r"""
msg:
  description: Why the step has refused. Otherwise the task returns what the function does.
  returned: failure
  type: str
"""
