#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: oci_vnic
short_description: Set the source/destination check of VNICs in OCI
version_added: "0.1.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - By default, a VNIC drops packets that are neither from nor to one of its own addresses. A router's VNICs need this
    check switched off.
extends_documentation_fragment: [cloudvip.ha.oci, cloudvip.ha.attributes]
options:
  vnic_ids:
    description: The OCIDs of the VNICs.
    type: list
    elements: str
    required: true
  skip_source_dest_check:
    description: Whether to switch the check off, so that the VNICs can forward packets.
    type: bool
    required: true
"""

EXAMPLES = r"""
- name: Let two VNICs forward
  cloudvip.ha.oci_vnic:
    vnic_ids:
      - ocid1.vnic.oc1.iad.aaaa
      - ocid1.vnic.oc1.iad.bbbb
    skip_source_dest_check: true
"""

RETURN = r"""
vnics:
  description: The VNICs, by OCID.
  returned: success
  type: dict
  contains:
    subnet_id:
      description: The OCID of its subnet.
      type: str
    skip_source_dest_check:
      description: Whether the check is switched off.
      type: bool
  sample:
    ocid1.vnic.oc1.iad.aaaa: {subnet_id: ocid1.subnet.oc1.iad.gggg, skip_source_dest_check: true}
"""


from collections.abc import Callable

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._oci import session, work
from ..module_utils._oci.work.vnic import DEFINITION
from ..module_utils._unexpected import run_module


def main(connect: Callable[[AnsibleModule], session.OciSession] = session.connect) -> None:
    work.main(DEFINITION, connect)


if __name__ == "__main__":
    run_module(main)
