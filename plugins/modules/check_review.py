#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the action check_review."""

DOCUMENTATION = r"""
module: check_review
short_description: Refuse health checks that would harm a cluster (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Internal to the role C(vip_agent); it may change in any release.
  - Compares the reports of M(cloudvip.ha.check_trial) from all nodes of a cluster.
  - If it refuses, it starts the services again that the trial has stopped.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  stage:
    description: The stage of the trial.
    type: str
    choices: [before, without_services, by_engine]
    required: true
  model:
    description: The model of the cluster, see P(cloudvip.ha.vip_model#filter).
    type: dict
    required: true
  node:
    description: The name of this node in the model, if the inventory has another one.
    type: str
  registered:
    description: The name of the variable in which each node has the result of its trial.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Refuse checks that would harm the cluster
  cloudvip.ha.check_review:
    stage: before
    model: "{{ cloudvip_model }}"
    registered: tried
"""

RETURN = r"""
notes:
  description: The new checks that fail on a standby. Only the first node gets them.
  returned: success
  type: list
  elements: str
pending:
  description: Whether a service has a check that is not in force on every node.
  returned: success
  type: bool
outdated:
  description: The files of replaced checks that may keep their service from starting.
  returned: success
  type: list
  elements: str
files:
  description: The files of the services' checks, for M(cloudvip.ha.files), once the checks have passed.
  returned: success
  type: list
  elements: dict
"""
