# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action oci_plan."""

DOCUMENTATION = r"""
module: oci_plan
short_description: Plan the PODs of a cluster in OCI, or find the permissions that it lacks (internal)
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Internal to the collection. It may change in any release.
  - Delegate it to the controller. Each step needs only some of the options.
extends_documentation_fragment: [cloudvip.ha.oci, cloudvip.ha.attributes.info]
options:
  step:
    description: The entry point or task file of the role to plan.
    type: str
    choices: [pods, permissions, administrator]
    required: true
  nodes:
    description: The nodes whose facts it reads, by inventory name.
    type: list
    elements: str
    default: []
  cluster:
    description: The role's input C(oci_cluster).
    type: str
  pods:
    description: The role's input C(oci_pods).
    type: raw
  generated_pods:
    description: The role's input C(oci_generated_pods).
    type: raw
  tenancy_id:
    description: The role's input C(oci_tenancy_id).
    type: str
  compartment_id:
    description: The role's input C(oci_compartment_id).
    type: str
  dynamic_group:
    description: The role's input C(oci_dynamic_group).
    type: str
  domain:
    description: The role's input C(oci_domain).
    type: str
  model:
    description: The role's input C(oci_model), to compare it with what the nodes have installed.
    type: dict
  private_ips:
    description: The VIPs' private IPs by address, as M(cloudvip.ha.oci_private_ip) returns them.
    type: dict
"""

EXAMPLES = r"""
- name: Plan the VNICs of new PODs
  cloudvip.ha.oci_plan:
    step: pods
    nodes: [web1, web2]
    cluster: web
    pods: "{{ cloudvip_pods }}"
  delegate_to: localhost
"""

RETURN = r"""
private_ips:
  description: The requests for M(cloudvip.ha.oci_private_ip).
  returned: for V(pods)
  type: list
attachments:
  description: The requests for M(cloudvip.ha.oci_vnic_attachment).
  returned: for V(pods)
  type: list
missing_permissions:
  description: The needed permissions that no policy grants.
  returned: for V(permissions), if the cloud has refused a node something
  type: list
is_needed:
  description: Whether the cloud has refused a node something, or O(model) needs new permissions.
  returned: for V(administrator)
  type: bool
"""
