#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# `make reference` writes this page from plugins/action/removal_plan.py, which has the code.

DOCUMENTATION = r"""
module: removal_plan
short_description: Plan the removal of a node from its cluster, and refuse an unsafe one (internal)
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
      plan_removal: Return the plan for removing a node, with the C(remaining) nodes and a C(summary).
        Refuse an unsafe removal.
      model_of_leaving: 'Return the model for uninstalling a leaving node: only this node, without
        an engine or VIPs.'
  node:
    description: The node to remove. For V(plan_removal).
    type: str
  cluster:
    description: The cluster's name. For V(plan_removal).
    type: str
  nodes:
    description: The nodes of the cluster. For V(plan_removal).
    type: list
    elements: str
  present:
    description: The cluster's nodes that are not listed as absent. For V(plan_removal).
    type: list
    elements: str
  answers:
    description: The variable in which each node has registered the step C(read) of C(cluster_status).
      For V(plan_removal).
    type: str
  model:
    description: The cluster's model, which the role C(node) builds. For V(model_of_leaving).
    type: dict
"""

EXAMPLES = r"""
- name: Plan the removal, and refuse an unsafe one
  cloudvip.ha.removal_plan:
    step: plan_removal
    node: '{{ cloudvip_removed_node }}'
    cluster: '{{ cloudvip_cluster }}'
    nodes: '{{ cloudvip_nodes }}'
    present: '{{ cloudvip_present_nodes }}'
    answers: remove_status
"""
