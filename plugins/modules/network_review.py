# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action network_review."""

DOCUMENTATION = r"""
module: network_review
short_description: Refuse networks whose routes would cut a node off (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Internal to the collection. It may change in any release.
  - Fails if a route to one of the C(networks) of a VIP would change the node's way to the controller, to a name server
    or to the cloud's API.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  model:
    description: The model.
    type: dict
    required: true
  vnic:
    description: The node's fact C(cloudvip_vnic).
    type: dict
    required: true
"""

EXAMPLES = r"""
- name: Refuse networks whose routes would cut the node off
  cloudvip.ha.network_review:
    model: "{{ cloudvip_model }}"
    vnic: "{{ ansible_facts['cloudvip_vnic'] }}"
"""

RETURN = r"""
msg:
  description: One line for each such network.
  returned: failure
  type: str
"""
