# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action bug_report."""

DOCUMENTATION = r"""
module: bug_report
short_description: Collect or write the file for a bug report (internal)
version_added: "0.4.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Internal to the collection. It may change in any release.
  - The other arguments are the keyword parameters of the step.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  step:
    description: A function in C(plugin_utils/_bug_report/steps.py).
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Connect to the node
  cloudvip.ha.bug_report:
    step: connect
"""

RETURN = r"""
msg:
  description: Why the step has failed. Otherwise the task returns what the function does.
  returned: failure
  type: str
"""
