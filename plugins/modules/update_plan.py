#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# `make reference` writes this page from plugins/action/update_plan.py, which has the code.

DOCUMENTATION = r"""
module: update_plan
short_description: Plan the order of a rolling update, and summarise its outcome (internal)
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
      plan_update: Return the order of the cluster's rolling update, and this node's position
        in it.
      summarise_update: Return the summary C(text) of an update. The variable C(results) has
        each node's outcome.
  cluster:
    description: The cluster's name. For V(plan_update).
    type: str
  nodes:
    description: The nodes of the cluster.
    type: list
    elements: str
    required: true
  answers:
    description: The variable in which each node has registered the step C(read) of C(cluster_status).
      For V(plan_update).
    type: str
  results:
    description: The variable in which each node has its outcome. For V(summarise_update).
    type: str
"""

EXAMPLES = r"""
- name: Plan the update, or refuse a cluster that cannot spare a node
  cloudvip.ha.update_plan:
    step: plan_update
    cluster: '{{ cloudvip_cluster }}'
    nodes: '{{ cloudvip_present_nodes }}'
    answers: update_status
"""
