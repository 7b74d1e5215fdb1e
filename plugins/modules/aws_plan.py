# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action aws_plan."""

DOCUMENTATION = r"""
module: aws_plan
short_description: Plan what the role aws does for a cluster (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Internal to the collection. It may change in any release.
  - Runs the modules for AWS in check mode, fails with all problems at once, and returns the options for the role's
    tasks. Delegate it to the controller.
extends_documentation_fragment: [cloudvip.ha.aws, cloudvip.ha.attributes.info]
options:
  step:
    description: V(main) compares the cluster with the cloud. V(options) completes the plan with O(created).
    type: str
    choices: [main, options]
    required: true
  model:
    description: The role's input C(aws_model).
    type: dict
    required: true
  route_tables:
    description: The role's input C(aws_route_tables).
    type: list
    elements: str
    default: []
  security:
    description: The role's input C(aws_security).
    type: bool
    default: true
  iam:
    description: The role's input C(aws_iam).
    type: bool
    default: true
  disposable_instance_store:
    description: The role's input C(aws_disposable_instance_store).
    type: bool
    default: false
  node_endpoint:
    description: The role's input C(aws_node_endpoint).
    type: str
    default: ""
  disk_keys:
    description: What V(main) has returned by this name.
    type: list
    elements: str
    default: []
  created:
    description: What M(cloudvip.ha.aws_vip) has returned.
    type: dict
    default: {}
"""

EXAMPLES = r"""
- name: Plan a cluster
  cloudvip.ha.aws_plan:
    step: main
    model: "{{ cloudvip_model }}"
  delegate_to: localhost
"""

RETURN = r"""
requests:
  description: The options for the modules, by kind.
  returned: success
  type: dict
public_ips:
  description: A sentence for each VIP that has an Elastic IP.
  returned: success
  type: list
completed_model:
  description: The model with the VIPs' objects.
  returned: success
  type: dict
vips:
  description: By address, the subnet of each VIP, or the VPC of a routed one, as C(subnet_id).
  returned: for V(main)
  type: dict
disk_keys:
  description: The keys in KMS without which a fenced node does not start.
  returned: for V(main)
  type: list
changes:
  description: The kinds that have to be created or changed.
  returned: for V(main)
  type: list
leftovers:
  description: The kinds of which something has to be removed.
  returned: for V(main)
  type: list
unlisted:
  description: For each VIP that has objects and that the inventory lacks, the line that deletes it.
  returned: for V(main)
  type: list
"""
