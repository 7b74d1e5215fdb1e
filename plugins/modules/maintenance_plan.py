#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# `make reference` writes this page from plugins/action/maintenance_plan.py, which has the code.

DOCUMENTATION = r"""
module: maintenance_plan
short_description: Validate the request to begin or end a node's maintenance, and refuse an
  unsafe one (internal)
version_added: 0.10.0
author: The cloudvip authors (!UNKNOWN)
description:
  - 'Nothing is changed: the playbook''s next tasks carry the plan out.'
  - Internal to the collection.
options:
  step:
    description: What to do.
    type: str
    required: true
    choices:
      read_maintenance: Validate the C(maintenance_*) variables, and return the requested C(node),
        state (C(is_on)) and C(command).
      plan_maintenance: Refuse a change of the node's maintenance state that cannot work.
  nodes:
    description: The nodes of the cluster.
    type: list
    elements: str
    required: true
  answers:
    description: The variable in which each node has registered the step C(read) of C(cluster_status).
      For V(plan_maintenance).
    type: str
  is_on:
    description: Whether the maintenance begins or ends. For V(plan_maintenance).
    type: bool
"""

EXAMPLES = r"""
- name: Validate the maintenance variables
  cloudvip.ha.maintenance_plan:
    step: read_maintenance
    nodes: '{{ ansible_play_hosts_all }}'
"""
