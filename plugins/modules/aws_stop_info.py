#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The module `aws_stop_info`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: aws_stop_info
short_description: Read what a stop would do to instances in AWS (internal)
version_added: "0.3.0"
author: The cloudvip authors
description:
  - Internal to the collection. It may change in any release.
extends_documentation_fragment: [cloudvip.ha.aws, cloudvip.ha.attributes.info]
options:
  instances:
    description: The IDs of the instances.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: See what fencing would do
  cloudvip.ha.aws_stop_info:
    instances: [i-0a1b2c3d4e5f60011, i-0a1b2c3d4e5f60012]
"""

RETURN = r"""
stops:
  description:
    - For each instance, its C(type), the number of its C(interfaces), and the C(obstacles) to a stop.
    - C(instance_store) says whether it has disks that a stop erases.
    - C(lost_address) is the public address that a stop releases, and C(needs_address) whether it reaches EC2 by that.
    - C(second_elastic_ip) says whether a secondary address has an Elastic IP.
    - C(disk_keys) are the keys in KMS for which whoever starts it has to create a grant.
  returned: success
  type: dict
denied:
  description: The actions that the controller is not permitted. The result lacks what they would have told.
  returned: success
  type: list
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._aws import session, stops
from ..module_utils._cloud_errors import reported


def main() -> None:
    """Run the module."""
    options = {"instances": {"type": "list", "elements": "str", "required": True}}
    module = AnsibleModule(argument_spec=session.argument_spec(**options), supports_check_mode=True)
    with reported(module):
        reader = stops.Reader(session.Aws(module.params))
        module.exit_json(changed=False, stops=reader.stops(module.params["instances"]), denied=sorted(reader.denied))


if __name__ == "__main__":
    main()
