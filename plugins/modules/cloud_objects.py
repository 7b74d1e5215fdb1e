# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action cloud_objects."""

DOCUMENTATION = r"""
module: cloud_objects
short_description: Do a step of the role of a cloud (internal)
version_added: "0.3.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Internal to the collection. It may change in any release.
  - Each step plans all objects of a cluster, and fails with all problems before it changes anything. Delegate it to the
    controller.
extends_documentation_fragment: cloudvip.ha.attributes
options:
  cloud:
    description: The name of the cloud.
    type: str
    required: true
  step:
    description: The entry point of the role. V(plan) changes nothing, and tells which of the next steps have work.
    type: str
    choices: [members, examine, plan, main, references, absent, removable, remove]
    required: true
  model:
    description: The model of the cluster.
    type: dict
    required: true
  nodes:
    description: The nodes whose facts it reads, by inventory name.
    type: list
    elements: str
    required: true
  former:
    description: The machines that a person has taken out of the cluster, by inventory name or by the instance's ID.
    type: list
    elements: str
    default: []
  connection:
    description: The options with which the cloud's modules reach it.
    type: dict
    required: true
  settings:
    description: The other inputs of the role, without its prefix.
    type: dict
    default: {}
  earlier:
    description: What the step before has returned.
    type: dict
    default: {}
"""

EXAMPLES = r"""
- name: Plan the objects of a cluster
  cloudvip.ha.cloud_objects:
    cloud: aws
    step: plan
    model: "{{ cloudvip_model }}"
    nodes: [web1, web2]
    connection: {region: eu-west-1, timeout: 60}
    settings: {route_tables: [], security: true, iam: true}
  delegate_to: localhost
"""

RETURN = r"""
examined:
  description: In C(lacks), what is missing for clients or a failover. Or in C(unexamined), why it was not read.
    C(failed_calls) has the operation, status, code and request ID of each call that ended an attempt.
  returned: for V(examine)
  type: dict
completed_model:
  description: The model with the VIPs' objects.
  returned: except for V(members) and V(examine)
  type: dict
vips:
  description: By address, what each VIP is in the cloud, with C(subnet_id).
  returned: except for V(members) and V(examine)
  type: dict
found:
  description: What else the cloud's module has returned.
  returned: except for V(members) and V(examine)
  type: dict
said:
  description: What a person has to know, such as public addresses, and what stays in the cloud.
  returned: except for V(members) and V(examine)
  type: list
"""
