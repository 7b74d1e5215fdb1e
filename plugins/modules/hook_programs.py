#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action hook_programs."""

DOCUMENTATION = r"""
module: hook_programs
short_description: Refuse hooks whose programs a node could not run (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - This action is internal to the collection's playbooks, and may change in any release.
  - Fails if the program of a hook is missing on the node, or if the user that runs hooks may not run it. Needs root.
attributes:
  check_mode:
    description: Can run in check mode; changes nothing in either mode.
    support: full
  diff_mode:
    description: There is never a difference to show.
    support: none
options:
  notify:
    description: The value of C(cloudvip_notify).
    type: raw
    required: true
"""

EXAMPLES = r"""
- name: Look for the programs of the hooks
  cloudvip.ha.hook_programs:
    notify: "{{ cloudvip_notify }}"
  become: true
"""

RETURN = r"""
programs:
  description: The programs that were found, without their arguments.
  returned: success
  type: list
  elements: str
  sample: [/usr/local/bin/after-move]
"""
