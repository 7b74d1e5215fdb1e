#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: openstack_vip
short_description: Reserve and remove the virtual addresses of a cluster in OpenStack
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Reserves each address with a Neutron port that belongs to no device, so that no instance can get the address.
  - The port does not deliver packets. M(cloudvip.ha.openstack_address_pair) permits the nodes to use the address, and
    the node that has it announces it.
  - The ports have the tag C(cloudvip-cluster=) with O(cluster), and C(cloudvip-vip=) with O(vips[].name).
  - If a user has created a port for the address, the module uses it and adds the tags. The port must have no device ID
    and no device owner. It is never deleted; O(vips[].state=absent) restores its name and its tags.
  - Fails and changes nothing if an address is in use by something else or by another cluster, if it is the address of
    the subnet's gateway, or if it cannot be given to a port.
  - Reports every problem of every entry at once, before it changes anything.
extends_documentation_fragment: [cloudvip.ha.openstack, cloudvip.ha.attributes]
options:
  cluster:
    description: The name of the cluster that uses the addresses.
    type: str
    required: true
  vips:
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
        description:
          - The ports of the nodes that can have the address. They determine the network.
          - Required with O(vips[].state=present).
        type: list
        elements: dict
        default: []
        suboptions:
          instance_id: {description: The UUID of the server if it is known., type: str}
          address: {description: An own address of the server in the network., type: str, required: true}
          mac_address: {description: Its MAC address there. Only needed if several ports fit the address., type: str}
      name:
        description: The name of the VIP in the cluster.
        type: str
        required: true
      display_name:
        description:
          - The name of the port. By default, an existing port keeps its name, and a new one gets O(cluster) and
            O(vips[].name) with a hyphen between them.
          - The module never looks for a port by this name, because names are not unique in OpenStack.
        type: str
      tags:
        description: More tags for the port. It keeps its other tags.
        type: list
        elements: str
        default: []
      state:
        description:
          - Whether the address must be reserved.
          - V(absent) deletes the port if it was made for O(cluster), and is not attached to anything. If the port
            has a floating IP, the module warns that this one is now unassigned.
        type: str
        choices: [present, absent]
        default: present
      label:
        description: The name of the entry in error messages. By default, the option's name and index.
        type: str
notes:
  - Only an administrator and members of the project that owns the network may choose an address. On an operator's
    network, the module fails before it changes anything, and shows the command with which the operator can reserve the
    address.
  - In an IPv6 subnet with automatic addresses (SLAAC), Neutron can reserve no address, and gives no port a chosen one.
    The module then makes no port.
seealso:
  - module: cloudvip.ha.openstack_address_pair
  - module: cloudvip.ha.openstack_floating_ip
  - module: cloudvip.ha.openstack_vip_info
"""

EXAMPLES = r"""
- name: Reserve an address for two nodes, and release another one
  cloudvip.ha.openstack_vip:
    cloud: production
    cluster: web
    vips:
      - name: shop
        address: 192.0.2.50
        ports:
          - {instance_id: 5f0c6a52-3c3e-4b0c-9d0e-7e1b7a3c1a01, address: 192.0.2.11}
          - {instance_id: 5f0c6a52-3c3e-4b0c-9d0e-7e1b7a3c1a02, address: 192.0.2.12}
      - name: old
        address: 192.0.2.51
        state: absent
