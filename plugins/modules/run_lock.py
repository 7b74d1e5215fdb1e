# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action run_lock."""

DOCUMENTATION = r"""
module: run_lock
short_description: Let one run at a time change a cluster (internal)
version_added: "0.3.0"
author: The cloudvip authors
description:
  - Internal to the collection. It may change in any release.
  - Run it as root, always on the same node of a cluster. Check mode needs no lock.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  state:
    description: What becomes of the lock.
    type: str
    choices: [taken, renewed, released]
    required: true
"""

EXAMPLES = r"""
- name: Let one run at a time change a cluster
  cloudvip.ha.run_lock:
    state: taken
"""

RETURN = r"""
msg:
  description: Which run has the lock.
  returned: failure
  type: str
"""
