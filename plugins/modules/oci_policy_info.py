#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: oci_policy_info
short_description: Read the IAM policies of a compartment in OCI, and find missing permissions
version_added: "0.1.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Returns the policies of a compartment, or one of them, in the form in which M(cloudvip.ha.oci_policy) does.
  - Reports which of O(needed_permissions) a dynamic group lacks. IAM's own error does not name the missing permission.
extends_documentation_fragment: [cloudvip.ha.oci, cloudvip.ha.attributes.info]
options:
  compartment_id:
    description: The OCID of the compartment.
    type: str
    required: true
  name:
    description: The name of the policy to return. By default, all policies of the compartment.
    type: str
  needed_permissions:
    description:
      - The permissions that the members of O(dynamic_group_id) need in O(compartment_id).
      - The module looks for them in all policies of the compartment and of those above it, whatever O(name) is.
      - It ignores statements with a condition on anything but C(request.permission), and statements that name a
        compartment by its path.
    type: list
    elements: str
  dynamic_group_id:
    description: The OCID of the dynamic group. Needed with O(needed_permissions), and only with them.
    type: str
  dynamic_group_name:
    description:
      - The name of the dynamic group O(dynamic_group_id), for statements that do not name it by its OCID.
      - If the group is not in the default identity domain, put the domain first, as in C(Domain/name).
    type: str
seealso:
  - module: cloudvip.ha.oci_policy
"""

EXAMPLES = r"""
- name: List the policies of a compartment
  cloudvip.ha.oci_policy_info:
    compartment_id: ocid1.compartment.oc1..cccc

- name: Find out what the nodes lack to move an address
  cloudvip.ha.oci_policy_info:
    compartment_id: ocid1.compartment.oc1..cccc
    dynamic_group_id: ocid1.dynamicgroup.oc1..dddd
    dynamic_group_name: cloudvip-vrouters
    needed_permissions: [PRIVATE_IP_READ, PRIVATE_IP_UPDATE, VNIC_READ, VNIC_ASSIGN, VNIC_UNASSIGN]
"""

RETURN = r"""
policies:
  description: The policies.
  returned: success
  type: list
  elements: dict
  contains:
    id:
      description: The OCID of the policy.
      type: str
    name:
      description: Its name.
      type: str
    description:
      description: Its description.
      type: str
    statements:
      description: Its statements.
      type: list
      elements: str
  sample:
    - id: ocid1.policy.oc1..eeee
      name: cloudvip-vrouters
      description: Managed by Ansible
      statements:
        - allow dynamic-group id ocid1.dynamicgroup.oc1..dddd to inspect vnics in tenancy
missing_permissions:
  description: The permissions from O(needed_permissions) that no policy grants, in the same order.
  returned: when O(needed_permissions) is set
  type: list
  elements: str
  sample: [VNIC_UNASSIGN]
"""

from collections.abc import Callable
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._cloud_errors import fail_on_error
from ..module_utils._oci import session
from ..module_utils._oci.errors import PlanError
from ..module_utils._oci.granted import missing
from ..module_utils._oci.iam_object import read
from ..module_utils._oci.permissions import PERMISSIONS
from ..module_utils._unexpected import run_module


def run(module: AnsibleModule, connect: Callable[[AnsibleModule], session.OciSession]) -> dict[str, Any]:
    """Return the compartment's policies and, if requested, the needed permissions that no policy grants."""
    params = module.params
    unknown = [p for p in params["needed_permissions"] or () if p not in PERMISSIONS]
    if unknown:
        known = ", ".join(sorted(PERMISSIONS))
        raise PlanError([f"needed_permissions: {p!r}: expected one of {known}" for p in unknown])
    identity = connect(module).identity
    found = read(identity.policies(params["compartment_id"]), params["name"])
    answer: dict[str, Any] = {"policies": [{"id": p.id, "name": p.name, **p.fields} for p in found]}
    if params["needed_permissions"] is not None:
        keys = ("compartment_id", "dynamic_group_id", "dynamic_group_name", "needed_permissions")
        answer["missing_permissions"] = missing(identity, *(params[key] for key in keys))
    return {"changed": False, **answer}


def main(connect: Callable[[AnsibleModule], session.OciSession] = session.connect) -> None:
    module = AnsibleModule(
        argument_spec=session.argument_spec(
            compartment_id={"type": "str", "required": True},
            name={"type": "str"},
            needed_permissions={"type": "list", "elements": "str"},
            dynamic_group_id={"type": "str"},
            dynamic_group_name={"type": "str"},
        ),
        required_together=[("needed_permissions", "dynamic_group_id")],
        required_by={"dynamic_group_name": ["dynamic_group_id"]},
        supports_check_mode=True,
    )
    with fail_on_error(module):
        module.exit_json(**run(module, connect))


if __name__ == "__main__":
    run_module(main)
