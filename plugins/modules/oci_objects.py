#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# `make reference` writes this page from plugins/action/oci_objects.py, which has the code.

DOCUMENTATION = r"""
module: oci_objects
short_description: Create and delete the objects of a cluster in Oracle Cloud (internal)
version_added: 0.9.0
author: The cloudvip authors (!UNKNOWN)
description:
  - The step C(create) reserves a private IP for each VIP. It makes the dynamic group of the
    nodes, the policy that lets them move the VIPs, and a network security group for the traffic
    between them, and switches the source/destination check of routers' VNICs off. The step
    C(create_references) makes the reserved public IPs and the route rules.
  - A new private IP belongs to no VNIC until a node claims it. The dynamic group lists the
    nodes' instances. The policy grants it C(VNIC_READ), C(VNIC_ASSIGN), C(VNIC_UNASSIGN), C(PRIVATE_IP_READ)
    and C(PRIVATE_IP_UPDATE), and more only for IPv6, notifications and fencing. The security
    group also admits the VIPs' C(ports).
  - The module C(oci_cluster) calls the API. For plays of your own, C(oci_dynamic_group), C(oci_policy)
    and C(oci_private_ip) manage single objects.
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
      plan_pods: Return the C(private_ips) to reserve and the VNIC C(attachments) to create
        for new PODs.
      attach_vnics: Attach VNICs and show the progress, which may take minutes. Return their
        C(vnic_ids) by instance.
      missing_permissions: 'Return the C(missing_permissions): those that the nodes'' denied
        API calls need and no policy grants.'
      needs_administrator: Return in C(is_needed) whether an administrator has to grant the
        nodes permissions. Makes no API call.
  model:
    description: The cluster's model, which the role C(node) builds.
    type: dict
  nodes:
    description: The nodes of the cluster.
    type: list
    elements: str
  connection:
    description: The options with which the cloud's modules reach its API.
    type: dict
  settings:
    description: The role's other inputs, without its prefix.
    type: dict
  former:
    description: The machines that the user has removed from the cluster.
    type: list
    elements: str
  earlier:
    description: The result of the previous step. A step for which that has found no work makes
      no call.
    type: dict
  compartment_id:
    description: The compartment of the cluster's objects. For V(plan_pods), V(attach_vnics),
      V(missing_permissions), V(needs_administrator).
    type: str
  cluster:
    description: The cluster's name. For V(plan_pods), V(attach_vnics).
    type: str
  pods:
    description: The entries of C(cloudvip_pods). For V(plan_pods).
    type: raw
  generated_pods:
    description: Those that Terraform has generated. For V(plan_pods).
    type: raw
  attachments:
    description: The VNICs that the step C(plan_pods) has found missing. For V(attach_vnics).
    type: list
    elements: dict
  tenancy_id:
    description: The tenancy. For V(missing_permissions).
    type: str
  dynamic_group:
    description: The name of the nodes' dynamic group. For V(missing_permissions).
    type: str
  domain:
    description: Its identity domain. For V(missing_permissions).
    type: str
  private_ips:
    description: The VIPs' private IPs, by address. For V(missing_permissions), V(needs_administrator).
    type: dict
"""

EXAMPLES = r"""
- name: Delete the cloud objects that the inventory no longer wants, or untag adopted ones
  cloudvip.ha.oci_objects:
    step: delete_absent
    model: '{{ oci_model }}'
    nodes: '{{ oci_nodes }}'
    former: '{{ oci_former_nodes }}'
    connection: '{{ __oci_connection }}'
    settings: '{{ __oci_settings }}'
    earlier: '{{ __oci_result | default({}) }}'
"""
