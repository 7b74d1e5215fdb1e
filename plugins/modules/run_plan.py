#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# `make reference` writes this page from plugins/action/run_plan.py, which has the code.

DOCUMENTATION = r"""
module: run_plan
short_description: Find out which roles have work in a run of site.yml, and list the run's changes
  (internal)
version_added: 0.9.0
author: The cloudvip authors (!UNKNOWN)
description:
  - Nothing is changed.
  - 'The step C(choose) reads three variables of each host: C(cloudvip_model), C(cloudvip_present_nodes),
    and C(__run_survey), in which the host has registered the step C(survey). It gives no roles
    to a cluster with a failed node.'
  - Internal to the collection.
options:
  step:
    description: What to do.
    type: str
    required: true
    choices:
      survey: Return the node's C(Survey). Needs root. Raises RefusalError if the new engine
        configuration is harmful.
      choose: Plan the run for all clusters. Call it once, when each node has the result of
        C(survey_node) in C(__run_survey).
      list_changes: 'Return the C(changes) of all clusters: in the inventory, in the cloud,
        and on the nodes. Call it once, at the end.'
  model:
    description: The cluster's model, which the role C(node) builds. For V(survey).
    type: dict
  plan:
    description: The result of the step C(choose). For V(list_changes).
    type: dict
"""

EXAMPLES = r"""
- name: Detect each role's drift on the node
  cloudvip.ha.run_plan:
    step: survey
    model: '{{ cloudvip_model }}'
"""
