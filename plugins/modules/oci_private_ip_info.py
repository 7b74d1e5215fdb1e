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

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._oci import session, work
from ..module_utils._oci.work.private_ip_info import DEFINITION
from ..module_utils._unexpected import run_module


def main(connect: Callable[[AnsibleModule], session.OciSession] = session.connect) -> None:
    work.main(DEFINITION, connect)


if __name__ == "__main__":
    run_module(main)
