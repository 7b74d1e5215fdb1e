#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: aws_vip_info
short_description: Read the secondary addresses, routes and Elastic IPs of a cluster's VIPs in AWS
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Returns the objects that M(cloudvip.ha.aws_vip) has created for a cluster, and the interface that each points to.
extends_documentation_fragment: [cloudvip.ha.aws, cloudvip.ha.attributes.info]
options:
  cluster:
    description: The name of the cluster.
    type: str
    required: true
  interfaces:
    description: The IDs of the nodes' network interfaces.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: See where the VIPs are
  cloudvip.ha.aws_vip_info:
    cluster: web
    interfaces: [eni-0a1b2c3d4e5f60011, eni-0a1b2c3d4e5f60012]
"""

RETURN = r"""
vips:
  description: By address, C(subnet_id), C(interface), C(routes) with C(target), C(allocation_id) and C(public_ip).
  returned: success
  type: dict
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._aws import session, vips, vpc
from ..module_utils._cloud_errors import fail_on_error
from ..module_utils._unexpected import run_module


def main() -> None:
    options = {
        "cluster": {"type": "str", "required": True},
        "interfaces": {"type": "list", "elements": "str", "required": True},
    }
    module = AnsibleModule(argument_spec=session.argument_spec(**options), supports_check_mode=True)
    params = module.params
    with fail_on_error(module):
        snapshot = vpc.read(session.AwsSession(params), params["interfaces"])
        module.exit_json(changed=False, vips=vips.describe(params["cluster"], snapshot))


if __name__ == "__main__":
    run_module(main)
