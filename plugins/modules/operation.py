#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# `make reference` writes this page from plugins/action/operation.py, which has the code.

DOCUMENTATION = r"""
module: operation
short_description: Plan a move, maintenance, an update, the removal of a node or a teardown,
  and refuse an unsafe one (internal)
version_added: 0.9.0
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
      plan_move: Return the planned C(moves) of a cluster's VIP groups, and a C(summary). Refuse
        nodes of several clusters.
      read_maintenance: Validate the C(maintenance_*) variables, and return the requested C(node),
        state (C(is_on)) and C(command).
      plan_maintenance: Refuse a change of the node's maintenance state that cannot work.
      plan_update: Return the order of the cluster's rolling update, and this node's position
        in it.
      plan_handover: Return the commands that take the node out of service and return it to
        service.
      await_handover: 'Evaluate one polling round of a handover: return the C(awaited) conditions,
        and pause if there are any.'
      summarise_update: Return the summary C(text) of an update. The variable C(results) has
        each node's outcome.
      plan_removal: Return the plan for removing a node, with the C(remaining) nodes and a C(summary).
        Refuse an unsafe removal.
      model_of_leaving: 'Return the model for uninstalling a leaving node: only this node, without
        an engine or VIPs.'
      plan_former_router: Return the C(command) by which a node that is no longer a router stops
        forwarding, or an empty list.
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
  answers:
    description: The variable in which each node has registered the step C(read) of C(cluster_status).
      For V(plan_move), V(plan_maintenance), V(plan_update), V(plan_removal).
    type: str
  group:
    description: The VIP group to move; by default all. For V(plan_move).
    type: str
  target:
    description: The node to move to; by default any that would take over. For V(plan_move).
    type: str
  force:
    description: Whether to move also to a node that is not ready. For V(plan_move).
    type: bool
  is_on:
    description: Whether the maintenance begins or ends. For V(plan_maintenance).
    type: bool
  cluster:
    description: The cluster's name. For V(plan_update), V(plan_removal).
    type: str
  order:
    description: The cluster's nodes, in the order in which they leave service. For V(plan_handover).
    type: list
    elements: str
  reason:
    description: The reason for the maintenance, which the node stores. For V(plan_handover).
    type: str
  before:
    description: 'The state from before the operation: the groups in the node''s status, or
      its kernel settings. For V(await_handover), V(plan_former_router).'
    type: dict
  seen:
    description: The result of the module C(handover_info) for each node. For V(await_handover).
    type: list
    elements: dict
  clock:
    description: The timestamps that the previous round has returned. For V(await_handover).
    type: dict
  results:
    description: The variable in which each node has its outcome. For V(summarise_update), V(summarise_teardown).
    type: str
  node:
    description: The node to remove. For V(plan_removal).
    type: str
  present:
    description: The cluster's nodes that are not listed as absent. For V(plan_removal).
    type: list
    elements: str
  model:
    description: The cluster's model, which the role C(node) builds. For V(model_of_leaving),
      V(plan_former_router), V(plan_teardown).
    type: dict
  is_shown:
    description: Whether to print the plan. For V(plan_teardown).
    type: bool
"""

EXAMPLES = r"""
- name: Find out whether the node's owner needs forwarding
  cloudvip.ha.operation:
    step: plan_former_router
    model: '{{ __node_later_model }}'
    before: '{{ __node_recorded.former_settings }}'
"""
