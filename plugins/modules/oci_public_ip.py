#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: oci_public_ip
short_description: Manage the reserved public IPs of private IPs in OCI
version_added: "0.1.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Gives reserved public IPs to private IPs, or deletes them.
  - A public IP belongs to the private IP's object, and follows when that moves to another VNIC.
  - If a private IP already has a reserved public IP, it keeps it. Otherwise the module assigns an unassigned one with
    the given name, or creates one.
  - Waits until the cloud has assigned the public IP, and fails if it does not.
  - Reports every problem of every entry at once, before it changes anything.
extends_documentation_fragment: [cloudvip.ha.oci, cloudvip.ha.attributes]
options:
  compartment_id:
    description: The OCID of the compartment of the public IPs.
    type: str
    required: true
  public_ips:
    description: The public IPs, each at most once.
    type: list
    elements: dict
    required: true
    suboptions:
      display_name:
        description: The name of the public IP. The module finds an unassigned one by it.
        type: str
        required: true
      private_ip_id:
        description:
          - The OCID of the private IP, as M(cloudvip.ha.oci_private_ip) returns it.
          - Required with O(public_ips[].state=present). In check mode it may be V(null), because the private IP may
            not exist yet.
        type: str
      state:
        description:
          - Whether the public IP must exist.
          - V(absent) unassigns and deletes the public IP of O(public_ips[].private_ip_id), and fails if that has
            another name. Without a private IP, it deletes the public IP with this name if it is unassigned.
        type: str
        choices: [present, absent]
        default: present
      subnet_id:
        description:
          - The OCID of the subnet of the private IP. With it, the module can check, even in check mode, whether the
            subnet prohibits public IPs before it changes anything.
        type: str
      tags:
        description: Free-form tags to set. The public IP keeps its other tags.
        type: dict
      label:
        description: The name of the entry in error messages. By default, the option's name and index.
        type: str
notes:
  - A region has 50 reserved public IPs for a tenancy, unless Oracle has raised the limit.
seealso:
  - module: cloudvip.ha.oci_private_ip
  - module: cloudvip.ha.oci_public_ip_info
"""

EXAMPLES = r"""
- name: Give an address of a cluster a public IP
  cloudvip.ha.oci_public_ip:
    compartment_id: ocid1.compartment.oc1..cccc
    public_ips:
      - display_name: web
        private_ip_id: ocid1.privateip.oc1.iad.ffff

- name: Delete a public IP
  cloudvip.ha.oci_public_ip:
    compartment_id: ocid1.compartment.oc1..cccc
    public_ips:
      - display_name: web
        state: absent
"""

RETURN = r"""
public_ips:
  description: The public IPs with O(public_ips[].state=present), by O(public_ips[].display_name).
  returned: success
  type: dict
  contains:
    id:
      description: The OCID of the public IP. V(null) in check mode for one that would be created.
      type: str
    address:
      description: The address. V(null) in check mode for one that would be created.
      type: str
    private_ip_id:
      description: The OCID of the private IP. V(null) in check mode where that is yet to be created.
      type: str
    display_name:
      description: Its name.
      type: str
    tags:
      description: Its free-form tags.
      type: dict
  sample:
    web:
      id: ocid1.publicip.oc1.iad.pppp
      address: 203.0.113.7
      private_ip_id: ocid1.privateip.oc1.iad.ffff
      display_name: web
      tags: {}
"""

from collections.abc import Callable

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._cloud.steps import Plan, converge
from ..module_utils._cloud_errors import fail_on_error
from ..module_utils._oci import session
from ..module_utils._oci.public_ip import parse, plan
from ..module_utils._unexpected import run_module

_OPTIONS = {
    "display_name": {"type": "str", "required": True},
    "private_ip_id": {"type": "str"},
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    "subnet_id": {"type": "str"},
    "tags": {"type": "dict"},
    "label": {"type": "str"},
}


def main(connect: Callable[[AnsibleModule], session.OciSession] = session.connect) -> None:
    module = AnsibleModule(
        argument_spec=session.argument_spec(
            compartment_id={"type": "str", "required": True},
            public_ips={"type": "list", "elements": "dict", "required": True, "options": _OPTIONS},
        ),
        supports_check_mode=True,
    )
    compartment_id = module.params["compartment_id"]
    with fail_on_error(module):
        requests = parse(module.params["public_ips"], predict=module.check_mode)
        cloud = connect(module)
        network = cloud.network

        def make() -> Plan:
            current = network.public_ips(compartment_id)
            # The compartment's listing omits ephemeral public IPs and those in other compartments, so look these up.
            known = {public_ip.private_ip_id for public_ip in current}
            others = [
                network.public_ip_of(r.private_ip_id)
                for r in requests
                if r.private_ip_id and r.private_ip_id not in known
            ]
            return plan(network, compartment_id, requests, [*current, *filter(None, others)])

        module.exit_json(**converge(make, cloud.retry, module.check_mode).result_under("public_ips", {}))


if __name__ == "__main__":
    run_module(main)
