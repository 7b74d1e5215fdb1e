# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action firewall_plan."""

DOCUMENTATION = r"""
module: firewall_plan
short_description: Work out what the firewall of a node has to let through (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Internal to the collection. It may change in any release.
  - Asks the node which engines run, and whether firewalld does.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  model:
    description: The model.
    type: dict
    required: true
  pcs:
    description: Whether pcs commands the other nodes.
    type: bool
    required: true
  firewalld:
    description: Whether the role may use firewalld.
    type: bool
    default: true
"""

EXAMPLES = r"""
- name: Work out the rules
  cloudvip.ha.firewall_plan:
    model: "{{ cloudvip_model }}"
    pcs: false
"""

RETURN = r"""
peers:
  description: The addresses of the other nodes.
  returned: success
  type: list
  elements: str
services:
  description: The C(protocol) and the C(ports) of what they send.
  returned: success
  type: list
  elements: dict
interfaces:
  description: The interfaces on which the node forwards packets.
  returned: success
  type: list
  elements: str
forwards_all:
  description: Whether the firewall is also to let everything else through that the node forwards.
  returned: success
  type: bool
closed_zones:
  description: See M(cloudvip.ha.firewalld_policies). Empty with RV(forwards_all), or if firewalld does not run.
  returned: success
  type: list
  elements: str
has_previous_engine:
  description: Whether another engine than that of the model still runs.
  returned: success
  type: bool
firewalld_runs:
  description: Whether firewalld runs.
  returned: success
  type: bool
"""
