# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action openstack_plan."""

DOCUMENTATION = r"""
module: openstack_plan
short_description: Plan what the role openstack does for a cluster (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Internal to the collection. It may change in any release.
  - Runs the OpenStack modules in check mode, fails with all problems at once, and returns the options for the role's
    tasks.
  - Delegate it to the controller. Each step needs only some of the options.
extends_documentation_fragment: [cloudvip.ha.openstack, cloudvip.ha.attributes.info]
options:
  step:
    description:
      - The entry point of the role to plan.
      - V(model) finishes the plan of V(main) with the ports that the role has created since.
    type: str
    choices: [main, model, references, absent, permissions]
    required: true
  nodes:
    description: The nodes whose facts it reads, by inventory name.
    type: list
    elements: str
    default: []
  model:
    description: The role's input C(openstack_model).
    type: dict
  cluster:
    description: The role's input C(openstack_cluster).
    type: str
  engine:
    description: The role's input C(openstack_engine).
    type: str
  vips:
    description: The role's input C(openstack_vips).
    type: raw
  security:
    description: The role's input C(openstack_security).
    type: bool
  security_group:
    description: The role's input C(openstack_security_group).
    type: str
  external_network:
    description: The role's input C(openstack_external_network).
    type: str
  credential_problems:
    description: What M(cloudvip.ha.openstack_credential_info) has refused, to report it with the other problems.
    type: list
    elements: str
  ports:
    description: The VIPs' ports by address, as M(cloudvip.ha.openstack_vip) returns them.
    type: dict
  security_rules:
    description: The rules of the security group, as V(main) has returned them.
    type: list
    elements: dict
"""

EXAMPLES = r"""
- name: Plan the deletion of absent VIPs
  cloudvip.ha.openstack_plan:
    step: absent
    nodes: [web1, web2]
    model: "{{ cloudvip_model }}"
  delegate_to: localhost
"""

RETURN = r"""
requests:
  description: The options for the modules, by kind. For V(main), only those that would change something.
  returned: for V(main), V(references) and V(absent)
  type: dict
vips:
  description: The VIPs' ports by address.
  returned: for V(main) and V(model)
  type: dict
completed_model:
  description: The model with these ports.
  returned: for V(main) and V(model)
  type: dict
notices:
  description: Warnings about distributed routers.
  returned: for V(main) and V(permissions)
  type: list
changes_references:
  description: Whether a floating IP has to change.
  returned: for V(main)
  type: bool
security_rules:
  description: The rules that the security group will have.
  returned: for V(main)
  type: list
unlisted:
  description: For each reserved VIP that the inventory lacks, the line that deletes it.
  returned: for V(main)
  type: list
has_leftovers:
  description: Whether there are such VIPs, or security rules of a previous engine.
  returned: for V(main)
  type: bool
failures:
  description: What each node lacks in the cloud.
  returned: for V(permissions)
  type: dict
"""
