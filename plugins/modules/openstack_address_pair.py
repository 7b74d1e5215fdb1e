#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The module `openstack_address_pair`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: openstack_address_pair
short_description: Permit nodes in OpenStack to use virtual addresses
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Neutron drops the packets that a port sends from an address that is not its own. An allowed address pair on the port
    is the exception for one more address.
  - Adds or removes a pair for each single address on the ports of the nodes, and leaves all other pairs as they are,
    also when others change the same port at the same moment.
  - Treats every way to write an address alike. A port with all pairs that it needs is not written to.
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
          instance_id:
            description: The UUID of the server. If it is empty, the port is found by the address alone.
            type: str
          address:
            description: An own address of the server in the network.
            type: str
            required: true
          mac_address:
            description:
              - The MAC address of the server in the network.
              - Only needed if the address alone fits several ports, as where networks have the same range.
            type: str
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
  - To find that out, the module sends a change that Neutron cannot carry out, because it is for a revision that the
    port never had. Where Neutron does not compare revisions, the module does not try, and only fails when it makes the
    change.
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
      description: The addresses and ranges of its pairs. A pair for another MAC address has that behind a space.
      type: list
      elements: str
    added:
      description: The requested addresses for which it had no pair.
      type: list
      elements: str
    removed:
      description: The absent addresses for which it had a pair.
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

from ..module_utils._cloud_errors import CloudError, PlanError, reported
from ..module_utils._openstack import session
from ..module_utils._openstack.address_pair import Change, Plan, Request, notices, parse, plan
from ..module_utils._openstack.neutron import Neutron
from ..module_utils._openstack.settle import settle

_OPTIONS = {
    "address": {"type": "str", "required": True},
    "ports": {"type": "list", "elements": "dict", "required": True, "options": session.NODE_PORT},
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    "label": {"type": "str"},
}


def read(neutron: Neutron, requests: Sequence[Request]) -> Plan:
    """Read the ports of the nodes and make a plan. Raises PlanError with all problems."""
    nodes = neutron.node_ports(node for request in requests for node in request.nodes)
    ports = {r.address: nodes.find(r.nodes, missing_ok=r.state == "absent") for r in requests}
    if nodes.problems:
        raise PlanError(nodes.problems)
    return plan(requests, ports)


def check(neutron: Neutron, todo: Plan) -> None:
    """Refuse what Neutron would not let us change. Raises PlanError with the commands for an operator."""
    problems = []
    for change in todo.actions:
        try:
            neutron.check_pairs(change.port, change.pairs)
        except CloudError as error:
            if error.status == 403:
                problems.append(
                    f"{change.port}: expected permission to change its allowed address pairs: {error.message}. On a "
                    f"network of another project, its operator can do it: {'; '.join(commands(change))}"
                )
            elif error.code == "AllowedAddressPairExhausted":
                problems.append(
                    f"{change.port}: expected room for {', '.join(change.added)} among its allowed address pairs: "
                    f"{error.message} It has {len(change.port.pairs)}: "
                    f"{', '.join(todo.before[change.port.id])}. Remove those that nobody needs, or have the operator "
                    "raise max_allowed_address_pair in neutron.conf"
                )
            else:
                error.subject = str(change.port)
                raise
    if problems:
        raise PlanError(problems)


def commands(change: Change) -> list[str]:
    """Return the commands with which an operator makes a change."""
    port = change.port
    pairs = "".join(f" --allowed-address ip-address={address}" for address in change.added)
    unwanted = [pair for pair in port.pairs if pair not in change.pairs]
    old = "".join(f" --allowed-address ip-address={ip},mac-address={mac}" for ip, mac in unwanted)
    return [f"openstack port set{pairs} {port.id}"] * bool(pairs) + [f"openstack port unset{old} {port.id}"] * bool(old)


def apply(neutron: Neutron, todo: Plan) -> None:
    """Carry out a plan. An error names its port."""
    for change in todo.actions:
        try:
            neutron.set_pairs(change.port, change.pairs)
        except CloudError as error:
            error.subject = str(change.port)
            raise


def main(connect: Callable[[AnsibleModule], Neutron] = session.connect) -> None:
    """Run the module."""
    module = AnsibleModule(
        argument_spec=session.argument_spec(
            pairs={"type": "list", "elements": "dict", "required": True, "options": _OPTIONS},
        ),
        supports_check_mode=True,
    )
    with reported(module):
        requests = parse(module.params["pairs"])
        neutron = connect(module)
        first, last = settle(
            lambda: read(neutron, requests),
            lambda todo: check(neutron, todo),
            lambda todo: apply(neutron, todo),
            module.check_mode,
        )
        done = {key: {k: port[k] for k in ("added", "removed")} for key, port in first.results.items()}
        routers = neutron.distributed_routers(port["network_id"] for port in last.results.values())
        module.exit_json(
            changed=bool(first.actions),
            diff={"before": first.before, "after": first.after},
            ports={key: {**port, **done.get(key, {})} for key, port in last.results.items()},
            notices=notices(requests, routers),
        )


if __name__ == "__main__":
    main()
