#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action handover_wait."""

DOCUMENTATION = r"""
module: handover_wait
short_description: Decide whether other nodes have taken over what a node served (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - This action is internal to the collection's playbooks, and may change in any release.
  - If they have not, it says what it waits for and pauses. It fails when the time for that is over.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  before:
    description: The VIP groups in C(cloudvip status --json) of the node, from before it left service.
    type: dict
    required: true
  seen:
    description: The results of M(cloudvip.ha.handover_info), in a loop over the nodes of the cluster.
    type: list
    elements: dict
    required: true
  clock:
    description: RV(clock) of the round before.
    type: dict
    default: {}
"""

EXAMPLES = r"""
- name: See whether the others have taken over
  cloudvip.ha.handover_wait:
    before: "{{ handover_planned.groups }}"
    seen: "{{ handover_seen.results }}"
  register: handover
"""

RETURN = r"""
awaited:
  description: What has not happened yet. Empty when the other nodes have taken over.
  returned: success
  type: list
  elements: str
rounds:
  description: Enough rounds for the longest wait. Empty when the other nodes have taken over.
  returned: success
  type: list
  elements: int
clock:
  description: Since when the run waits for what. Empty when the other nodes have taken over.
  returned: success
  type: dict
"""
