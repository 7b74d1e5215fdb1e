#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: openstack_floating_ip
short_description: Give virtual addresses in OpenStack a floating IP
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Assigns a floating IP to the port of a VIP, so that the address is reachable from outside, whichever node has it.
  - A floating IP that the VIP already has stays, whoever has assigned it. Otherwise, the module uses the unassigned one
    with the tags C(cloudvip-cluster=) with O(cluster) and C(cloudvip-vip=) with O(floating_ips[].name), or creates one
    with these tags.
  - When a VIP gets another name, its floating IP stays and gets the new name as its tag.
  - To give a VIP a floating IP that you already have, set these two tags on it. The module never deletes such a
    floating IP, and restores its original tags when the VIP no longer uses it.
  - Reports every problem of every entry at once, before it changes anything.
extends_documentation_fragment: [cloudvip.ha.openstack, cloudvip.ha.openstack.ports, cloudvip.ha.attributes]
options:
  cluster:
    description: The name of the cluster that uses the addresses.
    type: str
    required: true
  network:
    description:
      - The name or the ID of the external network of new floating IPs.
      - By default, the network to which the router of the VIP's subnet leads. If no router is visible, as on an
        operator's network, it is the only external network.
    type: str
  ports:
    description:
      - Ports of the cluster's nodes. The floating IPs are in their project.
      - Without this option, they are in the project of the credentials, which for an administrator differs from the
        nodes' project.
    default: []
  floating_ips:
    description: The floating IPs, at most one for each VIP.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: The name of the VIP in the cluster.
        type: str
        required: true
      address:
        description:
          - The address of the VIP.
          - Without O(floating_ips[].port_id), the module finds the cluster's floating IP of the VIP by it.
        type: str
      port_id:
        description:
          - The ID of the VIP's port, as M(cloudvip.ha.openstack_vip) returns it.
          - Required with O(floating_ips[].state=present). In check mode it may be V(null), because the port may not
            exist yet.
        type: str
      subnet_id:
        description:
          - The ID of the subnet of the VIP, as M(cloudvip.ha.openstack_vip) returns it.
          - With it, the module can find the external network even in check mode, before the port exists.
        type: str
      state:
        description:
          - Whether the VIP must have a floating IP.
          - V(absent) deletes the cluster's floating IP that is assigned to the VIP, and unassigned ones with the tags
            of the VIP. It only unassigns one that a person has made, and leaves those of other VIPs alone.
          - V(absent) fails if somebody else has assigned a floating IP to O(floating_ips[].port_id), because the VIP
            would stay public.
        type: str
        choices: [present, absent]
        default: present
      label:
        description: The name of the entry in error messages. By default, the option's name and index.
        type: str
seealso:
  - module: cloudvip.ha.openstack_vip
"""

EXAMPLES = r"""
- name: Give an address of a cluster a floating IP
  cloudvip.ha.openstack_floating_ip:
    cloud: production
    cluster: web
    floating_ips:
      - name: shop
        port_id: 9d3bb4bd-7e57-4b0d-8a3b-6a1e5c8c5c10
        subnet_id: 7b0f2f0a-95a1-4f0e-b5a4-52c1c5d1a930

- name: Delete the floating IP
  cloudvip.ha.openstack_floating_ip:
    cloud: production
    cluster: web
    floating_ips:
      - name: shop
        address: 192.0.2.50
        state: absent
"""

RETURN = r"""
floating_ips:
  description: The floating IPs with O(floating_ips[].state=present), by O(floating_ips[].name).
  returned: success
  type: dict
  contains:
    id:
      description: The ID of the floating IP. V(null) in check mode for one that would be created.
      type: str
    address:
      description: The address. V(null) in check mode for one that would be created.
      type: str
    port_id:
      description: The ID of the VIP's port. V(null) in check mode if that is yet to be created.
      type: str
    network_id:
      description: The ID of its external network. V(null) in check mode if it is not known yet.
      type: str
    tags:
      description: All its tags.
      type: list
      elements: str
  sample:
    shop:
      id: 8a2d6c1f-94ad-4a3e-8f2b-4b3d1a9c0e60
      address: 203.0.113.7
      port_id: 9d3bb4bd-7e57-4b0d-8a3b-6a1e5c8c5c10
      network_id: 4e5f6a7b-1c2d-4e3f-8a9b-0c1d2e3f4a70
      tags: [cloudvip-cluster=web, cloudvip-vip=shop]
"""

from collections.abc import Callable, Sequence
from dataclasses import replace

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._cloud.steps import Plan, converge
from ..module_utils._cloud_errors import fail_on_error
from ..module_utils._openstack import session
from ..module_utils._openstack.floating_ip import FloatingIpRequest, FloatingIps, parse
from ..module_utils._openstack.neutron import Neutron
from ..module_utils._openstack.ownership import marks
from ..module_utils._openstack.port import parse_nodes
from ..module_utils._unexpected import run_module

_OPTIONS = {
    "name": {"type": "str", "required": True},
    "address": {"type": "str"},
    "port_id": {"type": "str"},
    "subnet_id": {"type": "str"},
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    "label": {"type": "str"},
}


def read(
    neutron: Neutron, cluster: str, requests: Sequence[FloatingIpRequest], project_id: str, network: str | None
) -> Plan:
    """Read the cluster's floating IPs from Neutron, and plan the requested changes."""
    if any(request.address and not request.port_id for request in requests):
        own = neutron.floating_ips(tags=marks(cluster)[0], project_id=project_id)
        ports = {found.vip_address: found.port_id for found in own}
        requests = [replace(request, port_id=request.port_id or ports.get(request.address)) for request in requests]
    floating = FloatingIps(neutron, cluster, requests, project_id, network)
    plan = floating.plan()
    plan.diff, plan.result = {"before": floating.before, "after": plan.result}, {"floating_ips": plan.result}
    return plan


def main(connect: Callable[[AnsibleModule], Neutron] = session.connect) -> None:
    module = AnsibleModule(
        argument_spec=session.argument_spec(
            cluster={"type": "str", "required": True},
            network={"type": "str"},
            ports={"type": "list", "elements": "dict", "default": [], "options": session.NODE_PORT},
            floating_ips={"type": "list", "elements": "dict", "required": True, "options": _OPTIONS},
        ),
        supports_check_mode=True,
    )
    cluster = module.params["cluster"]
    network = module.params["network"]
    with fail_on_error(module):
        requests = parse(module.params["floating_ips"], predict=module.check_mode)
        nodes = parse_nodes(module.params["ports"])
        neutron = connect(module)
        project = neutron.node_ports(nodes).find_each(nodes)[0].project_id if nodes else neutron.project_id
        converged = converge(
            lambda: read(neutron, cluster, requests, project, network), neutron.retry, module.check_mode
        )
        session.finish(module, converged)


if __name__ == "__main__":
    run_module(main)
