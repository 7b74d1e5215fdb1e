#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# `make reference` writes this page from plugins/action/openstack_objects.py, which has the code.

DOCUMENTATION = r"""
module: openstack_objects
short_description: Create and delete the objects of a cluster in OpenStack (internal)
version_added: 0.9.0
author: The cloudvip authors (!UNKNOWN)
description:
  - The step C(create) reserves a Neutron port for each VIP, allows its address on the nodes'
    ports, and makes a security group for the traffic between the nodes. The step C(create_references)
    makes the floating IPs. The module C(openstack_cluster) calls the API.
  - Internal to the collection.
options:
  step:
    description: What to do.
    type: str
    required: true
    choices:
      check_members: Refuse machines that do not belong to the cluster.
      plan: Refuse everything that cannot work, and return in C(pending) the phases that have
        work.
      create: Create the missing objects.
      create_routes: Create the routes that lead to a node.
      create_references: Create the objects that point at the VIPs, such as public IPs and routes.
      delete_absent: Delete the objects that the inventory no longer wants.
      check_teardown: Refuse a teardown that would delete objects that others need, and return
        its C(deletions) as texts.
      delete_all: Delete the cluster's objects, and untag the objects that the user has brought.
      examine: Return in C(examined) what the cloud lacks, its security rules, and the calls
        that have failed.
      find_failures: Return in C(failures) what each node's ports lack. An unreachable cloud
        is such a failure, not an error.
  model:
    description: The cluster's model, which the role C(node) builds.
    type: dict
  nodes:
    description: The nodes of the cluster.
    type: list
    elements: str
    required: true
  connection:
    description: The options with which the cloud's modules reach its API.
    type: dict
    required: true
  settings:
    description: The role's other inputs, without its prefix.
    type: dict
    required: true
  former:
    description: The machines that the user has removed from the cluster.
    type: list
    elements: str
  earlier:
    description: The result of the previous step. A step for which that has found no work makes
      no call.
    type: dict
  vips:
    description: The entries of C(cloudvip_vips). For V(find_failures).
    type: raw
  engine:
    description: The cluster's engine. For V(find_failures).
    type: str
"""

EXAMPLES = r"""
- name: Delete the cloud objects that the cluster no longer needs
  cloudvip.ha.openstack_objects:
    step: delete_absent
    model: '{{ openstack_model }}'
    nodes: '{{ openstack_nodes }}'
    former: '{{ openstack_former_nodes }}'
    connection: '{{ __openstack_connection }}'
    settings: '{{ __openstack_all_settings }}'
    earlier: '{{ __openstack_result | default({}) }}'
"""
