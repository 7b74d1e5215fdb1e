#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: openstack_vip_info
short_description: Read the virtual addresses of a cluster in OpenStack
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Returns the ports with which M(cloudvip.ha.openstack_vip) has reserved the addresses of a cluster, and their
    floating IPs.
extends_documentation_fragment: [cloudvip.ha.openstack, cloudvip.ha.attributes.info]
options:
  cluster:
    description: The name of the cluster, which must be in the project of the credentials.
    type: str
    required: true
seealso:
  - module: cloudvip.ha.openstack_vip
"""

EXAMPLES = r"""
- name: See which addresses a cluster has reserved
  cloudvip.ha.openstack_vip_info:
    cluster: web
"""

RETURN = r"""
vips:
  description: The ports, by address.
  returned: success
  type: dict
  contains:
    id:
      description: The ID of the port.
      type: str
    name:
      description: The name of the VIP in the cluster. V(null) if the port has no tag with it.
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
      description: The ID of its project.
      type: str
    tags:
      description: All its tags.
      type: list
      elements: str
    floating_ip:
      description: The address of its floating IP. V(null) if it has none.
      type: str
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
      floating_ip: 203.0.113.7
"""

from collections.abc import Callable

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._cloud_errors import fail_on_error
from ..module_utils._openstack import session
from ..module_utils._openstack.neutron import Neutron
from ..module_utils._openstack.ownership import marks
from ..module_utils._openstack.vip import main_address, result
from ..module_utils._unexpected import run_module


def main(connect: Callable[[AnsibleModule], Neutron] = session.connect) -> None:
    module = AnsibleModule(
        argument_spec=session.argument_spec(cluster={"type": "str", "required": True}), supports_check_mode=True
    )
    with fail_on_error(module):
        neutron = connect(module)
        # Filter by project: an administrator sees all projects, and another one may have a cluster of the same name.
        found = neutron.ports(tags=marks(module.params["cluster"])[0], project_id=neutron.project_id)
        # Skip ports without a fixed IP, because they reserve no VIP.
        ports = [port for port in found if port.addresses]
        subnets = {subnet.id: subnet for subnet in neutron.subnets(port.network_id for port in ports)}
        floating = neutron.floating_ips(port_id=[port.id for port in ports]) if ports else []
        public = {found.port_id: found.address for found in floating}
        vips = {}
        for port in ports:
            address = main_address(port, subnets)
            vips[address] = {**result(port, address, subnets), "floating_ip": public.get(port.id)}
        module.exit_json(changed=False, vips=vips)


if __name__ == "__main__":
    run_module(main)
