# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action inventory_check."""

DOCUMENTATION = r"""
module: inventory_check
short_description: Refuse an inventory in which no cluster can be found (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Internal to the collection. It may change in any release.
  - Ansible only warns of an inventory that it cannot read, and then plays for no host.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  sources:
    description: The inventories of the run.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: Check the inventory
  cloudvip.ha.inventory_check:
    sources: "{{ ansible_inventory_sources }}"
"""

RETURN = r"""
msg:
  description: The problems.
  returned: failure
  type: str
"""
