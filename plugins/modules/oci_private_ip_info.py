#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: oci_private_ip_info
short_description: Read the private IPs of a subnet or of VNICs in OCI
version_added: "0.1.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Returns the private IP objects and the IPv6 objects of a subnet or of VNICs, in the form in which
    M(cloudvip.ha.oci_private_ip) does.
extends_documentation_fragment: [cloudvip.ha.oci, cloudvip.ha.attributes.info]
options:
  subnet_id:
    description: The OCID of the subnet. Either this or O(vnic_ids) is needed.
    type: str
  vnic_ids:
    description: The OCIDs of the VNICs.
    type: list
    elements: str
  unassigned:
    description:
      - Whether to also return unassigned private IPs in the subnets of O(vnic_ids). With O(subnet_id), the module
        always does.
    type: bool
    default: false
  addresses:
    description:
      - The IPv4 and IPv6 addresses to return. By default, all. The result leaves out addresses that do not exist.
    type: list
    elements: str
  references:
    description:
      - Whether to return the references that would keep M(cloudvip.ha.oci_private_ip) from deleting an object.
      - These are its public IP, and rules of the VCN's route tables in the subnet's compartment.
    type: bool
    default: false
seealso:
  - module: cloudvip.ha.oci_private_ip
"""

EXAMPLES = r"""
- name: See what is on a VNIC
  cloudvip.ha.oci_private_ip_info:
    vnic_ids: [ocid1.vnic.oc1.iad.aaaa]

- name: Find the object of an address
  cloudvip.ha.oci_private_ip_info:
    subnet_id: ocid1.subnet.oc1.iad.gggg
    addresses: [192.0.2.50]
"""

RETURN = r"""
private_ips:
  description: The objects, by address.
  returned: success
  type: dict
  contains:
    id:
      description: The object's OCID.
      type: str
    subnet_id:
      description: The OCID of its subnet.
      type: str
    compartment_id:
      description: The OCID of its compartment, which is also that of its subnet.
      type: str
    vnic_id:
      description: The OCID of the VNIC that it is on. V(null) for one that is not assigned.
      type: str
    is_primary:
      description: Whether it is the primary private IP of its VNIC.
      type: bool
    lifetime:
      description: Its lifetime. C(EPHEMERAL) in regions that cannot reserve private IPs.
      type: str
    display_name:
      description: Its name.
      type: str
    tags:
      description: Its free-form tags.
      type: dict
    references:
      description: The route rules and the public IP that refer to the object.
      returned: when O(references=true)
      type: list
      elements: dict
      contains:
        id:
          description: The OCID of the route table or of the public IP.
          type: str
        name:
          description: The destination of the rule, or the name of the public IP.
          type: str
        text:
          description: A description of the reference, for messages.
          type: str
  sample:
    192.0.2.50:
      id: ocid1.privateip.oc1.iad.ffff
      subnet_id: ocid1.subnet.oc1.iad.gggg
      compartment_id: ocid1.compartment.oc1..cccc
      vnic_id: ocid1.vnic.oc1.iad.aaaa
      is_primary: false
      lifetime: RESERVED
      display_name: web
      tags: {}
"""

from collections.abc import Callable
from dataclasses import asdict
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._cloud_errors import fail_on_error
from ..module_utils._oci import session
from ..module_utils._oci.network import in_subnets, references
from ..module_utils._oci.private_ip import canonical
from ..module_utils._oci.records import PER_VNIC, family
from ..module_utils._unexpected import run_module


def run(module: AnsibleModule, connect: Callable[[AnsibleModule], session.OciSession]) -> dict[str, Any]:
    """Return the matching private IPs and, if requested, the route rules and public IPs that point at them."""
    params = module.params
    wanted = None if params["addresses"] is None else canonical("addresses", params["addresses"])
    network = connect(module).network
    families = PER_VNIC if wanted is None else dict.fromkeys(family(address) for address in wanted)
    vnic_ids = params["vnic_ids"] or []
    if params["unassigned"]:
        subnet_ids = dict.fromkeys(network.vnic(vnic_id).subnet_id for vnic_id in vnic_ids)
        listed = in_subnets(network, subnet_ids, families, wanted or [])
        found = [p for p in listed if p.vnic_id in (None, *vnic_ids)]
    elif params["subnet_id"] is None:
        found = [p for kind in families for v in vnic_ids for p in network.private_ips_of_vnic(v, kind)]
    else:
        found = in_subnets(network, [params["subnet_id"]], families, wanted or [])
    found = [p for p in found if wanted is None or p.address in wanted]
    shown = {p.address: p.shown() for p in found}
    if params["references"]:
        users = references(network, found)
        for private_ip in found:
            shown[private_ip.address]["references"] = [asdict(r) for r in users.get(private_ip.id, [])]
    return {"changed": False, "private_ips": shown}


def main(connect: Callable[[AnsibleModule], session.OciSession] = session.connect) -> None:
    module = AnsibleModule(
        argument_spec=session.argument_spec(
            subnet_id={"type": "str"},
            vnic_ids={"type": "list", "elements": "str"},
            unassigned={"type": "bool", "default": False},
            addresses={"type": "list", "elements": "str"},
            references={"type": "bool", "default": False},
        ),
        mutually_exclusive=[("subnet_id", "vnic_ids")],
        required_one_of=[("subnet_id", "vnic_ids")],
        supports_check_mode=True,
    )
    with fail_on_error(module):
        module.exit_json(**run(module, connect))


if __name__ == "__main__":
    run_module(main)
