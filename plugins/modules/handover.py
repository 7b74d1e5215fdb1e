#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# `make reference` writes this page from plugins/action/handover.py, which has the code.

DOCUMENTATION = r"""
module: handover
short_description: Plan how a node hands its VIPs over to the others, and wait until they serve
  them (internal)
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
      plan_handover: Return the commands that take the node out of service and return it to
        service.
      await_handover: 'Evaluate one polling round of a handover: return the C(awaited) conditions,
        and pause if there are any.'
  order:
    description: The cluster's nodes, in the order in which they leave service. For V(plan_handover).
    type: list
    elements: str
  reason:
    description: The reason for the maintenance, which the node stores. For V(plan_handover).
    type: str
  before:
    description: The groups in the node's status from before the handover. For V(await_handover).
    type: dict
  seen:
    description: The result of the module C(handover_info) for each node. For V(await_handover).
    type: list
    elements: dict
  clock:
    description: The timestamps that the previous round has returned. For V(await_handover).
    type: dict
"""

EXAMPLES = r"""
- name: Plan the commands that take the node out of service and return it
  cloudvip.ha.handover:
    step: plan_handover
    order: '{{ handover_order }}'
    reason: '{{ handover_reason }}'
"""
