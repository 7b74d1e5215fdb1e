#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: aws_assumptions
short_description: Test the assumptions that cloudvip makes about the EC2 API
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Creates a secondary address or a route for an unused address, moves it from one node to another, and deletes it
    again. Does nothing in check mode.
extends_documentation_fragment: [cloudvip.ha.aws, cloudvip.ha.attributes.info]
options:
  address:
    description: A free address in the subnet of both interfaces, or one outside of the VPC's ranges.
    type: str
    required: true
  interfaces:
    description: The IDs of two network interfaces.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: Try the API
  cloudvip.ha.aws_assumptions:
    address: 192.0.2.99
    interfaces: [eni-0a1b2c3d4e5f60011, eni-0a1b2c3d4e5f60012]
"""

RETURN = r"""
facts:
  description: For each assumption, whether it holds.
  returned: success
  type: dict
move_ms:
  description: The duration of the API call that moved the address, in milliseconds.
  returned: success
  type: int
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._aws import assumptions, session
from ..module_utils._cloud_errors import fail_on_error
from ..module_utils._unexpected import run_module


def main() -> None:
    options = {
        "address": {"type": "str", "required": True},
        "interfaces": {"type": "list", "elements": "str", "required": True},
    }
    module = AnsibleModule(argument_spec=session.argument_spec(**options), supports_check_mode=True)
    params = module.params
    with fail_on_error(module):
        if len(params["interfaces"]) != 2:
            module.fail_json(msg="interfaces: expected the network interfaces of two nodes")
        trial = assumptions.AssumptionProbe(session.AwsSession(params), params["interfaces"], params["address"])
        if not module.check_mode:
            trial.run()
        module.exit_json(changed=False, facts=trial.facts, move_ms=trial.move_ms)


if __name__ == "__main__":
    run_module(main)
