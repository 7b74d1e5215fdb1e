# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The documentation of the action oci_plan."""

DOCUMENTATION = r"""
module: oci_plan
short_description: Plan what the role oci does for a cluster (internal)
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Internal to the collection. It may change in any release.
  - Runs the OCI modules in check mode, fails with all problems at once, and returns the options for the role's tasks.
  - Delegate it to the controller. Each step needs only some of the options.
extends_documentation_fragment: [cloudvip.ha.oci, cloudvip.ha.attributes.info]
options:
  step:
    description:
      - The entry point of the role to plan.
      - V(policies) and V(model) finish the plan of V(main) with the OCIDs of what the role has created since.
    type: str
    choices: [main, policies, model, references, absent, pods, permissions, removable, remove]
    required: true
  nodes:
    description: The nodes whose facts it reads, by inventory name.
    type: list
    elements: str
    default: []
  model:
    description: The role's input C(oci_model).
    type: dict
  cluster:
    description: The role's input C(oci_cluster).
    type: str
  engine:
    description: The role's input C(oci_engine).
    type: str
  pods:
    description: The role's input C(oci_pods).
    type: raw
  tenancy_id:
    description: The role's input C(oci_tenancy_id).
    type: str
  compartment_id:
    description: The role's input C(oci_compartment_id).
    type: str
  instance_ids:
    description: The role's input C(oci_instance_ids).
    type: list
    elements: str
  dynamic_group:
    description: The role's input C(oci_dynamic_group).
    type: str
  domain:
    description: The role's input C(oci_domain).
    type: str
  policy:
    description: The role's input C(oci_policy).
    type: str
  whole_verbs:
    description: The role's input C(oci_whole_verbs).
    type: bool
  security:
    description: The role's input C(oci_security).
    type: bool
  security_group:
    description: The role's input C(oci_network_security_group).
    type: str
  dynamic_group_id:
    description: The OCID of the dynamic group, if it exists.
    type: str
  compartments:
    description: Compartments that an earlier step has returned.
    type: list
    elements: str
  private_ips:
    description: The VIPs' private IPs by address, as M(cloudvip.ha.oci_private_ip) returns them.
    type: dict
  security_rules:
    description: The rules of the network security group, as V(main) has returned them.
    type: list
    elements: dict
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
requests:
  description: What has to be created or changed, by kind. Empty if the cloud has everything.
  returned: for V(main)
  type: dict
completed_model:
  description: The model with the VIPs' private IPs. Null while some have to be reserved.
  returned: for V(main) and V(model)
  type: dict
private_ips:
  description: The private IPs by address; for V(absent) and V(pods), a list of requests.
  returned: for V(main), V(model), V(absent) and V(pods)
  type: raw
dynamic_group_id:
  description: The OCID of the dynamic group. Null if it does not exist.
  returned: for V(main)
  type: str
compartments:
  description: The compartments of the subnets.
  returned: for V(main) and V(removable)
  type: list
changes_references:
  description: Whether a public IP or a route rule may have to change.
  returned: for V(main)
  type: bool
security_rules:
  description: The rules that the network security group will have.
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
policies:
  description: The options of M(cloudvip.ha.oci_policy) for each policy.
  returned: for V(policies) and V(remove)
  type: list
public_ips:
  description: The requests for M(cloudvip.ha.oci_public_ip).
  returned: for V(references) and V(absent)
  type: list
route_tables:
  description: The rules for M(cloudvip.ha.oci_route_rule), by route table.
  returned: for V(references) and V(absent)
  type: dict
attachments:
  description: The requests for M(cloudvip.ha.oci_vnic_attachment).
  returned: for V(pods) and V(absent)
  type: list
security_group:
  description: The options of M(cloudvip.ha.oci_network_security_group). Empty if there is nothing to do.
  returned: for V(absent) and V(remove)
  type: dict
dynamic_group:
  description: The options of M(cloudvip.ha.oci_dynamic_group). Empty if there is nothing to do.
  returned: for V(remove)
  type: dict
missing_permissions:
  description: The needed permissions that no policy grants.
  returned: for V(permissions), if the cloud has refused a node something
  type: list
"""
