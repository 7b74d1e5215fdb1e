# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action leaving_model."""

DOCUMENTATION = r"""
module: leaving_model
short_description: Build the model for a node that leaves its cluster (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Internal to the collection. It may change in any release.
  - It is that of a cluster of this one node, without VIPs and without an engine.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  model:
    description: The model of the cluster that it leaves.
    type: dict
    required: true
"""

EXAMPLES = r"""
- name: Build the model
  cloudvip.ha.leaving_model:
    model: "{{ cloudvip_model }}"
  register: leaving
"""

RETURN = r"""
model:
  description: The model.
  returned: success
  type: dict
"""
