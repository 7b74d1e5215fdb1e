#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: oci_dynamic_group_info
short_description: Read the dynamic groups of an identity domain in OCI
version_added: "0.1.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Returns the dynamic groups of an identity domain, or one of them, in the form in which
    M(cloudvip.ha.oci_dynamic_group) does.
extends_documentation_fragment: [cloudvip.ha.oci, cloudvip.ha.attributes.info]
options:
  name:
    description: The name of the group to return. Without it, all are returned.
    type: str
  compartment_id:
    description:
      - The OCID of the compartment that contains the identity domain.
      - By default, the tenancy of the profile or of the instance, which always contains the default domain.
    type: str
  domain:
    description: The name of the identity domain, if not C(Default).
    type: str
seealso:
  - module: cloudvip.ha.oci_dynamic_group
"""

EXAMPLES = r"""
- name: Look up the group of a cluster
  cloudvip.ha.oci_dynamic_group_info:
    name: cloudvip-vrouters

- name: List the groups of another identity domain
  cloudvip.ha.oci_dynamic_group_info:
    domain: OracleIdentityCloudService
"""

RETURN = r"""
dynamic_groups:
  description: The groups.
  returned: success
  type: list
  elements: dict
  contains:
    id:
      description: The OCID of the group.
      type: str
    name:
      description: Its name.
      type: str
    description:
      description: Its description.
      type: str
    matching_rule:
      description: Its matching rule.
      type: str
    domain:
      description: The name of its identity domain.
      type: str
  sample:
    - id: ocid1.dynamicgroup.oc1..dddd
      name: cloudvip-vrouters
      description: The nodes of the cluster vrouters
      matching_rule: ANY {instance.id = 'ocid1.instance.oc1.iad.aaaa', instance.id = 'ocid1.instance.oc1.iad.bbbb'}
      domain: Default
"""

from collections.abc import Callable
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._cloud_errors import fail_on_error
from ..module_utils._oci import session
from ..module_utils._oci.dynamic_group import DynamicGroup
from ..module_utils._oci.iam_object import read
from ..module_utils._oci.item import is_known
from ..module_utils._unexpected import run_module


def shown(group: DynamicGroup) -> dict[str, Any]:
    """Return a dynamic group as an entry of the module's result, with None for fields that OCI has omitted."""
    fields = {key: getattr(group, key) for key in ("id", "name", "description", "matching_rule", "domain")}
    return {key: value if is_known(value) else None for key, value in fields.items()}


def main(connect: Callable[[AnsibleModule], session.OciSession] = session.connect) -> None:
    module = AnsibleModule(
        argument_spec=session.argument_spec(
            name={"type": "str"},
            compartment_id={"type": "str"},
            domain={"type": "str"},
        ),
        supports_check_mode=True,
    )
    params = module.params
    with fail_on_error(module):
        cloud = connect(module)
        store = cloud.identity.dynamic_groups(params["compartment_id"] or cloud.tenancy_id, params["domain"])
        module.exit_json(changed=False, dynamic_groups=[shown(group) for group in read(store, params["name"])])


if __name__ == "__main__":
    run_module(main)
