# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action router_plan."""

DOCUMENTATION = r"""
module: router_plan
short_description: Work out the packages, files and units of a router (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Internal to the collection. It may change in any release.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  model:
    description: The model.
    type: dict
    required: true
"""

EXAMPLES = r"""
- name: Work out what the router needs
  cloudvip.ha.router_plan:
    model: "{{ cloudvip_model }}"
"""

RETURN = r"""
files:
  description: The configuration of conntrackd for each other node. For the other keys, see C(_router.py).
  returned: success
  type: list
  elements: dict
"""
