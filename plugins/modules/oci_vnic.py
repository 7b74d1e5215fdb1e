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
from functools import partial
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._cloud.steps import Plan, Step, converge
from ..module_utils._cloud_errors import fail_on_error
from ..module_utils._oci import session
from ..module_utils._unexpected import run_module


def run(module: AnsibleModule, connect: Callable[[AnsibleModule], session.OciSession]) -> dict[str, Any]:
    """Switch the source/destination check of each VNIC on or off."""
    wanted = {"skip_source_dest_check": module.params["skip_source_dest_check"]}
    cloud = connect(module)

    def plan() -> Plan:
        vnics = [cloud.network.vnic(vnic_id) for vnic_id in dict.fromkeys(module.params["vnic_ids"])]
        before = {vnic.id: {"skip_source_dest_check": vnic.skip_source_dest_check} for vnic in vnics}
        steps = [
            Step(vnic.id, before[vnic.id], wanted, partial(cloud.network.update_vnic, vnic, wanted))
            for vnic in vnics
            if before[vnic.id] != wanted
        ]
        result = {vnic.id: {"subnet_id": vnic.subnet_id, **wanted} for vnic in vnics}
        return Plan(steps, result=result, diff={"before": before, "after": dict.fromkeys(before, wanted)})

    return converge(plan, cloud.retry, module.check_mode).result_under("vnics", {})


def main(connect: Callable[[AnsibleModule], session.OciSession] = session.connect) -> None:
    module = AnsibleModule(
        argument_spec=session.argument_spec(
            vnic_ids={"type": "list", "elements": "str", "required": True},
            skip_source_dest_check={"type": "bool", "required": True},
        ),
        supports_check_mode=True,
    )
    with fail_on_error(module):
        module.exit_json(**run(module, connect))


if __name__ == "__main__":
    run_module(main)
