# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action refusals."""

DOCUMENTATION = r"""
module: refusals
short_description: Refuse a model that cannot work on a node (internal)
version_added: "0.3.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Internal to the collection. It may change in any release.
  - Needs root.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  model:
    description: The model.
    type: dict
    required: true
  of:
    description: What to ask about, if the model has it.
    type: list
    elements: str
    choices: [hooks, elector, networks, kernel, maintenance, neighbours]
    default: [hooks, elector, networks, kernel, maintenance, neighbours]
"""

EXAMPLES = r"""
- name: Refuse a model that cannot work on a node
  cloudvip.ha.refusals:
    model: "{{ cloudvip_model }}"
"""

RETURN = r"""
entry_points:
  description: The C(role) and C(entry) of each entry point that may refuse more.
  returned: success
  type: list
  elements: dict
stopping:
  description: The engine's units that have to stop first, because the node has a new address.
  returned: success
  type: list
  elements: dict
"""
