# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action pacemaker_groups."""

DOCUMENTATION = r"""
module: pacemaker_groups
short_description: Give a Pacemaker cluster the VIP groups and services of a model (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Internal to the collection. It may change in any release.
  - Calls M(cloudvip.ha.pacemaker_cib) with them, and says which nodes it waits for meanwhile. Run it on one node.
extends_documentation_fragment: cloudvip.ha.attributes
"""

EXAMPLES = r"""
- name: Set the properties and VIP groups, by the inputs of the role
  cloudvip.ha.pacemaker_groups:
"""

RETURN = r"""
departed:
  description: The nodes that it has deleted. It also returns the other keys of M(cloudvip.ha.pacemaker_cib).
  returned: success
  type: list
  elements: str
"""
