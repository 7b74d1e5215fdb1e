#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# `make reference` writes this page from plugins/action/cluster_model.py, which has the code.

DOCUMENTATION = r"""
module: cluster_model
short_description: Check the inventory, and build the model of a cluster (internal)
version_added: 0.9.0
author: The cloudvip authors (!UNKNOWN)
description:
  - The model is the checked description of a cluster, which every role reads. The inputs are
    the variables of the role C(node), such as C(node_vips), and the nodes' facts. Nothing is
    changed.
  - Internal to the collection.
options:
  step:
    description: What to do.
    type: str
    required: true
    choices:
      check_inventory: Raise RefusalError if a list variable is too long, the inventory has
        no cluster, or a host belongs to none.
      check_input: Refuse unsuitable play settings, such as C(serial), and invalid variables,
        before connecting to any node.
      identify_node: Gather the fact C(cloudvip_vnic) (the node's identity and interfaces) with
        the module of the cluster's cloud.
      compare_nodes: Refuse unreachable nodes, and nodes dropped from the inventory without
        remove_node.yml.
      predict: Return the model with predicted interfaces for new PODs, and refuse conflicts
        with other clusters.
      build: Return the model with the real interfaces, after those of new PODs have been attached.
      build_running: Return the model of the configuration that the nodes already have.
"""

EXAMPLES = r"""
- name: Refuse a cluster if a node is unreachable, or is listed as absent but is running
  cloudvip.ha.cluster_model:
    step: compare_nodes
"""
