#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# `make reference` writes this page from plugins/action/move_plan.py, which has the code.

DOCUMENTATION = r"""
module: move_plan
short_description: Plan the moves of a cluster's VIP groups, and refuse an unsafe one (internal)
version_added: 0.10.0
author: The cloudvip authors (!UNKNOWN)
description:
  - 'Nothing is changed: the playbook''s next tasks carry the plan out.'
  - Internal to the collection.
options:
  nodes:
    description: The nodes of the cluster.
    type: list
    elements: str
    required: true
  answers:
    description: The variable in which each node has registered the step C(read) of C(cluster_status).
    type: str
    required: true
  group:
    description: The VIP group to move; by default all.
    type: str
  target:
    description: The node to move to; by default any that would take over.
    type: str
  force:
    description: Whether to move also to a node that is not ready.
    type: bool
"""

EXAMPLES = r"""
- name: Plan the move, and refuse an unsafe one
  cloudvip.ha.move_plan:
    nodes: '{{ ansible_play_hosts_all }}'
    answers: move_status
    group: '{{ move_group | default('''') }}'
    target: '{{ move_to | default('''') }}'
    force: '{{ move_force | default(false) }}'
"""
