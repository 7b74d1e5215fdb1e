#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

DOCUMENTATION = r"""
module: neighbour_info
short_description: Find out whether other devices in a network have an address
version_added: "0.1.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Sends ARP requests, or neighbour solicitations for IPv6, on each interface whose subnet contains the address.
  - The requests come from the interface's own address, never from a VIP, so they do not redirect any traffic.
  - Needs root.
extends_documentation_fragment: cloudvip.ha.attributes.info
options:
  addresses:
    description: The addresses to look for.
    type: list
    elements: str
    required: true
  interfaces:
    description: For each address that is in no subnet of the node, the name of the interface on which to send the
      requests.
    type: dict
    default: {}
    version_added: "0.2.0"
  expected:
    description: MAC addresses of devices that may have the addresses, such as the nodes of the cluster.
    type: list
    elements: str
    default: []
  seconds:
    description: How long to wait for answers.
    type: float
    default: 1.0
"""

EXAMPLES = r"""
- name: Find out whether something has the address already
  cloudvip.ha.neighbour_info:
    addresses: [192.0.2.50]
  register: neighbours
"""

RETURN = r"""
strangers:
  description: For each address that an unexpected device has, the MAC addresses that answer for it.
  returned: success
  type: dict
  sample: {192.0.2.50: ["02:00:17:aa:bb:cc"]}
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._network import host, l2, neighbours
from ..module_utils._unexpected import run_module


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "addresses": {"type": "list", "elements": "str", "required": True},
            "interfaces": {"type": "dict", "default": {}},
            "expected": {"type": "list", "elements": "str", "default": []},
            "seconds": {"type": "float", "default": 1.0},
        },
        supports_check_mode=True,
    )
    try:
        targets = l2.probe_targets(module.params["addresses"], interfaces=module.params["interfaces"])
    except host.NodeError as error:
        module.fail_json(msg=str(error))
        return
    replies = neighbours.find_owners([neighbours.AddressProbe(*target) for target in targets], module.params["seconds"])
    expected = {mac.lower() for mac in module.params["expected"]}
    foreign = {address: sorted(found.answering - expected) for address, found in replies.items()}
    module.exit_json(changed=False, strangers={address: macs for address, macs in foreign.items() if macs})


if __name__ == "__main__":
    run_module(main)
