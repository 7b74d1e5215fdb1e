#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action cluster_changes."""

DOCUMENTATION = r"""
module: cluster_changes
short_description: Say in the words of the inventory how a run changes a cluster (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - This action is internal to the collection's playbooks, and may change in any release.
  - Compares a model with what M(cloudvip.ha.vnic_facts) has found on the nodes. The callback
    P(cloudvip.ha.summary#callback) prints the result at the end of a run that succeeds.
attributes:
  check_mode:
    description: Can run in check mode; changes nothing in either mode.
    support: full
  diff_mode:
    description: There is never a difference to show.
    support: none
options:
  model:
    description: The model of the cluster.
    type: dict
    required: true
  nodes:
    description: The nodes of the cluster that are in the run.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: Work out what the run changes
  cloudvip.ha.cluster_changes:
    model: "{{ cloudvip_model }}"
    nodes: "{{ cloudvip_present_nodes }}"
"""

RETURN = r"""
cluster_changes:
  description: A line for each change.
  returned: success
  type: list
  elements: str
  sample: ["web: VIP 10.0.0.50 added", "web: fencing switched on"]
"""
