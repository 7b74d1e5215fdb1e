#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# `make reference` writes this page from plugins/action/teardown_plan.py, which has the code.

DOCUMENTATION = r"""
module: teardown_plan
short_description: Choose the cluster to tear down, list what it would lose, and summarise the
  outcome (internal)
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
      choose_teardown: Return the clusters' C(names), a C(text) that lists them, and the C(name)
        of the one to remove if that is known.
      plan_teardown: Return a C(text) that lists what the nodes and the cloud would lose. With
        C(is_shown), also print it.
      summarise_teardown: Return the summary C(text) of a teardown. The variable C(results)
        lists the items that remain on each node.
  nodes:
    description: The nodes of the cluster.
    type: list
    elements: str
    required: true
  model:
    description: The cluster's model, which the role C(node) builds. For V(plan_teardown).
    type: dict
  is_shown:
    description: Whether to print the plan. For V(plan_teardown).
    type: bool
  results:
    description: The variable in which each node has the items that remain on it. For V(summarise_teardown).
    type: str
"""

EXAMPLES = r"""
- name: List the clusters, and read the command line's answer
  cloudvip.ha.teardown_plan:
    step: choose_teardown
    nodes: '{{ ansible_play_hosts_all }}'
"""
