#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# `make reference` writes this page from plugins/action/aws_objects.py, which has the code.

DOCUMENTATION = r"""
module: aws_objects
short_description: Create and delete the objects of a cluster in AWS (internal)
version_added: 0.9.0
author: The cloudvip authors (!UNKNOWN)
description:
  - The step C(create) makes the secondary addresses and Elastic IPs of the VIPs, the policy
    that lets the nodes move them, and a security group for the traffic between the nodes. The
    step C(create_routes) makes the routes that lead to a node, and C(create_references) associates
    the Elastic IPs. The module C(aws_cluster) calls the API.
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
  model:
    description: The cluster's model, which the role C(node) builds.
    type: dict
    required: true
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
"""

EXAMPLES = r"""
- name: Delete the cloud objects that the inventory no longer wants
  cloudvip.ha.aws_objects:
    step: delete_absent
    model: '{{ aws_model }}'
    nodes: '{{ aws_nodes }}'
    former: '{{ aws_former_nodes }}'
    connection: '{{ __aws_connection }}'
    settings: '{{ __aws_settings }}'
    earlier: '{{ __aws_result | default({}) }}'
"""
