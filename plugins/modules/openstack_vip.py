#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The module `openstack_vip`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: openstack_vip
short_description: Reserve and remove the virtual addresses of a cluster in OpenStack
version_added: "0.2.0"
author: The cloudvip authors
description:
  - Reserves each address with a Neutron port that belongs to no device, so that no instance can get the address.
  - The port does not deliver packets. M(cloudvip.ha.openstack_address_pair) permits the nodes to use the address, and
    the node that has it announces it.
  - The ports have the tag C(cloudvip-cluster=) with O(cluster), and C(cloudvip-vip=) with O(vips[].name).
  - If a person has made a port for the address, the module uses it and adds the tags. The port must have no device ID
    and no device owner. The module then treats the port as its own, and deletes it with O(vips[].state=absent).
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
          - The ports of the nodes that can have the address. They tell the network.
          - Required with O(vips[].state=present).
        type: list
        elements: dict
        default: []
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
          - V(absent) deletes the port if it has the tag of O(cluster), and leaves every other port alone. If the port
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
- name: Reserve an address for two nodes, and give another one back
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

from ..module_utils._cloud_errors import CloudError, PlanError, reported
from ..module_utils._openstack import session
from ..module_utils._openstack.neutron import Neutron
from ..module_utils._openstack.ownership import marks
from ..module_utils._openstack.settle import settle
from ..module_utils._openstack.vip import Create, Delete, Place, Plan, Request, Update, locate, parse, plan

_OPTIONS = {
    "address": {"type": "str", "required": True},
    "ports": {"type": "list", "elements": "dict", "default": [], "options": session.NODE_PORT},
    "name": {"type": "str", "required": True},
    "display_name": {"type": "str"},
    "tags": {"type": "list", "elements": "str", "default": []},
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    "label": {"type": "str"},
}


def read(neutron: Neutron, cluster: str, requests: Sequence[Request]) -> Plan:
    """Read what there is and make a plan. Raises PlanError with all problems."""
    nodes = neutron.node_ports(node for request in requests for node in request.nodes)
    ports = {r.address: nodes.find(r.nodes, missing_ok=r.state == "absent") for r in requests}
    projects = {neutron.project_id, *(port.project_id for found in ports.values() for port in found)}
    # An administrator sees the ports of all projects, whose clusters may have the same name.
    own = [port for port in neutron.ports(tags=marks(cluster)[0]) if port.project_id in projects]
    subnets = neutron.subnets(port.network_id for found in (*ports.values(), own) for port in found)
    places: dict[str, Place] = {}
    problems = list(nodes.problems)
    for request in requests:
        if ports[request.address]:
            try:
                places[request.address] = locate(request, ports[request.address], subnets)
            except ValueError as error:
                problems += [f"{request}: {error}"] if request.state == "present" else []
    networks = {place.subnet.network_id for place in places.values()}
    current = [*own, *neutron.ports_at(networks, places)]
    return plan(requests, cluster, places, subnets, current, problems)


def check(neutron: Neutron, cluster: str, todo: Plan) -> None:
    """Refuse addresses that Neutron would not let us choose. Raises PlanError with the commands for an operator."""
    wanted = [action for action in todo.actions if isinstance(action, Create)]
    problems = []
    for subnet in {create.place.subnet.id: create.place.subnet for create in wanted}.values():
        try:
            neutron.check_creation(subnet)
        except CloudError as error:
            if error.status != 403:
                raise
            problems += [
                f"{create.request}: expected permission to choose an address in the network {subnet.network_id}: "
                f"{error.message}. On a network of another project, its operator can reserve the address: "
                f"{command(create, cluster)}"
                for create in wanted
                if create.place.subnet == subnet
            ]
    if problems:
        raise PlanError(problems)


def command(create: Create, cluster: str) -> str:
    """Return the command with which an operator makes the port."""
    subnet, request = create.place.subnet, create.request
    tags = " ".join(f"--tag {tag}" for tag in marks(cluster, request.name))
    return (
        f"openstack port create --project {create.place.project_id} --network {subnet.network_id} "
        f"--fixed-ip subnet={subnet.id},ip-address={request.address} --disable --no-security-group {tags} {create.name}"
    )


def apply(neutron: Neutron, cluster: str, todo: Plan, warn: Callable[[str], None]) -> None:
    """Carry out a plan. An error names its address."""
    for action in todo.actions:
        if isinstance(action, Create):
            create(neutron, cluster, action)
        elif isinstance(action, Update):
            if action.name is not None:
                neutron.update_port(action.port, name=action.name)
            if action.tags is not None:
                neutron.set_tags(action.port, action.tags)
        else:
            delete(neutron, action, warn)


def create(neutron: Neutron, cluster: str, wanted: Create) -> None:
    """Create a port. The next plan tags it, or the one that somebody else has just created."""
    request, subnet = wanted.request, wanted.place.subnet
    owner = neutron.owner_attributes(wanted.place.project_id)
    description = " ".join(marks(cluster, request.name))
    try:
        neutron.create_port(subnet, request.address, name=wanted.name, description=description, **owner)
    except CloudError as error:
        error.subject = str(request)
        if error.kind == "changed" and not neutron.ports_at([subnet.network_id], [request.address]):
            error.kind = "refused"
            error.way_out = "A port of another project has it, which is not visible here."
        raise


def delete(neutron: Neutron, unwanted: Delete, warn: Callable[[str], None]) -> None:
    """Delete a port. Its floating IPs stay, without a port."""
    floating = neutron.floating_ips(port_id=unwanted.port.id)
    neutron.delete_port(unwanted.port)
    for found in floating:
        warn(
            f"The floating IP {found.address} was on {', '.join(unwanted.port.addresses)} and is now unassigned. If "
            f"nobody needs it: openstack floating ip delete {found.id}"
        )


def main(connect: Callable[[AnsibleModule], Neutron] = session.connect) -> None:
    """Run the module."""
    module = AnsibleModule(
        argument_spec=session.argument_spec(
            cluster={"type": "str", "required": True},
            vips={"type": "list", "elements": "dict", "required": True, "options": _OPTIONS},
        ),
        supports_check_mode=True,
    )
    cluster = module.params["cluster"]
    with reported(module):
        requests = parse(module.params["vips"], cluster)
        neutron = connect(module)
        first, last = settle(
            lambda: read(neutron, cluster, requests),
            lambda todo: check(neutron, cluster, todo),
            lambda todo: apply(neutron, cluster, todo, module.warn),
            module.check_mode,
        )
        module.exit_json(
            changed=bool(first.actions),
            diff={"before": first.before, "after": first.after},
            vips=last.results,
            unlisted=last.unlisted,
        )


if __name__ == "__main__":
    main()
