# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action pacemaker_plan."""

DOCUMENTATION = r"""
module: pacemaker_plan
short_description: Refuse changes that would harm a Pacemaker cluster, and plan the others (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Internal to the collection. It may change in any release.
  - Compares what M(cloudvip.ha.pacemaker_info) has found on all present nodes. Only the first one reports the problems
    of the cluster, and each one its own.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  purpose:
    description:
      - V(check) refuses what would harm the cluster, and services that the node cannot run.
      - V(configure) does the same, and plans the node's C(corosync.conf) from the role's template.
      - V(retire) refuses to stop a Pacemaker that has other resources.
      - V(leave) refuses nothing.
    type: str
    choices: [check, configure, retire, leave]
    required: true
  model:
    description: The model.
    type: dict
    required: true
  nodes:
    description: The nodes that the run has.
    type: list
    elements: str
    required: true
  registered:
    description: The variable in which each of them has the result of M(cloudvip.ha.pacemaker_info).
    type: str
    required: true
  mark:
    description: A text in every C(corosync.conf) that the role has written.
    type: str
    required: true
  leaving:
    description: A node that the same run removes.
    type: str
    default: ""
  shells:
    description: The shells that the platform has, one of which C(pacemaker_shell) has to be.
    type: list
    elements: str
    default: []
  agent_packages:
    description: The packages with the agents C(ocf:heartbeat:*).
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Refuse changes that would harm the cluster
  cloudvip.ha.pacemaker_plan:
    purpose: check
    model: "{{ cloudvip_model }}"
    nodes: [vr1, vr2]
    registered: state
    mark: "managed-by: cloudvip.ha.pacemaker"
"""

RETURN = r"""
members:
  description: The nodes that have the cluster's key. For the other keys, see C(_engines/pacemaker/plan.py).
  returned: success
  type: list
  elements: str
units:
  description: What C(systemctl show) says of the units among the services.
  returned: with O(purpose=check) and O(purpose=configure)
  type: str
lacks_agents:
  description: Whether the node lacks agents that O(agent_packages) may bring.
  returned: with O(purpose=check) and O(purpose=configure)
  type: bool
"""
