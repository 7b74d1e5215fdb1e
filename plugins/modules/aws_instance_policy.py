#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: aws_instance_policy
short_description: Permit the nodes of a cluster in AWS to move its addresses
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Puts an inline policy on the role of each instance. It never replaces an instance profile.
  - Instances without a profile get a new profile and role, both named O(name). The module does not delete these if the
    role has been given another policy.
extends_documentation_fragment:
  [cloudvip.ha.aws, cloudvip.ha.aws.changes, cloudvip.ha.aws.policy, cloudvip.ha.attributes]
options:
  statements:
    description: The statements of the policy.
    type: list
    elements: dict
    default: []
  stoppable:
    description: Whether to refuse instances that fencing could not stop.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Let two instances see where addresses are
  cloudvip.ha.aws_instance_policy:
    name: cloudvip-web
    cluster: web
    instances: [i-0a1b2c3d4e5f60011, i-0a1b2c3d4e5f60012]
    statements:
      - {Effect: Allow, Action: ["ec2:DescribeNetworkInterfaces"], Resource: "*"}
"""

RETURN = r"""
roles:
  description: The names of the roles with the policy.
  returned: success
  type: list
leftovers:
  description: The objects that O(purge=true) would remove.
  returned: success
  type: list
  elements: str
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._aws import policy, session, steps, stops
from ..module_utils._aws.vpc import by_id
from ..module_utils._cloud.steps import Plan
from ..module_utils._unexpected import run_module


def main() -> None:
    module = AnsibleModule(
        argument_spec=session.argument_spec(
            **steps.OPTIONS,
            name={"type": "str", "required": True},
            instances={"type": "list", "elements": "str", "required": True},
            statements={"type": "list", "elements": "dict", "default": []},
            stoppable={"type": "bool", "default": False},
        ),
        supports_check_mode=True,
    )
    params = module.params

    def plan(aws: session.AwsSession) -> Plan:
        name = params["name"]
        ids = params["instances"]
        instances = by_id(aws.instances({"instance-id": ids}), "Instance")
        session.require(ids, instances)
        nodes = ids if params["state"] == "present" else []
        request = policy.InlinePolicyRequest(name, params["cluster"], nodes, params["statements"])
        planned = policy.plan_policy(aws, request, policy.read(aws, name, ids))
        if params["stoppable"]:
            for key, found in instances.items():
                for obstacle in stops.StopChecker(aws).obstacles(found):
                    planned.problems.append(f"{key}: expected an instance that fencing can stop; this one {obstacle}")
        return planned

    steps.run(module, plan)


if __name__ == "__main__":
    run_module(main)
