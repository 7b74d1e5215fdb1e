#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# `make reference` writes this page from plugins/action/pacemaker_cluster.py, which has the code.

DOCUMENTATION = r"""
module: pacemaker_cluster
short_description: Check a Pacemaker cluster, and register the VIP groups and services as its
  resources (internal)
version_added: 0.9.0
author: The cloudvip authors (!UNKNOWN)
description:
  - Beside the model, the steps read the inputs of the role C(pacemaker), such as C(pacemaker_properties).
    Only the step C(resources) changes anything. The role's other tasks write corosync.conf
    and start the cluster.
  - Each VIP group becomes the resource C(cloudvip-GROUP) of the agent C(ocf:cloudvip:vips),
    with a stickiness of 100, a monitor of the interfaces every 5 s, and one of the cloud every
    60 s. Constraints prefer the group's preferred node and put unhealthy nodes last. Services,
    fence devices and alerts are written if the model has them. Resources of removed groups
    are deleted, and those of other agents stay. C(--check --diff) shows the XML.
  - Internal to the collection.
options:
  step:
    description: What to do.
    type: str
    required: true
    choices:
      preflight: Refuse changes that would harm the cluster, and services or packages that the
        node cannot get or run.
      owner: Return in C(is_own) whether this role has built the node's cluster. Reads only
        this node, and never refuses.
      check_agents: Refuse resource agents that the node still lacks after the installation
        of the usual packages.
      try_fence_devices: 'Test fencing: query the other nodes'' power state from this node,
        and refuse if that fails.'
      resources: Write the cluster properties, VIP groups, services and fence devices to the
        CIB with C(pacemaker_cib).
      plan_stop: Refuse to stop a Pacemaker that runs other people's resources. Return the node's
        membership.
      plan_forgetting: Return the plan for a corosync.conf without the leaving node. Refuse
        if that node is still online.
      preflight_existing: Refuse a change that would break a resource of the cluster, or close
        its ports. Call it as root.
      lacking_resources: Return the C(lines) that tell how to create the lacking resources,
        for the cluster's first node only.
  model:
    description: The cluster's model, which the role C(node) builds.
    type: dict
    required: true
  nodes:
    description: The nodes of the cluster. For V(try_fence_devices).
    type: list
    elements: str
  may_install:
    description: Whether the role can still install a missing fence agent. For V(try_fence_devices).
    type: bool
"""

EXAMPLES = r"""
- name: Describe the resources that the cluster lacks
  cloudvip.ha.pacemaker_cluster:
    step: lacking_resources
    model: '{{ existing_pacemaker_model }}'
"""
