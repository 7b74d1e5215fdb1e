#!/usr/bin/python
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: oci_assumptions
short_description: Test the assumptions that cloudvip makes about OCI
version_added: "0.2.0"
author: The cloudvip authors (!UNKNOWN)
description:
  - Reserves a private IP at a free address, gives it a public IP, moves it between two VNICs, and deletes both again.
  - Does nothing in check mode.
extends_documentation_fragment: [cloudvip.ha.oci, cloudvip.ha.attributes]
options:
  vnic_ids:
    description: The OCIDs of two VNICs in the same subnet.
    type: list
    elements: str
    required: true
  address:
    description: A free address of that subnet.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: See whether OCI does what the documentation says
  cloudvip.ha.oci_assumptions:
    vnic_ids: [ocid1.vnic.oc1.iad.aaaa, ocid1.vnic.oc1.iad.bbbb]
    address: 192.0.2.99
"""

RETURN = r"""
facts:
  description: For each assumption, whether it holds.
  returned: when not in check mode
  type: dict
  sample: {one call moves an address to another VNIC: true}
move_ms:
  description: How long each of the moves took, in milliseconds.
  returned: when not in check mode
  type: list
  elements: int
"""

import time
from collections.abc import Callable
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._cloud_errors import fail_on_error
from ..module_utils._oci import session
from ..module_utils._oci.network import NetworkApi
from ..module_utils._oci.records import RESERVED, NewPrivateIp, PrivateIpRecord
from ..module_utils._unexpected import run_module

_NAME = "cloudvip-assumptions"
# How often to move the address between the VNICs, without a pause, as when two nodes compete for it.
_MOVES = 6


def attempt(network: NetworkApi, made: PrivateIpRecord, vnic_ids: list[str]) -> dict[str, Any]:
    """Move an unassigned private IP between two VNICs. Return which assumptions held, and each move's duration."""
    facts = {"a reserved private IP needs no VNIC": made.vnic_id is None and made.lifetime == RESERVED}
    network.update_private_ip(made, {"vnic_id": vnic_ids[0]})
    subnet = network.subnet(made.subnet_id)
    public = (
        None if subnet.prohibits_public_ips else network.create_public_ip(subnet.compartment_id, made.id, _NAME, {})
    )
    try:
        times = []
        moved = []
        listed = []
        for turn in range(1, _MOVES + 1):
            target = vnic_ids[turn % 2]
            began = time.monotonic()
            network.update_private_ip(made, {"vnic_id": target})
            times.append(round((time.monotonic() - began) * 1000))
            found = network.private_ips_at(made.subnet_id, made.address)
            listed.append([(p.id, p.vnic_id) for p in found] == [(made.id, target)])
            # The response to a move has no vnicId.
            read = network.private_ip(made.id)
            moved.append(read is not None and read.vnic_id == target)
        facts["one call moves an address to another VNIC, again and again, and its OCID stays"] = all(moved)
        facts["a list by address has the new VNIC at once"] = all(listed)
        if public:
            after = network.public_ip_of(made.id)
            facts["the public IP moves along"] = after is not None and after.id == public.id
    finally:
        if public:
            network.delete_public_ip(public)
    return {"facts": facts, "move_ms": times}


def main(connect: Callable[[AnsibleModule], session.OciSession] = session.connect) -> None:
    module = AnsibleModule(
        argument_spec=session.argument_spec(
            vnic_ids={"type": "list", "elements": "str", "required": True},
            address={"type": "str", "required": True},
        ),
        supports_check_mode=True,
    )
    vnic_ids = module.params["vnic_ids"]
    address = module.params["address"]
    if len(set(vnic_ids)) != 2:
        module.fail_json(msg=f"vnic_ids = {vnic_ids!r}: expected two VNICs")
    if module.check_mode:
        module.exit_json(changed=True)
    with fail_on_error(module):
        network = connect(module).network
        subnet_id = network.vnic(vnic_ids[0]).subnet_id
        # OCI rejects an address that is in use, so the test cannot disturb an existing private IP.
        made = network.create_private_ip(NewPrivateIp(subnet_id, address, None, RESERVED, _NAME, {}, None))
        try:
            result = attempt(network, made, vnic_ids)
        finally:
            # The moves have made `made` stale, so read the private IP again before deleting it.
            for found in network.private_ips_at(subnet_id, address):
                network.delete_private_ip(found)
        module.exit_json(changed=True, **result)


if __name__ == "__main__":
    run_module(main)
