#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: aws_instance_policy_info
short_description: Read the instance profiles and IAM policy of a cluster's nodes in AWS
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Returns the profiles of instances, and the policy that M(cloudvip.ha.aws_instance_policy) has put on their roles.
extends_documentation_fragment: [cloudvip.ha.aws, cloudvip.ha.aws.policy, cloudvip.ha.attributes.info]
"""

EXAMPLES = r"""
- name: Read the policy of a cluster
  cloudvip.ha.aws_instance_policy_info:
    name: cloudvip-web
    instances: [i-0a1b2c3d4e5f60011, i-0a1b2c3d4e5f60012]
"""

RETURN = r"""
profiles:
  description: The name of the profile of each instance that has one.
  returned: success
  type: dict
policies:
  description: The policy document, by the name of each role that has the policy.
  returned: success
  type: dict
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._aws import policy, session
from ..module_utils._cloud_errors import fail_on_error
from ..module_utils._unexpected import run_module


def main() -> None:
    options = {
        "name": {"type": "str", "required": True},
        "instances": {"type": "list", "elements": "str", "required": True},
    }
    module = AnsibleModule(argument_spec=session.argument_spec(**options), supports_check_mode=True)
    params = module.params
    with fail_on_error(module):
        aws = session.AwsSession(params)
        ids = params["instances"]
        session.require(ids, (each["InstanceId"] for each in aws.instances({"instance-id": ids})))
        snapshot = policy.read(aws, params["name"], ids)
        module.exit_json(changed=False, profiles=snapshot.profiles, policies=snapshot.policies)


if __name__ == "__main__":
    run_module(main)
