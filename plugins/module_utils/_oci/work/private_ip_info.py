# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# This module util is PRIVATE to the collection.
"""The implementation of the module oci_private_ip_info."""

from __future__ import annotations

from dataclasses import asdict
from typing import Any

from ..network import in_subnets, references
from ..private_ip import canonical
from ..records import PER_VNIC, family
from . import ModuleCall, ModuleDefinition


def run(call: ModuleCall) -> dict[str, Any]:
    """Return the matching private IPs and, if requested, the route rules and public IPs that point at them."""
    params = call.params
    wanted = None if params["addresses"] is None else canonical("addresses", params["addresses"])
    network = call.connect().network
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


DEFINITION = ModuleDefinition(
    {
        "subnet_id": {"type": "str"},
        "vnic_ids": {"type": "list", "elements": "str"},
        "unassigned": {"type": "bool", "default": False},
        "addresses": {"type": "list", "elements": "str"},
        "references": {"type": "bool", "default": False},
    },
    run,
    {"mutually_exclusive": [("subnet_id", "vnic_ids")], "required_one_of": [("subnet_id", "vnic_ids")]},
)
