#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# `make reference` writes this page from plugins/action/role_plan.py, which has the code.

DOCUMENTATION = r"""
module: role_plan
short_description: Plan a role for a node, and find the node's drift from it (internal)
version_added: 0.9.0
author: The cloudvip authors (!UNKNOWN)
description:
  - Nothing is changed.
  - The plan has the values that the role's tasks and templates read as C(__ROLE_plan). It follows
    from the model, the role's other inputs, and what the node has now. The drift is the difference
    between the node and the packages, files and units that the role lists in its C(vars/main.yml).
    A role runs its C(converge.yml) only if C(drift.found) is true.
  - 'site.yml plays the roles in this order: the cloud''s role, C(node), C(firewall), C(vip_agent),
    C(router), the engine''s role, and the cloud''s role again for public IPs, routes and deletions.
    If only VIPs have changed, it leaves out C(node) and C(firewall), and plays only C(config.yml)
    of C(vip_agent) and C(vips.yml) of the engine.'
  - Internal to the collection.
options:
  role:
    description: The role's name.
    type: str
    required: true
  model:
    description: The cluster's model, which the role C(node) builds.
    type: dict
    required: true
  drift:
    description: Whether to add the key C(drift).
    type: bool
  final:
    description: Whether to plan for the end of the run, when the engine has released the removed
      VIPs.
    type: bool
"""

EXAMPLES = r"""
- name: Read the cluster's resources, and check the node for drift
  cloudvip.ha.role_plan:
    role: existing_pacemaker
    model: '{{ existing_pacemaker_model }}'
"""