"""

RETURN = r"""
vips:
  description: The ports with O(vips[].state=present), by address.
  returned: success
  type: dict
  contains:
    id:
      description:
        - The ID of the port. V(null) in check mode for one that would be created.
        - Always V(null) in an IPv6 subnet with automatic addresses, where there is no port.
      type: str
    name:
      description: The name of the VIP in the cluster.
      type: str
    display_name:
      description: The name of the port.
      type: str
    network_id:
      description: The ID of its network.
      type: str
    subnet_id:
      description: The ID of its subnet.
      type: str
    cidr:
      description: The range of its subnet.
      type: str
    project_id:
      description: The ID of its project, which is that of the nodes' ports.
      type: str
    tags:
      description: All its tags.
      type: list
      elements: str
  sample:
    192.0.2.50:
      id: 9d3bb4bd-7e57-4b0d-8a3b-6a1e5c8c5c10
      name: shop
      display_name: web-shop
      network_id: 1d1a7f3b-3a0e-4a55-8c1d-0f5a3f2b7c20
      subnet_id: 7b0f2f0a-95a1-4f0e-b5a4-52c1c5d1a930
      cidr: 192.0.2.0/24
      project_id: 0b7e2c9d7a7f4e0f8d5f6a3b2c1d0e4f
      tags: [cloudvip-cluster=web, cloudvip-vip=shop]
unlisted:
  description:
    - The ports, by address, that have the tag of O(cluster), and are not in O(vips). They have the keys of RV(vips).
  returned: success
  type: dict
  sample: {}
"""

from collections.abc import Callable, Sequence

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._cloud.steps import Plan, converge
from ..module_utils._cloud_errors import fail_on_error
from ..module_utils._openstack import session
from ..module_utils._openstack.neutron import Neutron
from ..module_utils._openstack.ownership import marks
from ..module_utils._openstack.vip import Reservations, VipPortRequest, device, main_address, parse, result
from ..module_utils._unexpected import run_module

_OPTIONS = {
    "address": {"type": "str", "required": True},
    "ports": {"type": "list", "elements": "dict", "default": [], "options": session.NODE_PORT},
    "name": {"type": "str", "required": True},
    "display_name": {"type": "str"},
    "tags": {"type": "list", "elements": "str", "default": []},
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    "label": {"type": "str"},
}


def read(neutron: Neutron, cluster: str, requests: Sequence[VipPortRequest]) -> Plan:
    """Read the cluster's VIP ports from Neutron, and plan which to create, update and delete."""
    nodes = neutron.node_ports(node for request in requests for node in request.nodes)
    # Filter by project: an administrator sees all projects, and another one may have a cluster of the same name.
    projects = {port.project_id for r in requests for port in nodes.find(r.nodes, missing_ok=True)}
    own = neutron.ports(tags=marks(cluster)[0], project_id=sorted({neutron.project_id, *projects}))
    reserved = Reservations(neutron, cluster, requests, nodes, own)
    plan = reserved.plan()
    for port in (reserved.found.get(request.address) for request in requests if request.state == "absent"):
        if port and reserved.plan_removal(plan, port):
            plan.notes += [
                f"The floating IP {found.address} was on {', '.join(port.addresses)} and is now unassigned. "
                f"It stays in the project, as {found.id}"
                for found in neutron.floating_ips(port_id=port.id)
            ]
    plan.diff = {
        "before": {a: {"display_name": p.name, "tags": sorted(p.tags)} for a, p in reserved.found.items()},
        "after": {a: {key: vip[key] for key in ("display_name", "tags")} for a, vip in plan.result.items()},
    }
    unlisted = {main_address(p, reserved.subnets): p for p in reserved.unlisted if p.addresses and not device(p)}
    plan.result = {"vips": plan.result, "unlisted": {a: result(p, a, reserved.subnets) for a, p in unlisted.items()}}
    return plan


def main(connect: Callable[[AnsibleModule], Neutron] = session.connect) -> None:
    module = AnsibleModule(
        argument_spec=session.argument_spec(
            cluster={"type": "str", "required": True},
            vips={"type": "list", "elements": "dict", "required": True, "options": _OPTIONS},
        ),
        supports_check_mode=True,
    )
    with fail_on_error(module):
        requests = parse(module.params["vips"])
        neutron = connect(module)
        converged = converge(
            lambda: read(neutron, module.params["cluster"], requests), neutron.retry, module.check_mode
        )
        session.finish(module, converged)


if __name__ == "__main__":
    run_module(main)
