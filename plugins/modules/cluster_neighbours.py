# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action cluster_neighbours."""

DOCUMENTATION = r"""
module: cluster_neighbours
short_description: Refuse VIPs that another device of a plain network has (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Internal to the collection. It may change in any release.
  - Runs M(cloudvip.ha.neighbour_info) on the node.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  model:
    description: The model.
    type: dict
    required: true
"""

EXAMPLES = r"""
- name: Refuse an address that another device has
  cloudvip.ha.cluster_neighbours:
    model: "{{ cloudvip_model }}"
"""

RETURN = r"""
msg:
  description: Each address that is in use, and the device that has it.
  returned: failure
  type: str
"""
