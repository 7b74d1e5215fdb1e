#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: openstack_address_pair_info
short_description: Read which addresses the ports of nodes in OpenStack may use
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Returns the ports of nodes with their allowed address pairs, in the form in which
    M(cloudvip.ha.openstack_address_pair) does.
extends_documentation_fragment: [cloudvip.ha.openstack, cloudvip.ha.openstack.ports, cloudvip.ha.attributes.info]
options:
  ports:
    description: The ports of the nodes.
    required: true
seealso:
  - module: cloudvip.ha.openstack_address_pair
"""

EXAMPLES = r"""
- name: See which addresses a node may use
  cloudvip.ha.openstack_address_pair_info:
    ports:
      - {instance_id: 5f0c6a52-3c3e-4b0c-9d0e-7e1b7a3c1a01, address: 192.0.2.11}
"""

RETURN = r"""
ports:
  description: The ports, by their ID.
  returned: success
  type: dict
  contains:
    instance_id:
      description: The UUID of the server.
      type: str
    addresses:
      description: The port's own addresses.
      type: list
      elements: str
    network_id:
      description: The ID of its network.
      type: str
    port_security:
      description: Whether the port may use only its own addresses and those of its pairs.
      type: bool
    pairs:
      description: The addresses and ranges of the port's pairs. If a pair has another MAC address, that follows after a
        space.
      type: list
      elements: str
  sample:
    3f1c2b7e-6f0a-4f57-9d4a-2f4bb1f7a640:
      instance_id: 5f0c6a52-3c3e-4b0c-9d0e-7e1b7a3c1a01
      addresses: [192.0.2.11]
      network_id: 1d1a7f3b-3a0e-4a55-8c1d-0f5a3f2b7c20
      port_security: true
      pairs: [192.0.2.50]
"""

from collections.abc import Callable

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._cloud_errors import fail_on_error
from ..module_utils._openstack import session
from ..module_utils._openstack.address_pair import result
from ..module_utils._openstack.neutron import Neutron
from ..module_utils._openstack.port import parse_nodes
from ..module_utils._unexpected import run_module


def main(connect: Callable[[AnsibleModule], Neutron] = session.connect) -> None:
    module = AnsibleModule(
        argument_spec=session.argument_spec(
            ports={"type": "list", "elements": "dict", "required": True, "options": session.NODE_PORT},
        ),
        supports_check_mode=True,
    )
    with fail_on_error(module):
        nodes = parse_nodes(module.params["ports"])
        found = connect(module).node_ports(nodes).find_each(nodes)
        module.exit_json(changed=False, ports={port.id: result(port) for port in found})


if __name__ == "__main__":
    run_module(main)
