#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: aws_security_group_info
short_description: Read a security group in AWS
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Returns a group as M(cloudvip.ha.aws_security_group) does.
extends_documentation_fragment: [cloudvip.ha.aws, cloudvip.ha.attributes.info]
options:
  name:
    description: The name of the group.
    type: str
    required: true
  interfaces:
    description: The IDs of network interfaces in the group's VPC.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: Read the group of a cluster
  cloudvip.ha.aws_security_group_info:
    name: cloudvip-web
    interfaces: [eni-0a1b2c3d4e5f60011, eni-0a1b2c3d4e5f60012]
"""

RETURN = r"""
security_group:
  description: The group's C(id), C(rules) and C(interfaces). V(null) if the group does not exist.
  returned: success
  type: dict
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._aws import security_group, session
from ..module_utils._cloud_errors import fail_on_error
from ..module_utils._unexpected import run_module


def main() -> None:
    options = {
        "name": {"type": "str", "required": True},
        "interfaces": {"type": "list", "elements": "str", "required": True},
    }
    module = AnsibleModule(argument_spec=session.argument_spec(**options), supports_check_mode=True)
    params = module.params
    with fail_on_error(module):
        groups = security_group.AwsSecurityGroups.for_interfaces(
            session.AwsSession(params), params["name"], params["interfaces"]
        )
        module.exit_json(changed=False, security_group=groups.describe())


if __name__ == "__main__":
    run_module(main)
