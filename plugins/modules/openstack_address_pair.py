#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: openstack_address_pair
short_description: Permit nodes in OpenStack to use virtual addresses
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Neutron drops the packets that a port sends from an address that is not its own. An allowed address pair on the port
    is the exception for one more address.
  - Adds or removes a pair for each single address on the ports of the nodes, and leaves all other pairs as they are,
    also when others change the same port at the same moment.
  - Compares addresses in their canonical form. Does not update a port that already has all the pairs that it needs.
  - A port without port security may use every address. It needs no pairs, and can have none.
  - Reports every problem of every entry at once, before it changes anything.
extends_documentation_fragment: [cloudvip.ha.openstack, cloudvip.ha.attributes]
options:
  pairs:
    description: The addresses, each at most once.
    type: list
    elements: dict
    required: true
    suboptions:
      address:
        description: The IPv4 or IPv6 address.
        type: str
        required: true
      ports:
        description: The ports of the nodes that can have the address.
        type: list
        elements: dict
        required: true
        suboptions:
          instance_id: {description: The UUID of the server if it is known., type: str}
          address: {description: An own address of the server in the network., type: str, required: true}
          mac_address: {description: Its MAC address there. Only needed if several ports fit the address., type: str}
      state:
        description:
          - Whether the ports must have a pair for the address.
          - With V(absent), a port that does not exist any more is no problem.
        type: str
        choices: [present, absent]
        default: present
      label:
        description: The name of the entry in error messages. By default, the option's name and index.
        type: str
notes:
  - Only an administrator and members of the project that owns the network may change pairs. On an operator's network,
    the module fails before it changes anything, also in check mode, and shows the commands for the operator.
  - To test this permission, the module sends an update for a revision that the port never had, which Neutron cannot
    apply. If Neutron does not support revision checks, the module skips the test and fails at the real change.
  - Neutron permits 10 pairs on a port, unless the operator has changed C(max_allowed_address_pair).
seealso:
  - module: cloudvip.ha.openstack_address_pair_info
  - module: cloudvip.ha.openstack_vip
"""

EXAMPLES = r"""
- name: Permit two nodes to use an address
  cloudvip.ha.openstack_address_pair:
    cloud: production
    pairs:
      - address: 192.0.2.50
        ports:
          - {instance_id: 5f0c6a52-3c3e-4b0c-9d0e-7e1b7a3c1a01, address: 192.0.2.11}
          - {instance_id: 5f0c6a52-3c3e-4b0c-9d0e-7e1b7a3c1a02, address: 192.0.2.12}
"""

RETURN = r"""
ports:
  description: The ports of the nodes, by their ID.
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
    added:
      description: The requested addresses for which the port had no pair.
      type: list
      elements: str
    removed:
      description: The absent addresses for which the port had a pair.
      type: list
      elements: str
  sample:
    3f1c2b7e-6f0a-4f57-9d4a-2f4bb1f7a640:
      instance_id: 5f0c6a52-3c3e-4b0c-9d0e-7e1b7a3c1a01
      addresses: [192.0.2.11]
      network_id: 1d1a7f3b-3a0e-4a55-8c1d-0f5a3f2b7c20
      port_security: true
      pairs: [192.0.2.50]
      added: [192.0.2.50]
      removed: []
notices:
  description:
    - A text for each subnet of the present addresses that has a distributed router (DVR). Such a router does not notice
      when an address moves to another port.
  returned: success
  type: list
  elements: str
  sample: []
"""

from collections.abc import Callable, Sequence

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._cloud.steps import Plan, converge
from ..module_utils._cloud_errors import fail_on_error
from ..module_utils._openstack import session
from ..module_utils._openstack.address_pair import AddressPairRequest, merge, notices, parse, result, shown
from ..module_utils._openstack.neutron import Neutron
from ..module_utils._unexpected import run_module

_OPTIONS = {
    "address": {"type": "str", "required": True},
    "ports": {"type": "list", "elements": "dict", "required": True, "options": session.NODE_PORT},
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    "label": {"type": "str"},
}


def read(neutron: Neutron, requests: Sequence[AddressPairRequest]) -> Plan:
    """Read the nodes' Neutron ports, and plan the changes to their allowed address pairs. The result is by port ID."""
    nodes = neutron.node_ports(node for request in requests for node in request.nodes)
    ports = {request: nodes.find(request.nodes, missing_ok=request.state == "absent") for request in requests}
    plan = Plan(problems=nodes.problems)
    before = {}
    after = {}
    for port in {port.id: port for found in ports.values() for port in found}.values():
        requested = [request for request in requests if port in ports[request]]
        change = merge(port, *([r.address for r in requested if r.state == state] for state in ("present", "absent")))
        plan.steps += change.steps(neutron)
        plan.problems += change.obstacles(neutron)
        plan.result[port.id] = {**result(change.after), "added": change.added, "removed": change.removed}
        before[port.id] = shown(port)
        after[port.id] = shown(change.after)
    plan.diff = {"before": before, "after": after}
    return plan


def main(connect: Callable[[AnsibleModule], Neutron] = session.connect) -> None:
    module = AnsibleModule(
        argument_spec=session.argument_spec(
            pairs={"type": "list", "elements": "dict", "required": True, "options": _OPTIONS},
        ),
        supports_check_mode=True,
    )
    with fail_on_error(module):
        requests = parse(module.params["pairs"])
        neutron = connect(module)
        first, last, steps = converge(lambda: read(neutron, requests), neutron.retry, module.check_mode)
        done = {key: {k: port[k] for k in ("added", "removed")} for key, port in first.result.items()}
        routers = neutron.distributed_routers(port["network_id"] for port in last.result.values())
        module.exit_json(
            changed=bool(steps),
            diff=first.diff,
            ports={key: {**port, **done.get(key, {})} for key, port in last.result.items()},
            notices=notices([request.address for request in requests if request.state == "present"], routers),
        )


if __name__ == "__main__":
    run_module(main)
