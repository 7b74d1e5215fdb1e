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
  - The model is the checked description of a cluster, which every role reads. Nothing is changed.
  - 'The VIPs and the settings are not options, because the action has to check them as the
    inventory has them, and to compare them between the nodes. It reads them from the variables
    C(node_vips), C(node_engine), C(node_checks) and so on of the role C(node), which default
    to the inventory''s C(cloudvip_vips), C(cloudvip_engine) and C(cloudvip_checks). It also
    reads each node''s fact C(cloudvip_vnic), which the step C(identify_node) gathers at the
    metadata URL that the variables name. The steps C(check_inventory) and C(check_input) read
    the whole inventory: its files, groups and variables.'
  - Internal to the collection.
options:
  step:
    description: What to do.
    type: str
    required: true
    choices:
      check_inventory: Refuse an inventory without distinct clusters, a list that is too long,
        and variables that Ansible would miss.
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
      read_installed: Return in C(variables) the node's checks, services or hooks, for each
        of these lists that has a mistake.
  cluster:
    description: The cluster's name.
    type: str
  nodes:
    description: The nodes of the cluster.
    type: list
    elements: str
  absent:
    description: The nodes that are down, and that the run leaves out. For V(check_input), V(identify_node),
      V(compare_nodes).
    type: list
    elements: str
  with_settings:
    description: Whether to validate the VIPs and the settings, and not only the nodes of the
      run. For V(check_input).
    type: bool
  cloud:
    description: The cluster's cloud, as in C(cloudvip_cloud). For V(identify_node).
    type: str
  engine:
    description: The cluster's engine, as in C(cloudvip_engine). For V(compare_nodes).
    type: str
  leaving:
    description: The node that this run removes from the cluster. For V(compare_nodes).
    type: str
  compared:
    description: The variable in which each cluster's first node has registered the result of
      C(compare_nodes). For V(predict), V(build).
    type: str
  tears_down:
    description: Whether this run removes the whole cluster, so that the inventory may have
      mistakes and omissions. For V(predict).
    type: bool
"""

EXAMPLES = r"""
- name: Refuse a cluster if a node is unreachable, or is listed as absent but is running
  cloudvip.ha.cluster_model:
    step: compare_nodes
    cluster: '{{ node_cluster }}'
    nodes: '{{ node_nodes }}'
    absent: '{{ node_absent_nodes }}'
    engine: '{{ node_engine }}'
    leaving: '{{ node_leaving_node }}'
"""
