# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action agent_examine."""

DOCUMENTATION = r"""
module: agent_examine
short_description: Find what would keep a node from taking the VIPs over (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Internal to the collection. It may change in any release.
  - Runs C(cloudvip doctor), and waits while time alone may mend all that it finds, as with a new policy.
  - Never fails because of what it finds. Asks nothing in check mode.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  cluster:
    description: Whether what is wrong with the cluster counts too.
    type: bool
    required: true
  timeout:
    description: How many seconds to wait at most.
    type: int
    required: true
"""

EXAMPLES = r"""
- name: Examine the node
  cloudvip.ha.agent_examine:
    cluster: false
    timeout: 300
"""

RETURN = r"""
failures:
  description: The findings with the level C(failure).
  returned: success
  type: list
  elements: dict
"""
